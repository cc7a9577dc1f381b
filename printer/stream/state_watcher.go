package stream

import (
	"cmp"
	"context"
	"errors"
	"time"

	"printq/internal/device/dialect"
	"printq/internal/device/language"
	"printq/internal/device/ql"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/motion"
	"printq/printer/internal/unsent"
)

// A stateWatcher is the monitor of a dialect that only reports the state. A window is out when the printer is idle again.
// It does not say how many labels it has left.
type stateWatcher struct {
	*stateQuery
	idle      idleness
	file      *labelFile // nil unless the unit is sent one label at a time
	marker    markerCheck
	printSent time.Duration // the port's elapsed time at the last print command; 0 once the printer has answered after it
	calledOff time.Time     // when Window.Discard was seen closed; zero: it was not

	began        time.Time     // when the printer was last ready for labels
	stood        time.Duration // since then, by its answers
	heard        time.Time     // its last answer
	labelsBefore int64         // that were sent before that
	inchesBefore float64       // their length
	lost         bool          // its labels have vanished
	wiped        bool          // with lost: it may have restarted

	atQL    *sending  // the window at a Brother QL, once the printer is ready for it; else nil
	loss    error     // why its label is in doubt
	started time.Time // when that label was first seen to print; zero: not yet
}

func newStateWatcher(d *Device, c *connection) *stateWatcher {
	p := &stateWatcher{stateQuery: newStateQuery(d, c)}
	if d.asksBySNMP() {
		p.fetch = func() {
			if state := d.fetchState(context.Background(), c.conn, p.dialect); state != nil { // it takes two seconds at most
				p.receive(*state)
				wait.Signal(c.news)
			}
		}
	}
	return p
}

// labelTime is for how long a printer that says it prints is believed, for each label that it was sent.
const labelTime = 4 * time.Second

// finishTime is how long a running printer may take to finish after its job was called off. Cutting it short causes a doubt.
const finishTime = time.Second

func (p *stateWatcher) read() error {
	return p.dialect.Read(p.c, func(r dialect.Report) bool {
		if r.Marked != nil {
			return deliver(p.c, p.inbox, func() { p.receiveMarker(*r.Marked) })
		}
		return r.State == nil || deliver(p.c, p.inbox, func() { p.receive(*r.State) })
	})
}

func (p *stateWatcher) open(ctx context.Context, o device.Opening, state *device.State) error {
	state.About = p.dialect.Words("a {sheet} printer that tells its state in " + language.Named(p.dialect.Name).Title +
		": a {sheet} is sent when it is ready, but not confirmed")
	if state.Drain.First = uint32(p.d.labels.drain.first); !p.idle.busy || p.lost {
		state.Drain.Last = state.Drain.First
	}
	p.d.labels.marker.tries = 0 // it may be another printer
	state.Drain.OneByOne = state.Drain.First > 0 && p.d.sendsOneByOne(p.c)
	if err := p.probe(ctx); err != nil || !p.d.o.asksQL() {
		return err
	}
	return p.d.openRoll(p.status, o, state)
}

// probe makes sure that the printer answers.
func (p *stateWatcher) probe(ctx context.Context) error {
	return p.explain(p.exchange(ctx, p.ask(), p.answered))
}

func (p *stateWatcher) checkPrintable(ctx context.Context) error {
	return cmp.Or(p.probe(ctx), p.trouble())
}

func (p *stateWatcher) receive(s dialect.State) {
	if p.file != nil {
		p.file.notePrinting(p.status.Busy, s.Busy)
	}
	if w := p.atQL; w != nil && w.begun > w.sent.Out {
		p.loss = cmp.Or(p.loss, p.lossAtQL(s))
		if s.Busy && p.started.IsZero() {
			p.started = time.Now()
		}
	} else if !p.lost && p.vanished(s) {
		p.lost, p.wiped = true, p.away() || p.d.labels.seemedOff
	}
	if gap := time.Since(p.heard); s.Stopped() && !s.Waiting && p.status == s && gap < maxInterval {
		p.stood += gap
	}
	p.answer(s)
	p.heard, p.d.labels.seemedOff = time.Now(), false
	overtook := p.fetch != nil && p.c.unsent() // SNMP does not wait behind the label
	p.idle.note(!s.Busy && !s.Stopped() && !overtook, s.Busy)
	p.noteShown()
}

