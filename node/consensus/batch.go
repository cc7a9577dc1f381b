package consensus

import (
	"fmt"

	"go.etcd.io/raft/v3/raftpb"

	"printq/log"
	"printq/queue"
)

// A batcher collects the changes of applied entries until they are written to the store. The shell writes one batch at a time,
// concurrently with the main loop. After a crash, entries whose changes were not written are applied again from the log.
type batcher struct {
	// durable is the head that the store holds durably. writing is the batch that is being written, or nil.
	durable Head
	writing *Batch

	// These fields collect the next batch. dirty means that there is something to write, and since is the tick at which dirty was set.
	dirty     bool
	since     uint64
	lines     []queue.Line
	lineBytes int
	release   []queue.Extent

	// pins counts the snapshots that are being streamed. While there are any, documents that are no longer needed stay in the log, and
	// are listed in the field released.
	pins     int
	released []released
	// Entries up to the index floor are dropped even if a pin or a slow member still needs them. See Compact.
	floor uint64

	entries   entrySizes
	trimLines uint64
}

// maxUnwritten bounds the bytes of audit log lines that wait to be written to the store. Above this limit the main loop blocks,
// because a member whose disk cannot keep up must not continue to lead.
const maxUnwritten = 64 << 20

func newBatcher(h Head) batcher {
	return batcher{durable: h, entries: entrySizes{first: h.Base.Index + 1}}
}

// touch notes that there is something to write.
func (b *batcher) touch(tick uint64) {
	if !b.dirty {
		b.dirty, b.since = true, tick
	}
}

func (b *batcher) add(res queue.Result, size int, tick uint64) {
	b.touch(tick)
	b.lines = append(b.lines, res.Lines...)
	for _, l := range res.Lines {
		b.lineBytes += len(l.JSON)
	}
	b.release = append(b.release, res.Release...)
	b.entries.add(size)
}

// flush starts to write the next batch, if there is something to write and no other batch is being written. Without force, flush waits
// until the batch is old enough or large enough.
func (c *Core) flush(force bool) {
	b := &c.batch
	if !b.dirty || b.writing != nil || !force && c.ticks-b.since < c.cfg.BatchTicks && b.lineBytes < maxUnwritten/16 {
		return
	}
	b.writing = &Batch{
		Head:      Head{Applied: c.applied, Conf: c.conf, Base: c.chooseBase()},
		Changes:   c.queue.Drain(),
		Lines:     b.lines,
		TrimLines: max(b.trimLines, c.oldestByNumber()),
		release:   b.release,
	}
	b.dirty = false
	b.lineBytes = 0
	b.release = nil
	b.trimLines = 0
	b.lines = make([]queue.Line, 0, len(b.lines)+len(b.lines)/4) // the next batch is likely to be about as large
	c.counts.Batches++
	c.shell.Write(b.writing)
}

// Overfull reports whether so much data is unwritten that the main loop must block until the current batch is durable.
func (c *Core) Overfull() bool {
	return c.batch.writing != nil && uint64(c.batch.lineBytes) > c.cfg.buffer(maxUnwritten, maxUnwritten/8)
}

// Written tells the core that the batch which was passed to Shell.Write is durable. Only now may the log drop the entries and
// documents that the batch makes unnecessary.
func (c *Core) Written() error {
	w := c.batch.writing
	if w == nil {
		return nil
	}
	c.batch.writing, c.batch.durable = nil, w.Head
	if err := c.log.SetBase(w.Base); err != nil {
		return fmt.Errorf("move the log's base to %d: %w", w.Base.Index, err)
	}
	if len(w.release) > 0 {
		c.batch.released = append(c.batch.released, released{w.Applied.Index, w.release})
	}
	c.releaseDocuments()
	if c.snapshots.staged != nil {
		return c.Fetched(c.snapshots.staged)
	}
	return nil
}

// chooseBase returns the log's base for the next batch. The newest entries stay above the base for slow members, within the retention
// limits; a member that needs older entries gets a snapshot. The base is never above the batch's applied index.
func (c *Core) chooseBase() log.Base {
	old, index := c.batch.durable.Base, c.batch.floor
	if c.batch.pins == 0 {
		entries, bytes := c.retention()
		index = max(index, c.batch.entries.trim(c.applied.Index, entries, bytes))
	}
	if index <= old.Index {
		return old
	}
	term, err := c.log.Term(index)
	if err != nil {
		return old
	}
	return log.Base{Index: index, Term: term}
}

// entrySizes remembers the sizes of the applied entries above the base.
type entrySizes struct {
	first uint64 // index of sizes[0]
	sizes []uint32
	bytes uint64
}

func (s *entrySizes) add(size int) {
	s.sizes = append(s.sizes, uint32(size))
	s.bytes += uint64(size)
}

// trim drops the oldest sizes until the limits on entries and bytes are met. It returns the index just before the first entry that is
// kept.
func (s *entrySizes) trim(applied, entries, bytes uint64) uint64 {
	// Entries that were applied before this process started are not in sizes. They are the oldest.
	if n := uint64(len(s.sizes)); applied >= n && s.first < applied-n+1 {
		s.first = applied - n + 1
	}
	i := 0
	for i < len(s.sizes) && (uint64(len(s.sizes)-i) > entries || s.bytes > bytes) {
		s.bytes -= uint64(s.sizes[i])
		i++
	}
	s.first += uint64(i)
	s.sizes = s.sizes[i:] // the next append that reallocates frees the rest
	return s.first - 1
}

// view reads the queue's records as of the last Drain. It looks in the batch that is being written, and then in the store.
type view struct{ c *Core }

// View returns the stored records, for the methods of [Core.State] that need them.
func (c *Core) View() queue.View { return view{c} }

func (v view) Get(bucket queue.Bucket, key []byte) ([]byte, error) {
	if b := v.c.batch.writing; b != nil {
		if value, ok := queue.Find(b.Changes, bucket, key); ok {
			return value, nil
		}
	}
	return v.c.store.Get(bucket, key)
}

// FirstBatch returns the first batch of every member of a new cluster, in which all founders are voters. No entry holds this first
// configuration, so the log starts as if it had been compacted up to index 1.
func FirstBatch(cluster string, founders []*queue.Member, version uint32) *Batch {
	state, conf := queue.NewAt(cluster, version), &raftpb.ConfState{}
	state.Found(founders)
	for _, m := range founders {
		conf.Voters = append(conf.Voters, m.GetId())
	}
	first := Position{Index: 1, Term: 1}
	return &Batch{
		Head:    Head{Applied: first, Conf: conf, Base: log.Base{Index: first.Index, Term: first.Term}},
		Changes: state.Drain(),
	}
}

// JoiningBatch returns the first batch of a member that joins a running cluster. The batch holds only the given member records, which
// tell the new member whom to trust. The rest of the state arrives in a snapshot from the leader.
func JoiningBatch(cluster string, id uint64, members []*queue.Member) *Batch {
	state, conf := queue.NewAt(cluster, queue.OldestVersion), &raftpb.ConfState{Learners: []uint64{id}}
	state.Found(members)
	for _, m := range members {
		if m.GetId() != id && queue.Belongs(m) {
			conf.Voters = append(conf.Voters, m.GetId())
		}
	}
	return &Batch{Head: Head{Conf: conf}, Changes: state.Drain()}
}
