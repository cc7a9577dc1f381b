package stream

import (
	"time"

	"printq/printer/document"
	"printq/printer/internal/risk"
)

// A serial or parallel port stays open while its printer restarts. Without a label count, only the printer's silence shows a power failure, and a
// sleeping computer misses even that. Labels are in doubt if the printer is empty afterwards. Otherwise the job gets a warning.
// A USB printer disconnects when it loses power. A USB port may also be an adapter, so long silences count there too.

// restartTime is less than a label printer is assumed to need to lose power and start again.
const restartTime = 1500 * time.Millisecond

// A portWatch holds the signs of such a power failure since the printer was last ready for labels.
type portWatch struct {
	woke       time.Time // when this computer last woke up
	withLabels bool      // the printer had labels during that sleep
	inTransfer bool      // a sleep or an unexplained stall interrupted a transfer, so a label may print without its image

	first            *document.LabelTracker // follows the written bytes up to firstEnd
	start, lastWrite int64                  // where the first write and the latest write began
	firstEnd         int64                  // where the first label ends, in bytes written; 0: it is not written yet
	pauses           pauses                 // in the transfer of the first label

	padding timing // of the zeros before the label, which may still be in a buffer when the label begins
	stage   labelStage
}

// pauses records the periods in which a port accepts no data, although the line has had time to send all earlier data.
type pauses struct {
	checked time.Time
	arrived int64         // bytes that the port has accepted
	elapsed time.Duration // the whole time so far in which this process was running
	backlog time.Duration // how long the line still needs for the accepted bytes

	current, longest, second time.Duration
	sum                      time.Duration // of the earlier pauses that lasted for at least shortestPause
}

// shortestPause is longer than the gaps that a slightly slow line leaves between two blocks of data.
const shortestPause = 500 * time.Millisecond

// total returns the sum of all pauses that lasted for at least shortestPause.
func (p *pauses) total() time.Duration {
	if p.current < shortestPause {
		return p.sum
	}
	return p.sum + p.current
}

// note takes the number of bytes that have arrived, and whether more are waiting. byteTime is 0 if the line's speed is unknown.
func (p *pauses) note(arrived int64, waiting bool, byteTime time.Duration) {
	const maxStep = 3 * writeSlice // beyond that, this process has paused, and not the port
	if p.checked.IsZero() {
		p.checked = time.Now()
	}
	since := time.Since(p.checked)
	step := min(since, maxStep)
	if p.elapsed += step; waiting && arrived <= p.arrived {
		p.current += max(0, step-p.backlog)
	} else {
		p.sum = p.total()
		p.current, p.longest, p.second = 0, max(p.longest, p.current), max(p.second, min(p.longest, p.current))
	}
	p.backlog = max(0, p.backlog-since) + time.Duration(max(0, arrived-p.arrived))*byteTime
	p.checked, p.arrived = time.Now(), max(arrived, p.arrived)
}

// pausedInTransfer reports whether the transfer of the first label had a pause that suggests a restart.
// A slow port with a large buffer may pause regularly, so the pause must stand out.
func (x *portWatch) pausedInTransfer() bool {
	p := &x.pauses
	return p.longest >= restartTime && p.longest-p.second >= restartTime/2 && !x.first.Stores
}

// hidesRestarts reports whether the printer is at a serial or parallel port, which stays open while the printer restarts.
func (c *connection) hidesRestarts() bool { return c.atPort && !c.atUSB }

// hasLabelsAtPort reports whether labels are in a printer at a port that reports its state, but not a count.
func (s *sending) hasLabelsAtPort() bool {
	return s.atPort && s.tracker != nil && s.asked && !s.d.countsLabels() && s.begun > s.sent.Out
}

// noteSleep treats a sleep as a possible power failure. It must run before the printer's answers are processed.
func (s *sending) noteSleep() {
	x := &s.portWatch
	if woke := s.pulse.Woke(); woke.After(x.woke) {
		x.woke, x.withLabels = woke, s.hasLabelsAtPort()
		x.inTransfer = x.inTransfer || x.withLabels && s.acknowledged < s.begun
	}
	if x.inTransfer || x.withLabels && time.Since(x.woke) < time.Second { // the first answer may be from before the sleep
		s.d.labels.seemedOff, s.risk = true, risk.Unwatched
	}
}

