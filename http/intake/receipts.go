package intake

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/wait"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// A Recorder is the member whose log records receipts.
type Recorder interface {
	Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error)
	ProposeAll(ctx context.Context, cmds []*queuepb.Command, payloads [][]byte) ([]node.Answer, []error)
	Job(id uint64) (*node.JobStatus, error)
}

// Receipts collects the jobs whose clients have seen the response to their document, until the log records it. Meanwhile, the same
// document in a job of another streak is held as a possible duplicate. Its methods are safe for concurrent use.
type Receipts struct {
	node   Recorder
	logger *slog.Logger
	streak atomic.Uint64
	ready  chan struct{} // has an element when there may be jobs

	mu    sync.Mutex // guards the fields below
	jobs  []Receipt
	since time.Time // when the first of jobs was added
}

// A Receipt says that the response about a job has arrived, or only that about one document of an open job.
type Receipt struct {
	Job      uint64
	Document bool
	Resend   bool // the response has told the client to send the document again
}

const (
	// DuplicateWindow is how long after a lost response an identical job counts as a retry.
	DuplicateWindow = 10 * time.Minute
	// DuplicateWait is how long the response about a possible duplicate waits for its release.
	DuplicateWait = 2 * time.Second
	// ReceiptsDue is the age from which receipts are worth a log entry.
	ReceiptsDue = seenDelay / 2

	// maxSeen bounds the jobs that are waiting to be recorded. The oldest are dropped.
	maxSeen = 1 << 16
	// seenDelay is how long jobs are collected before they are recorded together, and seenRetry how long after an error.
	seenDelay = 10 * time.Millisecond
	seenRetry = time.Second
)

// NewReceipts returns an empty collection with a new streak.
func NewReceipts(n Recorder, logger *slog.Logger) *Receipts {
	s := &Receipts{node: n, logger: logger, ready: make(chan struct{}, 1)}
	s.EndStreak()
	return s
}

// Streak returns the value for Submit.streak.
func (s *Receipts) Streak() uint64 { return s.streak.Load() }

// EndStreak says that a response may be lost, so that any job from now on may be the retry of an earlier one.
func (s *Receipts) EndStreak() { s.streak.Store(rand.Uint64() | 1) }

// Add has receipts recorded soon.
func (s *Receipts) Add(jobs ...Receipt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.jobs) == 0 {
		s.since = time.Now()
	}
	s.jobs = append(s.jobs, jobs...)
	s.jobs = s.jobs[max(0, len(s.jobs)-maxSeen):]
	wait.Signal(s.ready)
}

// Take removes and returns the receipts for one command, if the oldest has at least the given age.
func (s *Receipts) Take(age time.Duration) (jobs []Receipt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := min(queue.MaxSeen, len(s.jobs)); time.Since(s.since) >= age {
		jobs, s.jobs = s.jobs[:n:n], s.jobs[n:]
	}
	if len(s.jobs) > 0 {
		wait.Signal(s.ready)
	}
	return jobs
}

// ProposeAfter commits commands after the receipts that Take has returned, so that both share one write to the disk.
func (s *Receipts) ProposeAfter(ctx context.Context, jobs []Receipt, cmds []*queuepb.Command, payloads [][]byte) ([]node.Answer, []error) {
	if len(jobs) == 0 && len(cmds) == 1 { // most submits
		answer, err := s.node.Propose(ctx, cmds[0], payloads[0])
		return []node.Answer{answer}, []error{err}
	}
	if len(jobs) == 0 {
		return s.node.ProposeAll(ctx, cmds, payloads)
	}
	answers, errs := s.node.ProposeAll(ctx, slices.Concat([]*queuepb.Command{seenCommand(jobs)}, cmds), slices.Concat([][]byte{nil}, payloads))
	if errs[0] != nil {
		s.Add(jobs...)
	}
	return answers[1:], errs[1:]
}

// AwaitRelease gives the response to an equal, older job time to arrive. So a client that prints a document again on purpose is
// not told of a hold, and its next job does not overtake this one.
func (s *Receipts) AwaitRelease(ctx context.Context, id uint64) {
	AwaitJob(ctx, s.node.Job, id, DuplicateWait, func(j *node.JobStatus) bool {
		return j.DuplicateOf == 0 || j.DuplicateOf > id || queue.JobState(j.State) != queue.Held || j.Edition < queue.PiecesEdition
	})
}

// AwaitSubmitted is AwaitRelease for the answer to a Submit. It does not wait if the older job is a possible duplicate itself, because
// clients that send equal jobs at the same time would then take turns.
func (s *Receipts) AwaitSubmitted(ctx context.Context, a *node.Answer) {
	if a.Status == nil || a.Status.DuplicateOf == 0 {
		return
	}
	if j, err := s.node.Job(a.Status.DuplicateOf); err != nil || j.DuplicateOf == 0 || queue.JobState(j.State) != queue.Held {
		s.AwaitRelease(ctx, a.Job)
	}
	if j, err := s.node.Job(a.Job); err == nil {
		a.Status = j
	}
}

func seenCommand(receipts []Receipt) *queuepb.Command {
	m := new(queuepb.Seen)
	for _, r := range receipts {
		switch {
		case r.Resend:
			m.ToldToResend = append(m.ToldToResend, r.Job)
		case r.Document:
			m.Documents = append(m.Documents, r.Job)
		default:
			m.Jobs = append(m.Jobs, r.Job)
		}
	}
	return &queuepb.Command{Body: &queuepb.Command_Seen{Seen: m}}
}

// Run records the receipts that no submit takes along, until ctx ends. Several calls may run at once.
func (s *Receipts) Run(ctx context.Context) error {
	defer func() { // a member that stops in order leaves no response in question
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), seenRetry)
		defer cancel()
		s.record(last, 0)
	}()
	for delay := seenDelay; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-s.ready:
		}
		if wait.Sleep(ctx, delay) != nil {
			return nil
		}
		delay = seenDelay
		if !s.record(ctx, ReceiptsDue) {
			delay = seenRetry
		}
	}
}

// record commits the collected jobs, and reports whether it could. If not, they are kept for the next time.
func (s *Receipts) record(ctx context.Context, age time.Duration) bool {
	for {
		jobs := s.Take(age)
		if len(jobs) == 0 {
			return true
		}
		if _, err := s.node.Propose(ctx, seenCommand(jobs), nil); err != nil {
			s.logger.Debug("cannot record yet which responses were read", "jobs", len(jobs), "error", err)
			s.Add(jobs...)
			return false
		}
		if len(jobs) < queue.MaxSeen { // those that came meanwhile can go with the next document
			return true
		}
	}
}
