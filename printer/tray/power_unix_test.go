//go:build unix

package tray

import (
	"errors"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"printq/integration/testsize"
)

// A powerDisk simulates a disk that loses power. It tracks what is durable: contents after sync, names after
// syncDir. A rename becomes durable as a whole, with either of its directories.
type powerDisk struct {
	root string
	live map[uint64]*node // by inode
	disk map[string]*node // the durable names
	// moment is called whenever the power may fail. fails reports whether the next sync fails.
	moment func()
	fails  func() bool
}

// A node is a file or a directory.
type node struct {
	directory bool
	durable   []byte
	// clean is how many bytes the kernel takes for durable after a failed sync. It does not write them again.
	clean int
}

func newPowerDisk(root string) *powerDisk {
	p := &powerDisk{root: root, live: map[uint64]*node{}, disk: map[string]*node{}, moment: func() {}, fails: func() bool { return false }}
	for name, n := range p.seen() { // what existed before is durable
		n.durable, _ = os.ReadFile(filepath.Join(root, name))
		n.clean, p.disk[name] = len(n.durable), n
	}
	return p
}

// seen returns the names that processes see, with tsuccessor nodes.
func (p *powerDisk) seen() map[string]*node {
	names, inodes := map[string]*node{}, map[uint64]*node{}
	_ = filepath.WalkDir(p.root, func(path string, d fs.DirEntry, err error) error {
		if err != nil || path == p.root {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		inode := info.Sys().(*syscall.Stat_t).Ino
		if inodes[inode] = p.live[inode]; inodes[inode] == nil {
			inodes[inode] = &node{directory: d.IsDir()}
			p.live[inode] = inodes[inode]
		}
		names[strings.TrimPrefix(path, p.root+"/")] = inodes[inode]
		return nil
	})
	p.live = inodes // an inode may be used again
	return names
}

var errDisk = errors.New("input/output error")

func (p *powerDisk) sync(f *os.File) error {
	p.moment()
	b, err := os.ReadFile(f.Name())
	name := strings.TrimPrefix(f.Name(), p.root+"/")
	n := p.seen()[name]
	if p.fails() {
		if name == "ledger.ndjson" { // other files are written from the beginning next time
			n.clean = len(b)
		}
		return errDisk
	}
	n.write(b, n.clean, len(b))
	return err
}

func (p *powerDisk) rewrite(f *os.File, from, to int64) error {
	p.moment()
	if p.fails() {
		return errDisk
	}
	b, err := os.ReadFile(f.Name())
	p.seen()[strings.TrimPrefix(f.Name(), p.root+"/")].write(b, int(from), int(to))
	return err
}

// write makes a range of the visible content durable.
func (n *node) write(seen []byte, from, to int) {
	n.durable = append(n.durable, make([]byte, max(0, to-len(n.durable)))...)
	copy(n.durable[from:to], seen[from:to])
}

func (p *powerDisk) syncDir(dir string) error {
	p.moment()
	seen, touched := p.seen(), map[*node]bool{}
	for _, names := range []map[string]*node{seen, p.disk} {
		for name, n := range names {
			if filepath.Join(p.root, filepath.Dir(name)) == filepath.Clean(dir) {
				touched[n] = true
			}
		}
	}
	maps.DeleteFunc(p.disk, func(_ string, n *node) bool { return touched[n] })
	for name, n := range seen {
		if touched[n] {
			p.disk[name] = n
		}
	}
	return nil
}

func (p *powerDisk) tray() *Tray {
	t := newTray(syncer{p.sync, p.syncDir, p.rewrite}, p.root, Options{})
	t.before = func(string) error {
		p.seen() // before an inode is used again
		p.moment()
		return nil
	}
	return t
}

// off cuts the power and returns the directory that is found afterwards. Of what was not durable, choose decides
// what is left.
func (p *powerDisk) off(t *testing.T, choose func(of int) int) string {
	t.Helper()
	root, seen := t.TempDir(), p.seen()
	done := map[*node]bool{}
	for _, names := range []map[string]*node{p.disk, seen} {
		for _, name := range slices.Sorted(maps.Keys(names)) {
			if n := names[name]; !done[n] {
				done[n] = true
				p.found(t, root, n, seen, choose)
			}
		}
	}
	return root
}

// found writes what is left of a node to root, under all of its durable names or all of its visible ones.
func (p *powerDisk) found(t *testing.T, root string, n *node, seen map[string]*node, choose func(of int) int) {
	t.Helper()
	names, content := p.disk, n.durable
	if choose(2) == 1 {
		names = seen
	}
	for _, name := range slices.Sorted(maps.Keys(seen)) {
		if seen[name] == n && !n.directory {
			content = partly(n.durable, filepath.Join(p.root, name), choose)
			break
		}
	}
	for name, other := range names {
		if other != n {
			continue
		}
		if err := put(filepath.Join(root, name), n.directory, content); err != nil {
			t.Fatal(err)
		}
	}
}

// partly returns what is left of a file: the end that was not durable may be missing or zero.
func partly(durable []byte, path string, choose func(of int) int) []byte {
	now, err := os.ReadFile(path)
	if err != nil || len(now) <= len(durable) {
		return durable
	}
	fresh := now[len(durable):]
	switch kept := choose(len(fresh) + 1); choose(3) {
	case 0:
		fresh = fresh[:kept]
	case 1:
		clear(fresh[:kept])
	}
	return slices.Concat(durable, fresh)
}

func put(path string, directory bool, content []byte) error {
	if directory {
		return os.MkdirAll(path, 0o755)
	}
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, content, 0o644))
}

