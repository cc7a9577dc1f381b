package queue

import (
	"fmt"
	"slices"
)

// An Alarm summarizes the jobs of one printer that have the same Need.
type Alarm struct {
	Need Need
	// Jobs is the number of these jobs, and Job is the ID of the first.
	Jobs int
	Job  uint64
	// Why says what the first job waits for, and what to do about it.
	Why string
}

// Alarms returns the alarms of a printer, in the order of [Needs]. Its running time does not depend on the number of jobs.
func (s *State) Alarms(printer string) (list []Alarm) {
	p := s.printers[printer]
	if p == nil {
		return nil
	}
	t := s.tally(p)
	for i, j := range t.first {
		switch {
		case j == nil:
		case needs[i] == NeedRestored: // avoid Waits, which would examine every device
			list = append(list, Alarm{needs[i], t.jobs[i], j.Id, "held after a restore: " + p.restoredRemedy()})
		default:
			list = append(list, Alarm{needs[i], t.jobs[i], j.Id, s.Waits(j.Id)})
		}
	}
	return list
}

func (p *printer) restoredRemedy() string {
	return fmt.Sprintf("printq job release --restored releases the jobs that are safe, and printq jobs --printer %s --state held explains the others", p.Name)
}

// A tally counts the jobs of a printer by need, in the order of needs.
type tally struct {
	NeedCounts
	first [len(needs)]*job
}

// tally counts a printer's jobs by need. All jobs in one lane (a part of the queue) or on one shelf (job_index.go) have the same need,
// so tally classifies only the first job of each lane and shelf. Jobs that are bound to a device, or have reserved one, are classified
// individually.
func (s *State) tally(p *printer) (t tally) {
	count := func(j *job, jobs int) {
		if jobs == 0 {
			return
		}
		if i := slices.Index(needs[:], s.classify(j).need); i >= 0 {
			if t.jobs[i] == 0 || j.lane != nil && t.first[i].lane != nil && p.waiting.before(j, t.first[i]) {
				t.first[i] = j
			}
			t.jobs[i] += jobs
		}
	}
	for _, j := range p.shelved[shelfBound].list {
		count(j.job, 1)
	}
	for _, r := range p.reservations {
		if j := r.job; j.state() == Pending && !j.follows() {
			count(j, 1)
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

func (c *NeedCounts) add(other NeedCounts) {
	for i, n := range other.jobs {
		c.jobs[i] += n
	}
}

// A Need is the reason why a job needs a person's attention. The values are part of the API. A job has the empty Need if:
//   - it will make progress without help,
//   - somebody has held it or paused its printer on purpose, or
//   - the alarm of a [TroubledSite] already covers it, or its site has only just lost its connection.
type Need string

// The needs.
const (
	// NeedInDoubt means that somebody has to check which pages have printed.
	NeedInDoubt Need = "in-doubt"
	// NeedFailed means that the job is held because it could not be printed.
	NeedFailed Need = "failed"
	// NeedRestored means that a restore has held the job.
	NeedRestored Need = "restored"
	// NeedDuplicate means that the job is held because it may have been sent twice.
	NeedDuplicate Need = "possible-duplicate"
	// NeedStopping means that a cancel, hold or move waits for a device that cannot print or does not answer.
	NeedStopping Need = "cannot-stop"
	// NeedStopped means that the job's device, or every device that could print the job, cannot print or is stopped until somebody runs
	// "printq printer adopt".
	NeedStopped Need = "printer-stopped"
	// NeedDevice means that the job's printer has no device.
	NeedDevice Need = "no-device"
	// NeedBlocked means that the device is reserved for another job that makes no progress, or that the job is redirected to a paused
	// printer.
	NeedBlocked Need = "blocked"
)

// Needs returns all needs. The needs that concern a single job come before those that concern a whole queue.
func Needs() []Need { return slices.Clone(needs[:]) }

var needs = [...]Need{NeedInDoubt, NeedFailed, NeedRestored, NeedDuplicate, NeedStopping, NeedStopped, NeedDevice, NeedBlocked}
