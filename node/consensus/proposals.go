package consensus

import (
	"go.etcd.io/raft/v3/raftpb"

	"printq/queue"
)

// proposals are the commands that wait to be proposed to raft: requests of every member's clients, and decisions of
// this leader. They belong to one term. When it ends they are dropped, and the members send their requests to the next
// leader.
type proposals struct {
	waiting []proposal // in order of arrival
	bytes   int
	// Bytes that raft has taken and that are not applied yet.
	unapplied int
}

// A proposal is one command on its way into an entry.
type proposal struct {
	command []byte // as queue.Encode made it
	payload []byte
	term    uint64 // of a decision, which is void in any other term (R1); 0 for a request
	alone   bool   // it must have an entry to itself
}

func (p proposal) size() int { return len(p.command) + len(p.payload) }

const (
	// An entry is filled up to about packBytes and packCommands. A single command may make it larger.
	packBytes    = 64 << 10
	packCommands = 1024
	// maxUnapplied bounds what raft holds unapplied. The rest waits here.
	maxUnapplied = 32 << 20
	// maxBulk bounds the documents that are proposed at once, and with them how long a label that arrives later has to
	// wait.
	maxBulk = 1536 << 10
)

func (q *proposals) push(p proposal) {
	q.waiting = append(q.waiting, p)
	q.bytes += p.size()
}

// applied notes that an entry of this term was applied.
func (q *proposals) applied(size int) { q.unapplied = max(0, q.unapplied-size) }

// propose passes what has queued up to raft, packed into as few entries as possible. As long as entries are under way it
// gathers more, up to a full entry: every entry costs each member a sync.
func (c *Core) propose() {
	q := &c.proposals
	gathering := q.unapplied > 0 && q.bytes < packBytes
	if len(q.waiting) == 0 || c.leader != c.id || q.unapplied >= maxUnapplied || gathering || !c.mayStamp() {
		return
	}
	now, later := q.choose()
	entries, size := c.pack(now)
	if len(entries) > 0 {
		err := c.raft.Step(&raftpb.Message{Type: raftpb.MsgProp.Enum(), From: new(c.id), Entries: entries})
		if err != nil {
			return // a transfer is under way, or raft holds too much: all of it waits
		}
	}
	c.counts.Proposals += uint64(len(now))
	q.unapplied += size
	clear(q.waiting) // the entries have copies
	q.waiting, q.bytes = q.waiting[:0], 0
	for _, p := range later {
		q.push(p)
	}
}

// choose decides what is proposed now. Labels overtake documents, and documents go a limited number of bytes at a time,
// so that a label never waits for a large upload. Labels keep their order among themselves, and so do documents:
// ProposeInOrder relies on that.
func (q *proposals) choose() (now, later []proposal) {
	room, bulk := maxUnapplied-q.unapplied, maxBulk
	if q.bytes <= min(room, bulk) {
		return q.waiting, nil
	}
	var documents []proposal
	for _, p := range q.waiting {
		if p.size() > bulkBytes {
			documents = append(documents, p)
		} else if room > 0 {
			now = append(now, p)
			room -= p.size()
		} else {
			later = append(later, p)
		}
	}
	for _, p := range documents {
		if room > 0 && bulk > 0 {
			now = append(now, p)
			room -= p.size()
			bulk -= p.size()
		} else {
			later = append(later, p)
		}
	}
	return now, later
}

// pack makes entries of proposals, all with the same time.
func (c *Core) pack(proposals []proposal) (entries []*raftpb.Entry, size int) {
	now := max(c.timestamp(), c.queue.Time().UnixNano())
	group := make([]queue.Packed, 0, min(len(proposals), packCommands))
	bytes := 0
	seal := func() {
		if len(group) > 0 {
			e := &raftpb.Entry{Data: queue.Pack(now, group)}
			entries = append(entries, e)
			size += len(e.Data)
			group, bytes = group[:0], 0
		}
	}
	for _, p := range proposals {
		if p.alone || bytes+p.size() > packBytes && bytes > 0 || len(group) == packCommands {
			seal()
		}
		group = append(group, queue.Packed{Head: p.command, Payload: p.payload})
		bytes += p.size()
		if p.alone {
			seal()
		}
	}
	seal()
	return entries, size
}