// findFirstLabel is called with the bytes that were just written.
func (s *sending) findFirstLabel(p []byte) {
	x := &s.portWatch
	if !s.hasLabelsAtPort() {
		return
	}
	if x.lastWrite = s.written - int64(len(p)); x.first == nil {
		if x.first, x.start = document.NewLabelTracker(s.w.Job.Format), x.lastWrite-x.padding.size; s.hidesRestarts() {
			s.d.labels.portTransfer = time.Now()
		}
		backlog := max(0, time.Duration(x.padding.size)*s.d.byteTime()-x.padding.took)
		x.pauses = pauses{arrived: x.lastWrite, elapsed: x.padding.took, backlog: backlog}
	}
	for ; len(p) > 0 && x.firstEnd == 0; p = p[1:] {
		if _, _ = x.first.Write(p[:1]); x.first.HasLabel() {
			x.firstEnd = s.written - int64(len(p)-1)
		}
	}
}

// awaitsFirstLabel reports whether the printer has nothing to print yet. Neither printing nor a lack of paper explains a stall then.
func (s *sending) awaitsFirstLabel() bool {
	end, arrived := s.portWatch.firstEnd, s.written-int64(s.progress.inFlight)
	if s.progress.inFlight == 1 { // a USB port tells only that its last transfer is pending
		arrived = s.portWatch.lastWrite
	}
	return len(s.ahead) == 0 && s.acknowledged == s.w.From && (end == 0 || arrived < end)
}

// noteSilentPort notices a printer that neither answers nor takes data. An answer that waits behind a slow transfer does not count.
func (s *sending) noteSilentPort() {
	if !s.hasLabelsAtPort() {
		return
	}
	p, x, first := &s.progress, &s.portWatch, s.awaitsFirstLabel()
	if s.hidesRestarts() {
		if s.noteShortSilence(first); s.lineExplainsSilence(first) {
			return
		}
	}
	arrived := s.acknowledged == s.begun || x.stage == labelArrived
	if p.reason == timedOut && (p.inactive() >= stallTime || arrived && time.Since(p.advanced) >= stallTime) {
		s.d.labels.seemedOff, s.risk = true, risk.Unwatched
		x.inTransfer = x.inTransfer || first
	}
}

// lineExplainsSilence reports whether the printer may still be receiving data from a buffer that the port does not show.
func (s *sending) lineExplainsSilence(first bool) bool {
	x := &s.portWatch
	if first && s.backedUp() && s.d.byteTime() > 0 {
		return x.pauses.current < restartTime
	}
	return x.pauses.backlog > writeSlice || x.stage == checkingTransfer && !s.backedUp() // checkTransfer judges that silence
}

// noteShortSilence notices a restart that takes less than stallTime. first is the result of awaitsFirstLabel.
func (s *sending) noteShortSilence(first bool) {
	x := &s.portWatch
	onlyFirst := x.firstEnd == 0 || s.written-x.firstEnd < maxFraming // a transfer can stay pending while its first labels print
	awaitsAnswer := x.stage == checkingTransfer && s.d.byteTime() > 0
	x.pauses.note(s.written-int64(s.progress.inFlight), first && onlyFirst && s.backedUp() || awaitsAnswer, s.d.byteTime())
	x.inTransfer = x.inTransfer || !first && x.pausedInTransfer()
	if oneUnit := s.begun == s.w.From+1 && len(s.ahead) == 0; oneUnit && s.monitor.silentWithLabels() >= restartTime {
		s.d.labels.seemedOff = true
	}
}

func (basics) silentWithLabels() time.Duration { return 0 }

func (l *labelPrinter) silentWithLabels() time.Duration {
	if l.silentSince.IsZero() || !hasLabels(l.status) && l.idle.answers == 0 {
		return 0
	}
	return time.Since(l.silentSince)
}

func (p *stateWatcher) silentWithLabels() time.Duration {
	if p.answered() || !p.status.Busy && p.idle.answers == 0 {
		return 0
	}
	return time.Since(p.silentSince)
}

// neverShown reports whether a printer that usually shows its label has stayed idle after a transfer that was long enough to
// hide a restart. A printer that has lost a part of a label may ignore the rest.
func (d *Device) neverShown(idle idleness, labels int64) bool {
	began := d.labels.portTransfer
	watched := !began.IsZero() && !d.countsLabels() && d.labels.showsOneLabel && labels > 0
	return watched && !idle.busy && idle.done() && idle.since.Sub(began) >= restartTime
}

// noteShown applies neverShown after an answer, and learns whether the printer shows a single label.
func (p *stateWatcher) noteShown() {
	t := p.tracker()
	if t == nil || !p.c.hidesRestarts() {
		return
	}
	if _, certain := t.Prints(); !certain || p.status.Waiting { // no label may be due, or one is waiting to be taken
		p.d.labels.portTransfer = time.Time{}
	}
	labels, _ := p.sentLabels()
	p.d.labels.showsOneLabel = p.d.labels.showsOneLabel || labels == 1 && p.status.Busy
	if !p.lost && p.d.neverShown(p.idle, labels) {
		p.lost, p.wiped = true, true
	}
}
