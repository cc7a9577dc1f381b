package node

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/node/consensus"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestBirthRestartAndLeave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		if _, err := c.h.nodes[2].Propose(t.Context(), setPrinter("p", "tray:/a"), nil); err != nil {
			t.Fatal(err)
		}
		doc := []byte("a page")
		job := c.print(c.h.nodes[3], "p", doc)
		c.end()

		c.all() // the list counts no more, but does no harm
		defer c.end()
		for id, n := range c.h.nodes {
			if _, err := n.Barrier(t.Context()); err != nil {
				t.Fatal(err)
			}
			if got := c.read(n, job); !bytes.Equal(got, doc) {
				t.Errorf("member %d has %q after the restart", id, got)
			}
		}
		leader := c.h.nodes[c.h.nodes[1].Cluster().Leader]
		term := leader.Cluster().Term
		if err := c.stop[leader.cfg.ID](); err != nil {
			t.Fatal(err)
		}
		// An orderly stop hands leadership over: nobody has to wait for an election time-out. The third member may need
		// a tick: it first asks the new leader for its status.
		time.Sleep(5 * leader.cfg.Tick) // virtual: a quarter of the time-out
		for _, n := range c.h.nodes {
			if n != nil {
				if now := n.Cluster(); now.Leader == 0 || now.Leader == leader.cfg.ID || now.Term != term+1 {
					t.Errorf("after the leader left: %+v", now)
				}
			}
		}
	})
}

func TestWipedMemberIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		if err := c.stop[2](); err != nil {
			t.Fatal(err)
		}
		if err := os.RemoveAll(c.data(2)); err != nil {
			t.Fatal(err)
		}
		n, err := New(Options{ID: 2, Dir: c.data(2), Members: c.list})
		if err != nil {
			t.Fatal(err)
		}
		if err := n.Run(t.Context(), hubTransport{c.h, 2}, quietDriver{}); !errors.Is(err, ErrWiped) {
			t.Errorf("a wiped member: %v, want ErrWiped", err)
		}
	})
}

// A member tells its key, and is killed before it learns that the cluster has formed with it.
func TestRestartBeforeTheBirthRecord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.end()
		c.start(2)
		c.start(3)
		time.Sleep(10 * time.Millisecond) // they will ask again in 90 ms
		c.start(1)
		synctest.Wait()
		if err := c.stop[2](); err != nil {
			t.Fatal(err)
		}
		for id, want := range map[uint64]bool{1: false, 2: true} {
			if known, err := Identify(c.data(id)); err != nil || (known.Member == 0) != want {
				t.Fatalf("member %d is new: %+v, %v; want %v", id, known, err, want)
			}
		}
		c.start(2)
		c.ready()
	})
}

func TestMembersWithDifferentListsWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.start(1)
		c.start(2)
		c.list = map[uint64]string{2: addr(2), 3: addr(3)}
		c.start(3)
		time.Sleep(time.Minute) // virtual
		if err := c.h.nodes[1].Ready(); err == nil || !strings.Contains(err.Error(), "another --cluster list") {
			t.Errorf("ready: %v", err)
		}
		c.end()
		if known, err := Identify(c.data(1)); err != nil || known.Member != 0 {
			t.Errorf("a cluster was formed by members that disagree: %v", err)
		}
	})
}

func TestDirectoryOfAnotherMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		c.end()
		n, err := New(Options{ID: 3, Dir: c.data(2)})
		if err != nil {
			t.Fatal(err)
		}
		err = n.Run(t.Context(), hubTransport{c.h, 3}, quietDriver{})
		if err == nil || !strings.Contains(err.Error(), "belongs to member 2") {
			t.Errorf("the directory of member 2 given to 3: %v", err)
		}
	})
}

