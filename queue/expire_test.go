package queue

import (
	"errors"
	"testing"
	"time"

	"printq/queue/queuepb"
)

// expire applies what is due.
func (w *world) expire(t *testing.T) Result {
	t.Helper()
	due := w.dueAt(w.now, 1000)
	if due == nil {
		t.Fatal("nothing is due")
	}
	return w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: due}}))
}

func TestExpire(t *testing.T) {
	w := setUp(t, &queuepb.PrinterSettings{Ttl: int64(time.Hour), Keep: int64(2 * time.Hour), Retention: int64(3 * time.Hour)})
	started, waits := w.submit("p", 1, 1), w.submit("p", 1, 1)
	c := submit("p", 1, 1)
	c.GetSubmit().Hold = true
	held := w.send(c)
	if w.dueAt(w.now.Add(time.Hour-1), 10) != nil {
		t.Fatal("due too early")
	}
	early := &queuepb.Expire{Ttl: []uint64{waits}}
	if r := w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: early}})); len(r.Lines) != 0 {
		t.Error("a job expired too early")
	}
	w.now = w.now.Add(time.Hour)
	w.expire(t)
	w.is(started, Processing, reasonPrinting)
	w.is(waits, Aborted, reasonTTL)
	w.is(held, Aborted, reasonTTL)
	w.done(1, 1, false, "")
	w.drain()

	again := w.must(reprintJob(waits, 0))
	early = &queuepb.Expire{Documents: []uint64{waits}, Finished: []uint64{waits}}
	if r := w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: early}})); len(r.Lines)+len(r.Release) != 0 {
		t.Error("a document expired too early")
	}
	w.now = w.now.Add(2 * time.Hour)
	r := w.expire(t)
	if len(r.Release) != 3 || !w.job(waits).DocumentGone {
		t.Errorf("released %v", r.Release)
	}
	if due := w.dueAt(w.now, 10); due != nil {
		t.Errorf("still due: %v", due)
	}
	if _, err := w.ask(reprintJob(waits, 0)); !errors.Is(err, ErrDocumentGone) {
		t.Errorf("reprint without a document: %v", err)
	}
	w.now = w.now.Add(time.Hour)
	w.expire(t)
	if j, _ := w.Job(waits, w.store); j != nil {
		t.Error("the job still exists")
	}
	w.drain()
	if j, _ := w.Job(waits, w.store); j != nil || w.Stats().Finished != 0 {
		t.Error("the job still exists")
	}
	w.is(again, Processing, reasonPrinting) // and its document is still there:
	for x := range w.Documents() {
		if x != extentsOf(w.job(again).Document)[0] {
			t.Errorf("extent %v is needed", x)
		}
	}
}

// dueAt is Due for clocks that have not jumped.
func (s *State) dueAt(now time.Time, limit int) *queuepb.Expire { return s.Due(now, now, 0, limit) }
