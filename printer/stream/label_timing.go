package stream

import (
	"cmp"
	"time"

	"printq/printer/device"
)

// A TSPL printer that restarts in the middle of a label still obeys the print command, so it prints a blank label and looks busy
// as usual. If an adapter buffers the data, the port shows no pause either. A late answer reveals such a restart before the print
// command is sent, and also at a printer that does not support the marker of label_marker.go.

const errLateAnswer = device.Lost("the printer stopped responding while it received a label, so it may have restarted")

// slowByteTime is assumed for a line whose speed is not known. It is that of 9600 baud with parity, the slowest common setting.
const slowByteTime = 11 * time.Second / 9600

// A timing is the time that a printer needed for a number of bytes or labels.
type timing struct {
	size int64
	took time.Duration
}

// lateAfter reports whether t is much longer than an earlier timing predicts. The time for a small size says little about a large size.
func (t timing) lateAfter(before timing) bool {
	if before.size == 0 || t.size > 2*before.size {
		return false
	}
	expected := time.Duration(float64(before.took) * max(1, float64(t.size)/float64(before.size)))
	return fitsRestart(t.took, expected+expected/10)
}

// fitsRestart reports whether something took so much longer than expected that the printer could have restarted meanwhile.
func fitsRestart(took, expected time.Duration) bool {
	return took >= max(restartTime, expected+time.Second)
}

// measurableTime is how long a transfer must take to show the line's speed, and not mainly the printer's response time.
const measurableTime = 2 * time.Second

// labelTimings holds what a printer has needed for its latest labels.
type labelTimings struct {
	transfer, printing timing        // of the latest label; zero after a doubt
	wasLate            bool          // the latest transfer caused a doubt
	byteTime           time.Duration // as measured; 0: not yet
}

// noteTransfer records a transfer, and measures the line's speed. After two late transfers in a row, it accepts their speed.
// Without that rule, a line that is slower than its baud rate would never print a label.
func (l *labelTimings) noteTransfer(now timing, late bool) {
	switch measured := now.took / time.Duration(now.size); {
	case late && !l.wasLate:
	case late, now.took >= measurableTime:
		l.byteTime = measured
	default:
		l.byteTime = min(l.byteTime, measured)
	}
	if l.transfer, l.wasLate = now, late; late {
		l.transfer = timing{}
	}
}

// byteTime returns how long the line needs for a byte with its start and stop bits, or 0 if that is not known.
func (d *Device) byteTime() time.Duration {
	var byBaud time.Duration
	if d.port != nil && d.port.line.baud > 0 {
		byBaud = 10 * time.Second / time.Duration(d.port.line.baud)
	}
	return max(byBaud, d.labels.timings.byteTime)
}

// checkTransfer asks the printer before a print command. The printer has nothing to print, so only the line can delay its answer.
func (p *stateWatcher) checkTransfer(s *sending) error {
	x := &s.portWatch
	if x.first == nil { // the print command is the whole label
		return nil
	}
	x.stage = checkingTransfer
	if err := p.askAnew(s); err != nil {
		return err
	}
	if err := p.awaitAnswer(s); err != nil || !p.answered() {
		return err
	}
	x.stage, x.pauses.backlog = sendingLabel, 0 // the answer shows that the buffer is empty
	timings, now := &p.d.labels.timings, timing{s.written - x.start, x.pauses.elapsed}
	delayed := x.pauses.total() >= restartTime
	if p.d.byteTime() == 0 {
		delayed = fitsRestart(now.took, time.Duration(now.size)*slowByteTime)
	}
	late := p.lost || x.pausedInTransfer() || !x.first.Stores && (delayed || now.lateAfter(timings.transfer))
	if late || !x.first.Stores {
		timings.noteTransfer(now, late)
	}
	if late {
		p.lost, p.wiped = true, true
		return errLateAnswer
	}
	return nil
}

// awaitAnswer repeats the status query until the printer answers or the job is stopped.
func (p *stateWatcher) awaitAnswer(s *sending) (err error) {
	for ; err == nil && !p.answered() && !s.cancelIsDue(); err = cmp.Or(err, s.check()) {
		if p.pause(s.ctx); p.due() {
			err = s.writeCommands(p.ask())
		}
	}
	return err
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
	if p.printSent = 0; p.idle.answers == 0 || !onlyPrinting {
		return
	}
	last := &p.d.labels.timings.printing
	if now.lateAfter(*last) {
		p.lost, p.wiped, now = true, true, timing{} // so that a label which always takes long causes only one doubt
	}
	*last = now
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
