package sim

import (
	"cmp"
	"time"

	"printq/printer"
	"printq/printer/device"
)

// A head is a fence in front of a printer. It records durably that it begins a unit, sends the unit to the printer,
// and records durably that the unit is out. It does one thing at a time.
type head struct {
	busy           bool
	unit           request // that it is busy with
	waiting        []func()
	unopened       bool // its agent has started, and no member has opened it since
	crashedMidUnit int  // how often it crashed between the two records
	// It was told to discard its unit; the last attempt of which it has done so, and how far that came.
	unwanted  bool
	discarded uint64
	report    device.Sent
	recent    []device.JobMark // durable; never changed in place
	backlog
}

// printerOff is the answer of a head that cannot reach its printer.
type printerOff struct{}

func (printerOff) Error() string { return "the printer is off" }
func (printerOff) Unwrap() error { return device.ErrUnreachable }
func (printerOff) PrinterOff()   {}

// answersForPrinter reports whether only the printer is down, and its head takes the request.
func (t *tray) answersForPrinter(r request) bool {
	return t.headWindow() > 0 && !t.dead && r.op.Kind != printer.OpenDevice
}

// printOnHead prints a unit in these steps; the head may crash between them.
func (t *tray) printOnHead(r request) {
	if t.leavesGap(r) {
		t.w.counts.add("run: offer leaves a gap")
		t.answer(r, printer.Result{ID: r.op.ID})
		return
	}
	ahead := t.fence
	verdict, err := fencePrint(&ahead, r.unit)
	if err != nil || verdict == device.Repeats {
		t.answer(r, t.execute(r))
		return
	}
	if err := cmp.Or(t.checkRoll(r.op), t.checkPort(r.unit.Torn, r.unit.TornFormat)); err != nil {
		t.answer(r, printer.Result{ID: r.op.ID, Err: err})
		return
	}
	t.head.unwanted = false
	if t.beginUnit(r); r.inRun() {
		t.joinRun(r)
	}
}

// beginUnit makes a unit the one that comes out next.
func (t *tray) beginUnit(r request) {
	w, h, u := t.w, t.head, r.unit
	t.checkRestarted(u.Job)
	before := t.fence.Mark
	begun := before
	if before.Attempt != u.Attempt {
		begun = device.Mark{Attempt: u.Attempt}
	}
	begun.Unclear = true
	t.fence.Mark = begun
	h.busy, h.unit = true, r
	h.remember(r, false)
	t.triggerFault(r.from)
	life, epoch := t.incarnation, t.fence.Epoch
	dies := w.oneIn(150) && !w.healed
	finish := func() {
		switch {
		case t.incarnation != life:
		case dies:
			if w.oneIn(2) {
				w.paper.checkPage(t, r)
			}
			t.crash()
		case h.unwanted && h.further > 0 && w.oneIn(2):
			t.stopWindow()
		case t.skipsJob():
			t.fence.Mark = before
			t.fence.Mark.Closed = true // the next job has begun
			t.continueRun()
		default:
			if t.fence.Epoch == epoch {
				t.fence.Mark = before
			}
			result := t.execute(r)
			h.remember(r, result.Err == nil)
			t.endUnit(r, result)
		}
	}
	longest := 30 * time.Millisecond
	if w.plan.Runs {
		longest = 600 * time.Millisecond
	}
	t.printBatch(r, func() { w.after(w.between(2*time.Millisecond, longest), finish) })
}

// endUnit answers the request that a head was busy with, and serves those that wait.
func (t *tray) endUnit(r request, result printer.Result) {
	if r.inRun() {
		if result.Err == nil && t.continueRun() {
			return
		}
		r = *t.head.asker
		result.ID = r.op.ID
	}
	waiting := t.head.waiting
	t.head.busy, t.head.waiting, t.head.backlog = false, nil, backlog{}
	t.answer(r, result)
	for _, do := range waiting {
		t.w.after(0, do)
	}
}

func (h *head) crashed(t *tray) {
	if h.busy {
		h.crashedMidUnit++
		t.disturb()
		t.w.counts.add("fault: head crashed in the middle of a unit")
	}
	if h.further > 0 {
		t.loseWindow()
	}
	if h.busy && t.fence.Mark.Unclear {
		t.tear(h.unit.unit.Attempt)
	}
	h.busy, h.waiting, h.discarded, h.backlog = false, nil, 0, backlog{}
}
