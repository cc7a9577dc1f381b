package sim

import (
	"cmp"
	"maps"
	"slices"

	"printq/queue"
)

// attemptFacts is what the log says of one attempt.
type attemptFacts struct {
	device    uint64 // a tray that is removed and added again gets a new number
	tray      *tray
	round     int // how often the job had been started from its first unit
	announced int
	remote    string
	reprints  int    // how often in a row in_doubt has sent its first unit again
	epoch     string // of its device when it began
	disturbed bool   // its head has crashed in one of its units, or was rolled back
	// The entry that ended it, and the units that were then recorded as out.
	ended        uint64
	recorded     int
	forcedCancel bool
	asked        bool // a move with ask has stopped it at a blind printer
	// Another attempt was called off while the device had both.
	besideUnwanted bool
	askedToStop    bool
	movedBy        *wave  // has moved its job as one that has not begun
	panelUsed      bool   // somebody has pressed Cancel while the printer had its label
	overtakes      uint64 // a job that must print first
	counted        bool   // its device had a trusted counter when it began
	// Its number, the printer that its device belongs to, the units before its first, and those that a person then said were out.
	number         uint64
	printer        string
	from, answered int
	pagesPerUnit   int // when it ended
	labels         attemptLabels
}

// A roundOutput is what came out of a job since it was last started from its first unit, as far as printers without a
// fence printed it.
type roundOutput struct {
	whole, lost map[int]int // lost: units that a blind printer acknowledged and then lost with its power
	torn        map[int]bool
	questioned  map[int]bool // see noteLaserDoubt
}

type roundKey struct {
	job   uint64
	round int
}

func (p *paper) round(job, attempt uint64) *roundOutput {
	key := roundKey{job, p.w.committed.attempts[attemptKey{job, attempt}].round}
	if p.rounds[key] == nil {
		p.rounds[key] = &roundOutput{map[int]int{}, map[int]int{}, map[int]bool{}, map[int]bool{}}
	}
	return p.rounds[key]
}

// observeAttempts notes new attempts. The in-doubt policy can begin one without a log line of its own.
func (h *committedLog) observeAttempts(r queue.Result) {
	for _, id := range r.Devices {
		d := h.drive(id)
		if d == nil || d.Work == nil {
			continue
		}
		if a := h.attempts[attemptKey{d.Work.Job, d.Work.Attempt}]; a != nil {
			a.printer = d.Printer // it may have been renamed before anything was sent
			continue
		}
		j, a := h.jobs[d.Work.Job], &attemptFacts{tray: h.w.trayAt(d.URI), device: id}
		a.number, a.printer, a.from, a.epoch = d.Work.Attempt, d.Printer, d.Work.Start, d.Epoch
		a.counted = d.Class == queue.Counted
		h.checkContinuation(d.Work.Job, j, a)
		if j.fromStart {
			j.round++
		}
		if j.fromStart || !j.begun {
			j.roundStart = d.Work.Start
		}
		j.fromStart, j.begun, j.latest = false, true, d.Work.Attempt
		a.round, j.facts = j.round, append(j.facts, a)
		h.attempts[attemptKey{d.Work.Job, d.Work.Attempt}] = a
	}
}

// noteDoubt remembers every unit that was ever recorded in doubt, and checks that no more were than had been
// announced.
func (h *committedLog) noteDoubt(l line) {
	j, err := h.state.Job(l.Job, nil)
	if err != nil || j == nil {
		return
	}
	if h.doubts[l.Job] == nil {
		h.doubts[l.Job] = map[int]bool{}
	}
	first, last := int((l.Doubt.Copy-1)*j.Units+l.Doubt.From), int(l.Doubt.Last)
	if last == 0 {
		last = int(j.Units * j.Copies)
	}
	for u := first; u <= last; u++ {
		h.doubts[l.Job][u] = true
	}
	h.noteLaserDoubt(j, cmp.Or(j.InDoubt.GetId(), l.Attempt), first)
	a := h.attempts[attemptKey{l.Job, l.Attempt}]
	if a != nil && a.tray != nil && a.tray.headWindow() > 0 {
		h.checkRunDoubt(l, a.tray, first, last)
	}
	if a == nil || a.tray == nil || a.tray.plain == nil {
		return
	}
	p := a.tray.plain
	h.w.counts.add("job in doubt, " + p.class.String())
	if p.class != queue.WholeJob && last > a.announced {
		h.w.violated(8, "job %d attempt %d: units %d to %d are in doubt, but only those up to %d were announced", l.Job, l.Attempt, first, last, a.announced)
	}
	if p.uncountedLaser() { // its doubt may reach back to the start of the attempt
		return
	}
	if a.asked && first == a.from+1 { // the question covers the whole attempt
		return
	}
	if p.window > 0 && last-first >= max(2*p.window, p.singles) { // the next window may be announced before all of this one is recorded
		h.w.violated(8, "job %d attempt %d: units %d to %d are in doubt, more than two windows of %d", l.Job, l.Attempt, first, last, p.window)
	}
}

