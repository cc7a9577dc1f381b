package printer

import (
	"testing"
	"time"

	"printq/printer/device"
	"printq/queue"
)

// The guards are tried on a core that is given the state of a real run at a site.
func TestGuardsOfJobsAhead(t *testing.T) {
	t.Parallel()
	var drive queue.Drive
	onWay(t, atShop, contractPrinters["zebra"].model, contractPrinters["zebra"].options, func(x *route) {
		x.stopAt(4, x.zebra.Offline)
		x.lastAhead()
		drive = x.drive()
		x.zebra.Online()
		time.Sleep(time.Minute)
	})
	newCore := func() *Core {
		c := NewCore(1, 7)
		c.leads, c.drive, c.session.token = true, drive, drive.Token
		return c
	}
	out := device.Outcome{End: device.Completed}

	c := newCore()
	c.AheadReported(1, drive.Oldest().Attempt, out)
	c.op = &Operation{ID: 2, Token: drive.Token}
	if c.AheadReported(1, drive.Oldest().Attempt, out); len(c.session.outcomes) > 0 {
		t.Error("an operation that has ended confirms a job")
	}

	c = newCore()
	for _, w := range drive.Ahead() {
		c.noteOutcome(w.Attempt, out)
	}
	if c.noteForcedAhead(queue.Drive{Class: queue.Fenced, Resumed: true, CalledOff: true}); !c.session.broken {
		t.Error("no new claim fences the jobs that were ended by force")
	}

	for name, change := range map[string]func(*queue.Work){
		"":            func(*queue.Work) {},
		"two pages":   func(w *queue.Work) { w.Pages = 2 },
		"a deadline":  func(w *queue.Work) { w.Expires = time.Now() },
		"unprintable": func(w *queue.Work) { w.Sheets = &queue.Sheets{Booklet: true} },
	} {
		p, w := planner{Core: newCore()}, *drive.Work
		change(&w)
		if p.followAtHead(&w); (p.op != nil && p.op.Kind == PrintUnit) != (name == "") {
			t.Errorf("%q: the operation is %+v", name, p.op)
		}
	}
}