// A promise is what a tray has answered: how many pages are out, and its identity.
type promise struct {
	pages    int
	identity string
	epoch    string
}

func (w *writer) promise(before promise) promise {
	if w.opened.Epoch == "" {
		return before
	}
	out := len(w.acked)
	if m := w.opened.Mark; m.Attempt > 0 {
		out += int(m.Attempt-1)*testPages + m.Page
	}
	return promise{out, w.opened.Identity, w.opened.Epoch}
}

// Whenever the power fails, once or twice, the tray keeps what it has promised, and the next owner completes the paper.
func TestPowerLostAnywhere(t *testing.T) {
	t.Parallel()
	every := []int{1, 40}
	if !testsize.Full() {
		every = every[:1]
	}
	c := newCuts(t)
	p := newPowerDisk(t.TempDir())
	c.run(p, &writer{tray: p.tray(), token: token(1, 1)}, promise{}, every...)
	t.Logf("the power failed at %d moments", c.moments)
}

// A sync fails, and the power fails later. In between, the owner tries again or another one takes over. Both see
// data that is not on the disk unless they write it again.
func TestPowerLostAfterAFailedSync(t *testing.T) {
	t.Parallel()
	c := newCuts(t)
	for n, failed := 0, true; failed; n++ {
		p := newPowerDisk(t.TempDir())
		syncs := 0
		p.fails = func() bool { syncs++; return syncs == n/2+1 }
		w := &writer{tray: p.tray(), token: token(1, 1)}
		err := w.print()
		if failed = errors.Is(err, errDisk); err != nil && !failed {
			t.Fatal(err)
		}
		p.fails = func() bool { return false }
		before := w.promise(promise{})
		if w = (&writer{tray: w.tray, token: w.token}); n%2 == 1 {
			w = &writer{tray: p.tray(), token: token(2, 1)}
		}
		c.run(p, w, before, 5)
	}
	t.Logf("the power failed at %d moments", c.moments)
}

// Between the moments when its successor reads the ledger and appends its claim, an owner writes a page and the
// sync fails. The page counts, and the successor must make it durable before it says so.
func TestPowerLostAfterAFailedSyncOfAnother(t *testing.T) {
	t.Parallel()
	c := newCuts(t)
	p := newPowerDisk(t.TempDir())
	old, successor := p.tray(), p.tray()
	s := open(t, old, token(1, 1))
	step, wrote := successor.before, false
	successor.before = func(name string) error {
		if name == "append" && !wrote {
			wrote = true
			old.before = func(name string) error {
				p.fails = func() bool { return name == "append" }
				return nil
			}
			if err := old.Print(t.Context(), unit(token(1, 1), s.Epoch, 1, 1, 1, testPages)); !errors.Is(err, errDisk) {
				t.Fatal(err)
			}
			p.fails = func() bool { return false }
		}
		return step(name)
	}
	c.run(p, &writer{tray: successor, token: token(2, 1)}, promise{}, 1)
}

// cuts cuts the power at many moments.
type cuts struct {
	t       *testing.T
	random  *rand.Rand
	moments int
}

func newCuts(t *testing.T) *cuts { return &cuts{t: t, random: rand.New(rand.NewPCG(1, 2))} }

// run lets a writer print to the end. At one in every[0] moments the power fails, and the next writer goes on with
// every[1:].
func (c *cuts) run(p *powerDisk, w *writer, before promise, every ...int) {
	if l, err := Read(p.root); before.pages > 0 && (err != nil || len(l.Pages) < before.pages) {
		c.t.Fatalf("%d pages were out before the power failed; found %+v, %v", before.pages, l, err)
	}
	p.moment = func() {
		if len(every) == 0 || c.random.IntN(every[0]) > 0 {
			return
		}
		c.moments++
		for _, choose := range []func(of int) int{
			func(int) int { return 0 },         // nothing is left that was not durable
			func(of int) int { return of - 1 }, // all is left
			c.random.IntN,
		} {
			q := newPowerDisk(p.off(c.t, choose))
			c.run(q, &writer{tray: q.tray(), token: token(w.token.Term+1, 1)}, w.promise(before), every[1:]...)
		}
	}
	if err := w.print(); err != nil {
		c.t.Fatal(err)
	}
	if s := w.opened; before.epoch != "" && (s.Epoch != before.epoch || s.Identity != before.identity) {
		c.t.Fatalf("opened as %+v, before as %+v", s, before)
	}
	if v := violations(p.root, nil); v != nil {
		c.t.Fatal(strings.Join(v, "\n"))
	}
}

// Whenever the power fails while an adopted tray prints a job's number again, the pages of both jobs are kept.
func TestPowerLostAfterAdoption(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	epoch, err := printLost(t, New(dir, Options{}))
	if err != nil {
		t.Fatal(err)
	}
	p, random := newPowerDisk(dir), rand.New(rand.NewPCG(1, 2))
	p.moment = func() {
		for _, choose := range []func(of int) int{func(int) int { return 0 }, random.IntN, random.IntN} {
			left := p.off(t, choose)
			if err := printAdopted(t, newPowerDisk(left).tray(), laterToken, epoch, "txt"); err != nil {
				t.Fatal(err)
			}
			wantAllFiles(t, left, "txt")
		}
	}
	if err := printAdopted(t, p.tray(), newToken, epoch, "txt"); err != nil {
		t.Fatal(err)
	}
}
