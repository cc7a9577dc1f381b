package tray

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"printq/integration/testsize"
	"printq/printer/device"
	"printq/queue"
)

// A writer uses a tray as the driver does: it opens the tray and prints all jobs from the mark on. It can be
// stopped before each step and go on later, or never.
type writer struct {
	tray   *Tray
	token  queue.Token
	opened device.State // Open's result
	acked  []string     // JOB-PAGE
	next   func() (string, bool)
	stop   func()
	err    error
}

var errCrash = errors.New("crash")

// Every writer prints these jobs. Attempts have the numbers of tsuccessor jobs.
const (
	testJobs  = 2
	testPages = 2
)

func newWriter(dir string, tok queue.Token) *writer {
	w := &writer{tray: New(dir, Options{}), token: tok}
	w.next, w.stop = iter.Pull(func(yield func(string) bool) {
		crashed := false
		w.tray.before = func(step string) error {
			if crashed || !yield(step) {
				crashed = true
				return errCrash
			}
			return nil
		}
		w.err = w.print()
	})
	return w
}

func (w *writer) print() error {
	ctx := context.Background()
	s, err := w.tray.Open(ctx, device.Opening{Token: w.token, Cluster: "c"})
	if err != nil {
		return err
	}
	w.opened = s
	job, page := s.Mark.Attempt, s.Mark.Page+1
	if s.Mark.Closed {
		job, page = job+1, 1
	}
	for ; job <= testJobs; job, page = job+1, 1 {
		for ; page <= testPages; page++ {
			if err := w.tray.Print(ctx, unit(w.token, s.Epoch, job, job, page, testPages)); err != nil {
				return err
			}
			w.acked = append(w.acked, fmt.Sprintf("%d-%d", job, page))
		}
	}
	return nil
}

// finish lets the writer run to its end.
func (w *writer) finish() {
	for {
		if _, ok := w.next(); !ok {
			return
		}
	}
}

// violations compares the paper with what it must be when all writers have finished: each page of each job once, in
// order and with the right bytes, and everything that was acknowledged.
func violations(dir string, acked []string) (found []string) {
	l, err := Read(dir)
	if err != nil {
		return []string{err.Error()}
	}
	var paper []string
	for _, p := range l.Pages {
		paper = append(paper, fmt.Sprintf("%d-%d", p.Job, p.Page))
		if err := p.Verify(); err != nil {
			found = append(found, err.Error())
		}
		if p.SHA256 != sha256.Sum256(content(p.Token, p.Job, p.Page)) {
			found = append(found, "wrong bytes: "+paper[len(paper)-1])
		}
	}
	var want []string
	for job := range testJobs {
		for page := range testPages {
			want = append(want, fmt.Sprintf("%d-%d", job+1, page+1))
		}
	}
	if !slices.Equal(paper, want) {
		found = append(found, fmt.Sprintf("paper is %v, want %v", paper, want))
	}
	counts := map[string]int{}
	for _, a := range acked {
		if counts[a]++; counts[a] > 1 {
			found = append(found, "printed twice: "+a)
		}
		if !slices.Contains(paper, a) {
			found = append(found, "acknowledged, but not printed: "+a)
		}
	}
	if parts, _ := os.ReadDir(filepath.Join(dir, partsDir)); len(parts) > 0 {
		found = append(found, fmt.Sprintf("unfinished pages left: %v", parts))
	}
	return found
}

// steps returns the number of steps of a writer that nobody disturbs.
func steps(t *testing.T) int {
	w := newWriter(t.TempDir(), token(1, 1))
	n := 0
	for ; ; n++ {
		if _, ok := w.next(); !ok {
			break
		}
	}
	if w.err != nil {
		t.Fatal(w.err)
	}
	return n
}

// The paper is right wherever a writer dies, or stops and goes on after another has replaced it.
func TestWriterStoppedAnywhere(t *testing.T) {
	t.Parallel()
	for at := range steps(t) + 1 {
		for _, dies := range []bool{true, false} {
			dir := t.TempDir()
			old, successor := newWriter(dir, token(1, 1)), newWriter(dir, token(2, 5))
			for range at {
				old.next()
			}
			if dies {
				old.stop()
			}
			successor.finish()
			if successor.err != nil {
				t.Fatalf("stopped at %d: successor: %v", at, successor.err)
			}
			old.finish()
			if !dies && old.err == nil != (len(old.acked) == testJobs*testPages) {
				t.Errorf("stopped at %d: %v after %v", at, old.err, old.acked)
			}
			// A third writer removes what the first one left when it went on.
			open(t, New(dir, Options{}), token(3, 9))
			acked := successor.acked
			for _, a := range old.acked {
				if !slices.Contains(acked, a) {
					acked = append(acked, a)
				}
			}
			if v := violations(dir, acked); v != nil {
				t.Errorf("stopped at %d, dies %v: %s", at, dies, strings.Join(v, "\n"))
			}
		}
	}
}

