package sim

import (
	"time"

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
	h.busy, h.unit = true, r
	t.triggerFault(r.from)
	life, epoch := t.incarnation, t.fence.Epoch
	dies := w.oneIn(150) && !w.healed
	w.after(w.between(2*time.Millisecond, 30*time.Millisecond), func() {
		switch {
		case t.incarnation != life:
		case dies:
			if w.oneIn(2) {
				w.paper.checkPage(t, u, r.body)
			}
			t.crash()
		default:
			if t.fence.Epoch == epoch {
				t.fence.Mark = before
			}
			result := t.execute(r)
			h.busy = false
			waiting := h.waiting
			h.waiting = nil
			t.answer(r, result)
			for _, do := range waiting {
				w.after(0, do)
			}
		}
	})
}

func (h *head) crashed(t *tray) {
	if h.busy {
		h.crashedMidUnit++
		t.disturb()
		t.w.counts.add("fault: head crashed in the middle of a unit")
	}
	h.busy, h.waiting = false, nil
}
