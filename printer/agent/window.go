package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"printq/printer/codec/dialect"
	"printq/printer/device"
	"printq/printer/internal/ending"
	"printq/printer/internal/labelrun"
)

// A window is one call of the printer's Send. It gets its units from a task, as the driver's window gets them from a document.
// Server.mu guards it.
type window struct {
	s *Server
	t *task

	from, to int
	size     int           // up to which it slides
	labels   bool          // only single labels may join it
	settings string        // device.Run.Settings of its first unit
	extended chan int      // nil: it does not slide
	pass     chan struct{} // nil: no job can follow
	slides   bool          // device.Sent.Slides
	out      int           // device.Sent.Out
	file     *os.File      // of the last unit that the printer was given
}

// newWindow returns a window that begins with a unit, of the size that the driver would announce. The caller holds printing.
func (s *Server) newWindow(t *task, u Unit) *window {
	n := u.number()
	ready := &s.ready
	w := &window{s: s, t: t, from: n - 1, out: n - 1, to: n, settings: u.Run.Settings}
	w.labels = ready.Labels || ready.SingleLabels > 0
	if !u.inRun() || u.Run.Alone || ready.Single || !w.admits(u.Run) {
		return w
	}
	w.size = ready.SlidingSize(s.about.Window, s.printer.Traits())
	if !w.labels { // further labels join as they arrive
		w.to = ready.WindowEnd(s.about.Window, w.from, u.total())
	}
	if w.size > 1 {
		w.extended = make(chan int, 1)
	}
	if u.shares() && (w.size > 1 || ready.SharesPrinter && u.Run.WarnsAhead) {
		w.pass = make(chan struct{})
	}
	return w
}

// admits reports whether a unit may share the window, as far as that depends on its labels.
func (w *window) admits(r device.Run) bool {
	return !w.labels || r.OneLabel || r.Settings != "" && labelrun.Joins(w.settings, r.Settings)
}

// send saves that the task's next unit is begun, and prints a window from there. It returns how many units are out, and no error
// if nothing else has reached the printer.
func (s *Server) send(ctx context.Context, t *task, first heldUnit) (out int, err error) {
	s.endPoll()
	s.printing.Lock()
	defer s.printing.Unlock()
	u := first.Unit
	job, err := first.describe()
	if err != nil {
		return 0, err
	}
	job.Pulse = s.pulseFor(u)
	begun, err := s.prepare(ctx, u, job, u.number())
	if err == nil {
		err = s.checkLateLabel(begun)
	}
	if err != nil {
		return 0, err
	}
	if begun.Labels {
		begun.Due = labelsIn(first.body())
	}
	w := s.newWindow(t, u)
	if r := &s.ready; r.Receipts != "" && r.Counter != 0 && w.to == u.number() {
		begun.Due = uint64(ending.Rise(r.Receipts, first.body(), first.body().Size()))
		begun.Receipts, begun.Counter = begun.Due > 0, r.Counter
	}
	if u.inRun() {
		begun.Flight = device.Flight{From: w.from, Whole: w.from, Sent: w.from + 1}
	}
	s.mu.Lock()
	r, to := s.store.record, w.to
	r.Begun, t.window = begun, w
	err = s.save(r)
	s.mu.Unlock()
	if err != nil {
		return 0, err
	}
	motionsBefore := t.motions.Load()
	call := device.Window{
		Token: u.Token.queue(), Job: job, From: w.from, To: to, Extended: w.extended, Next: w.next,
		Progress: w.progress, Waits: s.waits, Stop: t.stop, Discard: t.unwanted, Holding: t.holding.Load, Pass: w.pass,
	}
	ctx = device.WithGate(s.witnessing(ctx), func() bool { return s.suspends(t) })
	sent, err := s.printer.Send(ctx, call)
	for w.madeWay(sent, err) {
		sent, err = w.follow(ctx, call, sent)
	}
	w.progress(sent)
	s.saveTraits()
	return sent.Out, w.end(ctx, first, sent, t.motions.Load() > motionsBefore, err)
}

// end takes the results of Send, and returns the error of send. The caller holds printing.
func (w *window) end(ctx context.Context, first heldUnit, sent device.Sent, moved bool, err error) error {
	s, t := w.s, w.t
	s.mu.Lock()
	defer s.mu.Unlock()
	if sent.Discarded && sent.PartAtMost == 0 && sent.Out == 0 && t.unit.Attempt != first.Attempt { // a follower
		s.noteDiscarded(t.unit.Attempt)
	}
	if sent.Cleared {
		s.noteCleared()
	}
	connected, allOut := err == nil, t.begun && sent.Out >= t.sent
	switch aborted := errors.Is(context.Cause(ctx), device.ErrCalledOff); {
	case allOut && first.inRun() && !sent.Unclear: // any error came while the next unit was awaited
		err = nil
	case err != nil && (!aborted || errors.Is(err, device.ErrUnclear)):
	case allOut:
		err = nil
	case sent.Unclear, t.begun && sent.Out < t.sent-1, moved && sent.Out <= w.from:
		err = fmt.Errorf("%w: the printer stopped", device.ErrUnclear)
	default:
		err = errDropped
	}
	if w.file == first.file && errors.Is(err, device.ErrUnreachable) {
		s.setAside(first.Unit, w.file)
	} else {
		discard(w.file)
	}
	s.ready.used = time.Now()
	switch {
	case s.isWatching():
	case err != nil, !connected:
		s.ready = readiness{}
	case s.ready.Labels, s.ready.Receipts != "":
		s.ready.base, s.ready.Counter = sent.Out, sent.Counter
	case s.store.record.Begun.Spoiled: // the counter may include sheets that were printed again
		s.ready.Counts = false
	case s.ready.Follows: // its first count was only expected
		s.ready.base, s.ready.Counter = sent.Out, sent.Counter
	}
	s.ready.Follows = false
	t.window = nil
	return err
}

