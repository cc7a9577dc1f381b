package stream

import (
	"cmp"
	"time"

	"printq/printer/zpl"
)

// Cancel at a Zebra's panel drops one format or all of them while the printer is stopped. So a format that ends during a stop may not
// have printed. The label count cannot decide that, because it may include a spoiled label, or a blank one that somebody has fed.

// usualShowTime is how long a format usually takes to show in the printer's state, at most.
const usualShowTime = showTime / 4

// A panelWatch follows the formats of a window that may have been canceled at the panel.
type panelWatch struct {
	ended    int  // formats that have left the printer, at least
	suspect  int  // labels up to the last one that may have been canceled; 0: there is none
	canceled bool // a format has gone while the printer was certainly not printing
}

// heldFormats returns how many formats the printer has, including the current one.
func heldFormats(s zpl.Status) int { return s.Formats + min(s.Labels, 1) }

// watchPanel compares an answer to ~HS with the previous one.
func (l *labelPrinter) watchPanel(now zpl.Status) {
	x, p := &l.sighted, &l.sighted.panel
	shown := l.run.shown(cmp.Or(l.silentSince, l.lastAsked).Add(showTime - usualShowTime))
	ended := max(0, heldFormats(x.Status)-heldFormats(now), shown-heldFormats(now)-p.ended) // a new format may hide the end of another
	if p.ended == 0 && !hasLabels(now) && time.Since(l.firstAnswer) >= showTime {
		ended = max(ended, 1) // it was never seen
	}
	if p.ended += ended; ended == 0 || !l.couldCancel(now) || ended == 1 && l.finishedLabel(now) {
		return
	}
	l.lost = l.lost || l.endedTooSoon(now)
	p.suspect = min(max(1, l.mostBegun(now)-min(now.Labels, 1)), l.bounds.Labels)
	rested := spoils(x.Status) && spoils(now) || x.Paused && now.Paused && !l.mayBePrinting(x.Status) && l.bounds.others == 0
	p.canceled = p.canceled || l.lost && rested
}

// couldCancel reports whether the printer has stood still since the previous answer.
func (l *labelPrinter) couldCancel(now zpl.Status) bool {
	x := &l.sighted
	switch {
	case x.Paused, x.stops < l.interruptions && (l.status.ErrorsOnly || !spoils(now)):
		return true
	case x.Reason() == labelWaits && !now.Stopped(): // a printer may show a label until it is taken
		return now.Formats < x.Formats
	}
	return x.Stopped()
}

func (l *labelPrinter) mayBePrinting(s zpl.Status) bool {
	return s.Labels > 0 || !l.d.labels.showsOneLabel && !l.d.labels.omitsCurrent
}

// finishedLabel reports whether a format has ended with the label that was printing when the printer paused.
func (l *labelPrinter) finishedLabel(now zpl.Status) bool {
	x := &l.sighted
	if l.lost || x.finished || x.stops < l.interruptions || spoils(x.Status) || spoils(now) {
		return false
	}
	return x.Labels <= 1 && l.mayBePrinting(x.Status) && time.Since(x.stopped) < l.d.timeToPause()+maxInterval
}

// endedTooSoon reports whether the rest of a batch has gone faster than its first labels have printed.
func (l *labelPrinter) endedTooSoon(now zpl.Status) bool {
	x, elapsed := &l.sighted, time.Since(l.sighted.asked)
	most := max(1+int(elapsed/l.d.leastLabelTime()), x.batch.pace*int(1+elapsed/maxInterval))
	return x.Stopped() && x.batch.pace > 0 && l.d.labels.labelTime > 0 && goneOfBatch(x.Status, now) > most
}

// leastLabelTime returns how long the printer takes for a label at least.
func (d *Device) leastLabelTime() time.Duration {
	return max(cmp.Or(d.labels.labelTime/2, shortestLabel), time.Microsecond)
}
