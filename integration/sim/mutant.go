package sim

import (
	"errors"
	"time"

	"printq/node"
	"printq/node/consensus"
	"printq/printer"
	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// A Mutant is a bug that is planted at one of the seams between production code and the simulated world. The zero
// Mutant plants none.
type Mutant struct {
	// Open, Print and Close replace the device's fence. Unfenced also disables the check of invariant 4.
	Open     func(f *device.Fence, t queue.Token) error
	Print    func(t *tray, u device.Unit) (device.Verdict, error)
	Close    func(f *device.Fence, c device.Closing) error
	Unfenced bool
	// NoEpoch makes the device's epoch always the same.
	NoEpoch bool

	NoLocalCheck bool // the driver does not check whether it still leads
	// Lock replaces leadership over the devices by a lock with this timeout, which the leader renews. The driver
	// checks it before each job.
	Lock         time.Duration
	ReplayDrives bool // the driver acts on the state that a start finds
	// ReclaimsSilent makes the driver end the connections of earlier leaders at silent printers, too.
	ReclaimsSilent bool
	// Decide changes a driver's decision before it is proposed, or adds others.
	Decide func(s *simDriver, c *queuepb.Command) []*queuepb.Command
	// Stale changes an old leader's decision that reaches the new leader's log, so that it counts.
	Stale func(w *World, c *queuepb.Command)
	// TagsUnseen makes the checks believe the tags of changed decisions.
	TagsUnseen bool

	// Commit replaces how a batch is written to the store.
	Commit       func(s *memoryStore, b *consensus.Batch)
	NoSync       bool // the log does not sync
	NoRetain     bool // the log is not told which documents are needed
	NoHash       bool // documents are not verified
	NoDocuments  bool // snapshots contain no documents
	WipedReturns bool // a member whose disk was wiped is accepted again
	LeaseReads   bool // a member that believes it leads answers reads by itself
	StaleReads   bool // every member answers reads by itself

	ForgetsPromises   bool // a restarted member does not know what the others have promised
	ForgetsQuarantine bool // a restarted member is no longer quarantined

	NoKey         bool // a retry has a new key
	UnknownAsNone bool // "outcome unknown" is reported as "nothing was stored"
	AnswerEarly   bool // a request is acknowledged when it is proposed

	// HistoriesOnly disables all checks but that of client histories.
	HistoriesOnly bool
}

func (m *Mutant) open(f *device.Fence, t queue.Token) error {
	if m.Open != nil {
		return m.Open(f, t)
	}
	return f.Open(t)
}

func (m *Mutant) print(t *tray, u device.Unit) (device.Verdict, error) {
	if m.NoEpoch {
		u.Epoch = t.fence.Epoch
	}
	if m.Print != nil {
		return m.Print(t, u)
	}
	return fencePrint(&t.fence, u)
}

func (m *Mutant) close(f *device.Fence, c device.Closing) error {
	if m.NoEpoch {
		c.Epoch = f.Epoch
	}
	if m.Close != nil {
		return m.Close(f, c)
	}
	return fenceClose(f, c)
}

func (m *Mutant) epoch(epoch string) string {
	if m.NoEpoch {
		return "always"
	}
	return epoch
}

// mayPrint is the driver's last check before a request leaves (R6).
func (m *Mutant) mayPrint(s *simDriver, x *execution) error {
	switch {
	case m.NoLocalCheck, m.Lock > 0 && !x.op.Unit.First:
		return nil
	case m.Lock > 0:
		if s.w.now > s.m.lockRenewed+m.Lock {
			return printer.ErrNotLeader
		}
		return nil
	case x.ctx.Err() != nil:
		return x.ctx.Err()
	case s.m.leadingTerm != x.op.Term:
		return printer.ErrNotLeader
	}
	return nil
}

// ignoresRevocation reports whether the driver does not notice the end of its leadership.
func (m *Mutant) ignoresRevocation() bool { return m.NoLocalCheck || m.Lock > 0 }

func (m *Mutant) commit(s *memoryStore, b *consensus.Batch) {
	if m.Commit != nil {
		m.Commit(s, b)
		return
	}
	s.write(b)
}

// decide returns what is proposed instead of a driver's decision.
func (m *Mutant) decide(s *simDriver, c *queuepb.Command) []*queuepb.Command {
	if m.Decide == nil {
		return []*queuepb.Command{c}
	}
	return m.Decide(s, c)
}

// read returns the index that a member reads at without asking the others, if the mutant lets it.
func (m *Mutant) read(x *member) (at uint64, ok bool) {
	_, leads := x.core.Leads()
	return x.applied, m.StaleReads || m.LeaseReads && leads
}

// quarantine returns what a member's next process is told of its quarantine.
func (m *Mutant) quarantine(x *member) string {
	if m.ForgetsQuarantine {
		return ""
	}
	return x.records.quarantine
}

// clientError returns the error that the client sees.
func (m *Mutant) clientError(err error) error {
	if m.UnknownAsNone && errors.Is(err, node.ErrUnknown) {
		return node.ErrNoQuorum
	}
	return err
}

// documents returns the documents that a snapshot contains.
func (m *Mutant) documents(s *queue.State) (all []queue.Extent) {
	if m.NoDocuments {
		return nil
	}
	for x := range s.Documents() {
		all = append(all, x)
	}
	return all
}
