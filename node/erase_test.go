package node

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/log"
	"printq/node/consensus"
	"printq/queue"
	"printq/queue/queuepb"
)

// eraseWithin is the hour of these tests. All sleeps are in virtual time.
const eraseWithin = 30 * time.Second

// erasing runs a test on a cluster whose printer p keeps documents for a second.
func erasing(t *testing.T, test func(*testing.T, *cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.opts = func(o *Options) { o.EraseWithin = eraseWithin }
		c.all()
		defer c.end()
		set := setPrinter("p", "tray:/p")
		set.GetSetPrinter().Settings.Keep = int64(time.Second)
		c.must(set)
		test(t, c)
	})
}

func (c *cluster) leader() *Node {
	for _, n := range c.h.nodes {
		if n != nil && n.leading.Load() != 0 {
			return n
		}
	}
	c.t.Fatal("nobody leads")
	return nil
}

func (c *cluster) must(cmd *queuepb.Command) {
	c.t.Helper()
	if _, err := c.leader().Propose(c.t.Context(), cmd, nil); err != nil {
		c.t.Fatal(err)
	}
}

// cancel cancels a job, and returns when its document is no longer kept.
func (c *cluster) cancel(job uint64) {
	c.t.Helper()
	c.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job}}})
	time.Sleep(time.Second)
}

// printTogether submits documents in one entry, and returns their jobs.
func (c *cluster) printTogether(documents ...string) (jobs []*JobStatus) {
	c.t.Helper()
	n, ids := c.leader(), make(chan uint64, len(documents))
	n.post(func(core *consensus.Core) error {
		for _, d := range documents {
			core.Propose(submit("p", []byte(d)), []byte(d), func(a Answer, _ error) { ids <- a.Job })
		}
		return nil
	})
	for range documents {
		j, err := n.Job(<-ids)
		if err != nil {
			c.t.Fatal(err)
		}
		if jobs = append(jobs, j); j.Document[0].Index != jobs[0].Document[0].Index {
			c.t.Fatal("the documents are in several entries")
		}
	}
	return jobs
}

// files returns the contents of the files in or below a folder.
func files(t *testing.T, dir string) map[string]string {
	t.Helper()
	synctest.Wait()
	all := map[string]string{}
	if err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		all[path] = string(b)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return all
}

// wantErased checks that no file of a running member holds a text.
func (c *cluster) wantErased(text string) {
	c.t.Helper()
	for id := range c.stop {
		for path, content := range files(c.t, c.data(id)) {
			if strings.Contains(content, text) {
				c.t.Errorf("%s still holds %q", path, text)
			}
		}
	}
}

func (c *cluster) wantDocument(job uint64, want string) {
	c.t.Helper()
	for id := range c.stop {
		if got := c.read(c.h.nodes[id], job); string(got) != want {
			c.t.Errorf("member %d has %.40q for job %d, want %.40q", id, got, job, want)
		}
	}
}

func TestErasedInTime(t *testing.T) {
	// What happens in each second while the document is to be erased.
	for name, second := range map[string]func(*cluster){
		"quiet":     func(*cluster) {},
		"trickling": func(c *cluster) { c.print(c.leader(), "p", []byte("another")) },
		"busy":      func(c *cluster) { c.cancel(c.print(c.leader(), "p", make([]byte, 250<<10))) },
		"restarted": (*cluster).restart,
		"member down": func(c *cluster) {
			if len(c.stop) == 3 {
				if err := c.stop[c.leader().cfg.ID%3+1](); err != nil {
					c.t.Error(err)
				}
			}
		},
		"pinned": func(c *cluster) { c.leader().post(func(c *consensus.Core) error { c.Pin(); return nil }) },
	} {
		t.Run(name, func(t *testing.T) {
			erasing(t, func(t *testing.T, c *cluster) {
				jobs := c.printTogether("a secret before", "still needed", "a secret after")
				if _, err := c.leader().Propose(t.Context(), submit("none", []byte("a secret refused")), []byte("a secret refused")); err == nil {
					t.Fatal("there is no such printer")
				}
				second(c)
				c.cancel(jobs[0].Id)
				c.cancel(jobs[2].Id)
				for began := time.Now(); time.Since(began) < eraseWithin*5/6; time.Sleep(time.Second) {
					second(c)
				}
				c.wantErased("a secret")
				c.restart()
				time.Sleep(5 * time.Second) // a member that was down gets a snapshot
				c.wantDocument(jobs[1].Id, "still needed")
				c.wantErased("a secret")
			})
		})
	}
}

