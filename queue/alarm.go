package queue

import (
	"fmt"
	"slices"
)

// An Alarm stands for the jobs of one printer that have the same Need.
type Alarm struct {
	Need Need
	// Jobs is their number, and Job is the first of them.
	Jobs int
	Job  uint64
	// Why says what that job waits for, and what to do.
	Why string
}

// Alarms returns those of a printer, in the order of [Needs]. The time that it takes does not depend on the number of jobs.
func (s *State) Alarms(printer string) (list []Alarm) {
	p := s.printers[printer]
	if p == nil {
		return nil
	}
	for i, x := range s.tally(p) {
		switch {
		case x.jobs == 0:
		case needs[i] == NeedRestored: // Waits would look at every device
			list = append(list, Alarm{needs[i], x.jobs, x.first.Id, "held after a restore: " + p.restoredRemedy()})
		default:
			list = append(list, Alarm{needs[i], x.jobs, x.first.Id, s.Waits(x.first.Id)})
		}
	}
	return list
}

func (p *printer) restoredRemedy() string {
	return fmt.Sprintf("printq job release --restored releases the jobs that are safe, and printq jobs --printer %s --state held explains the others", p.Name)
}

// A tally counts the jobs of a printer by need, in the order of needs.
type tally [len(needs)]struct {
	jobs  int
	first *job
}

// tally asks need once for each group of jobs that must have the same answer.
func (s *State) tally(p *printer) (t tally) {
	count := func(j *job, jobs int) {
		if jobs == 0 {
			return
		}
		if i := slices.Index(needs[:], s.need(j)); i >= 0 {
			if t[i].jobs == 0 || j.lane != nil && t[i].first.lane != nil && p.waiting.before(j, t[i].first) {
				t[i].first = j
			}
			t[i].jobs += jobs
		}
	}
	for _, j := range p.shelved[shelfBound].list {
		count(j.job, 1)
	}
	for _, d := range p.reservations {
		if d.reserved.state() == Pending && !d.reserved.follows() {
			count(d.reserved, 1)
		}
	}
	p.eachLane(func(h *jobHeap) { count(h.first(), len(h.list)) })
	for i := shelfBound + 1; i < shelves; i++ {
		count(p.shelved[i].first(), len(p.shelved[i].list))
	}
	return t
}

// NeedCounts are numbers of jobs by need.
type NeedCounts struct{ jobs [len(needs)]int }

// Of returns the number of jobs with a need.
func (c NeedCounts) Of(need Need) int {
	if i := slices.Index(needs[:], need); i >= 0 {
		return c.jobs[i]
	}
	return 0
}

func (t *tally) counts() (c NeedCounts) {
	for i, x := range t {
		c.jobs[i] = x.jobs
	}
	return c
}

func (c *NeedCounts) add(other NeedCounts) {
	for i, n := range other.jobs {
		c.jobs[i] += n
	}
}
