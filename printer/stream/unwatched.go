package stream

import "time"

// A counter may include a sheet that has jammed, or a label that an empty roll has spoiled. So it confirms paper only if the printer has told its
// state often enough for such a fault to be noticed.

const (
	// unjamTime is less than it takes to open a printer, pull a sheet out and close it. An ordinary failover is shorter still.
	unjamTime = 2 * time.Second
	// refillTime is less than it takes to cancel a label at an empty printer and load a roll.
	refillTime = 5 * time.Second
)

// A hearing has the times of a printer's answers about its state.
type hearing struct {
	last   time.Time
	gapEnd time.Time // the last answer that came after a long silence
	broke  time.Time // when a connection last ended in place of an answer, as at a power failure
}

// since takes a time up to which somebody is known to have watched the printer.
func (h *hearing) since(t time.Time) {
	if t.After(h.last) {
		h.last = t
	}
}

// noteAnswer reports whether an answer ends a silence that could hide a fault.
func (d *Device) noteAnswer() (late bool) {
	h, now, limit := &d.hearing, time.Now(), unjamTime
	if d.countsLabels() {
		limit = refillTime
	}
	if late = now.Sub(h.last) > limit; late {
		h.gapEnd = now
	}
	h.last = now
	return late
}

// hasHung reports whether this process has stood still while it waited for pages. Some printers tell of a jam only when asked.
func (p *progress) hasHung() bool {
	return p.hung || !p.awake.IsZero() && time.Since(p.awake) > stallTime
}
