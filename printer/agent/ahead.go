package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/uri"
)

// This file lets a window slide from one job to the next (rule R36). A follower begins at once or not at all. The task
// and the mark are then about it, and recent.go remembers the jobs ahead.

// A jobAhead is an earlier job that is still in the printer.
type jobAhead struct {
	unit     Unit // its first
	left     int  // units that are not out
	onlySent bool
}

// shares reports whether the unit's job may share the printer.
func (u *Unit) shares() bool { return u.total() == 1 || u.Run.Shares }

// precedes reports whether the unit begins a job that wants to follow that of the task, which may be nil.
func (t *task) precedes(u Unit) bool {
	return t != nil && t.unit.shares() && u.shares() && u.number() == 1 && t.unit.Token == u.Token && t.unit.Epoch == u.Epoch && t.unit.Attempt < u.Attempt
}

// takesFollower reports whether the printer has room for another job.
func (t *task) takesFollower() bool {
	return t.window != nil && t.unitsAhead()+t.sent-t.window.out < t.room && t.follower == nil && !t.closing
}

func (t *task) unitsAhead() (n int) {
	for _, a := range t.ahead {
		n += a.left
	}
	return n
}

func (t *task) hasAhead(attempt uint64) bool {
	return slices.ContainsFunc(t.ahead, func(a jobAhead) bool { return a.unit.Attempt == attempt })
}

// admit asks the task's job to make way for another.
func (t *task) admit(u heldUnit, deadline reading) {
	t.follower, t.deadline = &u, deadline
	t.lease.Reset(leaseTime)
	close(t.window.pass)
}

// awaitJoin reports whether a follower has begun. If not, it never will in this task.
func (s *Server) awaitJoin(ctx context.Context, t *task, u Unit) bool {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	s.mu.Lock()
	defer s.mu.Unlock()
	for t.precedes(u) {
		if t.closing || s.task != t || ctx.Err() != nil {
			s.shed(t)
			return false
		}
		s.awaitChange(ctx, t)
	}
	return true
}

// maxJobsOf returns how many jobs may be in the printer at once, according to the option jobs in the agent's own URI.
func maxJobsOf(deviceURI string) int {
	if n, err := strconv.Atoi(uri.Get(deviceURI, "jobs")); err == nil && n > 0 {
		return min(n, maxRecent)
	}
	return maxRecent
}

// noteRoom takes device.Sent.Room. The caller holds mu.
func (w *window) noteRoom(room int) {
	t := w.t
	if room = min(room, w.s.maxJobs); room > t.room {
		t.news = true
		t.notify()
	}
	t.room = room
	if room == 0 && t.follower != nil {
		w.s.shed(t)
	}
}

// madeWay reports whether Send has returned because of device.Window.Pass.
func (w *window) madeWay(sent device.Sent, err error) bool {
	return err == nil && wait.Closed(w.pass) && sent.Whole > sent.Out && !sent.Unclear
}

// follow sends the follower if the printer takes it, and watches the jobs ahead in any case. It gets the last call of Send with its result,
// and returns the results for the job that the task is about afterwards. The caller holds printing.
func (w *window) follow(ctx context.Context, call device.Window, before device.Sent) (device.Sent, error) {
	s, t := w.s, w.t
	s.mu.Lock()
	own, next := t.unit, *t.follower
	t.ahead = append(t.ahead, jobAhead{own, own.total() - before.Out, before.NoPaper})
	t.room, w.pass = 0, make(chan struct{})
	if w.extended != nil {
		w.extended = make(chan int, 1)
	}
	s.mu.Unlock()

	var ready device.Readiness
	job, err := next.describe()
	job.Follows = true
	if err == nil {
		ready, err = s.printer.Ready(ctx, job)
	}
	call.Job, call.From, call.To = job, 0, 1
	call.Extended, call.Pass = w.extended, w.pass
	call.AheadReported = w.aheadReported
	joined := false
	call.Next = func(ctx context.Context) (device.Piece, error) {
		if joined {
			return w.next(ctx)
		}
		joined = true
		return w.join(ready)
	}
	if err != nil || !ready.Follows || next.Run.Alone || !w.admits(next.Run) {
		call.Job = own.job()
		call.To = 0
		call.Extended = nil
		call.Pass = nil
		call.Job.Follows = true
		s.lapse(t)
	}
	sent, err := s.printer.Send(ctx, call)

	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case t.unit != own:
		return sent, err
	case s.store.record.Recent.isOut(own.Attempt):
		return device.Sent{Whole: own.total(), Out: own.total()}, nil
	case t.hasAhead(own.Attempt):
		return device.Sent{Unclear: true}, fmt.Errorf("%w: %v", device.ErrUnclear, err) // it may say that the follower is unsent
	}
	return device.Sent{Unclear: true, Cleared: sent.Cleared}, errors.Join(device.ErrUnclear, device.Lost("the printer no longer has the job"))
}

// join is device.Window.Next for the follower. It saves that this is begun.
func (w *window) join(ready device.Readiness) (device.Piece, error) {
	s, t := w.s, w.t
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopwatch.until(t.deadline) <= 0 {
		s.shed(t)
	}
	if t.closing {
		return device.Piece{}, device.ErrLate
	}
	before := s.store.record
	r, u := before, t.follower
	r.Begun = &begun{
		Unit: u.Unit, Follows: true, Ahead: len(t.ahead), Flight: device.Flight{Sent: 1}, At: time.Now(), Boot: s.boot,
		Counts: ready.Counts, Counter: ready.Counter, Labels: ready.Labels, BootID: ready.BootID, Cleared: r.Begun.Cleared && len(t.ahead) > 0,
	}
	if err := s.save(r); err != nil {
		return device.Piece{}, err
	}
	if s.shedIfSlept() {
		return device.Piece{}, cmp.Or(s.save(before), device.ErrLate)
	}
	discard(w.file)
	t.unit, t.follower = u.Unit, nil
	t.out, t.told, t.sent = 0, 0, 1
	w.from, w.out, w.to = 0, 0, 1
	w.file = u.file
	s.ready = readiness{attempt: u.Attempt, Readiness: ready}
	t.notify()
	return device.Piece{Size: u.body().Size(), Body: u.body()}, nil
}

// aheadReported is device.Window.AheadReported.
func (w *window) aheadReported(attempt uint64, o device.Outcome) {
	s, t := w.s, w.t
	s.mu.Lock()
	defer s.mu.Unlock()
	r, a := s.store.record, &t.ahead[0]
	a.left, a.onlySent = a.unit.total()-o.Out, a.onlySent || o.PassedOn
	r.Recent.setProgress(attempt, o, a.onlySent)
	if o.End == device.Completed {
		r.Mark = a.unit.markAt(a.unit.total())
		if a.onlySent {
			r.NoPaper = attempt
		}
		r.Risk.Raise(attempt, o.Risk)
	} else if o.End != device.Open {
		s.shed(t)
	}
	if o.End != device.Open {
		t.ahead = t.ahead[1:]
	}
	if b := *r.Begun; len(t.ahead) == 0 && !t.closing && b.Unit.total() > 1 { // the counter can now judge its window like any other
		b.Follows, b.Ahead, r.Begun = false, 0, &b
	}
	_ = s.save(r) // after an error the server stops
	w.extend()
	t.news = true
	t.notify()
}
