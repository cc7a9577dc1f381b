package agent

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/queue"
)

// This file tells the driver which jobs ahead are out.

// maxRecent is as many jobs as the log binds to a device.
const maxRecent = 8

// recent has the last jobs that were begun and may share the printer, the newest first.
type recent [maxRecent]device.JobMark

// updateRecent copies what the record says about such jobs, before the next one replaces that.
func (r *record) updateRecent() {
	if b := r.Begun; b != nil && b.Unit.shares() && b.Unit.Attempt != r.Recent[0].Attempt {
		copy(r.Recent[1:], r.Recent[:])
		r.Recent[0] = device.JobMark{Attempt: b.Unit.Attempt}
		if b.Unit.total() > 1 {
			r.Recent[0].Units, r.Recent[0].PerCopy = b.Unit.total(), b.Unit.PerCopy
		}
	}
	for i := range r.Recent {
		m := &r.Recent[i]
		if m.Attempt != r.Mark.Attempt || r.Mark.Page == 0 || m.Out {
			continue
		}
		if m.Units > 0 {
			m.Printed = max(m.Printed, r.Mark.device().Units(m.PerCopy))
		}
		m.Out, m.OnlySent = m.Printed == m.Units, m.OnlySent || r.NoPaper == m.Attempt
		m.Risk = max(m.Risk, r.Risk.Of(m.Attempt))
	}
}

// setProgress records how far a job ahead has come. The mark shows only its end.
func (r *recent) setProgress(attempt uint64, o device.Outcome, onlySent bool) {
	for i := range r {
		m := &r[i]
		if m.Attempt != attempt {
			continue
		}
		if m.Discarded = o.End == device.Untouched; m.Units > 0 && o.End != device.Completed {
			m.Printed, m.OnlySent, m.Risk = o.Out, onlySent, max(m.Risk, o.Risk)
		}
	}
}

// setDiscarded sets device.JobMark.Discarded.
func (r *recent) setDiscarded(attempt uint64) {
	for i := range r {
		if r[i].Attempt == attempt {
			r[i].Discarded = true
		}
	}
}

// noteDiscarded saves that the printer has dropped a job before it began to print. The caller holds mu.
func (s *Server) noteDiscarded(attempt uint64) {
	r := s.store.record
	r.Recent.setDiscarded(attempt)
	_ = s.save(r) // after an error the server stops
}

func (r recent) isOut(attempt uint64) bool {
	return slices.ContainsFunc(r[:], func(m device.JobMark) bool { return m.Attempt == attempt && m.Out })
}

// confirmAhead records that the n jobs before the newest are out. If unwatched is set, they are only sent, and get a warning if
// warns is set too.
func (r *recent) confirmAhead(n int, unwatched, warns bool) {
	for i := 1; i <= n && i < len(r); i++ {
		if !r[i].Out {
			r[i].Out, r[i].OnlySent = true, unwatched
			if unwatched && warns {
				r[i].Risk = risk.Unwatched
			}
		}
	}
}

func (r recent) list() []device.JobMark {
	return slices.DeleteFunc(r[:], func(m device.JobMark) bool { return m.Attempt == 0 })
}

// awaitAhead serves /v1/ahead.
func (s *Server) awaitAhead(r *http.Request) error {
	var u Unit
	if err := read(r.Body, &u); err != nil {
		return err
	}
	s.mu.Lock()
	t, f := s.task, s.store.record.fence()
	out, err := s.store.record.Recent.isOut(u.Attempt), s.checkClaim(&f, u.Token, u.Epoch)
	prints := t != nil && t.unit.shares() && (t.unit.Attempt == u.Attempt || t.hasAhead(u.Attempt))
	s.mu.Unlock()
	switch {
	case err != nil, out:
		return err
	case !prints:
		return fmt.Errorf("%w: nobody can say whether attempt %d came out", device.ErrRefused, u.Attempt)
	}
	return s.await(r.Context(), t, u)
}

// Await waits for news of a job ahead, which Recent then has. Only the unit's token, epoch and attempt count. The errors are those of Print.
func (d *Device) Await(ctx context.Context, u device.Unit) error {
	err := d.call(ctx, "/v1/ahead", Unit{Token: tokenOf(u.Token), Epoch: u.Epoch, Attempt: u.Attempt}, nil)
	if err == nil && len(d.Recent(u.Token)) == 0 || err != nil && ctx.Err() == nil && !errors.Is(err, device.ErrUnreachable) {
		return errors.Join(device.ErrRefused, err) // it may have restarted
	}
	return err
}

// Recent returns device.State.Recent as of the head's last response, if that was about this claim.
func (d *Device) Recent(token queue.Token) []device.JobMark {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.intake.Token != tokenOf(token) {
		return nil
	}
	return d.intake.Recent.list()
}
