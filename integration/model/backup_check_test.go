package model

import (
	"slices"

	"printq/queue"
	"printq/queue/queuepb"
)

// This file has the checks of rule R13. They count pages and not units, because a restore may lose a plan.

// A successor is what is expected of a cluster that was made of a backup. It follows from the paper and from what
// people asked for. It never changes; a move copies it first.
type successor struct {
	jobs    []expected // those of the backup
	adopted uint       // a bit for each device whose printer a person has adopted
	exact   bool       // the devices can tell what became of every job
	// The term of the restore, and the terms and job numbers that all restores have skipped.
	term, terms, skippedJobs uint64
	lastJob                  uint64 // the highest number that an earlier cluster gave
}

// An expected says what may come out of a restored job.
type expected struct {
	// By page, over all copies: how often it may be on paper.
	times [maxPages]byte
	// A bit for each page that need not come out, because a person or the policy said so.
	missing uint
	// A person has let the job go on, and has done so without a finding that makes it safe.
	released, decided bool
}

const maxPages = 4

func (c *successor) skippedTerms() uint64 {
	if c == nil {
		return 0
	}
	return c.terms
}

func (c *successor) name(d *ident) {
	d.flag(c != nil)
	if c == nil {
		return
	}
	d.flag(c.exact)
	for _, n := range []uint64{uint64(c.adopted), c.terms, c.skippedJobs, c.lastJob} {
		d.num(n)
	}
	for _, e := range c.jobs {
		d.text(string(e.times[:]))
		d.num(uint64(e.missing))
		d.flag(e.released)
		d.flag(e.decided)
	}
}

// succeed returns what is expected when the cluster of s is replaced by one whose first node is n.
func (m *model) succeed(s *state, n *node, skippedJobs uint64) *successor {
	c := &successor{term: n.term, terms: n.term - s.node.term + s.successor.skippedTerms(), skippedJobs: skippedJobs}
	c.lastJob, c.exact = uint64(len(s.node.jobs)), m.allVouch(s)
	if old := s.successor; old != nil {
		c.lastJob = max(old.lastJob, c.lastJob+old.skippedJobs)
	}
	if old := s.saved.successor; old != nil {
		c.skippedJobs += old.skippedJobs
	}
	for _, j := range s.saved.node.jobs {
		e := s.saved.expectation(j.Id)
		lost := s.expectation(j.Id)
		e.missing, e.released = e.missing|lost.missing, false
		e.decided = e.decided || lost.decided && s.spools(j) || !m.anyMove && m.movedOutOfSight(s, j)
		for page, times := range s.pages(j) {
			e.times[page] = max(e.times[page], times)
		}
		c.jobs = append(c.jobs, e)
	}
	return c
}

// expectation returns what may come out of a job by now.
func (s *state) expectation(id uint64) (e expected) {
	if c := s.successor; c != nil && id <= uint64(len(c.jobs)) {
		return c.jobs[id-1]
	} else if c != nil || id > uint64(len(s.entitlements)) {
		return expected{times: [maxPages]byte{1, 1, 1, 1}, released: true}
	}
	j, units := s.node.job(id), s.entitlements[id-1]
	for page := range j.Pages * j.Copies {
		unit := page * j.Units / j.Pages
		e.times[page] = units.times[unit]
		e.missing |= units.missing >> unit & 1 << page
	}
	return e
}

// spools reports whether a whole-job device still prints a job.
func (s *state) spools(j *queue.Job) bool {
	return slices.ContainsFunc(s.trays, func(t *tray) bool {
		return slices.ContainsFunc(t.remotes, func(r remote) bool { return r.job == j.Id && r.state == prints })
	})
}

// movedOutOfSight reports whether a job of the backup has come out at another printer, whose device cannot list it.
// That is the limit of R13.
func (m *model) movedOutOfSight(s *state, j *queue.Job) bool {
	for i, d := range s.node.drives {
		t := s.trays[m.trays[i]]
		printed := slices.ContainsFunc(t.paper, func(p sheet) bool { return p.job == j.Id }) ||
			slices.ContainsFunc(t.remotes, func(r remote) bool { return r.job == j.Id })
		if printed && d.Printer != j.Printer && d.Printer != j.MoveTo && (t.ledger == nil || m.wipes > 0) {
			return true
		}
	}
	return false
}

