package stream

import (
	"cmp"
	"time"

	"printq/printer/zpl"
)

// peelTime is how long a printed label may wait to be taken before its printer counts as stopped.
const peelTime = 15 * time.Second

// labelWaits is the reason of a printer whose label has to be taken.
const labelWaits = "output-area-full"

// peeling takes the printer's latest reason, and reports whether that is a label which has not waited for long.
func (d *Device) peeling(reason string) bool {
	if reason != labelWaits || d.o.dialect() == nil {
		d.labels.presented = time.Time{}
		return false
	}
	d.labels.presented = cmp.Or(d.labels.presented, time.Now())
	return time.Since(d.labels.presented) < peelTime
}

func (l *labelState) notePeelOff(s zpl.Status) {
	if s.PeelOff || s.Waiting {
		l.peeled = time.Now()
	}
}

// slow reports whether the printer gets one label at a time. A window would hardly speed it up, and would not be out before a planned
// handover. Peel-off mode is remembered for a minute, because documents may switch it on and off.
func (l *labelState) slow() bool {
	return l.labelTime > longestLabel || time.Since(l.peeled) < time.Minute
}
