package printer

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

const pollEvery = time.Minute

// A panel is what all fake devices answer to polls.
type panel struct {
	mu          sync.Mutex // guards what follows
	level       int32
	reason      string // queue.Offline: no answer
	slow        bool   // a poll takes 5 s
	begun       []time.Time
	open, most  int // polls under way
	interrupted int
}

func (p *panel) with(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

func (p *panel) set(level int32, reason string) { p.with(func() { p.level, p.reason = level, reason }) }

type polledDevice struct {
	*fakeDevice
	*panel
	t *testing.T
}

func (d polledDevice) Poll(ctx context.Context) (c *queue.Condition, err error) {
	var takes time.Duration
	d.with(func() {
		d.begun, d.open = append(d.begun, time.Now()), d.open+1
		d.most = max(d.most, d.open)
		c = &queue.Condition{Source: device.ByIPP, Reasons: strings.Fields(d.reason), Supplies: []*queue.Supply{{Name: "Black\n", Level: d.level}}}
		if d.reason == queue.Offline {
			err = device.ErrUnreachable
		}
		if d.slow {
			takes = 5 * time.Second
		}
	})
	defer d.with(func() { d.open-- })
	select {
	case <-time.After(takes):
		return c, err
	case <-ctx.Done():
		time.Sleep(time.Millisecond) // to close the connection
		d.with(func() { d.interrupted++ })
		return nil, ctx.Err()
	}
}

func (d polledDevice) Print(ctx context.Context, u device.Unit) error {
	d.with(func() {
		if d.open > 0 {
			d.t.Error("a page came while a poll had the connection")
		}
	})
	return d.fakeDevice.Print(ctx, u)
}

// watch drives devices that are polled.
func watch(t *testing.T, printers int, test func(*fakeLog, *panel)) {
	p := &panel{level: 80}
	watchDevices(t, printers, func(_ string, d *fakeDevice) device.Device { return polledDevice{d, p, t} }, func(l *fakeLog) { test(l, p) })
}

// watchDevices is watch with the devices that wrap returns.
func watchDevices(t *testing.T, printers int, wrap func(uri string, d *fakeDevice) device.Device, test func(*fakeLog)) {
	driveWith(t, printers, func(_ *fakeLog, o *Options) {
		open := o.Open
		o.Poll = pollEvery
		o.Open = func(uri string) (device.Device, error) {
			d, err := open(uri)
			return wrap(uri, d.(*fakeDevice)), err
		}
	}, func(l *fakeLog, _ []*fakeDevice) {
		test(l)
	})
}

// after lets time pass, and returns how many conditions were proposed so far and what people see of device 1.
func (l *fakeLog) after(d time.Duration) (proposed int, seen string) {
	time.Sleep(d)
	synctest.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.decided {
		if c.GetObserve() != nil {
			proposed++
		}
	}
	shown := l.state.Device(1)
	for _, s := range shown.Condition.GetSupplies() {
		seen += fmt.Sprint(s.Name, " ", s.Level, " ")
	}
	return proposed, strings.TrimSpace(seen + shown.Reason)
}

func (l *fakeLog) expectAfter(d time.Duration, proposed int, seen string) {
	l.t.Helper()
	if n, got := l.after(d); n != proposed || got != seen {
		l.t.Errorf("%d conditions were proposed, and people see %q: want %d and %q", n, got, proposed, seen)
	}
}

func TestOnlyNewsIsRecorded(t *testing.T) {
	watch(t, 1, func(l *fakeLog, p *panel) {
		l.expectAfter(time.Second, 1, "Black 80")
		p.set(76, "")
		l.expectAfter(time.Hour, 1, "Black 80")
		l.lead()
		l.expectAfter(time.Hour, 1, "Black 80")
		for i, step := range []struct {
			level        int32
			reason, seen string
		}{
			{12, "", "Black 12"},
			{10, "", "Black 10"},
			{10, "toner-low-warning media-jam", "Black 10 media-jam"},
			{99, queue.Offline, "Black 10 connecting-to-device"},
			{99, "", "Black 99"},
		} {
			p.set(step.level, step.reason)
			l.expectAfter(2*pollEvery, 2+i, step.seen)
		}
	})
}

func TestFlappingIsDamped(t *testing.T) {
	watch(t, 1, func(l *fakeLog, p *panel) {
		l.after(time.Second)
		for range 1000 { // too short to be seen twice
			p.set(80, queue.Offline)
			l.after(pollEvery/confirmShare - time.Second)
			p.set(80, "")
			l.after(pollEvery / 2)
		}
		l.expectAfter(0, 1, "Black 80")
		for range 50 {
			p.set(80, queue.Offline)
			l.after(2 * pollEvery)
			p.set(80, "")
			l.after(2 * pollEvery)
		}
		if n, seen := l.after((newsEvery + 2) * pollEvery); n < newsBurst || n > 2*(newsBurst+200/newsEvery)+1 || seen != "Black 80" {
			t.Errorf("100 changes made %d entries, and people see %q", n, seen)
		}
	})
}

func TestJobInterruptsPoll(t *testing.T) {
	watch(t, 1, func(l *fakeLog, p *panel) {
		p.with(func() { p.slow = true })
		l.after(time.Second)
		l.submit("p0", "a\f")
		l.expectAfter(100*time.Millisecond, 0, "")
		expect(t, l.job(1), "completed job-completed-successfully 2")
		if p.interrupted != 1 {
			t.Errorf("%d polls were interrupted", p.interrupted)
		}
	})
}

func TestJobDisprovesOffline(t *testing.T) {
	watch(t, 1, func(l *fakeLog, p *panel) {
		p.set(80, queue.Offline)
		l.expectAfter(pollEvery/2, 1, queue.Offline)
		p.with(func() { p.slow = true })
		l.submit("p0", "a\f")
		if _, seen := l.after(100 * time.Millisecond); seen != "" {
			t.Errorf("after a job, people see %q", seen)
		}
	})
}

func TestPollsAreSpreadAndBounded(t *testing.T) {
	const printers = 300
	watch(t, printers, func(l *fakeLog, p *panel) {
		p.with(func() { p.slow = true })
		l.expectAfter(pollEvery, printers, "Black 80")
		p.with(func() { p.begun = nil })
		l.lead()
		l.expectAfter(3*pollEvery, printers, "Black 80")
		p.with(func() {
			if p.most != maxPolls || len(p.begun) < 2*printers || len(p.begun) > 4*printers {
				t.Errorf("%d polls, and up to %d at once", len(p.begun), p.most)
			}
			for i := printers / 4; i < len(p.begun); i++ {
				if span := p.begun[i].Sub(p.begun[i-printers/4]); span < 3*time.Second {
					t.Fatalf("a quarter of the devices was polled within %v", span)
				}
			}
		})
	})
}

func TestNoPolls(t *testing.T) {
	none := func(l *fakeLog, p *panel) {
		t.Helper()
		l.after(time.Millisecond)
		p.with(func() { p.begun = nil })
		if l.after(time.Hour); len(p.begun) > 0 {
			t.Errorf("%d polls", len(p.begun))
		}
	}
	watch(t, 1, func(l *fakeLog, p *panel) {
		l.after(time.Second)
		l.lose()
		none(l, p)
	})
	watch(t, 1, func(l *fakeLog, p *panel) {
		l.after(time.Second)
		l.printer("p0", "tray:/0?poll=off")
		l.lead()
		none(l, p)
		l.expectAfter(0, 1, "")
	})
}

func TestLeaderThatDoesNotPollWithdrawsConditions(t *testing.T) {
	drive(t, 1, func(l *fakeLog, _ []*fakeDevice) {
		l.fact(&queuepb.Command{Term: 1, Body: &queuepb.Command_Observe{Observe: &queuepb.Observe{
			Device: 1, Condition: &queue.Condition{Reasons: []string{queue.Offline}},
		}}})
		l.expectAfter(time.Second, 1, "")
	})
}

// until lets time pass until people see this of device 1, and returns how much.
func (l *fakeLog) until(want string, limit time.Duration) time.Duration {
	l.t.Helper()
	for waited := time.Second; waited <= limit; waited += time.Second {
		if _, seen := l.after(time.Second); seen == want {
			return waited
		}
	}
	l.t.Fatalf("people do not see %q within %v", want, limit)
	return limit
}

// CUPS sends the jobs of a class to no printer that is stopped, so no job comes to correct the state.
func TestRefillShowsSoon(t *testing.T) {
	for _, c := range []struct{ stop, then string }{{"media-empty", ""}, {"media-empty", "media-low-warning"}, {queue.Offline, ""}} {
		watch(t, 1, func(l *fakeLog, p *panel) {
			began := time.Now()
			l.after(time.Second)
			for range 3 * newsBurst {
				p.set(80, c.stop)
				l.until("Black 80 "+c.stop, 3*newsEvery*pollEvery)
				p.set(80, c.then)
				l.until(strings.TrimSpace("Black 80 "+c.then), maxRecheck)
			}
			if n, _ := l.after(0); n > 2*(newsBurst+int(time.Since(began)/(newsEvery*pollEvery))) {
				t.Errorf("%d entries in %v", n, time.Since(began))
			}
		})
	}
}

func TestStoppedDevicesAddNothingToTheLog(t *testing.T) {
	const printers = 300
	watch(t, printers, func(l *fakeLog, p *panel) {
		p.with(func() { p.slow, p.reason = true, "media-jam" })
		l.expectAfter(2*pollEvery, printers, "Black 80 media-jam")
		p.with(func() { p.begun, p.most = nil, 0 })
		l.expectAfter(2*pollEvery, printers, "Black 80 media-jam")
		p.with(func() {
			if p.most > maxPolls || len(p.begun) < 8*printers {
				t.Errorf("%d polls, and up to %d at once", len(p.begun), p.most)
			}
		})
		p.set(80, "")
		l.expectAfter(25*time.Second, 2*printers, "Black 80")
	})
}

// An offDevice takes long to find that its printer is off.
type offDevice struct{ *fakeDevice }

func (offDevice) Poll(ctx context.Context) (*queue.Condition, error) {
	select {
	case <-time.After(30 * time.Second):
	case <-ctx.Done():
	}
	return nil, device.ErrUnreachable
}

func TestPrintersThatAreOffDelayNoRefill(t *testing.T) {
	p := &panel{level: 80, reason: "media-empty"}
	watchDevices(t, 4*maxPolls, func(uri string, d *fakeDevice) device.Device {
		if uri == "tray:/0" {
			return polledDevice{d, p, t}
		}
		return offDevice{d}
	}, func(l *fakeLog) {
		l.after(10 * pollEvery)
		l.until("Black 80 media-empty", time.Second)
		p.set(80, "")
		l.until("Black 80", maxRecheck)
	})
}

// A job that was canceled while it waited for paper leaves its reason behind.
func TestPollEndsTheReasonOfAJob(t *testing.T) {
	for _, c := range []struct {
		logged, found, reason string
		ends                  bool
	}{
		{device.BySNMP, device.BySNMP, "", true},
		{device.BySNMP, device.BySNMP, "media-empty", false},
		{device.BySNMP, device.ByConnect, "", false}, // the next poll may tell
		{device.ByConnect, device.ByConnect, "", true},
	} {
		core := &Core{leads: true, drive: queue.Drive{Resumed: true, Condition: &queue.Condition{Source: c.logged}}, trouble: trouble{reason: "media-empty"}}
		if core.lane() != stoppedLane || core.recovered(&queue.Condition{Source: c.found, Reasons: strings.Fields(c.reason)}) != c.ends {
			t.Errorf("%+v: the reason is %q", c, core.trouble.reason)
		}
	}
}

func TestRecoveriesDelayNoStop(t *testing.T) {
	watch(t, 1, func(l *fakeLog, p *panel) {
		l.after(time.Second)
		for i := range 3 * newsBurst {
			limit := 2 * pollEvery // to find it and to confirm it
			if i >= newsBurst-1 {  // the first poll has made an entry, too
				limit += newsEvery * pollEvery
			}
			p.set(80, "media-empty")
			l.until("Black 80 media-empty", limit)
			p.set(80, "")
			l.until("Black 80", maxRecheck)
		}
	})
}

func TestSecondPollIsNotLate(t *testing.T) {
	const printers = 100
	watch(t, printers, func(l *fakeLog, p *panel) {
		l.expectAfter(time.Second, printers, "Black 80")
		p.set(50, "")
		l.expectAfter(pollEvery+pollEvery/10+time.Second, 2*printers, "Black 50")
	})
}
