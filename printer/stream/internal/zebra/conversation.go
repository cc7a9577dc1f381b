package zebra

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"printq/internal/wait"
	"printq/printer/codec/dialect"
	"printq/printer/codec/zpl"
	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/printer/internal/setting"
	"printq/printer/stream/internal/labels"
	"printq/printer/stream/internal/send"
	"printq/printer/stream/internal/transport"
	"printq/queue"
)

// A labelPrinter is the send.Conversation for status=zpl.
type labelPrinter struct {
	send.Base
	d       *Driver
	c       *transport.Conn
	s       *send.Window
	r       send.Report  // of the window s
	dropped send.Dropped // of the window s
	port    *labels.PortWatch

	reader          *zpl.Reader
	answers         chan zpl.Status
	identified      bool // ~HI was sent
	asked, answered int
	lastAsked       time.Time
	interval        time.Duration // time to wait before the next query
	status          zpl.Status
	idle            labels.Idleness
	bounds          labelBounds
	run             labelRun
	partial         partialFormat
	sighted         sighting
	lost            bool      // some labels of the window have vanished
	firstAnswer     time.Time // when ~HS was first answered after labels were sent; zero: not yet
	moved           bool      // the printer has made progress since the last query
	interruptions   int       // times that the printer has stopped in a way that spoils a label

	silentSince time.Time // when the oldest unanswered ~HS was sent; zero: there is none
	errorsAfter int       // the value of asked when ~HQES was sent; 0: no ~HQES is unanswered
	errorsAsked time.Time

	values    chan string // answers to getvar
	setsSpeed bool        // the jobs of this connection have the option print-speed
	ownSpeed  string      // the speed to restore (speed.go); empty: none
}

func newLabelPrinter(d *Driver, c *transport.Conn) *labelPrinter {
	l := &labelPrinter{d: d, c: c, answers: make(chan zpl.Status, 16), values: make(chan string, 1)}
	l.reader = zpl.NewReader(io.TeeReader(c, &zpl.ValueScanner{Found: func(value string) {
		select {
		case l.values <- value:
		default: // nobody is waiting for a value
		}
	}}))
	return l
}

func (l *labelPrinter) read() error {
	return dialect.Each(l.reader.Next, func(s zpl.Status) bool { return transport.Deliver(l.c, l.answers, s) })
}

func (l *labelPrinter) Open(ctx context.Context, o device.Opening, state *device.State) error {
	if err := l.awaitBatch(ctx, o); err != nil {
		return err
	}
	return l.open(ctx, o, state)
}

func (l *labelPrinter) awaitBatch(ctx context.Context, o device.Opening) error {
	in := &l.d.drain
	in.singles = o.Batch != nil && o.Batch.Due > 0 && !o.Force
	in.Cleared = o.Cleared
	in.batch = o.Batch
	in.exactCount = l.d.countsOnlyPrinted()
	if wait.Closed(o.Discard) {
		in.batch = nil
	}
	return l.d.AwaitBatch(ctx, l.c, &in.Inherited, l.d.countsLabels(), o.Discard, l.backlog)
}

func (l *labelPrinter) open(ctx context.Context, _ device.Opening, state *device.State) error {
	status, err := l.probe(ctx)
	if err == nil && status.Idle() && !l.d.countsLabels() && l.d.Has(queue.ReportsSpeed) { // an interrupted job may have left its speed
		err = l.tolerateSilence(l.readSpeed(ctx, zpl.OwnSpeed))
	}
	if err != nil {
		return err
	}
	state.Drain = l.d.drain.result(l.d.countsLabels())
	state.About = device.UncountedLabels
	return nil
}

func (l *labelPrinter) Check(ctx context.Context) error {
	status, err := l.probe(ctx)
	return cmp.Or(err, send.Trouble("the printer", status))
}

func (l *labelPrinter) Sent(s *send.Window, _ int) error {
	l.bounds.addUnit(s.Labels())
	if l.run.active {
		l.run.sent = append(l.run.sent, time.Now())
		l.run.askedBefore = l.asked
		l.idle = labels.Idleness{}
	}
	l.expectEnd()
	return nil
}

func (l *labelPrinter) Ready(ctx context.Context, j device.Job, t *send.Terms) error {
	t.Confirms, t.SingleLabels = true, l.d.SingleLabels
	l.setsSpeed = setting.SetsSpeed(j.Options)
	status, err := l.probe(ctx)
	if err = cmp.Or(err, send.Trouble("the printer", status)); err != nil {
		return err
	}
	if l.d.learned == "" || l.d.Has(queue.NeverAnswered) || status.Partial { // as in detection, only an answer to ~HI permits getvar
		return nil
	}
	return l.tolerateSilence(l.saveSpeed(ctx, j))
}

