package printer

import (
	"slices"
	"strings"
	"testing"
	"time"

	"printq/queue"
)

// The first job that waits for a printer that is off is stopped, also after the one before it has gone.
func TestContractStoppedWhileOff(t *testing.T) {
	t.Parallel()
	const alarm = ", ALARM printer-stopped " + queue.Offline
	onAllWays(t, "one after another", "blind zebra", func(x *route) {
		x.off.Store(true)
		x.submitSheets(9, 9, 0)
		x.shows("stopped" + alarm)
		x.cancelJob(true)
		x.submitSheets(1, 1, 0)
		x.submitSheets(2, 2, 0)
		x.shows("canceled, stopped, pending" + alarm)
		x.off.Store(false)
		x.shows("canceled, done")
		x.wantSheets(2, 0)
	})
}

func TestContractLateCancel(t *testing.T) {
	t.Parallel()
	onAllWays(t, "a job ahead", allMoving, func(x *route) {
		x.submitJobs()
		x.awaitSheets(4)
		late := x.lastAhead()
		x.callOff(late, false)
		x.mu.Lock()
		waits := x.state.Waits(late)
		x.mu.Unlock()
		if !strings.Contains(waits, "too late") {
			x.t.Errorf("the job waits with %q", waits)
		}
		time.Sleep(2 * time.Minute)
		x.wantSheets(runOfJobs, 0)
		x.mu.Lock()
		defer x.mu.Unlock()
		for id := uint64(1); id <= runOfJobs; id++ {
			j, _ := x.state.Job(id, x.records)
			if slices.ContainsFunc(queue.WarningsOf(j.Warnings), func(w queue.Warning) bool { return w.Code == "cancel-too-late" }) != (id == late) {
				x.t.Errorf("job %d has the warnings %v after job %d was canceled", id, j.Warnings, late)
			}
		}
	})
}
