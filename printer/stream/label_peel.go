package stream

import (
	"cmp"
	"time"
)

// peelTime is how long a printed label may wait to be taken before its printer counts as stopped.
const peelTime = 15 * time.Second

// peeling takes the printer's latest reason, and reports whether that is a label which has not waited for long.
func (d *Device) peeling(reason string) bool {
	if reason != "output-area-full" || d.o.dialect() == nil {
		d.labels.presented = time.Time{}
		return false
	}
	d.labels.presented = cmp.Or(d.labels.presented, time.Now())
	return time.Since(d.labels.presented) < peelTime
}
