package head

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"time"

	"printq/internal/device/dialect"
	"printq/printer/device"
	"printq/printer/internal/motion"
	"printq/printer/internal/setting"
	"printq/queue"
)

// A task prints one unit. It belongs to the server: once the printer gets the unit, it goes on if the request ends.
type task struct {
	unit     Unit
	deadline reading // for its first byte
	done     chan struct{}
	err      error // valid when done is closed

	abort   context.CancelCauseFunc
	motions atomic.Int64
	holding atomic.Bool // device.Window.Holding

	// Server.mu guards the rest. A task is never both begun and dropped.
	begun, forced  bool
	dropped        error         // why; nil: it was not
	stop, unwanted chan struct{} // device.Window.Stop and Discard
	seen           int64         // motions
	worksUntil     time.Time     // unless there are more
	saidToWork     bool          // in the last answer about it
}

const (
	// stillTime is how long a unit counts as printing after its last motion.
	stillTime = time.Minute
	// readyTime is how long a printer may take to get ready. It is less than the driver waits for an answer.
	readyTime = 25 * time.Second
)

// print prints the unit whose bytes are in spooled, and removes that file when it is no longer needed. It returns
// when the unit is out or refused, or after Patience.
func (s *Server) print(ctx context.Context, u Unit, deadline reading, spooled *os.File) error {
	t, err := s.begin(u, deadline, spooled)
	if t == nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.setAside(u, spooled)
		return err
	}
	return s.await(ctx, t)
}

// begin starts a task for the unit, or returns the one that prints it already. A nil task with a nil error means
// that the unit is out.
func (s *Server) begin(u Unit, deadline reading, spooled *os.File) (*task, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failed != nil {
		return nil, s.failed
	}
	f := s.store.record.fence()
	if err := f.Check(u.Token.queue(), u.Epoch); err != nil {
		return nil, err
	}
	if t := s.task; t != nil {
		if t.unit == u {
			discard(spooled)
			return t, nil
		}
		return nil, s.waitsFor("another unit is printing")
	}
	verdict, err := f.Print(u.page())
	if err != nil || verdict != device.Prints {
		return nil, err
	}
	ctx, abort := context.WithCancelCause(s.ctx)
	t := &task{unit: u, deadline: deadline, abort: abort, done: make(chan struct{}), stop: make(chan struct{}), unwanted: make(chan struct{})}
	if s.last == nil || s.last.err == nil || s.last.unit != u { // else a printer that is off would seem to work at each try
		t.worksUntil = time.Now().Add(readyTime)
	}
	s.task = t
	s.running.Go(func() { s.run(ctx, t, f.Mark, spooled) })
	return t, nil
}

