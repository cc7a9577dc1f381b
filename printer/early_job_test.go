package printer

import (
	"context"
	"testing"
	"time"

	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// An earlyDevice moves while it gets ready, and counts its pages. Its first window may lack evidence of paper.
type earlyDevice struct {
	slowDevice
	getsReady time.Duration
	first     device.Sent
	firstErr  error
	noPaper   bool // Open says so
	counter   uint64
	attempt   uint64
}

func (d *earlyDevice) Open(context.Context, device.Opening) (device.State, error) {
	s := device.State{Class: queue.Counted, Mark: device.Mark{Closed: true}, Window: 1, Counts: true, Counter: d.counter}
	if d.noPaper {
		s.NoPaper = d.attempt
	}
	return s, nil
}

func (d *earlyDevice) Ready(ctx context.Context, j device.Job) (device.Readiness, error) {
	d.attempt = j.Attempt
	device.NoteMotion(ctx)
	lasts(ctx, d.getsReady)
	return device.Readiness{Counts: true, Counter: d.counter}, nil
}

func (d *earlyDevice) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	if d.counter++; w.From == 0 {
		return d.first, d.firstErr
	}
	w.Progress(device.Sent{Whole: w.To, Out: w.From})
	lasts(ctx, time.Minute)
	return device.Sent{Whole: w.To, Out: w.To}, ctx.Err()
}

func (d *earlyDevice) prints(t *testing.T, test func(*fakeLog)) {
	driveWith(t, 1, func(_ *fakeLog, o *Options) {
		o.Open = func(string) (device.Device, error) { return d, nil }
	}, func(l *fakeLog, _ []*fakeDevice) {
		l.submitDocument(&queuepb.Submit{Printer: "p0", Format: "text/plain", Units: 3, Pages: 3, Copies: 1}, "a\fb\fc\f")
		test(l)
	})
}

func TestOnlySentOutlastsTheClaim(t *testing.T) {
	proven, unproven := device.Sent{Whole: 1, Out: 1}, device.Sent{Whole: 1, Out: 1, NoPaper: true}
	for name, c := range map[string]struct {
		device earlyDevice
		want   string
	}{
		"with evidence":        {earlyDevice{first: proven}, "confirmed"},
		"failover":             {earlyDevice{first: unproven}, "sent"},
		"broken connection":    {earlyDevice{first: unproven, firstErr: device.ErrUnreachable}, "sent"},
		"the device remembers": {earlyDevice{first: proven, noPaper: true}, "sent"},
	} {
		c.device.prints(t, func(l *fakeLog) {
			time.Sleep(30 * time.Second)
			l.lead()
			time.Sleep(5 * time.Minute)
			l.mu.Lock()
			defer l.mu.Unlock()
			if j, _ := l.state.Job(1, l.records); queue.JobState(j.State) != queue.Completed || queue.OutputOf(j) != c.want {
				l.t.Errorf("%s: the job is %v and %q, want %q", name, queue.JobState(j.State), queue.OutputOf(j), c.want)
			}
		})
	}
}

func TestMotionBeforeAJobPostponesTheAlarm(t *testing.T) {
	(&earlyDevice{getsReady: time.Hour}).prints(t, func(l *fakeLog) {
		for _, want := range []string{"", reasonTimedOut} {
			time.Sleep(silence + 2*time.Second)
			l.mu.Lock()
			if got := l.state.Drive(1).Reason; got != want {
				l.t.Errorf("the reason is %q, want %q", got, want)
			}
			l.mu.Unlock()
		}
	})
}
