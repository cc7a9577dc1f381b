package agent

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"printq/printer/device"
	"printq/queue"
)

// This file opens tokens and closes attempts. Both wait for the task under way.

// open opens a token when no unit of an older token prints any more.
func (s *Server) open(ctx context.Context, o Open, uri string) (*State, error) {
	if state, err := s.refuseStale(o); err != nil {
		return state, err
	}
	o.Discard = o.Discard && o.Cluster == s.status().Cluster
	if err := s.idle(ctx, Close{Token: o.Token, Attempt: cmp.Or(o.Unwanted, anyAttempt), Discard: o.Discard, Force: o.Force, Hold: o.Hold}); err != nil {
		return nil, err
	}
	if o.Discard {
		s.shelf.clear(math.MaxUint64)
	}
	o.InFlight = o.InFlight && s.hasUncountedLaser()
	if !s.recordSuffices(o, uri) {
		if err := s.settle(ctx, o, uri); err != nil {
			return nil, err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.task != nil {
		return nil, s.waitsFor("a unit of an older claim is printing")
	}
	r := s.store.record
	if r.Cluster != "" && r.Cluster != o.Cluster && !o.Adopt {
		return s.state(), nil
	}
	f := r.fence()
	if f.Adopts(device.Opening{Cluster: o.Cluster, Adopt: o.Adopt, Renew: o.Renew}) {
		f = device.NewFence(rand.Text(), o.Cluster)
		r = record{Mark: markOf(f.Mark), URI: r.URI, Learned: r.Learned, Traits: r.Traits, Answer: r.Answer}
		s.labels = labelReport{}
	}
	if err := f.Open(o.Token.queue()); err != nil {
		return s.state(), err
	}
	f.Mark = r.Mark.device() // without Begun, which the printer's counter may still disprove
	f.Cluster = o.Cluster
	r.setFence(f)
	if r != s.store.record {
		if err := s.save(r); err != nil {
			return nil, err
		}
	}
	s.claimed = true
	s.newModel.Store(false)
	return s.state(), nil
}

// checkClaim checks the token and the epoch of a request. At a site, no claim outlasts a restart: the disk may be an older copy, and only
// the answer to a new claim shows its mark to the log (rule R24). The caller holds mu.
func (s *Server) checkClaim(f *device.Fence, t Token, epoch string) error {
	err := f.Check(t.queue(), epoch)
	if err == nil && s.options.Open != nil && !s.claimed {
		return fmt.Errorf("%w: the agent has restarted since the printer was opened", device.ErrRefused)
	}
	return err
}

// refuseStale refuses an old leader before it can disturb the printer's connection.
func (s *Server) refuseStale(o Open) (*State, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.store.record.fence()
	if f.Cluster != o.Cluster || f.Adopts(device.Opening{Cluster: o.Cluster, Adopt: o.Adopt, Renew: o.Renew}) {
		return nil, nil
	}
	return s.state(), f.Open(o.Token.queue())
}

// idle waits for the task under way, for at most Patience. It calls it off first, unless it is of a later token or attempt.
func (s *Server) idle(ctx context.Context, c Close) error {
	s.mu.Lock()
	t := s.task
	current := t != nil && !c.Token.queue().Less(t.unit.Token.queue())
	if current && (c.Attempt >= t.unit.Attempt || t.unit.shares() && (t.hasAhead(c.Attempt) || c.Token != t.unit.Token)) {
		s.callOff(t, c)
	}
	var suspended *suspension
	patience := Patience
	if current && t.suspension != nil {
		suspended, patience = t.suspension, newsDelay
	}
	s.mu.Unlock()
	if t == nil {
		return nil
	}
	timer, stop := s.after(patience)
	defer stop()
	select {
	case <-t.done:
		return nil
	case <-timer:
	case <-ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	suspended.noteAnswer(ctx)
	return s.busyWith(t, "a unit is printing")
}

// settle opens the printer. If a window was begun and did not end, the printer's counter may show how far it came.
func (s *Server) settle(ctx context.Context, o Open, uri string) error {
	s.endPoll()
	if !s.printing.TryLock() {
		return &device.Trouble{Reason: "connecting-to-device", Detail: "the printer is busy with another request"}
	}
	defer s.printing.Unlock()
	if s.keepsWatching(o, uri) {
		return nil
	}
	var motions atomic.Int64
	ctx, cancel := context.WithTimeout(device.CountMotion(ctx, &motions), 30*time.Second)
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	defer time.AfterFunc(readyTime, func() {
		if motions.Load() > 0 { // say so before the driver takes the head for silent
			cancel()
		}
	}).Stop()
	s.ready = readiness{}
	if err := s.use(uri); err != nil {
		return err
	}
	opening := device.Opening{Printable: o.Printable, Ending: o.Ending, TornBytes: o.TornBytes}
	s.mu.Lock()
	if o.Discard || s.forced {
		s.noteCalledOff()
	}
	b := s.store.record.Begun
	o.Discard = o.Discard || s.forced
	o.Force = o.Force || s.forced
	s.awaitsPages = o.InFlight
	if r := s.store.record; r.doubtMissed(o.InFlight) {
		_ = s.save(r) // after an error the server stops
	}
	opening.Midway = b != nil || s.store.record.Mark.Page > 0 && !s.store.record.Mark.Closed
	asks := opening.Midway && s.store.record.markDropped() // a person is going to count
	s.mu.Unlock()
	opening.InFlight = b != nil || o.InFlight || asks // a receipt may still come out when the printer is refilled
	opening.MayResend = b != nil && b.Flight.Whole < b.Unit.number()
	if b != nil && b.Receipts && !b.Spoiled {
		opening.Since = b.since(s.boot)
		opening.Batch = &queue.Batch{Counter: b.Counter, Labels: int(b.Due), Receipts: true}
	}
	if b != nil && b.Counts {
		opening.Since = b.since(s.boot)
		if b.Labels {
			opening.Batch = &queue.Batch{Counter: b.Counter, Labels: int(min(b.Due, math.MaxInt32)), BootID: b.BootID, Repeats: b.Spoiled && b.HandedOver}
			opening.WasStopped = b.WasStopped
			if f := b.Flight; f.Several() || b.Follows {
				opening.Batch.Due, opening.Force = b.Counter+uint64(f.Sent-f.From), o.Force
			}
		}
	}
	if b != nil {
		opening.MayLack = cmp.Or(o.MayLack, o.TornBytes, b.Unit.Size) // only a claim brings the log's tighter limits
		unwanted := make(chan struct{})
		opening.Discard, opening.Cleared = unwanted, b.Cleared
		if o.Discard {
			close(unwanted)
		}
	}
	opening.Adopt = o.Adopt
	if err := s.openPrinter(ctx, opening); err != nil {
		if ctx.Err() != nil && motions.Load() > 0 { // the unit's labels are still coming out
			return device.Underway{Err: err}
		}
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.forced, s.awaitsPages = false, false
	r := s.store.record
	if b != nil {
		s.completeDrain(b)
	}
	if s.task != nil || b == nil || r.Begun != b {
		return nil
	}
	out, certain := r.counted(s.about, time.Now())
	if !certain {
		return nil
	}
	if out > r.out() {
		r.Mark = b.Unit.markAt(out)
		warns := !r.restartedAtRollChange()
		if b.Spoiled || s.about.Unwatched {
			r.NoPaper = b.Unit.Attempt
			if warns {
				r.Unwatched = b.Unit.Attempt
			}
		}
		r.Recent.confirmAhead(b.Ahead, s.about.Unwatched, warns)
	}
	r.noteMissing(out, s.about.Counter)
	r.Begun = nil
	return s.save(r)
}

// keepsWatching reports whether a new claim just continues a job at a laser without a counter. Opening the printer would end the
// connection, and with it the reports. The caller holds printing.
func (s *Server) keepsWatching(o Open, uri string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isWatching() || s.unused == nil {
		return false
	}
	s.unused.Reset(unusedTime)
	r := &s.store.record
	sound := s.opened && !s.forced && r.Begun == nil && !r.Mark.Closed && !r.markDropped()
	return sound && uri == s.uri && !o.InFlight && !o.Discard && !o.Adopt && !o.Printable
}

// close closes an attempt after its unit under way has ended.
func (s *Server) close(ctx context.Context, c Close) (*State, error) {
	c.Discard = c.Discard && c.Epoch == s.status().Epoch
	if err := s.idle(ctx, c); err != nil {
		return nil, err
	}
	if err := s.discardRest(ctx, c); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.task != nil {
		return nil, s.waitsFor("a unit is printing")
	}
	f := s.store.record.fence()
	if err := s.checkClaim(&f, c.Token, c.Epoch); err != nil {
		return nil, err
	}
	if err := f.Close(c.Token.queue(), c.Attempt); err != nil {
		return nil, err
	}
	if err := s.releaseExposed(c); err != nil {
		return nil, err
	}
	s.shelf.clear(c.Attempt)
	before, r := s.store.record, s.store.record
	if f.Mark.Closed {
		r.setFence(f)
		r.Begun = nil // the mark is unclear instead
	}
	if err := s.save(r); err != nil {
		return nil, err
	}
	if f.Mark.Closed && s.printing.TryLock() { // else somebody uses the printer anew
		defer s.printing.Unlock()
		s.ready = readiness{}
		if s.isWatching() && !c.Force && s.unused != nil {
			s.unused.Reset(closedTime)
		} else {
			_ = s.printer.Release() // what it has taken is recorded
		}
		if c.Discard && !c.Hold {
			s.noteStranded(before, false)
		}
	}
	return s.state(), nil
}
