package sim

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// A successor checks invariant 18 in a cluster that was made of a backup.
type successor struct {
	w       *World
	jobs    []*queue.Job // that had not ended in the backup
	sheets  []sheet      // of all earlier clusters
	lastJob uint64       // the highest number that they gave
	// What a safe release must not print again: units that came out at the job's printer, and at another one.
	out   map[pageKey]bool
	moved []sheet
	// By job: nobody has let it go on yet; a person or a policy has decided to print what may be out; units of it may be
	// missing, because they were in doubt or a blind printer has lost them.
	held, decided, incomplete map[uint64]bool
	findings                  map[uint64]queue.Finding // after the last entry
	gaveUp                    map[uint64]bool          // jobs whose device a person has given up in an earlier cluster
	stopped                   map[string]bool          // printers that nobody has adopted
}

// newSuccessor compares the state of a backup with what the lost clusters have printed.
func newSuccessor(w, old *World, backup *queue.State, decided map[uint64]bool) *successor {
	c := &successor{
		w: w, jobs: slices.Collect(backup.LiveJobs(0)), sheets: old.paper.sheets, lastJob: old.committed.state.LastJob(), out: map[pageKey]bool{},
		held: map[uint64]bool{}, decided: maps.Clone(decided), incomplete: map[uint64]bool{}, stopped: map[string]bool{}, gaveUp: map[uint64]bool{},
	}
	if before := old.successor; before != nil {
		c.sheets, c.lastJob, c.incomplete = slices.Concat(before.sheets, c.sheets), max(before.lastJob, c.lastJob), before.incomplete
		w.counts.add("second restore")
	}
	c.noteIncomplete(old)
	for _, p := range backup.Printers() {
		c.stopped[p.Name] = true
	}
	for _, j := range c.jobs {
		c.held[j.Id] = true
		c.gaveUp[j.Id] = old.successor != nil || old.committed.jobs[j.Id].gaveUp != 0
		for _, s := range c.sheets {
			if s.job == j.Id && !superseded(j, s) {
				c.noteSheet(backup, j, s)
			}
		}
	}
	return c
}

// superseded reports whether the backup already has the job go on without regard to a sheet.
func superseded(j *queue.Job, s sheet) bool {
	i := slices.IndexFunc(j.Attempts, func(a *queuepb.Attempt) bool { return a.Number == s.attempt })
	last := i == len(j.Attempts)-1
	return i >= 0 && !(last && (j.Device != 0 || j.Printed > j.Start))
}

// noteSheet notes a sheet of a restored job, if it came out of a device that the backup knows.
func (c *successor) noteSheet(backup *queue.State, j *queue.Job, s sheet) {
	drives, r := backup.Drives(), routesOf(backup)
	own := []string{cmp.Or(r[j.Printer].Settings.AliasOf, j.Printer), r.host(j.Printer), r.host(cmp.Or(j.MoveTo, j.Printer))}
	switch i := slices.IndexFunc(drives, func(d queue.Drive) bool { return d.URI == c.w.trays[s.tray].uri }); {
	case i < 0:
	case slices.Contains(own, drives[i].Printer):
		c.out[pageKey{s.job, s.unit}] = true
	case c.listed(s):
		c.w.counts.add("restored job had been moved to a tray")
		c.moved = append(c.moved, s)
	}
}

// listed reports whether the device still lists a sheet. If another printer's device does not, rule R13 cannot see it.
func (c *successor) listed(s sheet) bool {
	t := c.w.trays[s.tray]
	return t.lists() && slices.ContainsFunc(t.ledger, func(l ledgerLine) bool { return l.unit.Job == s.job && l.unit.Attempt == s.attempt })
}

func (c *successor) noteIncomplete(w *World) {
	for id, j := range w.committed.jobs {
		c.incomplete[id] = c.incomplete[id] || j.doubtCount > 0
	}
	for key, r := range w.paper.rounds {
		c.incomplete[key.job] = c.incomplete[key.job] || len(r.lost) > 0
	}
}

// beginAt lets the log begin with the first state of a cluster that was made of a backup.
func (h *committedLog) beginAt(store *memoryStore) {
	var err error
	if h.state, err = queue.Load(store.Each); err != nil {
		h.w.violated(18, "the restored state does not load: %v", err)
	}
	h.view = store.clone()
	h.skippedEntries, h.skippedLines, h.drives = h.state.Index()-1, h.state.Seq(), h.state.Drives()
	h.routes = routesOf(h.state)
	for _, j := range slices.Backward(slices.Collect(h.state.LiveJobs(0))) { // the oldest first
		h.jobs[j.Id] = &jobHistory{
			attempts: map[uint64]bool{}, latest: j.InDoubt.GetId(), lastDoubt: doubtRange{ID: j.InDoubt.GetId()},
			restored: len(j.Attempts) > 0, unreleased: j.Restored != nil && j.Reserved == 0,
		}
		if j.Created || j.PartOf != 0 {
			h.observePart(j.Id, cmp.Or(j.PartOf, j.Id))
			h.jobs[j.Id].whole.split = j.HoldForRelease != 0 // for all that is known
		}
	}
	for _, r := range h.state.Members()[1:] {
		for uint64(len(h.w.members)) < r.Id {
			m := newMember(h.w, uint64(len(h.w.members)+1))
			m.gone, m.dismissed = true, true
			h.w.members = append(h.w.members, m)
		}
	}
}

