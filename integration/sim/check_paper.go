package sim

import (
	"fmt"

	"printq/printer/device"
)

// paper is what came out of all devices, in order.
type paper struct {
	w      *World
	sheets []sheet
	out    map[attemptKey][]int // units, in the order in which they came out
	open   map[int]attemptKey   // the attempt that a device printed last
	// For printers without a fence.
	rounds  map[roundKey]*roundOutput
	fenced  map[roundKey]map[int]bool // what fenced devices printed of the same jobs
	taken   map[attemptKey]int        // the last unit that it acknowledged
	started map[attemptKey]bool
	// After all disks were put back.
	lost lostLog
}

// An attemptKey names one attempt. An attempt's number is the index of an entry, which can begin one on each device.
type attemptKey struct {
	job, attempt uint64
}

type sheet struct {
	tray    int
	job     uint64
	attempt uint64
	unit    int
	torn    bool
}

func (p *paper) init(w *World) {
	p.w, p.out, p.open = w, map[attemptKey][]int{}, map[int]attemptKey{}
	p.rounds, p.fenced, p.taken, p.started = map[roundKey]*roundOutput{}, map[roundKey]map[int]bool{}, map[attemptKey]int{}, map[attemptKey]bool{}
}

// lastUnit returns the last unit of an attempt that came out, or 0.
func (p *paper) lastUnit(job, attempt uint64) int {
	out := p.out[attemptKey{job, attempt}]
	if len(out) == 0 {
		return 0
	}
	return out[len(out)-1]
}

// checkPage checks a page at the moment it comes out of a fenced device (invariants 5 and 6).
func (p *paper) checkPage(t *tray, r request) {
	w, u, body := p.w, r.unit, r.body
	r.batch.finish()
	unit := (u.Copy-1)*u.PerCopy + u.Page
	w.trace.mix(9, uint64(t.number), u.Job, u.Attempt, uint64(unit))
	w.trace.logf(w.now, "PAPER device %d: job %d copy %d page %d (attempt %d)", t.number, u.Job, u.Copy, u.Page, u.Attempt)
	before := p.out[attemptKey{u.Job, u.Attempt}]
	if len(before) > 0 {
		if last := before[len(before)-1]; unit != last+1 {
			w.violated(6, "device %d: job %d attempt %d: unit %d comes out after %d", t.number, u.Job, u.Attempt, unit, last)
		}
		if o := p.open[t.number]; o != (attemptKey{u.Job, u.Attempt}) {
			w.violated(5, "device %d: pages of job %d (attempt %d) and job %d (attempt %d) are mixed", t.number, u.Job, u.Attempt, o.job, o.attempt)
		}
	}
	if t.printedBefore[pageKey{u.Job, unit}] {
		w.violated(6, "device %d prints job %d unit %d again, which it has printed for a log that is gone", t.number, u.Job, unit)
	}
	p.checkAttempt(t, u, unit, len(before) == 0)
	if want := w.clients.page(u.Job, u.Page); want != nil && string(want) != string(body) {
		w.violated(12, "job %d page %d came out as %q, want %q", u.Job, u.Page, body, want)
	}
	p.out[attemptKey{u.Job, u.Attempt}] = append(before, unit)
	if a := w.committed.attempts[attemptKey{u.Job, u.Attempt}]; a != nil && w.plan.Devices != nil {
		key := roundKey{u.Job, a.round}
		if p.fenced[key] == nil {
			p.fenced[key] = map[int]bool{}
		}
		p.fenced[key][unit] = true
	}
	p.open[t.number] = attemptKey{u.Job, u.Attempt}
	p.add(sheet{t.number, u.Job, u.Attempt, unit, false})
}

// checkAttempt checks that a page belongs to the attempt that the log has the device at.
func (p *paper) checkAttempt(t *tray, u device.Unit, unit int, first bool) {
	h := &p.w.committed
	d := h.drive(t.deviceID())
	for _, w := range bound(d) {
		if w.Attempt != u.Attempt {
			continue
		}
		if first && unit != w.Start+1 {
			p.w.violated(6, "job %d attempt %d begins with unit %d, not %d", u.Job, u.Attempt, unit, w.Start+1)
		}
		return
	}
	if j := h.jobs[u.Job]; j != nil && (j.forceMoved || j.doubtCount > 0) {
		p.w.counts.add("page of an attempt in doubt came out")
		return
	}
	p.w.violated(5, "device %d prints job %d attempt %d unit %d, but the log has the device at another attempt", t.number, u.Job, u.Attempt, unit)
}

// missingUnits describes what is missing of an attempt that began after the unit from, or returns "".
func (p *paper) missingUnits(job, attempt uint64, from, total int) string {
	out := p.out[attemptKey{job, attempt}]
	if len(out) != total-from {
		return fmt.Sprintf("%d units came out, of %d to %d: %v", len(out), from+1, total, out)
	}
	for i, unit := range out {
		if unit != from+i+1 {
			return fmt.Sprintf("units %v came out, of %d to %d", out, from+1, total)
		}
	}
	return ""
}

// countUnrecorded counts pages that a dying member leaves printed and not recorded.
func (p *paper) countUnrecorded(m *member) {
	for _, d := range p.w.committed.drives {
		if d.Work != nil && m.ledTerms[d.Token.Term] && p.lastUnit(d.Work.Job, d.Work.Attempt) > d.Work.Printed {
			p.w.counts.add("race: crash between device write and commit")
		}
	}
}
