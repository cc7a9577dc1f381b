package queue

import (
	"testing"
	"time"

	"printq/queue/queuepb"
)

func TestJumpSparesJobsThatWaitForTheirOwners(t *testing.T) {
	w := worldOf(t, Fenced, "")
	w.must(setPrinter("held", &queuepb.PrinterSettings{Devices: []string{"tray:/held"}, HoldForRelease: int64(time.Hour)}))
	c := submit("held", 1, 1)
	c.By = "ada"
	id, before := w.send(c), w.now
	w.now = w.now.Add(48 * time.Hour)
	release := func() error {
		_, err := w.ask(&queuepb.Command{By: "ada", Body: &queuepb.Command_Release{Release: &queuepb.Release{Job: id, At: "held"}}})
		return err
	}
	if err := release(); err == nil || refusalOf(err).Code != "release-late" {
		t.Errorf("a release after its time: %v", err)
	}
	if due := w.Due(w.now, before, time.Second, 10); due != nil {
		t.Errorf("due after a jump: %v", due)
	}
	w.setBack(48 * time.Hour)
	must(t, release())
}

func (w *world) setBack(by time.Duration) {
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_SetClockBack{SetClockBack: &queuepb.SetClockBack{By: int64(by)}}}))
	w.now = w.now.Add(-by)
}

func TestWhatEndedInTheFutureIsKeptAsLongAsUsual(t *testing.T) {
	const wrong = 3650 * 24 * time.Hour
	w := worldOf(t, Fenced, "")
	w.now = w.now.Add(wrong)
	c := submit("p", 1, 1)
	c.GetSubmit().Key = "key"
	id := w.send(c)
	w.done(1, 1, false, "")
	w.drain()
	w.setBack(wrong)
	w.drain()
	loaded, err := Load(w.store.each)
	must(t, err)
	for _, s := range []*State{w.State, loaded} {
		if due := s.dueAt(w.now, 10); len(due.GetKeys())+len(due.GetFinished()) > 0 {
			t.Errorf("due at once: %v", due)
		}
	}
	w.now = w.now.Add(max(keyRetain, DefaultRetain) + time.Minute)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: w.dueAt(w.now, 10)}}))
	if w.HasJob(id) || w.keys > 0 {
		t.Errorf("the job is kept: %v; keys: %d", w.HasJob(id), w.keys)
	}
}
