package queue

import (
	"slices"
	"testing"

	"printq/queue/queuepb"
)

func TestLateResetWarnsOfACompletedJob(t *testing.T) {
	w := setUpAt(t, ownerVersion, nil)
	reset := func(job uint64) {
		w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Observe{Observe: &queuepb.Observe{Device: 1, ResetJob: job}}}))
	}
	w.observe(toner(80))
	w.submit("p", 1, 1)
	w.submit("p", 1, 1)
	w.done(1, 1, false, "")
	w.done(1, 1, false, "")
	reset(2)
	seq := w.Seq()
	if reset(2); w.Seq() != seq {
		t.Error("a second report has a line")
	}
	w.submit("p", 1, 1)
	w.submit("p", 1, 1)
	for _, id := range []uint64{4, 3} { // job 4 is canceled at once, and job 3 has yet to stop
		w.must(cancelJob(id))
		reset(id)
	}
	w.drain() // it also reloads the state
	for id, want := range map[uint64]bool{1: false, 2: true} {
		j, err := w.Job(id, w.store)
		if err != nil || JobState(j.State) != Completed || hasWarning(j, WarningConnectionLost) != want {
			t.Errorf("job %d: %v, %v", id, j, err)
		}
	}
	moved := &Job{Id: 2, Attempts: []*queuepb.Attempt{{Device: 1}, {Device: 2}}}
	if w.addResetWarning(moved); !hasWarning(moved, WarningConnectionLost) {
		t.Error("a job that has moved to another device has no warning")
	}
	want := []string{"printer p reset its connection, and may have lost pages: check the printout of job 2"}
	if got := w.ResetAlarms(w.Time()); !slices.Equal(got, want) || w.Device(1).Condition == nil {
		t.Errorf("got %q at %v", got, w.Device(1))
	}
	if got := w.ResetAlarms(w.Time().Add(resetAlarmTime)); got != nil {
		t.Errorf("after an hour: %q", got)
	}
	for job := range uint64(2 * maxLateResets) {
		reset(job + 5)
	}
	if n := len(w.Device(1).LateResets); n != maxLateResets {
		t.Errorf("the device remembers %d resets", n)
	}
}
