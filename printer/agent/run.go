package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
)

// This file takes the units of a device.Run ahead of the paper (rule R37). window.go sends them.

const (
	// intakeHeader has an intake in the responses.
	intakeHeader = "Printq-Intake"
	// maxHeld is how many unsent units a task holds. None joins one of more than largeUnit bytes.
	maxHeld, largeUnit = 2, 4 << 20
	// leaseTime is how long they are held after the driver was last heard. Its request may have waited for Patience.
	leaseTime = 2 * Patience
	// newsDelay is how long an answer with progress waits for the room that usually follows, to save a round trip.
	newsDelay = 100 * time.Millisecond
)

// A heldUnit has arrived, and the printer has nothing of it.
type heldUnit struct {
	Unit
	file *os.File
}

// An intake says how far the latest task has come.
type intake struct {
	Token   Token  `json:"token"`
	Attempt uint64 `json:"attempt"`
	device.Intake
	Held   int    `json:"held"` // the last unit whose bytes are not needed
	Recent recent `json:"recent,omitzero"`
}

func (u *Unit) inRun() bool { return u.Run.Copies > 0 }

// number counts the unit from 1 over all copies.
func (u *Unit) number() int { return (u.Copy-1)*u.PerCopy + u.Page }

// total returns the number of units in the run, over all copies.
func (u *Unit) total() int { return u.PerCopy * u.Run.Copies }

// markAt returns the mark when that many units of u's attempt are out.
func (u *Unit) markAt(n int) Mark {
	return Mark{Attempt: u.Attempt, Copy: (n-1)/u.PerCopy + 1, Page: (n-1)%u.PerCopy + 1, Closed: u.Last || n == u.total()}
}

func (u *Unit) checkRun() error {
	r := u.Run
	fits := u.Copy <= r.Copies && u.Last == (u.number() == u.total()) && r.Pages >= 0
	if r != (device.Run{Pages: max(r.Pages, 0)}) && (!fits || min(r.Begin, r.End) < 0 || max(r.Begin, r.End) > largeUnit || r.Begin+r.End > u.Size) {
		return fmt.Errorf("bad unit: %+v does not fit copy %d, page %d of %d", r, u.Copy, u.Page, u.PerCopy)
	}
	return nil
}

// The methods of a task need Server.mu.

// concerns reports whether the task, which may be nil, is for this unit or its run.
func (t *task) concerns(u Unit) bool {
	return t != nil && (t.unit == u || u.inRun() && t.unit.Run.Copies == u.Run.Copies && t.unit.PerCopy == u.PerCopy &&
		t.unit.Token == u.Token && t.unit.Epoch == u.Epoch && t.unit.Attempt == u.Attempt)
}

func (t *task) lastHeld() int { return t.sent + len(t.held) }

// hasRoom reports whether the task takes a further unit. Its first one has to begin before, so that the request for that
// one learns why it cannot.
func (t *task) hasRoom() bool {
	u := &t.unit
	full := len(t.held) >= maxHeld || len(t.held) > 0 && t.held[0].Size > largeUnit
	return !full && !t.closing && t.sent >= u.number() && t.lastHeld() < u.total()
}

func (t *task) takes(u Unit) bool {
	return t.concerns(u) && t.hasRoom() && u.number() == t.lastHeld()+1
}

// notify wakes whoever waits for a change of the task.
func (t *task) notify() {
	close(t.changed)
	t.changed = make(chan struct{})
}

// awaitChange releases mu until the task has changed or ctx has ended.
func (s *Server) awaitChange(ctx context.Context, t *task) {
	changed := t.changed
	s.mu.Unlock()
	defer s.mu.Lock()
	_ = wait.For(ctx, changed)
}

// shed gives up the units that the printer has nothing of, and lets the task end. The caller holds mu.
func (s *Server) shed(t *task) {
	t.drop(errDropped)
	if t.changed != nil { // a check has no units
		t.closing = true
		t.notify()
	}
}

// lapse ends a run whose driver is no longer heard: its job may have been called off.
func (s *Server) lapse(t *task) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.unit.inRun() {
		s.shed(t)
	}
}

// hear renews the lease of a unit's run.
func (s *Server) hear(u Unit) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.task.concerns(u) {
		s.task.lease.Reset(leaseTime)
	}
}

// A heardBody renews the lease while a unit crosses a slow line.
type heardBody struct {
	io.ReadCloser
	hear func()
}

func (b heardBody) Read(p []byte) (int, error) {
	b.hear()
	return b.ReadCloser.Read(p)
}

// result returns the answer of a task that has ended. The intake makes the driver offer dropped units again.
func (t *task) result(u Unit) error {
	if u != t.unit && (errors.Is(t.err, errDropped) || errors.Is(t.err, device.ErrExpired)) || u.inRun() && u.number() <= t.out && t.dropped != nil {
		return nil
	}
	return t.err
}

func (s *Server) reportIntake(h http.Header) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.task
	if t == nil {
		t = s.last
	}
	if t == nil || !t.unit.inRun() {
		return
	}
	in := intake{t.unit.Token, t.unit.Attempt, device.Intake{Out: t.out, Taken: t.out}, t.out, s.store.record.Recent}
	if t == s.task {
		if t.unit.shares() && t.begun {
			in.Room = max(1, t.room)
		}
		in.Held, in.Taken = t.lastHeld(), t.lastHeld()
		if !t.hasRoom() {
			in.Taken--
		}
	}
	text, _ := json.Marshal(in) // it has only numbers
	h.Set(intakeHeader, string(text))
}

func (d *Device) readIntake(h http.Header) {
	var in intake
	if json.Unmarshal([]byte(h.Get(intakeHeader)), &in) != nil {
		in = intake{}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.intake = in
}

func (d *Device) intakeOf(u device.Unit) intake {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.intake.Token != tokenOf(u.Token) || d.intake.Attempt != u.Attempt {
		return intake{}
	}
	return d.intake
}

// Intake returns what the head's last response has said about the run of a unit.
func (d *Device) Intake(u device.Unit) device.Intake { return d.intakeOf(u).Intake }

// printInRun offers a unit, or only waits for it if the head has its bytes.
func (d *Device) printInRun(ctx context.Context, u device.Unit, unit Unit) (err error) {
	if d.intakeOf(u).Held < unit.number() {
		err = d.offer(ctx, u, unit)
	} else if err = d.call(ctx, "/v1/await", unit, nil); err == nil {
		d.mu.Lock()
		d.answered = time.Now()
		d.mu.Unlock()
	}
	if err == nil && d.intakeOf(u) == (intake{}) {
		return fmt.Errorf("%w: the print agent has restarted since it took the job's last unit", device.ErrRefused)
	}
	return err
}

// awaitHeld serves /v1/await.
func (s *Server) awaitHeld(r *http.Request) error {
	var u Unit
	if err := read(r.Body, &u); err != nil {
		return err
	}
	if !u.inRun() {
		return errors.New("bad unit: it is in no run")
	}
	s.hear(u)
	t, done, err := s.decided(u, s.uriOf(r))
	if t != nil {
		return s.await(r.Context(), t, u)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !done && err == nil && s.task == nil && s.last.concerns(u) {
		return s.last.result(u)
	}
	return err
}
