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
	// The bytes that raft has accepted and that are not applied yet.
	unapplied int
}

// A proposal is one command on its way into an entry.
type proposal struct {
	command []byte // encoded by queue.Encode
	payload []byte
	term    uint64 // a decision's term, outside which it has no effect (R1); 0 for a request
	alone   bool   // the command needs an entry of its own
}

func (p proposal) size() int { return len(p.command) + len(p.payload) }

const (
	// An entry is filled up to about packBytes and packCommands. A single command may make it larger.
	packBytes    = 64 << 10
	packCommands = 1024
	// maxUnapplied bounds the bytes that are proposed but not applied. Further proposals stay in proposals.waiting.
	maxUnapplied = 32 << 20
	// maxBulk bounds the bytes of documents that are proposed at once. It thus limits how long a later small request must wait.
	maxBulk = 1536 << 10
)

func (q *proposals) push(p proposal) {
	q.waiting = append(q.waiting, p)
	q.bytes += p.size()
}

// applied notes that an entry of this term was applied.
func (q *proposals) applied(size int) { q.unapplied = max(0, q.unapplied-size) }

// propose packs the waiting proposals into as few entries as possible, and passes them to raft. While earlier entries are unapplied,
// propose waits until it can fill an entry, because every entry costs each member a sync.
func (c *Core) propose() {
	q := &c.proposals
	gathering := q.unapplied > 0 && q.bytes < packBytes
	if len(q.waiting) == 0 || c.leader != c.id || c.queue.Outdated() {
		return
	}
	if q.unapplied >= maxUnapplied || gathering || !c.mayStamp() {
		return
	}
	now, later := q.choose()
	entries, size := c.pack(now)
	if len(entries) > 0 && !c.proposeEntries(entries, size) {
		return // all proposals keep waiting
	}
	c.counts.Proposals += uint64(len(now))
	clear(q.waiting) // the entries have copies
	q.waiting, q.bytes = q.waiting[:0], 0
	for _, p := range later {
		q.push(p)
	}
}

// proposeEntries passes entries with size bytes of data to raft, and reports whether raft accepted them. Raft refuses entries while it
// transfers leadership or has too much uncommitted data.
func (c *Core) proposeEntries(entries []*raftpb.Entry, size int) bool {
	if c.raft.Step(&raftpb.Message{Type: raftpb.MsgProp.Enum(), From: new(c.id), Entries: entries}) != nil {
		return false
	}
	c.proposals.unapplied += size
	return true
}

// choose splits the waiting proposals into those to propose now and those to propose later. Small requests (labels) overtake large
// ones (documents), and only about maxBulk bytes of documents are proposed at a time, so that a label never waits for a large upload.
// Labels keep their order among themselves, and so do documents. ProposeInOrder relies on that.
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

// pack packs proposals into entries that all have the same timestamp. size is the total size of the entries' data.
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
