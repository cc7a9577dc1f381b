package head

import (
	"context"
	"io"
	"os"
	"strings"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/risk"
	"printq/queue"
)

// hostBoot returns a text that changes when this host restarts. It is empty on systems other than Linux.
func hostBoot() string {
	id, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	return strings.TrimSpace(string(id))
}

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
	if s.ready = (readiness{}); !s.opened || s.openPrinter(ctx, device.Opening{InFlight: true, Midway: true}) != nil {
		return // noteReturn puts the pages in doubt
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.store.record
	r.Rested = r.Mark
	_ = s.save(r) // likewise
}

// noteReturn records that the head has been away from that laser, unless no page was inside. It may have missed a power cut.
func (s *store) noteReturn() error {
	r := s.record
	if !r.watchesLaser() || r.Begun == nil && r.Mark == r.Rested {
		return nil
	}
	r.Missed = r.Mark.Attempt
	r.doubtMissed(false)
	return s.save(r)
}

// doubtMissed puts the pages in doubt that may have been inside while the head was away. It reports whether the record has changed.
func (r *record) doubtMissed(awaitsPages bool) bool {
	return r.Missed == r.Mark.Attempt && r.midwayAtLaser(awaitsPages) && r.Risk.Raise(r.Missed, risk.Dropped)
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
	b, rise := r.Begun, s.Counter-r.Begun.Counter
	switch several := b.Flight.Several(); {
	case r.Traits&queue.CountsShort != 0, b.Follows:
	case !several && b.Flight.Whole == b.Flight.From && b.disproved(s, now):
		return r.out(), true
	case b.Labels && r.Traits&queue.NoReprint != 0:
	case b.proved(s, now):
		return b.Unit.number(), true
	case !b.Unit.inRun(), b.Spoiled, b.Lost, s.Counter < b.Counter, !b.roseBy(rise, s, now):
	case b.Labels && several:
		return b.Flight.Labels(r.out(), rise)
	case b.Unit.Run.Pages > 1 && r.Traits.MayBeSheets(rise, (b.Flight.Sent-b.Flight.From)*((b.Unit.Run.Pages+1)/2)):
	case !b.Labels && !b.Broken: // a printer that ends its connection may lose what it has acknowledged
		return b.Flight.Pages(r.out(), rise, b.Unit.Run.Pages)
	}
	return 0, false
}

// disproved reports whether the printer's answer shows that the unit did not come out.
func (b *begun) disproved(s device.State, now time.Time) bool { return b.roseBy(0, s, now) }

// proved reports whether it shows that all labels of the unit came out.
func (b *begun) proved(s device.State, now time.Time) bool {
	return b.Due > 0 && b.roseBy(b.Due, s, now)
}

// roseBy reports whether the printer's counter has risen by exactly n, and it has not restarted, which may lose counts (rule R20).
func (b *begun) roseBy(n uint64, s device.State, now time.Time) bool {
	stayedOn := !s.MayHaveRestarted || !b.At.IsZero() && queue.OnSince(s.Uptime, now.Sub(b.At))
	return b.Counts && s.Counts && s.Counter == b.Counter+n && stayedOn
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