func TestSnapshotOverTheShell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.opts = func(o *Options) { o.RetainEntries = 10 }
		c.all()
		defer c.end()
		n := c.h.nodes[1]
		for _, p := range []string{"p", "q"} {
			if _, err := n.Propose(t.Context(), setPrinter(p, "tray:/"+p), nil); err != nil {
				t.Fatal(err)
			}
		}
		leader := n.Cluster().Leader
		behind := leader%3 + 1
		if err := c.stop[behind](); err != nil {
			t.Fatal(err)
		}
		doc := bytes.Repeat([]byte("needed"), 1000)
		job := c.print(c.h.nodes[leader], "p", doc)
		for i := range 200 {
			c.print(c.h.nodes[leader], "q", []byte(fmt.Sprint(i)))
			if i%20 == 0 {
				time.Sleep(time.Second) // virtual: batches are written, the base moves
			}
		}
		back := c.start(behind)
		c.ready()
		at := c.h.nodes[leader].Applied()
		for back.Applied().Index < at.Index {
			time.Sleep(time.Second) // virtual
		}
		if back.Stats().SnapshotsInstalled == 0 {
			t.Fatal("it caught up without a snapshot: the test tests nothing")
		}
		if got := c.read(back, job); !bytes.Equal(got, doc) {
			t.Error("the document that was needed did not come with the snapshot")
		}
		if got, want := back.Cluster().Chain, c.h.nodes[leader].Cluster().Chain; got != want {
			t.Errorf("chain %s, the leader's is %s", got, want)
		}
		// What was installed is what a restart finds.
		if err := c.stop[behind](); err != nil {
			t.Fatal(err)
		}
		back = c.start(behind)
		c.ready()
		if got := c.read(back, job); !bytes.Equal(got, doc) {
			t.Error("the document is gone after a restart")
		}
	})
}

func TestDamagedDocumentComesFromAnotherMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		n := c.h.nodes[1]
		if _, err := n.Propose(t.Context(), setPrinter("p", "tray:/a"), nil); err != nil {
			t.Fatal(err)
		}
		doc := bytes.Repeat([]byte("document "), 5000)
		job := c.print(n, "p", doc)
		s, err := n.Job(job)
		if err != nil {
			t.Fatal(err)
		}
		c.restart() // or it is read from memory
		n = c.h.nodes[1]
		damage(t, c.data(1), []byte("document document document"))
		e := s.GetDocument()[0]
		work := &queue.Work{
			Job: job, Bytes: int64(len(doc)), SHA256: sha256.Sum256(doc),
			Document: []queue.Extent{{Index: e.GetIndex(), Offset: e.GetOffset(), Length: e.GetLength()}},
		}
		d, err := n.Document(t.Context(), work)
		if err != nil {
			t.Fatal(err)
		}
		got := make([]byte, len(doc))
		if _, err := d.ReadAt(got, 0); err != nil || !bytes.Equal(got, doc) {
			t.Errorf("another member's copy: %v", err)
		}
		if err := d.Close(); err != nil {
			t.Error(err)
		}
		if n.Stats().DocumentsRepaired != 1 || len(n.Cluster().Alarms) == 0 {
			t.Errorf("the damage is not reported: %+v", n.Cluster().Alarms)
		}
		// A member that gets a snapshot from this one gets it, too.
		other := c.h.nodes[2]
		if _, err := other.fetchSnapshot(t.Context(), 1); err != nil {
			t.Fatal(err)
		}
		other.staging.log.Retain(e.GetIndex(), 1)
		if got, err := other.staging.log.ReadEntry(e.GetIndex()); err != nil || !bytes.Contains(got.GetData(), doc) {
			t.Errorf("in a snapshot: %v", err)
		}
		other.staging.discard()
		for id := range uint64(3) {
			damage(t, c.data(id+1), []byte("document document document"))
		}
		if _, err := n.Document(t.Context(), work); !errors.Is(err, ErrDamaged) {
			t.Errorf("when nobody has it: %v, want ErrDamaged", err)
		}
	})
}

