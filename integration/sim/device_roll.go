package sim

import (
	"fmt"
	"time"

	"printq/printer"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/language"
)

// A roll is the state of a Brother QL, in a plan with Rolls. Such a device refuses the jobs for other rolls, and prints the rest.
type roll struct {
	loaded, opened uint64
	refused        uint64 // the attempt that waits in Ready
}

const rollSizes = 3

var errWrongRoll = &device.Trouble{Reason: "media-needed", Detail: "the job needs another roll"}

func rollOf(job uint64) uint64 { return job / 2 % rollSizes }

// openRoll adds the roll to the answer to an Open.
func (t *tray) openRoll(s *device.State) {
	if r := &t.roll; t.w.plan.Rolls {
		if r.opened != r.loaded {
			r.opened, r.refused = r.loaded, 0
		}
		s.Drawing.QL, s.Formats = fmt.Sprint(r.loaded), []string{document.Text, document.PDF, language.QL}
	}
}

// checkRoll returns the error with which the device refuses an operation. It learns which roll a job needs from its first unit.
func (t *tray) checkRoll(op *printer.Operation) error {
	switch r := &t.roll; {
	case !t.w.plan.Rolls:
		return nil
	case r.opened != r.loaded && op.Kind != printer.SendWindow:
		return fmt.Errorf("%w: it has another roll", device.ErrRefused)
	case r.loaded == rollOf(op.Work.Job), op.Kind == printer.ReadyDevice && r.refused != op.Work.Attempt:
		return nil
	}
	t.roll.refused = op.Work.Attempt
	t.w.counts.add("roll: job refused")
	return errWrongRoll
}

// attendRoll is a person who loads the roll for a job that has waited at the device since the last visit. Nobody helps a job that
// keeps moving between devices, or that does not show its reason. Until the faults end, people also load rolls at random.
func (t *tray) attendRoll(waited uint64) {
	w := t.w
	w.after(w.between(2*time.Second, 4*time.Second), func() {
		var waits uint64
		if d := w.committed.drive(t.deviceID()); d != nil && d.Work != nil && d.Reason == errWrongRoll.Reason {
			if waits = d.Work.Attempt; waits == waited {
				w.counts.add("roll: loaded for a waiting job")
				t.roll.loaded = rollOf(d.Work.Job)
			}
		}
		if !w.healed && w.oneIn(5) {
			t.roll.loaded = w.random.Uint64N(rollSizes)
		}
		w.trace.logf(w.now, "device %d has roll %d", t.number, t.roll.loaded)
		t.attendRoll(waits)
	})
}
