package sim

import (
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
}

// printOnHead prints a unit in these steps; the head may crash between them.
func (t *tray) printOnHead(r request) {
	w, h, u := t.w, t.head, r.unit
	ahead := t.fence
	verdict, err := fencePrint(&ahead, u)
	if err != nil || verdict == device.Repeats {
		t.answer(r, t.execute(r))
		return
	}
	before := t.fence.Mark
	begun := before
	if before.Attempt != u.Attempt {
		begun = device.Mark{Attempt: u.Attempt}
	}
	begun.Unclear = true
	t.fence.Mark = begun
	h.busy, h.unit, h.unwanted = true, r, false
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
		default:
			if t.fence.Epoch == epoch {
				t.fence.Mark = before
			}
			t.endUnit(r, t.execute(r))
		}
	}
	t.printBatch(r, func() { w.after(w.between(2*time.Millisecond, 30*time.Millisecond), finish) })
}

// endUnit answers the request that a head was busy with, and serves those that wait.
func (t *tray) endUnit(r request, result printer.Result) {
	waiting := t.head.waiting
	t.head.busy, t.head.waiting = false, nil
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
	h.busy, h.waiting, h.discarded = false, nil, 0
}