// damage changes a byte of what is found in a member's log files.
func damage(t *testing.T, data string, what []byte) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(data, "log-*", "*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if i := bytes.Index(b, what); i >= 0 {
			f, err := os.OpenFile(name, os.O_WRONLY, 0)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := f.WriteAt([]byte{'X'}, int64(i)); err != nil {
				t.Fatal(err)
			}
			if err := f.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestUpload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		if _, err := c.h.nodes[1].Propose(t.Context(), setPrinter("p", "tray:/a"), nil); err != nil {
			t.Fatal(err)
		}
		for _, size := range []int{1, queue.MaxInline - 1, queue.MaxInline, queue.MaxInline + 1, 3<<20 + 17} {
			doc := make([]byte, size)
			for i := range doc {
				doc[i] = byte(i * 7)
			}
			for id, n := range c.h.nodes {
				d, err := n.Upload(t.Context(), bytes.NewReader(doc), 1<<30)
				if err != nil {
					t.Fatal(err)
				}
				cmd := submit("p", doc)
				s := cmd.GetSubmit()
				s.Upload, s.Chunks = d.Upload, d.Chunks
				a, err := n.Propose(t.Context(), cmd, d.Inline)
				if err != nil {
					t.Fatalf("%d bytes through member %d: %v", size, id, err)
				}
				if got := c.read(n, a.Job); !bytes.Equal(got, doc) {
					t.Errorf("%d bytes through member %d came back otherwise", size, id)
				}
			}
		}
		n := c.h.nodes[1]
		if _, err := n.Upload(t.Context(), bytes.NewReader(nil), 1); !errors.Is(err, ErrEmpty) {
			t.Errorf("nothing: %v", err)
		}
		if _, err := n.Upload(t.Context(), bytes.NewReader(make([]byte, 11)), 10); !errors.Is(err, ErrTooLarge) {
			t.Errorf("too much: %v", err)
		}
		broken := io.MultiReader(bytes.NewReader(make([]byte, 300<<10)), brokenReader{})
		if _, err := n.Upload(t.Context(), broken, 1<<30); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("a client that broke off: %v", err)
		}
	})
}

// brokenReader is the body of a client that broke off.
type brokenReader struct{}

func (brokenReader) Read([]byte) (int, error) { return 0, io.ErrUnexpectedEOF }

func TestCutOffMemberSaysSo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.opts = func(o *Options) { o.RequestTimeout = 5 * time.Second }
		c.all()
		defer c.end()
		c.h.cutAll(true)
		n := c.h.nodes[1]
		for n.Ready() == nil {
			time.Sleep(time.Second) // virtual
		}
		_, err := n.Propose(t.Context(), &queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "p"}}}, nil)
		if !errors.Is(err, ErrNoQuorum) {
			t.Errorf("a proposal: %v, want ErrNoQuorum", err)
		}
		if _, err := n.Barrier(t.Context()); !errors.Is(err, ErrNoQuorum) {
			t.Errorf("a barrier: %v, want ErrNoQuorum", err)
		}
		c.h.cutAll(false)
		c.ready()
	})
}

func TestOldLinesGo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		n := c.h.nodes[1]
		if _, err := n.Propose(t.Context(), setPrinter("p", "tray:/a"), nil); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute) // virtual
		young := time.Now()
		c.print(n, "p", []byte("young"))
		seq, err := n.tail.firstSince(young)
		if err != nil || seq < 2 {
			t.Fatalf("the first line of the last minute is %d, %v", seq, err)
		}
		n.post(func(c *consensus.Core) error { c.TrimLines(seq); return nil })
		c.print(n, "p", []byte("more"))
		time.Sleep(time.Second) // virtual: a batch is written
		n.tail.mu.Lock()
		n.tail.lines = nil // what is left is in the store
		n.tail.mu.Unlock()
		if _, err := n.Lines(1, 1); !errors.Is(err, ErrTrimmed) {
			t.Errorf("a line from before: %v, want ErrTrimmed", err)
		}
		if s := n.Stats(); s.OldestLine != seq {
			t.Errorf("the oldest line is %d, want %d", s.OldestLine, seq)
		}
	})
}

// The core must see that the wall clock was set, so what it gets is no reading of the monotonic clock.
func TestNowSeesThatTheClockWasSet(t *testing.T) {
	n, err := New(Options{ID: 1, Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	if at := n.now(); at.Wall != at.Wall.Round(0) {
		t.Errorf("%v has a reading of the steady clock, and differences of it do not show that the clock was set", at.Wall)
	}
	if a, b := n.now(), n.now(); a.Steady > b.Steady || a.Steady == 0 {
		t.Errorf("steady: %v, then %v", a.Steady, b.Steady)
	}
}