// awaitReady also waits for the labels of others, which a cancel would drop.
func (p *stateWatcher) awaitReady(s *sending) error {
	for {
		if err := p.stateQuery.awaitReady(s); err != nil || !p.status.Busy {
			if err == nil {
				p.d.noteEmpty()
			}
			p.file, p.marker = s.newLabelFile(), p.newMarkerCheck(s)
			p.beginLabels()
			if p.d.o.asksQL() {
				p.atQL, p.started, s.ql = s, time.Time{}, &ql.Scanner{Loaded: p.d.o.override(p.status.QL).Roll}
			}
			return err
		}
		if err := wait.Sleep(s.ctx, settleInterval); err != nil {
			return err
		}
	}
}

// beginLabels is called when the printer has nothing left to print.
func (p *stateWatcher) beginLabels() {
	p.idle, p.lost, p.stood, p.printSent = idleness{}, false, 0, 0
	p.marker.expectLabels()
	if t := p.tracker(); t != nil {
		p.began, p.labelsBefore, p.inchesBefore = time.Now(), t.LineLabels, t.LineInches
	}
}

// tracker returns the tracker that has counted the labels sent so far, or nil.
func (p *stateWatcher) tracker() *document.LabelTracker {
	if p.file != nil {
		return p.file.tracker
	}
	return p.c.tracker
}

// sentLabels returns the number and length of the labels that were sent since beginLabels.
func (p *stateWatcher) sentLabels() (labels int64, inches float64) {
	if t := p.tracker(); t != nil {
		return t.LineLabels - p.labelsBefore, t.LineInches - p.inchesBefore
	}
	return 0, 0
}

// afterUnit keeps the next unit of the window from a printer that has stopped.
func (p *stateWatcher) afterUnit(s *sending, number int) (err error) {
	if s.ql != nil { // it may have reported the label already, and poll decides when to ask
		return nil
	}
	if number < s.w.To {
		if err = p.stateQuery.awaitReady(s); errors.Is(err, errStopped) {
			err = nil // poll deals with the units that were sent
		}
	}
	p.idle = idleness{}
	p.marker.expectLabels()
	if err == nil && number == s.w.To {
		err = s.writeCommands(p.ask())
	}
	return err
}

// rested reports whether the printer has printed all that it is going to.
func (p *stateWatcher) rested(s *sending) bool {
	return p.idle.done() && p.restedAt(s, p.heard) && !p.awaitsMarker()
}

func (p *stateWatcher) out(s *sending) int {
	if p.rested(s) && !p.missesLabel() && !s.discarded && !s.partial && !p.lost && p.loss == nil {
		s.part = 0 // it counts labels beyond the units that are out
		return s.begun
	}
	return s.w.From
}

func (p *stateWatcher) poll(s *sending) error {
	if t := p.tracker(); p.status.Busy && p.answered() && t != nil && int64(time.Since(s.progress.advanced)/labelTime) < t.LineLabels {
		motion.Note(s.ctx)
	}
	p.checkPrintingTime(s)
	if p.calledOff.IsZero() && wait.Closed(s.w.Discard) && s.dropsLabels() {
		p.calledOff = time.Now()
	}
	switch {
	case s.cancelIsDelayed():
		return unsent.ErrLabelsDropped
	case !p.calledOff.IsZero() && time.Since(p.calledOff) >= finishTime && p.idle.answers == 0:
		_, err := p.c.writeAll(s.ctx, p.d.o.Probe, []byte(p.dialect.Cancel))
		if s.discarded = err == nil; s.discarded {
			err = p.d.awaitBatch(s.ctx, p.c, make(chan struct{})) // the window is in doubt in any case
		}
		if errors.As(err, new(silenceError)) && s.cancelIsDue() { // the printer has not read the command
			return unsent.ErrLabelsDropped
		}
		return errStopped
	case p.lost && p.idle.answers > 0:
		return errVanished
	case p.idle.done() && p.awaitsMarker():
		return p.pollMarker(s)
	case p.rested(s) && p.missesLabel():
		return errNotSeen
	case s.ql != nil && !p.pollQL(s):
	case s.ql != nil && p.answered() && p.idle.answers == 1: // the next label waits for the second answer
		return s.writeCommands(p.ask())
	// Even a printer that has stopped is asked often, so that its last label is seen to print.
	case p.due(), p.answered() && time.Since(p.asked) >= 2*idleInterval, p.answered() && !p.status.Stopped() && time.Since(p.asked) >= idleInterval:
		return s.writeCommands(p.ask())
	}
	return nil
}

func (p *stateWatcher) backlog(ctx context.Context) (backlog, error) {
	if err := p.probe(ctx); err != nil || !p.status.Busy && !p.status.Stopped() {
		return noLabels, err
	}
	if p.status.Busy { // it does not say how many it has left
		p.d.labels.drain.first = 1
	}
	return manyLabels, p.trouble()
}
