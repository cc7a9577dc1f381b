package agent

import (
	"context"
	"io"
	"math"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/risk"
	"printq/queue"
	"printq/queue/doubt/evidence"
)

// awaitPages waits until a laser without a counter has put out what it has of an unfinished job.
func (s *Server) awaitPages(ctx context.Context) {
	s.endPoll()
	s.mu.Lock()
	waits := s.task == nil && s.store.record.midwayAtLaser(s.awaitsPages) && s.printing.TryLock()
	s.mu.Unlock()
	if !waits {
		return
	}
	defer s.printing.Unlock()
	s.ready = readiness{}
	if !s.opened || s.openPrinter(ctx, device.Opening{InFlight: true, Midway: true}) != nil {
		return // noteReturn puts the pages in doubt
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.store.record
	r.Rested = r.Mark
	_ = s.save(r) // likewise
}

// noteReturn records that the head has been away from that laser, unless no page was inside. It may have missed a power cut.
// It also puts the pages in doubt that a reset may have destroyed.
func (s *store) noteReturn() error {
	r := s.record
	reset := r.exposedToReset() || r.midway() && r.Begun != nil && r.Begun.ExitResets
	if reset && r.Risk.Raise(r.Mark.Attempt, risk.Dropped) {
		return s.save(r)
	}
	if !r.watchesLaser() || r.Begun == nil && r.Mark == r.Rested {
		return nil
	}
	r.Missed = r.Mark.Attempt
	r.doubtMissed(false)
	return s.save(r)
}

// doubtMissed puts the pages in doubt that may have been inside while the head was away. It reports whether the record has changed.
func (r *record) doubtMissed(awaitsPages bool) bool {
	return r.Missed == r.Mark.Attempt && r.midwayAtLaser(awaitsPages) && r.Risk.Raise(r.Missed, risk.After(risk.Facts{Event: risk.Absent}))
}

// markDropped reports whether the printer has probably lost pages of the mark's attempt.
func (r *record) markDropped() bool { return r.Risk.Of(r.Mark.Attempt) == risk.Dropped }

// midwayAtLaser reports whether a laser without a counter has had pages of a job that may continue.
func (r *record) midwayAtLaser(awaitsPages bool) bool {
	return r.Mark.Page > 0 && (!r.Mark.Closed || awaitsPages) && r.watchesLaser()
}

// since returns device.Opening.Since for a unit that was begun. It is unknown if the printer's connection broke, which is what
// a restart looks like, and after a restart of this host, which may have no clock that runs without power.
func (b *begun) since(boot string) time.Time {
	if b.Broken || b.Boot != boot {
		return time.Time{}
	}
	if b.Seen.IsZero() {
		return b.At
	}
	return b.Seen
}

// counted returns how many units are out by the printer's answer about the window that was begun, and whether that leaves no doubt.
func (r *record) counted(s device.State, now time.Time) (out int, certain bool) {
	v := evidence.Judge(r.facts(s, now))
	return int(v.Out), v.Doubt == 0
}

// facts returns what is known about the window that was begun.
func (r *record) facts(s device.State, now time.Time) evidence.Facts {
	b, first := r.Begun, r.Begun.Unit.number()
	if b.Unit.inRun() {
		first = b.Flight.From + 1
	}
	stayedOn := !b.At.IsZero() && queue.OnSince(s.Uptime, now.Sub(b.At))
	f := evidence.Facts{
		Version: queue.Version, Agent: true, HasCounter: true, Labels: b.Labels, Receipts: b.Receipts,
		Base: uint32(first - 1), Recorded: uint32(r.out()), Arrived: uint32(max(b.Flight.Whole, r.out())), Announced: uint32(max(b.Flight.Sent, first)),
		Before: evidence.Reading{Known: b.Counts || b.Receipts, Count: b.Counter}, Now: evidence.Reading{Known: s.Counts, Count: s.Counter},
		CountsSides: r.Traits&queue.CountsSides != 0, CountsShort: r.Traits&queue.CountsShort != 0, NoReprint: r.Traits&queue.NoReprint != 0,
		Restarted: s.MayHaveRestarted && !stayedOn, Follows: b.Follows, Disturbed: b.Spoiled && !b.HandedOver || b.Lost, Broken: b.Broken, CalledOff: b.CalledOff,
	}
	switch {
	case b.Labels && b.Ahead > 0 && !f.Disturbed: // it is judged as the last of several jobs, and a label prints only if it has arrived
		f.Follows = false
		f.Ahead = true
		f.Total = b.Counter + uint64(f.Announced)
		f.PerUnit = 1
		f.Arrived = f.Announced
	case b.Ahead > 0 && !b.Labels && !f.Disturbed && !f.Broken && !f.CountsShort && f.Arrived == f.Announced && b.Unit.Run.Pages > 0:
		f.Follows, f.Ahead = false, true // the count must include the pages of all these jobs
		f.PerUnit = uint32(b.Unit.Run.Pages)
		f.Total = b.Counter + uint64(f.Announced*f.PerUnit)
	case b.Labels && b.Flight.Several():
		f.PerUnit = 1
	case (b.Labels || b.Receipts) && b.Due <= math.MaxUint32:
		f.PerUnit = uint32(b.Due)
	case !b.Labels && b.Unit.inRun(): // an agent does not know the sides, so any unit of several pages may be two-sided
		f.PerUnit, f.TwoSided = uint32(b.Unit.Run.Pages), b.Unit.Run.Pages > 1
	}
	return f
}

// labelsIn returns by how much a unit raises the label count, or 0 if that would not show that it is out.
func labelsIn(unit io.Reader) (labels uint64) {
	certain := true
	_, err := io.Copy(document.NewQuantityScanner(func(q document.Quantity) {
		labels, certain = labels+uint64(q.Labels), certain && !q.Recalls && !q.NoReprint
	}), unit)
	if err != nil || !certain {
		return 0
	}
	return labels
}
