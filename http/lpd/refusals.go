package lpd

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"printq/http/intake"
)

// maxRefusals is the number of refused jobs that are remembered.
const maxRefusals = 1 << 12

// refusals remembers the jobs that were refused for space before their data. Such a job may be the retry of a committed one,
// so its repeat window must not run out while the client keeps trying.
type refusals struct {
	mu   sync.Mutex // guards jobs and senders
	jobs map[refusedJob]refusedTimes
	// senders are those whose last job cannot be printed, the most recent one last.
	senders []refusedSender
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
	delete(r.jobs, j)
	if len(r.jobs) == maxRefusals {
		maps.DeleteFunc(r.jobs, over)
	}
	if len(r.jobs) < maxRefusals {
		r.jobs[j] = refusedTimes{t.first, now}
	}
	return t.first
}

// LPD cannot tell a client to stop trying, so a refused document may block the client's queue. CUPS retries every 30 seconds.
const (
	maxSenders   = 32
	alarmTries   = 3                // refusals in a row that raise an alarm
	alarmSilence = 10 * time.Minute // without a refusal, after which the alarm ends
)

type refusedSender struct {
	host, printer string
	tries         int
	last          time.Time
	cause         error
}

// noteResult counts a document that cannot be printed. An accepted job, whose result is nil, ends the count.
func (r *refusals) noteResult(host, printer string, result error) {
	if result != nil && !intake.Unprintable(result) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	tries := 1
	if i := slices.IndexFunc(r.senders, func(s refusedSender) bool { return s.host == host && s.printer == printer }); i >= 0 {
		if time.Since(r.senders[i].last) < alarmSilence {
			tries += r.senders[i].tries
		}
		r.senders = slices.Delete(r.senders, i, i+1)
	}
	if result != nil {
		r.senders = append(r.senders[max(len(r.senders)-maxSenders+1, 0):], refusedSender{host, printer, tries, time.Now(), result})
	}
}

// Alarms names the senders whose documents are refused again and again. The texts have no count or time, so that
// equal alarms of several members can be merged.
func (s *Server) Alarms() (alarms []string) {
	s.refused.mu.Lock()
	defer s.refused.mu.Unlock()
	for _, r := range s.refused.senders {
		if r.tries >= alarmTries && time.Since(r.last) < alarmSilence {
			alarms = append(alarms, fmt.Sprintf("LPD jobs from %s for %s are refused repeatedly, which may block that computer's queue: "+
				"cancel the job there. The cause: %v", r.host, r.printer, r.cause))
		}
	}
	slices.Sort(alarms)
	return alarms
}
