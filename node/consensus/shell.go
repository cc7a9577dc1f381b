package consensus

import (
	"context"

	"go.etcd.io/raft/v3/raftpb"

	"printq/log"
	"printq/node/nodepb"
	"printq/queue"
)

// Log is the part of package log that the core uses: raft's log, and the documents in it.
type Log interface {
	InitialState() (*raftpb.HardState, *raftpb.ConfState, error)
	Entries(lo, hi, maxSize uint64) ([]*raftpb.Entry, error)
	Term(i uint64) (uint64, error)
	FirstIndex() (uint64, error)
	LastIndex() (uint64, error)
	Save(hs *raftpb.HardState, entries []*raftpb.Entry) error
	Sync() error
	Mark() error
	SetBase(b log.Base) error
	RetainPart(index uint64, p log.Part)
	ReleasePart(index uint64, p log.Part)
	Seal() error
}

// Store holds the queue's records, together with the log position that they reflect.
type Store interface {
	queue.View
	// Head returns the head of the last batch.
	Head() Head
	// Each calls fn for every record of a bucket, in the order of the keys. Key and value are valid only during the
	// call.
	Each(bucket queue.Bucket, fn func(key, value []byte) error) error
	// Lines returns up to limit audit log lines, from seq on.
	Lines(seq uint64, limit int) ([]queue.Line, error)
}

// A Head describes the state of a store. The store holds the effect of every entry up to Applied, and Conf is raft's configuration at
// that entry. Base is the position up to which the log is compacted for raft; it is never above Applied.
type Head struct {
	Applied Position
	Conf    *raftpb.ConfState
	Base    log.Base
}

// A Batch holds the changes of consecutive entries. It is written in one transaction, so that a store's records always match its head.
type Batch struct {
	Head
	Changes []queue.Change
	Lines   []queue.Line
	// Audit log lines with a smaller seq are deleted; 0: none.
	TrimLines uint64

	// The documents that nobody needs once the batch is durable.
	release []queue.Extent
}

// Shell does the core's I/O. No method blocks.
type Shell interface {
	// Send passes a frame to a member. It reports false if the frame was dropped.
	Send(to uint64, f Frame) bool
	// Write starts to write a batch to the store. The shell calls Core.Written when the batch is durable.
	Write(b *Batch)
	// Fetch starts to fetch the snapshot that a leader has announced. The shell reports the result with Core.Fetched or Core.FetchFailed.
	Fetch(m *raftpb.Message)
	// AbortFetch makes the fetch under way fail early.
	AbortFetch()
	// Install atomically replaces this member's log and store by the fetched snapshot and the hard state. The core uses the returned
	// log and store from then on.
	Install(meta *raftpb.SnapshotMetadata, hs *raftpb.HardState) (Log, Store, error)
	// Staged is called when the fetched snapshot was installed or is not needed, so that the shell can delete its remaining files.
	Staged()
	// HandOver asks the shell to hand leadership to a member, on behalf of this leader or of another member. The shell first lets the
	// driver finish, and then calls Core.Transfer.
	HandOver(to uint64)
	// Leader is called as soon as the core learns of a new leader or term. leader is 0 if there is none.
	Leader(leader, term uint64)
	// Loaded is called after the state was read from the store, and all live documents were retained in the log. The store holds the
	// audit log lines up to seq.
	Loaded(seq uint64)
	// Publish passes on the audit log lines of newly applied entries, in order.
	Publish(lines []queue.Line)
	// Access is called with the new access rules whenever they change, before the request that changed them is answered.
	Access(a *queue.Access)
	// Members is called with the records of all members whenever they may have changed. The shell must accept connections only from
	// members that belong to the cluster (queue.Belongs), each with its own key. It tells a member that has left why it is refused.
	Members(members []*queue.Member)
	// MissingFile returns the path of one of the member's files that is missing or was replaced, or "".
	MissingFile() string
	// OpenFiles returns how many files the process may open, or 0 if that is unknown, and whether nearly all of them are in use.
	OpenFiles() (limit uint64, exhausted bool)
	// Probe tests whether devices can be reached from this member, without sending them data. It calls done exactly once, after it has
	// returned, from the goroutine that calls the core.
	Probe(targets []Target, done func([]*nodepb.Finding))
	// SelfTest tests whether documents can be read, and pages rendered and stored. It calls done as Probe does. The shell also reports
	// a failure as a shortage.
	SelfTest(done func(passed bool))
}

// Driver drives the printers. No method blocks.
type Driver interface {
	// Lead is called when this member leads in the term, and has applied an entry of that term. ctx is canceled as soon as the core
	// learns that it no longer leads, or that the term is over.
	Lead(ctx context.Context, term uint64, drives []queue.Drive)
	// Changed is called with the drives that have changed since Lead: by a committed entry, or because a clock change moved their
	// deadlines.
	Changed(drives []queue.Drive)
}