// checkRunDoubt checks that a doubt at a head includes all paper, and no more than a window unless the head could not say.
func (h *committedLog) checkRunDoubt(l line, t *tray, first, last int) {
	switch out := h.w.paper.lastUnit(l.Job, l.Attempt); {
	case out > last:
		h.w.violated(8, "job %d attempt %d: unit %d is out, beyond the doubt of units %d to %d", l.Job, l.Attempt, out, first, last)
	case l.Force || t.timesForgotten > 0:
	case last-first >= t.headWindow():
		h.w.violated(8, "job %d attempt %d: units %d to %d are in doubt, more than the head's window", l.Job, l.Attempt, first, last)
	case last > first:
		h.w.counts.add("run: several units in doubt")
	}
}

// planned notes that a job's only unit has become several. If it was in doubt, all of them are.
func (h *committedLog) planned(l line) {
	h.w.counts.add("job planned")
	before := h.doubts[l.Job]
	h.doubts[l.Job] = map[int]bool{}
	for number := range before {
		for u := 1; u <= l.Units; u++ {
			h.doubts[l.Job][(number-1)*l.Units+u] = true
		}
	}
}

// recordable is the number of units of an attempt that the log may record as out: those that are, or that a blind
// printer acknowledged.
func (p *paper) recordable(d *queue.Drive, w *queue.Work) int {
	if d.Class == queue.Blind && p.w.trayAt(d.URI).plain.singles == 0 && !p.w.trayAt(d.URI).plain.countsReceipts() {
		return p.taken[attemptKey{w.Job, w.Attempt}]
	}
	return p.lastUnit(w.Job, w.Attempt)
}

// checkUnit checks that a printer without a fence receives only units that the log has announced, of the attempt that
// the log has it at.
func (p *paper) checkUnit(t *tray, i printedUnit, body []byte) {
	w := p.w
	h := &w.committed
	a := h.attempts[attemptKey{i.job, i.attempt}]
	switch {
	case a == nil:
		w.violated(8, "device %d is sent job %d attempt %d, which the log does not know", t.number, i.job, i.attempt)
	case t.plain.class != queue.WholeJob && i.unit > a.announced:
		w.violated(8, "device %d is sent job %d attempt %d unit %d, but only those up to %d were announced", t.number, i.job, i.attempt, i.unit, a.announced)
	}
	if d := h.drive(t.deviceID()); d == nil || d.Work == nil || d.Work.Attempt != i.attempt { // a job ahead has arrived already
		if j := h.jobs[i.job]; j == nil || !j.forceMoved {
			w.violated(5, "device %d is sent job %d attempt %d unit %d, but the log has the device at another attempt", t.number, i.job, i.attempt, i.unit)
		}
		w.counts.add("unit of an attempt that was moved by force")
	}
	if j, err := h.state.Job(i.job, nil); err == nil && j != nil && body != nil {
		page := (i.unit-1)%int(j.Units) + 1
		if want := w.clients.page(i.job, page); want != nil && string(want) != string(body) {
			w.violated(12, "job %d page %d comes as %q, want %q", i.job, page, body, want)
		}
	}
	h.checkInside(t.plain, i)
	if !i.torn {
		key := attemptKey{i.job, i.attempt}
		p.taken[key] = max(p.taken[key], i.unit)
	}
}

