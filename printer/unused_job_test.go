package printer

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// A lateSpooler is behind a line that delays Create-Job.
type lateSpooler struct {
	device.Spooler
	canceled chan string
}

func (lateSpooler) Open(context.Context, device.Opening) (device.State, error) {
	return device.State{Class: queue.WholeJob}, nil
}

func (lateSpooler) Create(context.Context, device.Job) (string, error) {
	time.Sleep(8 * time.Second)
	return "7", nil
}

func (s lateSpooler) Cancel(_ context.Context, j device.RemoteJob) (device.Outcome, error) {
	s.canceled <- j.ID
	return device.Outcome{End: device.Canceled, Known: true}, nil
}

func (lateSpooler) Release() error { return nil }

func TestJobThatIsCreatedAfterItsCancel(t *testing.T) {
	for _, force := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := lateSpooler{canceled: make(chan string, 9)}
			l := print(t, s, Options{})
			l.submit("p", "a\f")
			time.Sleep(time.Second)
			l.fact(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1, Force: force}}})
			time.Sleep(10 * time.Second)
			if len(s.canceled) != 1 || <-s.canceled != "7" {
				t.Errorf("force %v: the empty job stays at the printer; the log has %s", force, l.job(1))
			}
		})
	}
}