// next is device.Window.Next. Once it has returned a unit, that can no longer be dropped.
func (w *window) next(ctx context.Context) (device.Piece, error) {
	s, t := w.s, w.t
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.sent < t.unit.number() && s.stopwatch.until(t.deadline) <= 0 {
		t.drop(device.ErrExpired)
	}
	s.shedIfSlept()
	if t.dropped != nil {
		return device.Piece{}, errDropped
	}
	if t.begun {
		if !w.awaitUnit(ctx) {
			return device.Piece{}, device.ErrLate
		}
		if err := w.save(t.sent+1, 0); err != nil {
			return device.Piece{}, err
		}
		if s.shedIfSlept() {
			return device.Piece{}, cmp.Or(w.save(t.sent, 0), device.ErrLate)
		}
	}
	u := t.held[0]
	discard(w.file)
	t.begun = true
	t.sent++
	t.held = t.held[1:]
	w.file = u.file
	t.notify()
	return device.Piece{Size: u.body().Size(), Body: u.body()}, nil
}

// awaitUnit reports whether a further unit is to be sent. It releases mu while it waits, which is not for long: nobody watches the printer.
func (w *window) awaitUnit(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	t := w.t
	for len(t.held) == 0 && !t.closing && ctx.Err() == nil {
		w.s.awaitChange(ctx, t)
	}
	return !t.closing && ctx.Err() == nil
}

// progress is device.Window.Progress.
func (w *window) progress(sent device.Sent) {
	w.s.mu.Lock()
	defer w.s.mu.Unlock()
	w.s.noteLabels(w.t.unit.Attempt, sent)
	if w.t.unit.inRun() && w.t.begun {
		w.out, w.slides = max(w.out, sent.Out), sent.Slides
		_ = w.save(w.t.sent, sent.Whole) // after an error the server stops
		w.extend()
		w.noteRoom(sent.Room)
	}
}

// save records how far the window has come, if that is news. Its last unit enters the mark only when Send has returned.
func (w *window) save(sent, whole int) error {
	r := w.s.store.record
	b, out := *r.Begun, min(w.out, sent-1)
	b.Flight.Sent = sent
	if b.Counts && !b.Labels { // a label printer itself stores what has arrived
		b.Flight.Whole = max(b.Flight.Whole, whole)
	}
	if b.Flight.Several() {
		b.Due = 0
	}
	if b.Flight == r.Begun.Flight && out <= w.t.out {
		return nil
	}
	if out > w.t.out || b.Flight.Whole > r.Begun.Flight.Whole {
		b.Seen = time.Now()
	}
	r.Begun = &b
	return w.s.saveOut(w.t, r, out)
}

// saveOut saves a record whose mark includes that many units of the task. The caller holds mu.
func (s *Server) saveOut(t *task, r record, out int) error {
	if out > t.out {
		r.Mark = t.unit.markAt(out)
		if s.labels.NoPaper {
			r.NoPaper = t.unit.Attempt
		}
	}
	if err := s.save(r); err != nil {
		return err
	}
	t.out = max(t.out, out)
	t.notify()
	return nil
}

// extend lets held units join a window that slides. The window may be nil.
func (w *window) extend() {
	if w == nil || w.extended == nil || !w.slides || w.t.closing {
		return
	}
	to := w.t.sent
	for _, u := range w.t.held {
		if to >= w.out+w.size-w.t.unitsAhead() || !w.admits(u.Run) {
			break
		}
		to++
	}
	if to > w.to {
		select {
		case <-w.extended: // an earlier one that the printer has not needed yet
		default:
		}
		w.to = to
		w.extended <- to
	}
}

// body returns the unit without its frame.
func (u heldUnit) body() *io.SectionReader {
	return io.NewSectionReader(u.file, u.Run.Begin, u.Size-u.Run.Begin-u.Run.End)
}

// describe is job with what the unit's bytes say.
func (u heldUnit) describe() (job device.Job, err error) {
	job = u.job()
	job.Short = dialect.ReadShort(u.body(), u.Size)
	job.Frame, err = u.frame()
	return job, err
}

// frame returns device.Job.Frame.
func (u heldUnit) frame() (*device.Frame, error) {
	if u.Run.Begin+u.Run.End == 0 {
		return nil, nil
	}
	f := &device.Frame{Begin: make([]byte, u.Run.Begin), End: make([]byte, u.Run.End)}
	_, err := u.file.ReadAt(f.Begin, 0)
	if err == nil {
		_, err = u.file.ReadAt(f.End, u.Size-u.Run.End)
	}
	return f, err
}
