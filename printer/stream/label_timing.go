package stream

import (
	"cmp"
	"time"

	"printq/printer/device"
)

// A TSPL printer that restarts in the middle of a label still obeys the print command, so it prints a blank label and looks busy
// as usual. If an adapter buffers the data, the port shows no pause either. Only a late answer reveals such a restart.

const errLateAnswer = device.Lost("the printer stopped responding while it received a label, so it may have restarted")

// slowestCommonBaud is assumed for a line whose URI has no baud.
const slowestCommonBaud = 9600

// A timing is the time that a printer needed for a number of bytes or labels.
type timing struct {
	size int64
	took time.Duration
}

// comparesWith reports whether an earlier timing predicts this one. The time for a small size says little about a large size.
func (t timing) comparesWith(before timing) bool { return before.size > 0 && t.size <= 2*before.size }

// exceeds reports whether t is so much longer than an earlier timing that a restart could fit in.
func (t timing) exceeds(before timing) bool {
	expected := time.Duration(float64(before.took) * max(1, float64(t.size)/float64(before.size)))
	return t.took >= max(restartTime, expected+expected/10+time.Second)
}

// note replaces the timing, and reports whether the new one suggests a restart. A restart clears the timing, so that a label
// which is always slow causes only one doubt.
func (t *timing) note(now timing) (late bool) {
	if late = now.comparesWith(*t) && now.exceeds(*t); late {
		now = timing{}
	}
	*t = now
	return late
}

// checkTransfer asks the printer before a print command. The printer has nothing to print, so only the line can delay its answer.
func (p *stateWatcher) checkTransfer(s *sending) error {
	x, last := &s.portWatch, &p.d.labels.lastTransfer
	if x.first == nil { // the print command is the whole label
		return nil
	}
	x.stage = checkingTransfer
	asked := x.pauses.elapsed
	if err := p.awaitAnswer(s); err != nil || !p.answered() {
		return err
	}
	x.stage, p.printSent = sendingLabel, max(x.pauses.elapsed, 1)
	now, late := timing{s.written - x.start, x.pauses.elapsed}, false
	if !x.first.Stores {
		late = !now.comparesWith(*last) && now.took-asked >= stallTime && now.exceeds(p.d.lineTiming(now.size))
		late = last.note(now) || late
	}
	if late || p.lost || x.pausedInTransfer() {
		p.lost, p.wiped = true, true
		return errLateAnswer
	}
	return nil
}

// awaitAnswer asks until the printer answers, or its file of labels is no longer wanted.
func (p *stateWatcher) awaitAnswer(s *sending) error {
	err := s.writeCommands(p.ask())
	for ; err == nil && !p.answered() && !s.cancelIsDue(); err = cmp.Or(err, s.check()) {
		if p.pause(s.ctx); p.due() {
			err = s.writeCommands(p.ask())
		}
	}
	return err
}

// lineTiming returns how long the serial line needs for some bytes, with a start, parity and stop bit for each.
func (d *Device) lineTiming(bytes int64) timing {
	baud := slowestCommonBaud
	if d.port != nil {
		baud = cmp.Or(d.port.line.baud, baud)
	}
	return timing{bytes, time.Duration(bytes) * (11 * time.Second / time.Duration(baud))}
}

// checkPrintingTime is for a printer that answers only when it has finished printing. It looks at the first answer after a print command.
func (p *stateWatcher) checkPrintingTime(s *sending) {
	if p.printSent == 0 || !p.answered() {
		return
	}
	x := &s.portWatch
	labels, _ := p.sentLabels()
	now := timing{labels, x.pauses.elapsed - p.printSent}
	onlyPrinting := s.written-x.firstEnd < maxFraming // more data would delay the answer too
	if p.printSent = 0; p.idle.answers > 0 && onlyPrinting && p.d.labels.lastPrinting.note(now) {
		p.lost, p.wiped = true, true
	}
}
