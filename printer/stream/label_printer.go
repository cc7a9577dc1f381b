package stream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"printq/internal/device/dialect"
	"printq/internal/device/promise"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/motion"
	"printq/printer/internal/risk"
	"printq/printer/internal/witness"
	"printq/printer/zpl"
)

// With status=zpl a label printer is asked for its state with ~HS. The answer does not say which question it belongs
// to. So before a label there is one question at a time, and no label is sent before the answer. After the label any
// answer will do, because all questions since then were sent after the label.
//
// A printer that has stopped may ignore ~HS, so a silent one is asked with ~HQES. Answers come in order: that one also
// shows that the questions before it were dropped.

const (
	// idleAnswersNeeded is how many times in a row the printer must say that nothing is left to print, idleInterval
	// apart. Some printers may answer before they know what else is in their receive buffer. The shorter this takes,
	// the fewer labels are in doubt when a leader dies.
	idleAnswersNeeded = 2
	idleInterval      = 25 * time.Millisecond
	// While something is left to print, the time between questions doubles from firstInterval to maxInterval.
	firstInterval, maxInterval = 3 * time.Millisecond, 200 * time.Millisecond
	// hostStatusTimeout is how long the answer may take before the first byte of a label. Some printers do not answer
	// while they have stopped, nor afterwards.
	hostStatusTimeout = 30 * time.Second
	// errorsInterval is how long the printer may be silent before it is asked with ~HQES.
	errorsInterval = time.Second
	// partialTime is how long an unfinished format may stay in the printer before it is discarded. Until then another host
	// may still be sending it.
	partialTime = 3 * time.Second
)

// silenceCauses are the usual reasons why a label printer ignores ~HS.
const silenceCauses = "it may be out of labels or ribbon, or its print head may be open, or its rewinder full"

// labelState is what a label printer has shown on all connections so far.
type labelState struct {
	drain         drain         // since the last Ready in this term
	labelTime     time.Duration // of its latest labels; 0: not known
	presented     time.Time     // since when a label waits to be taken; zero: none does
	peeled        time.Time     // when ~HS last showed peel-off mode
	seemedOff     bool          // since its last answer; see label_port.go
	portTransfer  time.Time     // when the latest uncounted labels began to go to a serial or parallel port; zero: neverShown does not apply
	timings       labelTimings  // of TSPL labels at such a port
	marker        markerSupport // of a printer at such a port
	cancelOwed    bool          // a reset has cut off canceled labels, and the printer may have some that it does not show yet
	showsOneLabel bool          // its status has shown a single label while it printed
	omitsCurrent  bool          // ~HS does not count the format that is printing among the buffered ones
}

// A labelPrinter is the monitor of status=zpl.
type labelPrinter struct {
	basics

	answers         chan zpl.Status
	asked, answered int
	lastAsked       time.Time
	interval        time.Duration // until the next question
	status          zpl.Status
	idle            idleness
	bounds          labelBounds
	run             labelRun
	partial         partialFormat
	sighted         sighting
	lost            bool      // some of its labels have vanished
	firstAnswer     time.Time // after the window was sent; zero: there was none
	moved           bool      // less is left to print than before the last question
	interruptions   int       // times that the printer has stopped in a way that spoils a label

	silentSince time.Time // of the first ~HS since the last answer to one; zero: there was none
	errorsAfter int       // the value of asked when ~HQES was sent; 0: it was answered
	errorsAsked time.Time
}

func newLabelPrinter(d *Device, c *connection) *labelPrinter {
	return &labelPrinter{basics: basics{d, c}, answers: make(chan zpl.Status, 16)}
}

func (l *labelPrinter) read() error { return l.readFrom(l.c) }

func (l *labelPrinter) readFrom(from io.Reader) error {
	return dialect.Each(zpl.NewReader(from).Next, func(s zpl.Status) bool { return deliver(l.c, l.answers, s) })
}

func (l *labelPrinter) open(ctx context.Context, _ device.Opening, state *device.State) error {
	if _, err := l.probe(ctx); err != nil {
		return err
	}
	state.Drain = l.d.labels.drain.result(l.d.countsLabels())
	state.About = promise.UncountedLabels
	return nil
}