func (l *labelPrinter) Begin(s *send.Window) error {
	if l.begin(s) {
		return nil
	}
	return l.awaitReady(s)
}

// begin starts a new window, and reports whether its job follows other jobs that are still in the printer.
func (l *labelPrinter) begin(s *send.Window) (follows bool) {
	l.s = s
	l.r = send.Report{}
	l.dropped = send.Dropped{}
	l.port = l.d.WatchPort(l.c, s, l.d.countsLabels(), l.silentWithLabels)
	if follows = s.Job.Follows; follows {
		l.run.earlier = len(l.bounds.units)
	}
	return follows
}

func (l *labelPrinter) Before(*send.Window, send.Part) send.Header {
	l.port.BeginUnit()
	return send.Header{}
}

func (l *labelPrinter) Report(s *send.Window) send.Report { return l.report(s, l.drained(s)) }

// report implements Report. The argument all says whether the printer has printed all the units that it was sent whole.
func (l *labelPrinter) report(s *send.Window, all bool) send.Report {
	if s.Ahead() == 0 {
		l.r.Out = l.unitsOut(s, all)
	}
	l.r.Reason, l.r.Detail = l.waitingFor()
	if l.port.Unwatched {
		l.r.Risk = risk.Unwatched
	}
	return l.r
}

func (l *labelPrinter) End(*send.Window, error) send.Ending {
	return send.Ending{Part: l.r.Part, Dropped: l.dropped, Cleared: l.canceledAtPanel()}
}

// drained reports whether the printer has printed all the units that it was sent whole.
func (l *labelPrinter) drained(s *send.Window) bool {
	return l.idle.Done() && !s.Discarded && !l.lost
}

// unitsOut returns how many units of the attempt are out. It also updates l.r with the labels that are out beyond those units, and with
// any warning.
func (l *labelPrinter) unitsOut(s *send.Window, all bool) (units int) {
	units, l.r.Part = l.bounds.split()
	if all {
		units, l.r.Part = len(l.bounds.units), 0
	}
	if l.suspects(all) > l.run.earlier && (all || !l.lost) {
		l.r.Risk, l.r.NoPaper = max(l.r.Risk, l.cancelRisk()), true
	}
	l.r.NoPaper = l.r.NoPaper || l.run.unwatched
	return s.From + max(0, units-l.run.earlier)
}

// inOrder reports whether no label is missing between those that are out.
func (l *labelPrinter) inOrder() bool {
	return !l.lost && (l.interruptions == 0 || !l.bounds.NoReprint)
}

// noteProgress updates the lower bound on the labels that are out from the latest answer, and returns how many labels have begun to
// print. A format that the printer does not show yet would seem to be out, so with several formats the first answers are ignored.
func (l *labelPrinter) noteProgress() (begun int) {
	s, b := l.status, &l.bounds
	shown := len(b.batches) == 1 || time.Since(l.firstAnswer) >= labels.ShowTime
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
	if s.ErrorsOnly && !s.Stopped() && l.errorsAfter > 0 && l.answered >= l.errorsAfter {
		l.errorsAfter = 0 // ~HS was only slow; this answer says nothing about the next ~HS, which may already have been sent
		return
	}
	asked := cmp.Or(l.silentSince, l.lastAsked)
	l.noteInterruption(s)
	if !s.ErrorsOnly && l.unanswered() {
		l.noteRun(s, asked)
	}
	if s.ErrorsOnly && !l.silentSince.IsZero() || l.unanswered() {
		l.noteSighting(s)
		l.noteReach(s, asked)
	}
	l.d.drain.missedStop = s.Paused || spoils(s) // in case the connection breaks
	if s.ErrorsOnly {
		if !l.silentSince.IsZero() { // otherwise ~HS was only slow, and its answer has more detail
			if l.status.Stopped() { // the stop explains the silence so far
				l.silentSince = time.Now()
			}
			l.status = s
			l.idle.Note(false, false)
		}
		if !s.Stopped() || s.Fault { // the printer runs, or may print despite its fault, so ~HS is worth repeating
			l.answered = max(l.answered, l.errorsAfter)
		}
		l.errorsAfter = 0
		if !s.Stopped() {
			l.interval = min(l.interval, firstInterval)
		}
		return
	}
	l.moved = l.moved || s.Labels < l.status.Labels || s.Formats < l.status.Formats
	l.d.notePeelOff(s)
	ours := l.unanswered() // an answer may also belong to a ~HS in the document
	l.status = s
	l.answered = min(l.answered+1, l.asked)
	l.silentSince = time.Time{}
	if ours && l.firstAnswer.IsZero() {
		l.firstAnswer = time.Now()
	}
	if ours {
		l.noteProgress()
		if l.run.several() && !l.d.countsLabels() { // having been busy does not show that the printer has seen the last unit
			l.idle.Note(finished(s) && l.run.shown(asked) == len(l.run.sent), true)
		} else {
			l.idle.Note(finished(s), hasLabels(s) || s.Waiting)
		}
		l.lost = l.lost || l.lacksFormat() || !l.d.countsLabels() && l.d.NeverShown(l.idle, int64(l.bounds.Labels))
		l.expectEnd()
	}
	if finished(s) && l.bounds.Labels > 0 || s.Idle() || l.sighted.panel.pause.awaitsCount() || l.run.active && (!s.Stopped() || l.run.several()) && 2*l.interval > labels.IdleInterval {
		l.interval = labels.IdleInterval
	} else if s.Reason() == send.LabelWaits { // ask often enough to see the next label print
		l.interval = send.SettleInterval
	} else {
		l.interval = min(max(2*l.interval, firstInterval), labels.MaxInterval)
	}
}

