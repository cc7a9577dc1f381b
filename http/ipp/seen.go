package ipp

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"printq/http/internal/intake"
	"printq/internal/wait"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// seen collects the jobs whose clients have read the response to their document, until the log records it. Meanwhile, the same
// document in another job is held as a possible duplicate.
type seen struct {
	mu     sync.Mutex // guards jobs
	jobs   []receipt
	streak atomic.Uint64 // for Submit.streak
	ready  chan struct{} // has an element when there may be jobs
}

// A receipt says that the response about a job has arrived, or only that about one document of an open job.
type receipt struct {
	job      uint64
	document bool
	resend   bool // the response has told the client to send the document again
}

const (
	// maxSeen bounds the jobs that are waiting to be recorded. The oldest are dropped.
	maxSeen = 1 << 16
	// seenDelay is how long jobs are collected before they are recorded together, and seenRetry how long after an error.
	seenDelay = 10 * time.Millisecond
	seenRetry = time.Second
	// duplicateWait is how long the response about a possible duplicate waits for its release.
	duplicateWait = 2 * time.Second
)

func (s *seen) add(jobs ...receipt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.jobs = append(s.jobs, jobs...)
	s.jobs = s.jobs[max(0, len(s.jobs)-maxSeen):]
	wait.Signal(s.ready)
}

// take removes and returns up to n jobs.
func (s *seen) take(n int) []receipt {
	s.mu.Lock()
	defer s.mu.Unlock()
	n = min(n, len(s.jobs))
	jobs := s.jobs[:n:n]
	s.jobs = s.jobs[n:]
	return jobs
}

// reportWhenSeen records the job once its client has seen the response to this request.
func (h *Handler) reportWhenSeen(q *request, job uint64) {
	if q.sender.state != nil && h.options.DuplicateWindow > 0 {
		q.receipt = receipt{job: job}
	}
}

// reportResend records that a job's client is told to send its document again, so that the job raises no alarm when it times out.
func (h *Handler) reportResend(j *node.JobStatus) {
	if !j.ToldToResend {
		h.seen.add(receipt{job: j.Id, resend: true})
	}
}

// awaitNoDuplicate gives the response to an equal, older job time to arrive. So a client that prints a document again on purpose is
// not told of a hold, and its next job does not overtake this one.
func (h *Handler) awaitNoDuplicate(ctx context.Context, id uint64) {
	intake.AwaitJob(ctx, h.node.Job, id, duplicateWait, func(j *node.JobStatus) bool {
		return j.DuplicateOf == 0 || j.DuplicateOf > id || queue.JobState(j.State) != queue.Held || j.Edition < queue.PiecesEdition
	})
}

// answerWaits reports whether a job is a possible duplicate itself. Waiting for its response would make clients that send equal jobs
// at the same time take turns.
func (h *Handler) answerWaits(id uint64) bool {
	j, err := h.node.Job(id)
	return err == nil && j.DuplicateOf != 0 && queue.JobState(j.State) == queue.Held
}

func seenCommand(receipts []receipt) *queuepb.Command {
	m := new(queuepb.Seen)
	for _, r := range receipts {
		switch {
		case r.resend:
			m.ToldToResend = append(m.ToldToResend, r.job)
		case r.document:
			m.Documents = append(m.Documents, r.job)
		default:
			m.Jobs = append(m.Jobs, r.job)
		}
	}
	return &queuepb.Command{Body: &queuepb.Command_Seen{Seen: m}}
}

// Run records in the log which responses to documents their clients have read, until ctx ends. Without it, equal documents are
// held as possible duplicates although the client meant to print them again.
func (h *Handler) Run(ctx context.Context) error {
	defer func() { // a member that stops in order leaves no response in question
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), seenRetry)
		defer cancel()
		h.recordSeen(last)
	}()
	for delay := seenDelay; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-h.seen.ready:
		}
		if wait.Sleep(ctx, delay) != nil {
			return nil
		}
		delay = seenDelay
		if !h.recordSeen(ctx) {
			delay = seenRetry
		}
	}
}

// recordSeen commits the collected jobs, and reports whether it could. If not, they are kept for the next time.
func (h *Handler) recordSeen(ctx context.Context) bool {
	for {
		jobs := h.seen.take(queue.MaxSeen)
		if len(jobs) == 0 {
			return true
		}
		if _, err := h.propose(ctx, seenCommand(jobs), nil); err != nil {
			h.options.Logger.Debug("cannot record yet which responses were read", "jobs", len(jobs), "error", err)
			h.seen.add(jobs...)
			return false
		}
		if len(jobs) < queue.MaxSeen { // those that came meanwhile can go with the next document
			return true
		}
	}
}