func (l *labelPrinter) checkPrintable(ctx context.Context) error {
	status, err := l.probe(ctx)
	return cmp.Or(err, trouble("the printer", status))
}

func (l *labelPrinter) afterUnit(s *sending, _ int) error {
	if l.bounds.addUnit(s.tracker); l.run.active {
		l.run.sent, l.run.askedBefore, l.idle = append(l.run.sent, time.Now()), l.asked, idleness{}
	}
	l.excuseTransfer(s.written)
	l.expectEnd()
	return nil
}

func (l *labelPrinter) out(s *sending) int { return l.unitsOut(s, l.drained(s)) }

// drained reports whether the printer has printed all the units that it was sent whole.
func (l *labelPrinter) drained(s *sending) bool { return l.idle.done() && !s.discarded && !l.lost }

// unitsOut returns how many units of the attempt are out, and tells s how many labels beyond them.
func (l *labelPrinter) unitsOut(s *sending, all bool) (units int) {
	if units, s.part = l.bounds.split(); all {
		units, s.part = len(l.bounds.units), 0
	}
	if l.suspects(all) > l.run.earlier && (all || !l.lost) {
		s.risk, s.noPaper = risk.Unwatched, true
	}
	s.noPaper = s.noPaper || l.run.unwatched
	return s.w.From + max(0, units-l.run.earlier)
}

// inOrder reports whether no label is missing between those that are out.
func (l *labelPrinter) inOrder() bool {
	return !l.lost && (l.interruptions == 0 || !l.bounds.NoReprint)
}

// noteProgress raises the number of labels that are out by the latest answer, and returns how many have begun. A format that
// the printer does not show yet would seem to be out.
func (l *labelPrinter) noteProgress() (begun int) {
	s, b := l.status, &l.bounds
	shown := len(b.batches) == 1 || time.Since(l.firstAnswer) >= showTime
	switch {
	case s.Partial || s.Full || !l.inOrder(), l.run.several() && l.d.countsLabels():
	case l.run.several():
		begun = l.run.begun
	case midway(s) && shown:
		begun = b.begun(s)
	}
	b.least = max(b.least, begun-1)
	b.noteRecalled(s)
	return begun
}

func (l *labelPrinter) confirms() bool { return true }

// unanswered reports whether an answer is missing.
func (l *labelPrinter) unanswered() bool { return l.asked > l.answered }

// spoils reports whether a printer that stops in this way may leave a label half printed.
func spoils(s zpl.Status) bool { return s.NoLabels || s.NoRibbon || s.HeadOpen || s.Jammed }

func (l *labelPrinter) noteInterruption(s zpl.Status) {
	if spoils(s) && !spoils(l.status) {
		l.interruptions++
	}
}

func (l *labelPrinter) receive(s zpl.Status) {
	asked := cmp.Or(l.silentSince, l.lastAsked)
	if l.noteInterruption(s); !s.ErrorsOnly && l.unanswered() {
		l.noteRun(s, asked)
	}
	if s.ErrorsOnly && !l.silentSince.IsZero() || l.unanswered() {
		l.sight(s)
		l.noteReach(s, asked)
	}
	l.d.labels.drain.missedStop = s.Paused || spoils(s) // in case the connection breaks
	if s.ErrorsOnly {
		if !l.silentSince.IsZero() { // else ~HS was only slow, and its answer says more
			if l.status.Stopped() { // the silence until now had a reason
				l.silentSince = time.Now()
			}
			l.status = s
			l.idle.note(false, false)
		}
		if !s.Stopped() || s.Fault { // only now is ~HS worth repeating; a printer may print in spite of a fault
			l.answered = max(l.answered, l.errorsAfter)
		}
		if l.errorsAfter = 0; !s.Stopped() {
			l.interval = min(l.interval, firstInterval)
		}
		return
	}
	l.moved = l.moved || s.Labels < l.status.Labels || s.Formats < l.status.Formats
	l.d.labels.notePeelOff(s)
	ours := l.unanswered() // a document may ask, too
	l.status, l.answered, l.silentSince = s, min(l.answered+1, l.asked), time.Time{}
	if ours && l.firstAnswer.IsZero() {
		l.firstAnswer = time.Now()
	}
	if ours {
		l.noteProgress()
		if l.run.several() && !l.d.countsLabels() { // that it was busy says nothing about the last unit
			l.idle.note(s.Idle() && l.run.shown(asked) == len(l.run.sent), true)
		} else {
			l.idle.note(s.Idle(), hasLabels(s))
		}
		l.lost = l.lost || l.lacksFormat() || l.d.neverShown(l.idle, int64(l.bounds.Labels))
		l.expectEnd()
	}
	if s.Idle() || l.watchesPause() || l.run.active && (!s.Stopped() || l.run.several()) && 2*l.interval > idleInterval {
		l.interval = idleInterval
	} else if s.Reason() == labelWaits { // to see the next label print
		l.interval = settleInterval
	} else {
		l.interval = min(max(2*l.interval, firstInterval), maxInterval)
	}
}

