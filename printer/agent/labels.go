package agent

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/queue"
)

// labelsHeader has a labelReport in a response, if there is anything to report.
const labelsHeader = "Printq-Labels"

// A labelReport is what the printer has said about the latest unit beyond the mark, as in device.Sent. It is not saved: without
// it, the whole unit is in doubt.
type labelReport struct {
	Attempt    uint64     `json:"attempt"`
	Out        int        `json:"out"`
	Part       int        `json:"part,omitempty"`
	Discarded  bool       `json:"discarded,omitempty"`
	PartAtMost int        `json:"part_at_most,omitempty"`
	NoPaper    bool       `json:"no_paper,omitempty"`
	Pulsed     bool       `json:"pulsed,omitempty"`
	Sides      int        `json:"sides,omitempty"`
	Risk       risk.Level `json:"risk,omitempty"`

	Shortage risk.Shortage `json:"shortage,omitzero"`
}

// noteLabels keeps NoPaper, Pulsed, Risk and Shortage from earlier windows, which the driver may not have heard of. The caller holds mu.
func (s *Server) noteLabels(attempt uint64, sent device.Sent) {
	r := s.store.record
	if r.Risk.Merge(risk.Note{Attempt: attempt, Level: sent.Risk, Shortage: sent.Shortage}) {
		_ = s.save(r) // after an error the server stops
	}
	s.labels = labelReport{
		attempt, sent.Out, sent.Part, sent.Discarded, sent.PartAtMost, sent.NoPaper || r.NoPaper == attempt,
		sent.Pulsed || s.labels.Pulsed && s.labels.Attempt == attempt, sent.Sides, r.Risk.For(attempt).Level, r.Risk.For(attempt).Shortage,
	}
}

// hasDropped reports whether the printer has probably lost units of an attempt that are in the mark.
func (s *Server) hasDropped(attempt uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noteUndelivered()
	return s.store.record.Risk.Of(attempt) == risk.Dropped
}

// noteSpoiled saves what the printer's trouble means for the units under way: the counter can no longer confirm them, or somebody
// can cancel them. The caller holds mu.
func (s *Server) noteSpoiled(reason string) {
	r := s.store.record
	if r.Begun == nil {
		return
	}
	b := *r.Begun
	b.Spoiled = b.Spoiled || (b.Labels || reason == queue.Jammed) && queue.SpoilsLabel(reason)
	b.Spoiled = b.Spoiled || b.Receipts && queue.SpoilsReceiptCount(reason)
	b.WasStopped = b.WasStopped || b.Labels && device.AllowsCancel(reason)
	if b.Spoiled != r.Begun.Spoiled || b.WasStopped != r.Begun.WasStopped {
		r.Begun = &b
		_ = s.save(r) // after an error the server stops
	}
}

// noteCalledOff saves that the printer is about to drop the labels under way, or may have got only a part of the receipt.
// The caller holds mu.
func (s *Server) noteCalledOff() {
	if r := s.store.record; r.Begun != nil && (r.Begun.Labels || r.Begun.Receipts) && !r.Begun.CalledOff {
		b := *r.Begun
		b.CalledOff, r.Begun = true, &b
		_ = s.save(r) // after an error the server stops
	}
}

// noteCleared saves device.Sent.Cleared for the next claim. The caller holds mu.
func (s *Server) noteCleared() {
	if r := s.store.record; r.Begun != nil && !r.Begun.Cleared {
		b := *r.Begun
		b.Cleared, r.Begun = true, &b
		_ = s.save(r) // after an error the server stops
	}
}

// witnessing returns a context in which the head saves at once what is seen at a label printer.
func (s *Server) witnessing(ctx context.Context) context.Context {
	return device.WithWitness(ctx, device.Witness{
		Stopped: func(reason, _ string) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.noteSpoiled(reason)
		},
		Cleared: func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.noteCleared()
		},
		ExitResets: s.noteExitResets,
		LateReset:  s.noteLateReset,
	})
}

// noteWatched saves, at the end of an orderly stop, that the head has watched a label printer until now.
func (s *Server) noteWatched() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r := s.store.record; s.draining && s.task != nil && r.Begun != nil && r.Begun.Labels {
		b := *r.Begun
		b.HandedOver, r.Begun = true, &b
		if s.reason == "" {
			b.Seen = time.Now()
		}
		_ = s.save(r) // after an error the server stops
	}
}

// restartedAtRollChange reports whether the head made an orderly stop while a fault, such as the end of a roll, held up the labels under
// way. That gives no reason to suspect a loss, unless the counter is known to include more than the job's labels.
func (r *record) restartedAtRollChange() bool {
	countsMore := r.Traits&queue.CountsFeeds != 0 || r.Traits.MayCountOthers()
	return r.Begun.Spoiled && r.Begun.HandedOver && !countsMore
}

// completeDrain adds what only the head knows to the printer's answer about a unit that did not end. The caller holds mu.
func (s *Server) completeDrain(b *begun) {
	d, u := &s.about.Drain, b.Unit
	d.Orphaned = d.Orphaned || b.Lost || !b.Broken && !b.Counts
	d.Cleared = d.Cleared || b.Cleared
	if b.Spoiled || b.Lost || s.about.Unwatched {
		d.StoppedAt = 0
	}
	if n := int(d.StoppedAt); n > 0 { // the driver may only close the attempt, without a new claim
		s.noteLabels(u.Attempt, device.Sent{Out: u.number() - 1, Part: n, Discarded: true, PartAtMost: n})
	}
	if s.labels.Attempt == u.Attempt && s.store.record.Begun != nil && s.labels.Out == s.store.record.out() {
		d.Part = uint32(s.labels.Part)
		if s.labels.Discarded && s.labels.PartAtMost == s.labels.Part {
			d.StoppedAt = d.Part
		}
	}
	if b.Labels && (b.Due == 0 || s.store.record.Traits&queue.NoReprint != 0) { // labels may be missing between the others
		d.First = 0
	}
}

func (s *Server) reportLabels(h http.Header) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if l := s.labels; l.Part > 0 || l.Discarded || l.NoPaper || l.Pulsed || l.Sides > 0 || l.Risk != risk.None || l.Shortage.Due > 0 {
		text, _ := json.Marshal(l) // it has only numbers
		h.Set(labelsHeader, string(text))
	}
}

func (d *Device) readLabels(h http.Header) {
	var l labelReport
	if json.Unmarshal([]byte(h.Get(labelsHeader)), &l) != nil || l.Part < 0 || l.Discarded && l.PartAtMost < l.Part {
		l = labelReport{}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.labels = l
}

// Labels returns what the head's last response has said about the paper of an attempt. Out only says which unit that is about.
func (d *Device) Labels(attempt uint64) device.Sent {
	d.mu.Lock()
	defer d.mu.Unlock()
	if l := d.labels; l.Attempt == attempt {
		return device.Sent{
			Out: l.Out, Part: l.Part, Discarded: l.Discarded, PartAtMost: l.PartAtMost, NoPaper: l.NoPaper, Pulsed: l.Pulsed,
			Sides: l.Sides, Risk: l.Risk, Shortage: l.Shortage,
		}
	}
	return device.Sent{}
}
