// Package notify tells programs and people what happens in a cluster: by signed webhooks when a job ends or needs a
// person, and by mail when a problem begins and when it is over.
//
// The targets are records of the replicated state. Only the leader sends, with one worker for each target, so a dead
// receiver delays nothing but itself. Once a second the leader records what has changed in each worker's progress, and the
// next leader continues from there. What was sent in the last second before a failover may therefore be sent again. A
// majority confirms the leader before it delivers, so a former leader that wakes from a pause begins no delivery.
//
// A failed delivery is repeated as wait.Retries says, or at once when the target's record shows a successful test.
//
// Connections go through a [reach.Policy], like those to devices. A target's URL and secret appear in no error or message.
package notify

import (
	"context"
	"log/slog"
	"net"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/node"
	"printq/printer/reach"
	"printq/queue"
	"printq/queue/queuepb"
)

// A Node is the member that a Notifier works for. [node.Node] describes the methods.
type Node interface {
	Targets() (targets []*queue.Target, term uint64, err error)
	Leads(term uint64) bool
	Barrier(ctx context.Context) (node.Position, error)
	Decide(term uint64, cmd *queuepb.Command) bool

	Lines(seq uint64, limit int) ([]queue.Line, error)
	WaitLines(ctx context.Context, seq uint64) error
	OldestLine() uint64
	Job(id uint64) (*node.JobStatus, error)

	Troubles() ([]queue.StoppedPrinter, []queue.DoubtfulJob, error)
	StuckJobs() ([]queue.StuckJob, error)
	TroubledSites() ([]queue.TroubledSite, error)
	Conditions() ([]queue.DeviceCondition, error)
	Cluster() node.ClusterStatus
}

// A Notifier sends the notifications of one member. All exported fields but Names are required.
type Notifier struct {
	Node Node
	// Member is the id of this member.
	Member uint64
	Policy *reach.Policy
	// Password returns the current password of a mail server's user, as [reach.Policy.Secret] does.
	Password func(scheme, user, address string) (string, error)
	// Link is the URL of this member, for messages whose target names no other.
	Link string
	// Names are this member's host names. It greets mail servers with the first that is fully qualified.
	Names  []string
	Logger *slog.Logger

	dialer func(address string) (net.Conn, error) // replaces the network in tests
}

const (
	// connectTimeout is how long a receiver may take to accept a connection.
	connectTimeout = 15 * time.Second
	// TestTimeout is how long a test may take in all, since a person waits for it.
	TestTimeout = 30 * time.Second
)

func (n *Notifier) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if n.dialer != nil {
		return n.dialer(address)
	}
	return n.Policy.Dialer(connectTimeout).DialContext(ctx, network, address)
}

// tick is how often the Notifier looks for new targets and records progress.
const tick = time.Second

// Run sends notifications whenever this member leads, until ctx ends.
func (n *Notifier) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	workers := map[workerID]*worker{}
	for wait.Sleep(ctx, tick) == nil {
		targets, term, _ := n.Node.Targets() // a member that cannot answer does not lead
		if term == 0 {
			targets = nil
		}
		current := make(map[workerID]*worker, len(targets))
		for _, t := range targets {
			id := workerID{t.Id, term}
			w := workers[id]
			if w == nil {
				w = n.start(ctx, t, term, &running)
			}
			current[id] = w
			w.noticeResume(t)
			if m := w.unrecorded(t); m != nil { // a lost decision is made again at the next tick
				n.Node.Decide(term, &queuepb.Command{Body: &queuepb.Command_Notified{Notified: m}})
			}
		}
		for id, w := range workers {
			if current[id] == nil {
				w.stop()
			}
		}
		workers = current
	}
}

type workerID struct{ target, term uint64 }

func (n *Notifier) start(ctx context.Context, t *queue.Target, term uint64, running *sync.WaitGroup) *worker {
	ctx, stop := context.WithCancel(ctx)
	w := &worker{
		Notifier: n, target: t, term: term, stop: stop, resumes: t.Resumed, resumed: make(chan struct{}, 1),
		cursor: t.Cursor, told: t.Told, failingSince: t.FailingSince, failure: t.Failure,
	}
	running.Go(func() {
		if t.Settings.Mail != nil {
			w.mailProblems(ctx)
		} else {
			w.postEvents(ctx)
		}
	})
	return w
}

// Targets returns the targets by name, as of what this member has applied. They are not to be changed.
func (n *Notifier) Targets() ([]*queue.Target, error) {
	targets, _, err := n.Node.Targets()
	return targets, err
}

// Test sends one test message from this member, whether it leads or not. It does not change the target's progress.
func (n *Notifier) Test(ctx context.Context, s *queuepb.TargetSettings) error {
	ctx, cancel := context.WithTimeout(ctx, TestTimeout)
	defer cancel()
	if s.Mail != nil {
		return n.testMail(ctx, s)
	}
	hook := n.newWebhook(s)
	defer hook.close()
	return hook.post(ctx, testEvent(time.Now()))
}