func (l *labelPrinter) receiveAll() { takeAll(l.answers, l.receive) }

// waitingFor returns why the printer does not print, as it reports or as its silence suggests.
func (l *labelPrinter) waitingFor() (reason, detail string) {
	explained := l.status.ErrorsOnly && l.status.Stopped()
	switch silent := time.Since(l.silentSince); {
	case !l.silentSince.IsZero() && silent > stallTime && !explained:
		return timedOut, fmt.Sprintf("the printer has not answered for at least %v: %s", silent.Round(time.Second), silenceCauses)
	case l.status.Reason() != "":
		return l.status.Reason(), reported(l.status)
	}
	return "", ""
}

// probe makes sure that the printer answers ~HS, and returns its answer.
func (l *labelPrinter) probe(ctx context.Context) (zpl.Status, error) {
	d := l.d
	ask := func(question string, limit time.Duration) (zpl.Status, error) {
		if d.labels.drain.batch != nil && question == zpl.HostStatus {
			return l.queryInherited(ctx, limit)
		}
		return l.query(ctx, question, limit)
	}
	status, err := d.hostStatus(ask, errNoAnswer)
	switch {
	case status.ErrorsOnly && status.Stopped():
		return status, trouble(d.name, status)
	case status.ErrorsOnly, errors.Is(err, errNoAnswer):
		return status, silenceError{fmt.Errorf("%s does not answer ~HS within %v: %s; otherwise %w by another host, or does not know ~HS (then remove status=zpl)",
			d.name, d.o.Probe, silenceCauses, device.ErrUsed)}
	}
	return status, d.broken(err)
}

// hostStatus asks with ~HS, and a silent printer with ~HQES. ask returns late if there is no answer within the limit.
func (d *Device) hostStatus(ask func(question string, limit time.Duration) (zpl.Status, error), late error) (zpl.Status, error) {
	status, err := ask(zpl.HostStatus, d.o.Probe)
	if errors.Is(err, late) {
		status, err = ask(zpl.ErrorStatus, min(d.o.Probe, errorsInterval))
		if status.ErrorsOnly && !status.Stopped() { // it may have been refilled between the two
			status, err = ask(zpl.HostStatus, min(d.o.Probe, errorsInterval))
		}
	}
	return status, err
}

// query sends a question and returns the next answer.
func (l *labelPrinter) query(ctx context.Context, question string, limit time.Duration) (s zpl.Status, err error) {
	if _, err := l.c.writeAll(ctx, limit, []byte(question)); err != nil {
		return s, err
	}
	if s, err = takeNext(ctx, l.c, l.answers, limit, errNoAnswer); err == nil {
		l.d.noteAnswer()
	}
	return s, err
}

// awaitReady waits until the printer would print the next label at once. Nothing of the label is sent meanwhile.
func (l *labelPrinter) awaitReady(s *sending) error {
	l.bounds, l.run, l.partial = labelBounds{}, labelRun{}, partialFormat{}
	for pause := time.Millisecond; ; pause = min(2*pause, time.Second) {
		ask := l.ask
		if l.unanswered() {
			ask = l.askErrors
		}
		if err := ask(s); err != nil {
			return err
		}
		if err := wait.Sleep(s.ctx, pause); err != nil {
			return err
		}
		if err := s.check(); err != nil {
			return err
		}
		status := l.status
		running := !l.unanswered() && !status.ErrorsOnly && !status.Stopped()
		if running {
			if err := l.partial.clear(status, l.d.name, s.writeCommands); err != nil {
				return err
			}
		}
		switch {
		case running && status.Idle():
			l.d.noteEmpty()
			l.idle, l.firstAnswer, l.interruptions = idleness{}, time.Time{}, 0
			l.sighted, l.lost = sighting{asked: time.Now(), panel: panelWatch{since: time.Now(), written: s.written}}, false
			l.run = labelRun{active: s.w.Extended != nil, reach: labelReach{asked: time.Now()}}
			l.interval = 0 // ask again right after the label
			s.progress.start()
			return nil
		case s.stopping():
			return errStopped
		case l.unanswered() && time.Since(l.lastAsked) > hostStatusTimeout:
			return fmt.Errorf("%w to ~HS within %v: %s", errNoAnswer, hostStatusTimeout, silenceCauses)
		}
	}
}

