package stream

import (
	"cmp"
	"time"

	"printq/printer/device"
)

// A TSPL printer that restarts in the middle of a label still obeys the print command, so it prints a blank label and looks busy
// as usual. If an adapter buffers the data, the port shows no pause either. Only a late answer reveals such a restart.

const errLateAnswer = device.Lost("the printer stopped responding while it received a label, so it may have restarted")

// slowByteTime is assumed for a line whose URI has no baud. It is that of 9600 baud, the slowest common speed.
const slowByteTime = time.Second / 960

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
	x := &s.portWatch
	if x.first == nil { // the print command is the whole label
		return nil
	}
	x.stage = checkingTransfer
	if err := p.awaitAnswer(s); err != nil || !p.answered() {
		return err
	}
	x.stage, p.printSent = sendingLabel, max(x.pauses.elapsed, 1)
	late := !x.first.Stores && p.d.noteTransfer(timing{s.written - x.start, x.pauses.elapsed})
	if late || p.lost || x.pausedInTransfer() {
		p.lost, p.wiped = true, true
		return errLateAnswer
	}
	return nil
}

// awaitAnswer asks until the printer answers, or its file of labels is no longer wanted.
func (p *stateWatcher) awaitAnswer(s *sending) error {
	err := p.askAnew(s)
	for ; err == nil && !p.answered() && !s.cancelIsDue(); err = cmp.Or(err, s.check()) {
		if p.pause(s.ctx); p.due() {
			err = s.writeCommands(p.ask())
		}
	}
	return err
}

// noteTransfer reports whether a transfer was much slower than the previous one, or than the line.
// The line's speed does not count at a printer that has already been slower than the line.
func (d *Device) noteTransfer(now timing) (late bool) {
	slowerThanLine := func(t timing) bool {
		return t.size > 0 && t.exceeds(timing{t.size, time.Duration(t.size) * cmp.Or(d.byteTime(), slowByteTime)})
	}
	late = slowerThanLine(now) && !slowerThanLine(d.labels.lastTransfer)
	return d.labels.lastTransfer.note(now) || late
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

// notePrinting measures the latest period in which the printer was busy. It must run before an answer is recorded.
func (f *labelFile) notePrinting(wasBusy, busy bool) {
	switch {
	case busy && !wasBusy:
		f.busySince = time.Now()
	case !busy && wasBusy:
		f.printing.took = time.Since(f.busySince)
	}
}

// finishedBeforeStop reports whether a printer that has stopped was first busy for as long as with the previous label.
// The roll has then ended right after this label, so the printer has nothing to print when it is refilled.
func (f *labelFile) finishedBeforeStop() bool {
	now, before := f.printing, f.printedBefore
	if now.size == 0 || now.size != before.size || before.took == 0 {
		return false
	}
	oneLabel := before.took / time.Duration(before.size)
	slack := min(oneLabel/10+2*idleInterval, oneLabel/2) // the answers show the time only roughly
	return now.took >= before.took-slack && now.took < before.took+restartTime/2
}
