package node

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/queue"
)

// A slowDocument takes a while for each read.
type slowDocument struct {
	VerifiedDocument
	each time.Duration
}

func (d slowDocument) ReadAt(p []byte, off int64) (int, error) {
	time.Sleep(d.each)
	return d.VerifiedDocument.ReadAt(p, off)
}

func TestHangingReadGoesToAnotherMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		if _, err := c.h.nodes[1].Propose(t.Context(), setPrinter("p", "tray:/a"), nil); err != nil {
			t.Fatal(err)
		}
		n := c.h.nodes[c.h.nodes[1].Cluster().Leader]
		doc := bytes.Repeat([]byte("document"), 32<<10)
		s, err := n.Job(c.print(n, "p", doc))
		if err != nil {
			t.Fatal(err)
		}
		doc = bytes.Repeat(doc, 3) // three reads
		work := &queue.Work{Bytes: int64(len(doc)), SHA256: sha256.Sum256(doc)}
		for _, e := range slices.Repeat(s.GetDocument(), 3) {
			work.Document = append(work.Document, queue.Extent{Index: e.GetIndex(), Offset: e.GetOffset(), Length: e.GetLength()})
		}
		own := newDocumentReader(n.currentLog(), work.Document)
		open := func(each, within time.Duration, wantFetched bool) {
			t.Helper()
			began := time.Now()
			d, err := n.documentFrom(t.Context(), slowDocument{own, each}, work)
			if err != nil {
				t.Fatal(err)
			}
			defer d.Close()
			if _, fetched := d.(*fetchedDocument); fetched != wantFetched || time.Since(began) > within {
				t.Errorf("%v for each read: %T after %v", each, d, time.Since(began))
			}
		}
		open(3*time.Second, 9*time.Second, false)
		open(30*time.Second, 6*time.Second, true)
		open(30*time.Second, time.Second, true)
		time.Sleep(20 * time.Second)
		if s := n.Cluster(); s.Leader == s.ID || n.Ready() == nil || !strings.Contains(strings.Join(s.Alarms, ""), "disk hangs") {
			t.Errorf("member %d follows %d, is ready: %v, and has the alarms %q", s.ID, s.Leader, n.Ready(), s.Alarms)
		}
		work.Document = nil // no other member has it
		open(10*time.Second, 31*time.Second, false)
		time.Sleep(40 * time.Second)
		if alarms := n.Cluster().Alarms; len(alarms) > 0 || n.Ready() != nil {
			t.Errorf("after the read: %q, %v", alarms, n.Ready())
		}
	})
}