// A partialFormat is the beginning of a label whose connection broke. The next label would merge with it.
type partialFormat struct {
	since     time.Time // when it was first reported, or discarded; zero: there is none
	discarded bool
}

// clear takes the printer's latest answer, and discards an unfinished format that has stayed for partialTime. It returns an
// error if that does not help.
func (p *partialFormat) clear(status zpl.Status, printer string, write func([]byte) error) error {
	switch {
	case !status.Partial:
		*p = partialFormat{}
	case p.since.IsZero():
		p.since = time.Now()
	case time.Since(p.since) < partialTime:
	case !p.discarded:
		*p = partialFormat{since: time.Now(), discarded: true}
		return write([]byte(zpl.CancelPartial))
	default:
		return &device.Trouble{Reason: "other", Detail: printer + " has an unfinished label that ~JX does not discard: turn the printer off and on"}
	}
	return nil
}

func (l *labelPrinter) ask(s *sending) error {
	if l.moved {
		l.moved = false
		motion.Note(s.ctx)
	}
	l.asked++
	l.lastAsked = time.Now()
	if l.silentSince.IsZero() {
		l.silentSince = l.lastAsked
	}
	return s.writeCommands([]byte(zpl.HostStatus))
}

// askErrors asks a printer that has not answered ~HS for the reason, one question at a time.
func (l *labelPrinter) askErrors(s *sending) error {
	interval := errorsInterval
	if l.bounds.Labels > 0 && l.status.ErrorsOnly { // to see its buffer before it prints again
		interval = settleInterval
	} else if l.run.several() && !l.status.Stopped() { // to know how far it can have come
		interval = min(interval, max(idleInterval, 2*l.run.slowest))
	}
	if !l.unanswered() || l.errorsAfter > 0 || time.Since(l.lastAsked) < interval {
		return nil
	}
	l.errorsAfter, l.lastAsked, l.errorsAsked = l.asked, time.Now(), time.Now()
	return s.writeCommands([]byte(zpl.ErrorStatus))
}

// poll asks what is left to print.
func (l *labelPrinter) poll(s *sending) error {
	if l.noteArrival(s); l.mustDiscard(s) {
		most, known := l.discard(s)
		return l.endDiscarded(s, most, known)
	}
	if l.lacksFormat() {
		return errNoFormat
	}
	if p := &l.sighted.panel; l.lost && !p.reported && l.canceledAtPanel() {
		p.reported = true
		witness.Cleared(s.ctx)
	}
	if l.lost && (!l.d.countsLabels() || l.run.several() && hasLabels(l.status)) {
		if hasLabels(l.status) { // they would follow a gap, which a count does not show
			l.discard(s)
			return errVanished + "; printq has dropped the labels after them"
		}
		return errVanished
	}
	if err := l.checkPartial(s); err != nil {
		return err
	}
	since := time.Since(l.lastAsked)
	if since < l.interval || l.unanswered() && since < stallTime+time.Second {
		return l.askErrors(s)
	}
	return l.ask(s)
}

// checkPartial gives up on a document that leaves the printer inside a format, although the tracker has seen none open.
func (l *labelPrinter) checkPartial(s *sending) error {
	status := l.status
	status.Partial = status.Partial && !hasLabels(status) && !status.Stopped()
	if l.unanswered() {
		return nil
	}
	if err := l.partial.clear(status, l.d.name, s.writeCommands); err != nil || !l.partial.discarded {
		return err
	}
	return device.Lost("the document ends inside a label format, which did not print")
}