// await waits until the task is done, for at most Patience.
func (s *Server) await(ctx context.Context, t *task) error {
	timer, stop := s.after(Patience)
	defer stop()
	select {
	case <-t.done:
	case <-timer:
	case <-ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.task != t {
		t.saidToWork = false
		return t.err
	}
	if ctx.Err() != nil || s.reason != "" {
		t.drop(errDropped)
	}
	return s.busyWith(t, "the printer has not finished the page yet")
}

// busyWith is waitsFor for a task, and also says whether the printer is at work. The caller holds mu.
func (s *Server) busyWith(t *task, detail string) error {
	if n := t.motions.Load(); n != t.seen {
		t.seen, t.worksUntil = n, time.Now().Add(stillTime)
	}
	if t.saidToWork = s.reason == "" && time.Now().Before(t.worksUntil); t.saidToWork {
		return motion.Underway{Err: s.waitsFor(detail)}
	}
	return s.waitsFor(detail)
}

// run prints the task's unit. The argument after is the mark when the unit is out.
func (s *Server) run(ctx context.Context, t *task, after device.Mark, spooled *os.File) {
	defer t.abort(nil)
	defer time.AfterFunc(s.stopwatch.until(t.deadline), func() { s.expire(t) }).Stop()
	err := s.send(ctx, t, after, spooled)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reason, s.detail = "", ""
	r := s.store.record
	if t.dropped != nil {
		err = t.dropped
	}
	switch {
	case err == nil:
		r.Mark, r.Begun = markOf(after), nil
		if s.labels.NoPaper {
			r.NoPaper = t.unit.Attempt
		}
		err = s.save(r)
	case r.Begun == nil: // the unit was not begun
	case errors.Is(err, device.ErrUnreachable), errors.Is(err, device.ErrExpired): // nothing of the unit reached the printer
		r.Begun = nil
		err = errors.Join(err, s.save(r))
	default:
		s.forced = t.forced
		if s.ctx.Err() == nil { // else the head itself has ended the connection
			b := *r.Begun
			b.Broken, b.Lost, r.Begun = true, errors.As(err, new(device.Lost)), &b
			err = errors.Join(err, s.save(r))
		}
		err = fmt.Errorf("%w: %w", device.ErrRefused, err) // the driver must open the head again to learn the mark
	}
	if err != nil && r.Begun == nil {
		s.setAside(t.unit, spooled)
	} else {
		discard(spooled)
	}
	t.err = err
	s.task, s.last = nil, t
	close(t.done)
}

// send saves that the unit is begun, and sends it to the printer.
func (s *Server) send(ctx context.Context, t *task, after device.Mark, spooled *os.File) error {
	s.endPoll()
	s.printing.Lock()
	defer s.printing.Unlock()
	u := t.unit
	job, to := u.job(), (u.Copy-1)*u.PerCopy+u.Page
	job.Short = dialect.ReadShort(io.NewSectionReader(spooled, 0, u.Size), u.Size)
	ctx = motion.Count(ctx, &t.motions)
	begun, err := s.prepare(ctx, u, job, to)
	if err != nil {
		return err
	}
	if begun.Labels {
		begun.Due, begun.After = labelsIn(io.NewSectionReader(spooled, 0, u.Size)), markOf(after)
	}
	s.mu.Lock()
	r := s.store.record
	r.Begun = begun
	err = s.save(r)
	s.mu.Unlock()
	if err != nil {
		return err
	}
	motionsBefore := t.motions.Load()
	sent, err := s.printer.Send(ctx, device.Window{
		Token: u.Token.queue(), Job: job, From: to - 1, To: to,
		Next: func(context.Context) (device.Piece, error) {
			if !s.startSending(t) {
				return device.Piece{}, errDropped
			}
			_, err := spooled.Seek(0, io.SeekStart)
			return device.Piece{Size: u.Size, Body: io.LimitReader(spooled, u.Size)}, err
		},
		Progress: func(sent device.Sent) { s.noteLabels(u.Attempt, sent) }, Waits: s.waits, Stop: t.stop, Discard: t.unwanted, Holding: t.holding.Load,
	})
	s.noteLabels(u.Attempt, sent)
	s.saveTraits()
	switch aborted := errors.Is(context.Cause(ctx), device.ErrCalledOff); {
	case err != nil && (!aborted || errors.Is(err, device.ErrUnclear)):
	case sent.Out >= to:
		err = nil
	case sent.Unclear || t.motions.Load() > motionsBefore:
		err = fmt.Errorf("%w: the printer stopped", device.ErrUnclear)
	default:
		err = errDropped
	}
	if s.ready.used = time.Now(); err != nil {
		s.ready = readiness{}
	} else if s.ready.Labels {
		s.ready.base, s.ready.Counter = to, sent.Counter
	}
	return err
}

// startSending reports whether the task may send its first byte. From then on it cannot be dropped.
func (s *Server) startSending(t *task) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopwatch.until(t.deadline) <= 0 {
		t.drop(device.ErrExpired)
	}
	t.begun = t.dropped == nil
	return t.begun
}

// A readiness is what the printer answered before the first unit on its current connection.
type readiness struct {
	attempt uint64
	base    int       // units out at that time
	used    time.Time // when the last unit ended
	device.Readiness
}

// hungUp reports whether the printer has closed its connection while the next unit was awaited, as many do when they are idle. Some
// close their side at once and still read, so units that follow each other keep the connection. The caller holds printing.
func (s *Server) hungUp() bool {
	p, ok := s.printer.(interface{ HungUp() bool })
	return ok && time.Since(s.ready.used) > time.Second && p.HungUp()
}

