package stream

import (
	"time"

	"printq/printer/device"
	"printq/printer/zpl"
)

// A batch that somebody cancels at the printer leaves it as idle as one that has printed. So does a power failure, which need not
// break a serial or USB connection. Only the way in which the labels have gone tells the difference.

const errVanished = device.Lost("labels have left the printer without time to print: somebody may have pressed Cancel there, or it has restarted")

// shortestLabel is less than any label takes: a quarter of an inch at 14 inches a second takes 18 ms.
const shortestLabel = 15 * time.Millisecond

// A sighting is an answer to ~HS, with the time of its question.
type sighting struct {
	zpl.Status
	asked time.Time
}

// vanished reports whether an answer lacks labels that cannot have printed since the one before.
func (l *labelPrinter) vanished(now zpl.Status) bool {
	before, b := l.sighted, &l.bounds
	elapsed, begun := time.Since(before.asked), b.Labels
	if hasLabels(now) {
		begun = b.begun(now)
	}
	switch {
	case !midway(before.Status):
		return false
	case before.Paused && now.Paused && elapsed < showTime:
		return begun > b.most(before.Status) || !hasLabels(now) && (before.Labels > 1 || before.Formats > 1)
	case elapsed > stallTime && !l.d.socket && !l.status.Stopped(): // it was silent without a reason
		return !hasLabels(now)
	case before.Stopped(), before.asked.Sub(l.firstAnswer) < showTime: // a virtual printer takes no time
		return false
	}
	return begun-b.most(before.Status) > int(elapsed/shortestLabel)
}