// begin checks the first state, and sends a person to the printers. Some of those answer late.
func (c *successor) begin() {
	if next := c.w.committed.state.LastJob() + 1; next <= c.lastJob {
		c.w.violated(18, "the next job is number %d, and %d was given", next, c.lastJob)
	}
	c.observe(queue.Result{})
	c.takeOverPaper()
	for _, t := range c.w.trays {
		if c.w.oneIn(4) {
			t.inject(Step{Kind: Hang, For: c.w.between(time.Second, 6*time.Second)})
		}
	}
	c.w.after(c.w.between(0, time.Second), c.attend)
}

// takeOverPaper puts the last sheet of each tray on the new cluster's paper, if the tray will report it: invariant 16 holds
// for a restored job that goes on there.
func (c *successor) takeOverPaper() {
	h, seen := &c.w.committed, map[int]bool{}
	for _, s := range slices.Backward(c.sheets) {
		if j := h.job(s.job); !seen[s.tray] && j.GetRestored() != nil && !c.gaveUp[s.job] && c.out[pageKey{s.job, s.unit}] && c.listed(s) {
			c.w.paper.sheets = append(c.w.paper.sheets, s)
		}
		seen[s.tray] = true
	}
}

// attend is a person who adopts printers in any order, releases the jobs that are safe, and says where those go on that
// are partly printed. Now and then the person releases another one.
func (c *successor) attend() {
	w := c.w
	if w.healed {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(c.stopped)) {
		if w.oneIn(3) {
			w.clients.command(adopt(name))
		}
	}
	for _, id := range slices.Sorted(maps.Keys(c.findings)) {
		if c.safe(id) && w.oneIn(2) || w.oneIn(40) {
			w.clients.command(action(Release, id, ""))
		} else if c.findings[id] == queue.PartlyPrinted && w.oneIn(8) {
			c.resolve(id)
		}
	}
	w.after(w.between(20*time.Millisecond, time.Second), c.attend)
}

// wholeUnits returns the units that have come out, and are not torn.
func (p *paper) wholeUnits() map[pageKey]bool {
	whole := map[pageKey]bool{}
	for key, units := range p.out {
		for _, u := range units {
			whole[pageKey{key.job, u}] = true
		}
	}
	return whole
}

// resolve counts the sheets of a job that have come out whole.
func (c *successor) resolve(id uint64) {
	out, whole := uint32(0), c.w.paper.wholeUnits()
	for next := (pageKey{id, 1}); c.out[next] && whole[next]; next.unit++ {
		out++
	}
	if j := c.w.committed.job(id); j.Units == j.Pages { // otherwise its plan is lost
		c.w.clients.command(resolved(id, out))
	}
}

// safe reports whether the rule promises that a release of the job prints exactly what is missing.
func (c *successor) safe(job uint64) bool {
	f, restored := c.findings[job]
	return restored && (f == queue.NotPrinted || f == queue.Printed)
}

// observe follows what people decide, and checks that no job begins before that.
func (c *successor) observe(r queue.Result) {
	if c == nil {
		return
	}
	for _, raw := range r.Lines {
		var l line
		if json.Unmarshal(raw.JSON, &l) == nil { // checkLines reports the others
			c.observeLine(l)
		}
	}
	c.findings = map[uint64]queue.Finding{}
	for j := range c.w.committed.state.LiveJobs(0) {
		if j.Restored != nil {
			c.findings[j.Id] = queue.FindingOf(j.Restored)
		}
	}
}

func (c *successor) observeLine(l line) {
	f, restored := c.findings[l.Job]
	switch l.Type {
	case "printer-adopted":
		delete(c.stopped, l.Printer)
	case "release", "resolve":
		if restored {
			c.w.counts.add("restored job released: " + f.String())
		}
		c.decided[l.Job] = c.decided[l.Job] || !c.safe(l.Job) || l.StartOver
		delete(c.held, l.Job)
	case "start":
		if c.held[l.Job] {
			c.w.violated(18, "job %d begins, and nobody has released it", l.Job)
		}
		if c.stopped[l.Printer] {
			c.w.violated(18, "printer %s begins job %d, and nobody has adopted it", l.Printer, l.Job)
		}
	}
}

// checkSheet checks that a job which was safe to release prints nothing that an earlier cluster has printed.
func (c *successor) checkSheet(s sheet) {
	same := func(old sheet) bool { return old.job == s.job && old.unit == s.unit && c.listed(old) }
	if c == nil || !c.out[pageKey{s.job, s.unit}] && !slices.ContainsFunc(c.moved, same) {
		return
	}
	if !c.decided[s.job] {
		c.w.violated(18, "job %d unit %d comes out twice, and nobody decided that", s.job, s.unit)
	}
	c.w.counts.add("restored job printed again by a person's decision")
}

// checkEnd checks that the restored jobs which are completed are on paper, and that the members agree.
func (c *successor) checkEnd() {
	w := c.w
	c.noteIncomplete(w)
	out := w.paper.wholeUnits()
	for _, old := range c.jobs {
		j, err := w.committed.state.Job(old.Id, w.committed.view)
		if err != nil || j == nil {
			w.violated(18, "job %d of the backup is not there: %v", old.Id, err)
		}
		if queue.JobState(j.State) != queue.Completed || c.incomplete[j.Id] || j.Of != 0 { // a reprint may begin in the middle
			continue
		}
		for u := 1; u <= int(j.Pages*j.Copies); u++ {
			if !out[pageKey{j.Id, u}] {
				w.violated(18, "job %d is completed, and unit %d is missing", j.Id, u)
			}
		}
	}
	var first *member
	for _, m := range w.members {
		if !m.gone {
			w.checkStore(m)
			first = cmp.Or(first, m)
			w.checkSameState(first, m)
		}
	}
}