func TestReprintKeepsItsDocument(t *testing.T) {
	erasing(t, func(t *testing.T, c *cluster) {
		job := c.print(c.leader(), "p", []byte("a secret"))
		c.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job}}})
		c.must(&queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: job}}})
		time.Sleep(eraseWithin)
		c.restart()
		c.wantDocument(job+1, "a secret")
		c.cancel(job + 1)
		time.Sleep(eraseWithin)
		c.wantErased("a secret")
	})
}

func TestUploadAndOverwrittenEntriesAreErased(t *testing.T) {
	erasing(t, func(t *testing.T, c *cluster) {
		n := c.leader()
		if _, err := n.Upload(t.Context(), strings.NewReader(strings.Repeat("a secret upload", 20_000)), 1<<20); err != nil {
			t.Fatal(err)
		}
		c.h.cutAll(true)
		for range 20 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
			_, _ = n.Propose(ctx, submit("none", []byte("a secret that is lost")), []byte("a secret that is lost"))
			cancel()
		}
		if err := c.stop[n.cfg.ID](); err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(slices.Collect(maps.Values(files(t, n.cfg.Dir))), func(s string) bool { return strings.Contains(s, "is lost") }) {
			t.Fatal("the leader has saved nothing")
		}
		c.h.cutAll(false)
		time.Sleep(5 * time.Second) // another one leads
		c.start(n.cfg.ID)
		time.Sleep(eraseWithin)
		c.wantErased("is lost")
		time.Sleep(queue.UploadIdle)
		c.wantErased("a secret")
	})
}

func TestQuietClusterStaysAsItIs(t *testing.T) {
	erasing(t, func(t *testing.T, c *cluster) {
		c.cancel(c.printTogether("a secret", "still needed")[0].Id)
		time.Sleep(2 * eraseWithin)
		before := files(t, c.dir)
		time.Sleep(2 * eraseWithin)
		after := files(t, c.dir)
		for _, path := range slices.Concat(slices.Collect(maps.Keys(before)), slices.Collect(maps.Keys(after))) {
			if before[path] != after[path] && filepath.Base(path) != "ERASED" {
				t.Errorf("%s has changed", path)
			}
		}
	})
}

func TestSnapshotHoldsOnlyLiveDocuments(t *testing.T) {
	erasing(t, func(t *testing.T, c *cluster) {
		jobs := c.printTogether("a secret", "still needed")
		c.cancel(jobs[0].Id)
		time.Sleep(3 * time.Second) // it expires, but is not erased yet
		var stream bytes.Buffer
		if err := c.leader().serveSnapshot(t.Context(), &stream, func() {}); err != nil {
			t.Fatal(err)
		}
		if s := stream.String(); strings.Contains(s, "a secret") || !strings.Contains(s, "still needed") {
			t.Errorf("the snapshot ends with %q", s[len(s)-100:])
		}
	})
}

// Zeros must never pass for a document, neither in a snapshot that takes too long nor in a repair.
func TestErasedDocumentIsNotSent(t *testing.T) {
	erasing(t, func(t *testing.T, c *cluster) {
		n, jobs := c.leader(), c.printTogether("a secret", "still needed")
		time.Sleep(time.Second) // the state is written
		r, w := io.Pipe()
		go func() { w.CloseWithError(n.serveSnapshot(t.Context(), w, func() {})) }()
		synctest.Wait()
		c.cancel(jobs[0].Id)
		time.Sleep(eraseWithin)
		c.wantErased("a secret")
		if _, err := io.Copy(io.Discard, r); !errors.Is(err, log.ErrNotFound) {
			t.Errorf("the snapshot ends with %v", err)
		}

		for i, want := range []error{log.ErrNotFound, nil} {
			at := jobs[i].Document[0]
			e, err := n.fetchEntry(t.Context(), n.cfg.ID%3+1, at.Index, []log.Part{{Offset: at.Offset, Length: at.Length}})
			if !errors.Is(err, want) || err == nil && string(e.Data[at.Offset:]) != "still needed" {
				t.Errorf("document %d from another member: %q, %v", i, e.GetData(), err)
			}
		}
	})
}
