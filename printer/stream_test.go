package printer

import (
	"fmt"
	"strings"
	"testing"

	"printq/printer/device"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// A streamCase is a planner whose counted printer is ready for two copies of ten pages. Its methods change that.
type streamCase struct {
	planner
	w *queue.Work
}

func newStreamCase() *streamCase {
	c := &streamCase{planner{Core: NewCore(1, 1)}, &queue.Work{Attempt: 1, Format: document.PCL, Units: 10, Copies: 2, Edition: setsEdition}}
	c.Lead(1, queue.Drive{Token: queue.Token{Term: 1, Index: 1}, Class: queue.Counted, Work: c.w})
	c.session = session{token: c.drive.Token, state: device.State{Window: 4, Reports: true}}
	c.session.ready = readiness{attempt: 1, Readiness: device.Readiness{Counts: true}}
	return c
}

// sliding lets the first window be under way, with two of its four units out.
func (c *streamCase) sliding() {
	c.w.Intended = 4
	c.send(c.w, 0)
	c.op.slides, c.w.Printed, c.todo = true, 2, Todo{}
}

func (c *streamCase) stapled() {
	c.session.state.Copies, c.session.state.Options.Finishes = 1, func(string) bool { return true }
}

// leaving drains a blind printer, for which so many units are announced.
func (c *streamCase) leaving(announced int) {
	c.drain, c.drive.Class, c.w.Intended, c.session.state.Window = true, queue.Blind, announced, 1
}

func (c *streamCase) proposed() *queuepb.Intent {
	c.announce(c.w, 1)
	c.todo = Todo{}
	return c.proposals[intent].command.GetIntent()
}

// stuck lets the printer fail to get ready, in a pool.
func (c *streamCase) stuck() { c.drive.Others, c.retry.count, c.session.ready = true, 2, readiness{} }

func (c *streamCase) plan() string {
	var steps []string
	add := func(happens bool, words ...any) {
		if happens {
			steps = append(steps, fmt.Sprint(words...))
		}
	}
	add(c.owesUnit(), "owe")
	c.stream(c.w)
	add(c.todo.Stop > 0, "stop")
	add(c.todo.Extend > 0, "extend ", c.todo.Extend)
	if op := c.todo.Operation; op != nil {
		add(op.Kind == SendWindow, "send ", op.To)
	}
	for _, d := range c.todo.Decisions {
		add(d.GetIntent() != nil, "announce ", d.GetIntent().GetUnits())
		add(d.GetPrinted().GetSent() > 0, "arrived ", d.GetPrinted().GetSent())
		add(d.GetYield() != nil, "yield")
	}
	return strings.Join(steps, ", ")
}

func TestStreamPlan(t *testing.T) {
	for _, row := range []struct {
		name, want string
		prepare    func(*streamCase)
	}{
		{"a window", "announce 4", func(*streamCase) {}},
		{"a window before a stored format", "announce 2", func(c *streamCase) { c.w.WindowEnd = 2 }},
		{"the same at a printer that reports nothing", "announce 4", func(c *streamCase) { c.w.WindowEnd, c.session.state.Reports = 2, false }},

		{"slides", "announce 6", (*streamCase).sliding},
		{"not into the next set", "", func(c *streamCase) { c.stapled(); c.sliding() }},
		{"not into a stored format", "", func(c *streamCase) { c.w.WindowEnd = 4; c.sliding() }},
		{"not under an old claim", "", func(c *streamCase) { c.sliding(); c.drive.Token.Index++ }},
		{"not once stopped", "", func(c *streamCase) { c.sliding(); c.op.stopped, c.w.Intended = true, 6 }},
		{"not after a jam", "", func(c *streamCase) { c.sliding(); c.Waits(c.op.ID, queue.Jammed, "") }},

		{"a handover stops a window", "stop", func(c *streamCase) { c.sliding(); c.Drain() }},
		{"but not a set", "", func(c *streamCase) { c.stapled(); c.sliding(); c.Drain() }},
		{"a handover in a hold", "stop, arrived 4", func(c *streamCase) {
			c.sliding()
			c.drain, c.w.Stopping, c.session.accepted = true, true, progress{1, 4}
		}},
		{"an announced unit is owed", "owe, send 1", func(c *streamCase) { c.leaving(1) }},
		{"so is a set", "owe, send 10", func(c *streamCase) { c.stapled(); c.leaving(10) }},
		{"so are single labels", "owe, send 3", func(c *streamCase) { c.leaving(3); c.session.ready.SingleLabels = 5 }},
		{"not by an old claim", "", func(c *streamCase) { c.leaving(1); c.drive.Token.Index++ }},
		{"a proposed unit is owed", "owe", func(c *streamCase) { c.leaving(0); c.proposed() }},
		{"not of another attempt", "", func(c *streamCase) { c.leaving(0); c.proposed().Attempt++ }},
		{"not of another claim", "", func(c *streamCase) { c.leaving(0); c.proposed().Token.Index++ }},

		{"a stuck printer yields", "yield", (*streamCase).stuck},
		{"not with a unit out", "", func(c *streamCase) { c.stuck(); c.session.printed = progress{1, 1} }},
		{"not with a page out", "", func(c *streamCase) { c.stuck(); c.w.PagesOut = 1 }},
		{"not with a unit announced", "", func(c *streamCase) { c.stuck(); c.w.Intended = 1 }},
		{"not with a job at a spooler", "", func(c *streamCase) { c.stuck(); c.w.Remote = "7" }},
	} {
		c := newStreamCase()
		row.prepare(c)
		if got := c.plan(); got != row.want {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
}
