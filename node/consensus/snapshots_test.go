package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"printq/queue"
	"printq/queue/queuepb"
)

func TestFollowerFarBehindGetsASnapshot(t *testing.T) {
	w := newWorld(t, 3)
	w.cfg = func(c *Config) { c.RetainEntries = 20 }
	for _, m := range w.members {
		m.start()
	}
	w.leader().must(setPrinter("p", "tray:/a"), nil)
	w.leader().must(setPrinter("closed", "tray:/b"), nil)
	w.leader().must(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "closed"}}}, nil)
	doc := bytes.Repeat([]byte("still needed"), 100)
	waiting := w.leader().must(submit("closed", "", doc), doc)
	behind := w.follower()
	w.cut = func(from, to uint64) bool { return from == behind.id || to == behind.id }
	for i := range 300 {
		d := []byte(fmt.Sprint(i))
		w.leader().must(submit("p", "", d), d)
	}
	w.run(20)
	w.cut = func(_, _ uint64) bool { return false }
	leader := w.leader()
	w.until("it has caught up", func() bool { return behind.core.applied.Index >= leader.core.applied.Index })
	if behind.core.counts.SnapshotsInstalled == 0 {
		t.Fatal("it caught up without a snapshot: the test tests nothing")
	}
	s, err := behind.core.Job(waiting.Job)
	if err != nil || queue.JobState(s.GetState()) != queue.Pending {
		t.Fatalf("the waiting job: %v, %v", s, err)
	}
	e := s.GetDocument()[0]
	got := make([]byte, len(doc))
	if _, err := behind.log.ReadAt(e.GetIndex(), got, int64(e.GetOffset())); err != nil || !bytes.Equal(got, doc) {
		t.Errorf("the waiting job's document did not come with the snapshot: %v", err)
	}
	// It takes part again, also after a restart.
	behind.kill(rand.New(rand.NewPCG(2, 2)))
	behind.start()
	w.run(50)
	d := []byte("after")
	behind.must(submit("p", "", d), d)
	w.run(20)
	w.converged()
}

// A member that streams a snapshot while it installs another one lets go, at the end of the stream, of nothing in its
// new log: what it held back was of the old one. Here a document that has ended lies in one entry with one that has
// not.
func TestInstallWhileStreaming(t *testing.T) {
	w := newWorld(t, 3)
	w.cfg = func(c *Config) { c.RetainEntries = 20 }
	for _, m := range w.members {
		m.start()
	}
	for _, name := range []string{"short", "closed"} {
		set := setPrinter(name, "tray:/"+name)
		set.GetSetPrinter().Settings.Keep = 1
		w.leader().must(set, nil)
	}
	w.leader().must(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "closed"}}}, nil)
	doc := []byte("a document")
	over, needed := w.leader().propose(submit("short", "", doc), doc), w.leader().propose(submit("closed", "", doc), doc)
	behind := w.follower()
	w.until("both are jobs", func() bool { return over.ended && needed.ended && behind.core.queue.LastJob() == 2 })
	index := func(job uint64) uint64 {
		j, err := behind.core.Job(job)
		if err != nil {
			t.Fatal(err)
		}
		return j.GetDocument()[0].GetIndex()
	}
	at := index(needed.answer.Job)
	if index(over.answer.Job) != at {
		t.Fatal("the documents are in two entries: the test tests nothing")
	}
	behind.core.Pin()
	w.until("the first is let go of", func() bool { return len(behind.core.batch.released) > 0 })
	w.cut = func(from, to uint64) bool { return from == behind.id || to == behind.id }
	for i := range 300 {
		d := []byte(fmt.Sprint(i))
		w.leader().must(submit("short", "", d), d)
	}
	w.run(20)
	w.cut = func(_, _ uint64) bool { return false }
	w.until("it has a snapshot", func() bool { return behind.core.counts.SnapshotsInstalled > 0 })
	behind.core.Unpin()
	if _, err := behind.log.ReadEntry(at); err != nil {
		t.Errorf("entry %d, with the document of a job that waits, may go", at)
	}
}

// fallBehind cuts a follower off while the others commit so many entries.
func (w *world) fallBehind(entries int) *member {
	w.leader().must(setPrinter("p", "tray:/a"), nil)
	behind := w.follower()
	w.cut = func(from, to uint64) bool { return from == behind.id || to == behind.id }
	for i := range entries {
		d := []byte(fmt.Sprint(i))
		w.leader().must(submit("p", "", d), d)
	}
	w.run(20)
	w.cut = func(_, _ uint64) bool { return false }
	return behind
}

func TestFailedSnapshotIsRetriedLaterAndNamesItsCause(t *testing.T) {
	w := newWorld(t, 3)
	w.cfg = func(c *Config) { c.RetainEntries = 20 }
	for _, m := range w.members {
		m.start()
	}
	behind := w.fallBehind(100)
	behind.fetchError = errors.New("the disk is too small")
	w.run(100 * statusTicks)
	if sent := w.leader().core.counts.SnapshotsSent; sent < 7 || sent > 10 {
		t.Errorf("%d snapshots in 100 seconds, want 7 to 10", sent)
	}
	for _, m := range w.members {
		if alarms := m.core.Alarms(); len(alarms) != 1 || !strings.HasSuffix(alarms[0], "keeps trying: the disk is too small") {
			t.Errorf("member %d: %q", m.id, alarms)
		}
	}
	behind.fetchError = nil
	w.run(40 * statusTicks)
	w.converged()
	if alarms := w.leader().core.Alarms(); len(alarms) != 0 {
		t.Errorf("after the snapshot: %q", alarms)
	}
}

func TestSmallEntriesAreKeptByBytes(t *testing.T) {
	var sizes entrySizes
	const entries = 100_000
	for range entries {
		sizes.add(200)
	}
	c := Config{}.withDefaults()
	if base := sizes.trim(entries, c.RetainEntries, c.RetainBytes); base != 0 {
		t.Errorf("20 MB of entries are dropped up to %d", base)
	}
	if base := sizes.trim(entries, c.RetainEntries, 2000); base != entries-10 {
		t.Errorf("with room for ten entries, they are dropped up to %d", base)
	}
}
