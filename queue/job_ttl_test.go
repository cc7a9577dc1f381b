package queue

import (
	"testing"
	"time"

	"printq/queue/queuepb"
)

func TestNothingExpiredBeginsAfterAPowerCut(t *testing.T) {
	for class := range Blind + 1 {
		w := worldOf(t, class, "")
		bound, waiting, fresh := w.submitUrgent("p"), w.submitUrgent("p"), w.submit("p", 1, 1)
		w.now, w.epoch = w.now.Add(time.Minute), w.epoch+1
		if w.answers(1, &queuepb.Resume{Class: uint32(class)}); class == Fenced {
			w.done(1, 0, true, "") // void unless the attempt is withdrawn
		}
		w.is(bound, Aborted, reasonTTL)
		w.is(waiting, Aborted, reasonTTL)
		w.prints(fresh)
	}
}

func TestLateAnnouncementExpires(t *testing.T) {
	for class, announce := range map[Class]func(*world){
		Blind:    func(w *world) { must(t, w.intends(1, &queuepb.Intent{Units: 1})) },
		WholeJob: (*world).createsRemote,
	} {
		w := worldOf(t, class, "")
		id := w.submitUrgent("p")
		w.now = w.now.Add(time.Minute)
		announce(w)
		w.is(id, Aborted, reasonTTL)
		w.prints(0)
	}
}

func TestExpiredRemoteJobGetsNoDocument(t *testing.T) {
	for _, sent := range []uint32{0, 3} {
		w := worldOf(t, WholeJob, "")
		w.submitUrgent("p")
		w.createsRemote()
		must(t, w.sent(1, 0, sent))
		w.now, w.epoch = w.now.Add(time.Minute), w.epoch+1
		w.answers(1, &queuepb.Resume{Class: uint32(WholeJob)})
		if stops := w.Drive(1).Work.Stopping; stops != (sent == 0) {
			t.Errorf("%d units were sent, and the attempt stops: %v", sent, stops)
		}
	}
}

func TestExpiredBacklog(t *testing.T) {
	w := worldOf(t, Fenced, "")
	w.must(pausing("p", true))
	const backlog = 10_000
	for range backlog {
		c := submit("p", 1, 1)
		c.GetSubmit().Ttl = int64(time.Minute)
		w.packed([]byte("x"), c)
	}
	fresh := w.submit("p", 1, 1)
	w.now = w.now.Add(time.Minute)
	if r := w.entry(pausing("p", false)); len(r.Jobs) != maxExpiredAtStart {
		t.Fatalf("one entry has changed %d jobs", len(r.Jobs))
	}
	for range backlog / 500 { // by a leader whose clock is behind the log
		if due := w.dueAt(dawn, 500); due != nil {
			w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: due}}))
		}
	}
	w.prints(fresh)
}