// checkPlainPage checks a unit as it comes out of a printer without a fence (invariants 5 and 8).
func (p *paper) checkPlainPage(x *plainPrinter, i printedUnit) {
	w, t := p.w, x.tray
	w.trace.mix(9, uint64(t.number), i.job, i.attempt, uint64(i.unit))
	w.trace.logf(w.now, "PAPER device %d: job %d unit %d (attempt %d) torn %v", t.number, i.job, i.unit, i.attempt, i.torn)
	w.counts.add("unit on paper, " + x.class.String())
	key := attemptKey{i.job, i.attempt}
	if p.started[key] && p.open[t.number] != key {
		w.violated(5, "device %d: pages of job %d (attempt %d) and job %d (attempt %d) are mixed", t.number, i.job, i.attempt, p.open[t.number].job, p.open[t.number].attempt)
	}
	p.started[key], p.open[t.number] = true, key
	p.add(sheet{t.number, i.job, i.attempt, i.unit, i.torn})
	c := p.round(i.job, i.attempt)
	if i.torn {
		c.torn[i.unit] = true
		w.counts.add("torn page, " + x.class.String())
		return
	}
	p.out[key] = append(p.out[key], i.unit)
	if c.whole[i.unit]++; c.whole[i.unit] > 1 {
		if !w.committed.doubts[i.job][i.unit] {
			w.violated(8, "device %d: job %d unit %d comes out again (attempt %d), but was not in doubt", t.number, i.job, i.unit, i.attempt)
		}
		w.counts.add("unit in doubt printed twice, " + x.class.String())
	}
}

// unitLost notes a unit that was in a buffer when the power went. A blind printer is excused: what it acknowledged
// counts as out. A laser that reports its pages is not.
func (p *paper) unitLost(x *plainPrinter, i printedUnit) {
	if i.batch != nil && !x.confirms() {
		p.labelsLost(i.batch)
	}
	if x.class == queue.Blind && x.singles == 0 && !x.uncountedLaser() && !x.countsReceipts() && !i.torn {
		p.round(i.job, i.attempt).lost[i.unit]++
	}
}

// checkEnd checks that whatever came out torn, or is missing from a completed job, was recorded in doubt (invariant
// 8).
func (p *paper) checkEnd() {
	for _, id := range slices.Sorted(maps.Keys(p.w.committed.jobs)) {
		j := p.w.committed.jobs[id]
		for n := range j.round + 1 {
			p.checkTorn(id, p.rounds[roundKey{id, n}])
		}
	}
	for _, id := range slices.Sorted(maps.Keys(p.w.committed.jobs)) {
		j := p.w.committed.jobs[id]
		job, err := p.w.committed.state.Job(id, nil)
		if err != nil || job == nil || queue.JobState(job.State) != queue.Completed || len(job.Attempts) == 0 {
			continue
		}
		last := p.w.committed.attempts[attemptKey{id, job.Attempts[len(job.Attempts)-1].Number}]
		c := p.rounds[roundKey{id, j.round}]
		if last == nil || last.tray == nil || last.tray.plain == nil || c == nil && job.Attempts[len(job.Attempts)-1].Outcome != "completed" {
			continue
		}
		if c == nil {
			c = &roundOutput{}
		}
		p.checkMissing(id, int(job.Units*job.Copies), j, c)
	}
}

func (p *paper) checkTorn(job uint64, c *roundOutput) {
	if c == nil {
		return
	}
	for _, u := range slices.Sorted(maps.Keys(c.torn)) {
		if !p.w.committed.doubts[job][u] {
			p.w.violated(8, "job %d unit %d came out torn, but was not in doubt", job, u)
		}
	}
}

func (p *paper) checkMissing(id uint64, total int, j *jobHistory, c *roundOutput) {
	for u := j.roundStart + 1; u <= total && j.check == nil; u++ {
		switch {
		case c.whole[u] > 0, p.fenced[roundKey{id, j.round}][u], p.w.committed.doubts[id][u]:
		case c.questioned[u]:
			p.w.counts.add("laser: a lost page is in question")
		case c.lost[u] > 0:
			p.w.counts.add("unit lost from a blind printer's buffer")
		default:
			p.w.violated(8, "job %d is completed, but unit %d neither came out nor was in doubt", id, u)
		}
	}
}