// prepare makes the printer ready, once per attempt as long as nothing fails. It returns the unit with the
// printer's page counter before it. The counter is known if each unit is a page, or for the first unit.
func (s *Server) prepare(ctx context.Context, u Unit, job device.Job, to int) (*begun, error) {
	if !s.opened { // a claim outlasts a restart of the head; what the head knew of its printer does not
		if err := s.openPrinter(ctx, device.Opening{}); err != nil {
			return nil, err
		}
	}
	if s.newModel.Load() {
		return nil, fmt.Errorf("%w: the page may be rendered for another model", device.ErrRefused)
	}
	if u.Confirmed && !confirms(s.about) { // a new claim tells the log
		return nil, fmt.Errorf("%w: the printer no longer confirms its pages", device.ErrRefused)
	}
	if s.ready.attempt != u.Attempt || s.ready.Single || s.hungUp() {
		ready, err := s.printer.Ready(ctx, job)
		if err != nil {
			return nil, asTrouble(err)
		}
		s.ready = readiness{attempt: u.Attempt, base: to - 1, Readiness: ready}
	}
	since := to - 1 - s.ready.base
	pages := since * max(u.Sides, 1)
	return &begun{
		Unit: u, Counts: s.ready.Counts && (since == 0 || u.PerCopy > 1), Counter: s.ready.Counter + uint64(pages), At: time.Now(), Boot: s.boot,
		Labels: s.ready.Labels, BootID: s.ready.BootID,
	}, nil
}

// page returns the part of the unit that the fence looks at.
func (u *Unit) page() device.Page {
	return device.Page{
		Token: u.Token.queue(), Attempt: u.Attempt, Copy: u.Copy, Page: u.Page, First: u.First, Last: u.Last, PerCopy: u.PerCopy,
	}
}

// job describes the unit's job to the printer. The head does not know the number of copies before the last unit, so
// it says that there is one more.
func (u *Unit) job() device.Job {
	j := device.Job{
		Cluster: "head", ID: u.Job, Attempt: u.Attempt, Format: u.Format, Units: u.PerCopy, Pages: u.PerCopy, Copies: u.Copy + 1, Sides: u.Sides, Bytes: u.Size,
		Start: (u.Copy-1)*u.PerCopy + u.Page - 1, Options: setting.Decode(u.Options), Torn: u.Torn, TornBytes: u.TornBytes, Limited: u.Limited,
	}
	if u.Last {
		j.Copies = u.Copy
	}
	if !u.First {
		j.Start = 0
	}
	if u.PerCopy == 1 {
		j.Pages = 0
	}
	return j
}

// waits records what the printer waits for. Warnings do not count: the printer goes on.
func (s *Server) waits(reason, detail string) {
	if !queue.Blocking(reason) {
		reason, detail = "", ""
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reason, s.detail = reason, detail
	s.noteSpoiled(reason)
}

// waitsFor returns an error that tells the driver to try again: what the printer waits for, or else the given
// detail. The caller holds mu.
func (s *Server) waitsFor(detail string) error {
	if s.reason != "" {
		return &device.Trouble{Reason: s.reason, Detail: s.detail}
	}
	return &device.Trouble{Reason: "connecting-to-device", Detail: detail}
}

// save saves a record. If that fails, the server stops, because it must not print without a mark. The caller holds mu.
func (s *Server) save(r record) error {
	if s.failed != nil {
		return s.failed
	}
	if err := s.store.save(r); err != nil {
		s.failed = fmt.Errorf("%w: repair the disk, then restart the head", err)
		s.stop(s.failed)
		return s.failed
	}
	return nil
}

// asTrouble makes a device.Trouble of the error of a printer that got nothing, unless it is one, the document is to blame,
// or the printer has to be opened again.
func asTrouble(err error) error {
	var trouble *device.Trouble
	if errors.As(err, &trouble) || errors.Is(err, device.ErrFormat) || errors.Is(err, device.ErrLanguage) || errors.Is(err, device.ErrRefused) {
		return err
	}
	trouble = &device.Trouble{Reason: "connecting-to-device", Detail: err.Error()}
	if errors.Is(err, device.ErrUnreachable) {
		return offError{trouble}
	}
	return trouble
}

// An offError is the trouble of a printer that the head cannot reach, as opposed to one that is busy or silent.
type offError struct{ error }

func (e offError) Unwrap() error { return e.error }

// PrinterOff marks the error for the driver.
func (offError) PrinterOff() {}