// pages returns how often each page of a job has come out.
func (s *state) pages(j *queue.Job) (times [maxPages]byte) {
	for _, t := range s.trays {
		for _, p := range t.paper {
			n := 1
			if p.whole {
				n = int(j.Pages)
			}
			for page := (p.unit - 1) * n; p.job == j.Id && !p.torn && page < p.unit*n; page++ {
				times[page]++
			}
		}
	}
	return times
}

// decides notes what a person has asked of a new cluster.
func (m *model) decides(s *state, before *node, c *queuepb.Command) {
	next := *s.successor
	next.jobs = slices.Clone(next.jobs)
	s.successor = &next
	for i, d := range s.node.drives {
		s.tear(i, before.drives[i], d, c)
		if d.Printer == c.GetAdoptPrinter().GetName() {
			next.adopted |= 1 << i
		}
	}
	for i := range next.jobs {
		e, j := &next.jobs[i], before.jobs[i]
		if now := s.node.jobs[i]; endsInDoubt(j, now) && queue.JobState(now.State) != queue.Held {
			e.decided = true // by the printer's policy
			if m.skips(j.Printer) {
				e.missing = 1<<maxPages - 1
			}
		}
		switch j.Id {
		case c.GetRelease().GetJob():
			e.released, e.decided = true, e.decided || !safe(j)
		case c.GetResolve().GetJob():
			e.released, e.decided = true, true
			e.missing |= 1<<(answered(c.GetResolve(), j)*j.Pages/j.Units) - 1
		case c.GetMove().GetJob():
			e.decided = e.decided || c.GetMove().StartOver
		}
	}
}

// safe reports whether the rule promises that a release of the job prints exactly what is missing.
func safe(j *queue.Job) bool {
	return j.Restored != nil && slices.Contains([]queue.Finding{queue.NotPrinted, queue.Printed}, queue.FindingOf(j.Restored))
}

// checkAllowed checks that a new cluster prints only what a person has let go on. A whole-job device may still finish
// what an earlier cluster gave it.
func (s *state) checkAllowed(r request) {
	switch c := s.successor; {
	case c == nil || r.Token.Term < c.term:
	case !s.expectation(r.Work.Job).released:
		s.wrong("R13: job %d prints, and nobody has released it", r.Work.Job)
	case c.adopted&(1<<(r.device-1)) == 0:
		s.wrong("R13: device %d prints, and nobody has adopted it", r.device)
	}
}

// checkSuccessor checks a state of a new cluster.
func (m *model) checkSuccessor(s *state) {
	for d, drive := range s.node.drives {
		if historyLost(drive) {
			s.wrong("R10: device %d is stopped, and no log of this cluster is gone", drive.Device)
		}
		s.checkDevice(drive, s.node.last[d], false)
	}
	for _, j := range s.node.jobs {
		e, times := s.expectation(j.Id), s.pages(j)
		for page := range j.Pages * j.Copies {
			if times[page] > e.times[page] && !e.decided {
				s.wrong("R13: twice: page %d of job %d came out %d times, and nobody decided that", page+1, j.Id, times[page])
			}
			if times[page] == 0 && e.missing&(1<<page) == 0 && queue.JobState(j.State) == queue.Completed {
				s.wrong("R13: missing: job %d is completed, and page %d never came out", j.Id, page+1)
			}
		}
		if j.Restored != nil && queue.FindingOf(j.Restored) == queue.Unknown && s.successor.exact {
			s.wrong("R13: unknown: nothing is known of job %d, and the devices have kept their lists", j.Id)
		}
	}
}

// allVouch reports whether all devices are trays that the backup knows, and that nothing can make them forget.
func (m *model) allVouch(s *state) bool {
	return m.newClusters == 1 && m.wipes+m.restored == 0 &&
		!slices.ContainsFunc(s.trays, func(t *tray) bool { return t.ledger == nil }) &&
		!slices.ContainsFunc(s.saved.node.devices, func(d *queue.Device) bool { return !d.Known })
}