func (l *labelPrinter) Receive(*send.Window) {
	if l.port != nil { // port is nil for a real-time command, which does not call Begin
		l.port.NoteSleep()
	}
	transport.TakeAll(l.answers, l.receive)
}

// waitingFor returns why the printer does not print, as it reports or as its silence suggests.
func (l *labelPrinter) waitingFor() (reason, detail string) {
	explained := l.status.ErrorsOnly && l.status.Stopped()
	switch silent := time.Since(l.silentSince); {
	case !l.silentSince.IsZero() && silent > send.StallTime && !explained:
		return send.TimedOut, fmt.Sprintf("the printer has not answered for at least %v: %s", silent.Round(time.Second), silenceCauses)
	case l.status.Reason() != "":
		return l.status.Reason(), send.Reported(l.status)
	}
	return "", ""
}

// awaitReady waits until the printer would print the next label at once. Nothing of the label is sent meanwhile.
func (l *labelPrinter) awaitReady(s *send.Window) error {
	l.bounds = labelBounds{}
	l.run = labelRun{}
	l.partial = partialFormat{}
	for pause := time.Millisecond; ; pause = min(2*pause, time.Second) {
		ask := l.ask
		if l.unanswered() {
			ask = l.askErrors
		}
		if err := ask(s); err != nil {
			return err
		}
		if err := wait.Sleep(s.Context(), pause); err != nil {
			return err
		}
		if err := s.Check(); err != nil {
			return err
		}
		status := l.status
		running := !l.unanswered() && !status.ErrorsOnly && !status.Stopped()
		if running {
			if err := l.partial.clear(status, l.d.Name, s.WriteCommands); err != nil {
				return err
			}
		}
		switch {
		case running && status.Idle():
			l.d.NoteEmpty()
			l.idle = labels.Idleness{}
			l.firstAnswer = time.Time{}
			l.interruptions = 0
			l.sighted, l.lost = sighting{asked: time.Now(), panel: panelWatch{since: time.Now()}}, false
			l.run = labelRun{active: s.Extends, reach: labelReach{asked: time.Now()}}
			l.interval = 0 // ask again right after the label
			s.Start()
			return nil
		case s.Stopping():
			return send.ErrStopped
		case l.unanswered() && time.Since(l.lastAsked) > hostStatusTimeout:
			return fmt.Errorf("%w to ~HS within %v: %s", transport.ErrNoAnswer, hostStatusTimeout, silenceCauses)
		}
	}
}

// Poll asks the printer what is left to print. It ends the window if labels have vanished or must be dropped.
func (l *labelPrinter) Poll(s *send.Window) error {
	l.noteArrival(s)
	if l.mustDiscard(s) {
		most, known := l.discard(s)
		return l.endDiscarded(s, most, known)
	}
	if l.lacksFormat() {
		return errNoFormat
	}
	if p := &l.sighted.panel; l.lost && !p.reported && l.canceledAtPanel() {
		p.reported = true
		device.ReportCleared(s.Context())
	}
	if l.lost && (!l.d.countsLabels() || l.run.several() && hasLabels(l.status)) {
		if hasLabels(l.status) { // the remaining labels would print after a gap, and a count does not show where a gap is
			l.discard(s)
			return labels.ErrVanished + "; printq has dropped the labels after them"
		}
		return labels.ErrVanished
	}
	if err := l.checkPartial(s); err != nil {
		return err
	}
	since := time.Since(l.lastAsked)
	if since < l.interval || l.unanswered() && since < send.StallTime+time.Second {
		return l.askErrors(s)
	}
	return l.ask(s)
}

func (l *labelPrinter) silentWithLabels() time.Duration {
	if l.silentSince.IsZero() || !hasLabels(l.status) && l.idle.Answers == 0 {
		return 0
	}
	return time.Since(l.silentSince)
}
