package sim

import (
	"time"

	"printq/printer"
	"printq/printer/device"
)

// This file lets a head take the units of a job ahead of the paper (rule R37), as package agent does in production.

const (
	maxHeld = 2
	// leaseTime is how long a head holds unsent units without a request. It is short, so that it often ends.
	leaseTime = 550 * time.Millisecond
)

// A backlog is what a head has taken beyond the unit that is coming out.
type backlog struct {
	next    []request
	further int      // how many of these the printer has
	closing bool     // it takes no more
	asker   *request // waits for room
	heard   time.Duration
}

func (r request) inRun() bool { return r.unit.Run.Copies > 0 }

// number counts the request's unit from 1 over all copies.
func (r request) number() int { return (r.unit.Copy-1)*r.unit.PerCopy + r.unit.Page }

// sharesWindow reports whether the unit may be in the printer with others.
func (r request) sharesWindow() bool {
	return !r.unit.Run.Alone && (r.batch == nil || r.batch.to-r.batch.from == 1)
}

// headWindow returns how many units a head gives its printer at once. With 0 it takes none ahead, like one of an earlier release.
func (t *tray) headWindow() int {
	if t.head == nil || !t.w.plan.Runs {
		return 0
	}
	return []int{3, 8, 2, 5, 1, 4, 0}[(int(t.w.plan.Seed)+t.number)%7]
}

// concerns reports whether a request is for the run under way.
func (h *head) concerns(r request) bool {
	u := h.newest().unit
	return h.busy && r.inRun() && h.unit.inRun() && u.Token == r.unit.Token && u.Epoch == r.unit.Epoch && u.Attempt == r.unit.Attempt
}

// last returns the unit that a busy head has taken last.
func (h *head) last() request {
	if len(h.next) == 0 {
		return h.unit
	}
	return h.next[len(h.next)-1]
}

func (h *head) lastHeld() int { return h.last().number() }

// shared reports whether the printer has several jobs.
func (h *head) shared() bool { return h.newest().unit.Attempt != h.unit.unit.Attempt }

func (h *head) hasRoom() bool {
	return !h.closing && len(h.next)-h.further < maxHeld && !h.last().unit.Last
}

// joinRun takes a unit if it is the next one, and answers once there is room for another.
func (t *tray) joinRun(r request) {
	h := t.head
	if h.heard = t.w.now; h.hasRoom() && r.number() == h.lastHeld()+1 {
		r.batch = t.batchOf(r.op.Work, r.number(), r.body)
		h.next = append(h.next, r)
		t.fillWindow()
	}
	if h.asker = &r; h.hasRoom() {
		t.answer(r, printer.Result{ID: r.op.ID})
	} else if t.takesFollower() {
		t.w.after(t.w.between(0, newsDelay), func() {
			if h.asker == &r {
				t.answer(r, printer.Result{ID: r.op.ID})
			}
		})
	}
}

// fillWindow sends the printer the units that fit.
func (t *tray) fillWindow() {
	h := t.head
	for h.further < min(len(h.next), t.headWindow()-1) && h.unit.sharesWindow() && h.next[h.further].sharesWindow() {
		h.further++
		t.w.counts.add("run: unit joins a window")
		t.disturbRun()
	}
	switch f := h.flight(); {
	case !t.fence.Mark.Unclear:
	case h.shared():
		t.fence.Mark = device.Mark{Attempt: h.newest().unit.Attempt, Unclear: true, Further: h.newest().number() - 1}
	default:
		t.fence.Mark.Further = f.Further(f.From)
	}
}

func (h *head) flight() device.Flight {
	n := h.unit.number()
	return device.Flight{From: n - 1, Whole: n - 1 + h.further, Sent: n + h.further}
}

// shed drops the units that the printer has nothing of, and lets the run end.
func (t *tray) shed(why string) {
	h := t.head
	if len(h.next) > h.further {
		t.w.counts.add("run: units dropped, " + why)
	}
	h.next, h.closing = h.next[:h.further], true
}

// continueRun begins the next unit after one that is out, and reports whether there is one.
func (t *tray) continueRun() bool {
	h := t.head
	if t.w.now > h.heard+leaseTime {
		t.shed("no request")
	}
	if len(h.next) == 0 {
		return false
	}
	r := h.next[0]
	h.next, h.further = h.next[1:], max(0, h.further-1)
	t.beginUnit(r)
	t.fillWindow()
	t.answer(*h.asker, printer.Result{ID: h.asker.op.ID})
	return true
}

// leavesGap reports whether a unit comes after some that an idle head has dropped.
func (t *tray) leavesGap(r request) bool {
	u, m := r.unit, t.fence.Mark
	return r.inRun() && t.fence.Check(u.Token, u.Epoch) == nil && m.Attempt == u.Attempt && !m.Closed && !m.Unclear && r.number() > m.Units(u.PerCopy)+1
}

// intake returns what a head says about the run of a request.
func (t *tray) intake(r request) (in device.Intake) {
	h, u := t.head, r.unit
	switch {
	case !r.inRun() || h.unopened || t.fence.Check(u.Token, u.Epoch) != nil || t.fence.Mark.Attempt != u.Attempt:
	case h.concerns(r) && r.wholeJob():
		in.Room = t.room()
	case h.concerns(r):
		if in.Taken, in.Room = h.lastHeld(), t.room(); !h.hasRoom() {
			in.Taken--
		}
		if !h.shared() {
			in.Out = h.flight().From
		}
	default:
		in.Out = t.fence.Mark.Units(u.PerCopy)
		in.Taken = in.Out
	}
	return in
}

// loseWindow ends the connection to a printer that has several units. If the first one has come out, others may. The page counter
// may then clear the doubt within a job.
func (t *tray) loseWindow() {
	w, h, u, rise := t.w, t.head, t.head.unit.unit, 0
	w.counts.add("run: window is cut off")
	window := h.inPrinter()
	if w.paper.lastUnit(u.Job, u.Attempt) == h.unit.number() {
		rise = 1 + w.random.IntN(len(window))
		for _, r := range window[1:rise] {
			w.paper.checkPage(t, r)
		}
	}
	f := h.flight()
	if units, certain := f.Pages(f.From, uint64(rise), 1); certain && !h.unit.wholeJob() && !h.shared() && t.fence.Epoch == u.Epoch {
		w.counts.add("run: the counter clears the doubt")
		last := window[units-f.From-1].unit
		t.fence.Mark = device.Mark{Attempt: last.Attempt, Copy: last.Copy, Page: last.Page, Closed: last.Last}
		h.remember(window[units-f.From-1], true)
	}
}

// stopWindow ends a window that was called off, without learning what came out.
func (t *tray) stopWindow() {
	h := t.head
	t.w.counts.add("run: window is called off")
	if t.w.oneIn(2) {
		t.w.paper.checkPage(t, h.unit)
	}
	if t.w.plan.Discards && (h.unit.wholeJob() || h.shared()) {
		h.discardFollowers()
	} else {
		t.loseWindow()
	}
	h.crashedMidUnit++
	t.disturb()
	t.endUnit(h.unit, refusal(h.unit, "it was called off"))
}
