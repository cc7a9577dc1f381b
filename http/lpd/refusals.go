package lpd

import (
	"maps"
	"sync"
	"time"
)

// maxRefusals is the number of refused jobs that are remembered.
const maxRefusals = 1 << 12

// refusals remembers the jobs that were refused for space before their data. Such a job may be the retry of a committed one,
// so its repeat window must not run out while the client keeps trying.
type refusals struct {
	mu   sync.Mutex // guards jobs
	jobs map[refusedJob]refusedTimes
}

// A refusedJob is all that is known of a job before its data.
type refusedJob struct{ host, printer, firstFile string }

type refusedTimes struct{ first, last time.Time }

// firstTry notes a try, and returns when the client began to try. A pause as long as the window begins anew.
func (r *refusals) firstTry(j refusedJob, refused bool, window time.Duration) time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	over := func(_ refusedJob, t refusedTimes) bool { return now.Sub(t.last) >= window }
	t := r.jobs[j]
	if over(j, t) {
		t.first = now
	}
	if !refused {
		return t.first
	}
	if delete(r.jobs, j); len(r.jobs) == maxRefusals {
		maps.DeleteFunc(r.jobs, over)
	}
	if len(r.jobs) < maxRefusals {
		r.jobs[j] = refusedTimes{t.first, now}
	}
	return t.first
}
