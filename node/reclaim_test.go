package node

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"printq/node/consensus"
	"printq/queue/queuepb"
)

// A snapshot's log holds documents that nothing retains before the core has read the state. Space must not be freed there
// earlier: the documents would be gone.
func TestSnapshotKeepsItsDocuments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		leader := c.h.nodes[c.h.nodes[1].Cluster().Leader]
		if _, err := leader.Propose(t.Context(), setPrinter("p", "tray:/p"), nil); err != nil {
			t.Fatal(err)
		}
		doc := bytes.Repeat([]byte("needed"), 1000)
		job, err := leader.Job(c.print(leader, "p", doc))
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second) // virtual: the state is written
		id := leader.cfg.ID%3 + 1
		n, done := c.h.nodes[id], errors.New("done")
		n.post(func(*consensus.Core) error {
			meta, err := n.fetchSnapshot(t.Context(), leader.cfg.ID)
			if err == nil {
				err = n.install(meta, &raftpb.HardState{Term: meta.Term, Commit: meta.Index})
			}
			if err != nil {
				return err
			}
			n.reclaim(t.Context())
			at := job.Document[0]
			n.currentLog().Retain(at.Index, int64(at.Length))
			if _, err := n.currentLog().ReadEntry(at.Index); err != nil {
				return err
			}
			return done
		})
		synctest.Wait()
		if err := c.stop[id](); !errors.Is(err, done) {
			t.Error(err)
		}
	})
}

// TestReclaimWithDamage: a damaged document must not end the member that has to move it, as the others have a copy.
func TestReclaimWithDamage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.opts = func(o *Options) { o.SegmentBytes, o.RetainEntries = 16<<10, 10 }
		c.all()
		defer c.end()
		n := c.h.nodes[1]
		for _, name := range []string{"p", "q"} {
			set := setPrinter(name, "tray:/"+name)
			set.GetSetPrinter().Settings.Keep = int64(time.Second)
			if _, err := n.Propose(t.Context(), set, nil); err != nil {
				t.Fatal(err)
			}
		}
		c.print(n, "p", bytes.Repeat([]byte("needed"), 100))
		damage(t, c.data(1), []byte("neededneeded"))
		for range 40 {
			id := c.print(n, "q", make([]byte, 2000))
			if _, err := n.Propose(t.Context(), &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: id}}}, nil); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Minute) // virtual: the documents of the canceled jobs are released, and their space is freed
		if err := n.Ready(); err != nil {
			t.Fatal(err)
		}
		if alarms := n.Cluster().Alarms; len(alarms) != 1 || !strings.Contains(alarms[0], "damaged") {
			t.Errorf("alarms of the member: %q", alarms)
		}
	})
}