// Two writers are each stopped at many of tsuccessor steps and then go on.
func TestTwoWritersInterleaved(t *testing.T) {
	testsize.SkipQuick(t, "it tries many interleavings")
	t.Parallel()
	n := steps(t)
	for i := 0; i <= n; i += 2 {
		for j := i / 2 % 3; j <= n; j += 3 {
			dir := t.TempDir()
			old, successor := newWriter(dir, token(1, 1)), newWriter(dir, token(1, 8))
			for range i {
				old.next()
			}
			for range j {
				successor.next()
			}
			old.finish()
			successor.finish()
			if successor.err != nil {
				t.Fatalf("%d, %d: successor: %v", i, j, successor.err)
			}
			open(t, New(dir, Options{}), token(3, 9))
			if v := violations(dir, append(successor.acked, old.acked...)); v != nil {
				t.Errorf("%d, %d: %s", i, j, strings.Join(v, "\n"))
			}
		}
	}
}

// Several writers run in random order; some die, and some leave fragments in the ledger.
func TestWritersAtRandom(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	run := 0
	rapid.Check(t, func(t *rapid.T) {
		run++
		dir := filepath.Join(root, fmt.Sprint(run))
		writers := []*writer{}
		var acked []string
		for i := range rapid.IntRange(2, 4).Draw(t, "writers") {
			writers = append(writers, newWriter(dir, token(uint64(i/2+1), uint64(i+1))))
		}
		for range rapid.IntRange(0, 60).Draw(t, "steps") {
			w := writers[rapid.IntRange(0, len(writers)-1).Draw(t, "who")]
			switch rapid.IntRange(0, 30).Draw(t, "what") {
			case 0:
				w.stop()
			case 1:
				fragment(t, dir)
			default:
				w.next()
			}
		}
		last := newWriter(dir, token(9, 99))
		last.finish()
		if last.err != nil {
			t.Fatal(last.err)
		}
		for _, w := range append(writers, last) {
			w.finish()
			acked = append(acked, w.acked...)
		}
		if _, err := New(dir, Options{}).Open(context.Background(), device.Opening{Token: token(10, 1), Cluster: "c"}); err != nil {
			t.Fatal(err)
		}
		slices.Sort(acked)
		if v := violations(dir, slices.Compact(acked)); v != nil {
			t.Fatal(strings.Join(v, "\n"))
		}
	})
}

// fragment appends what a writer leaves that dies in the middle of a record.
func fragment(t *rapid.T, dir string) {
	f, err := os.OpenFile(filepath.Join(dir, "ledger.ndjson"), os.O_WRONLY|os.O_APPEND, 0)
	if errors.Is(err, os.ErrNotExist) {
		return
	} else if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	whole := record{kind: page, token: token(1, 1), attempt: 1, job: 1, copy: 1, page: 1}.encode()
	whole = whole[:rapid.IntRange(1, len(whole)-2).Draw(t, "torn at")]
	if _, err := f.Write(whole); err != nil {
		t.Fatal(err)
	}
}

func TestViolationsOfUnfencedTray(t *testing.T) {
	dir := t.TempDir()
	old := newWriter(dir, token(1, 1))
	old.tray.unfenced = true
	for range 9 {
		old.next()
	}
	successor := newWriter(dir, token(2, 5))
	successor.finish()
	old.finish()
	if v := violations(dir, append(successor.acked, old.acked...)); v == nil {
		t.Error("no violation found although a stale writer was acknowledged")
	}
}

func TestConcurrentWriters(t *testing.T) {
	dir := t.TempDir()
	var wg sync.WaitGroup
	for i := range 8 {
		wg.Go(func() {
			w := &writer{tray: New(dir, Options{}), token: token(1, uint64(i+1))}
			if err := w.print(); err != nil && !errors.Is(err, device.ErrStale) {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	w := &writer{tray: New(dir, Options{}), token: token(2, 1)}
	if err := w.print(); err != nil {
		t.Fatal(err)
	}
	if v := violations(dir, nil); v != nil {
		t.Error(strings.Join(v, "\n"))
	}
}
