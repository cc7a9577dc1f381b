package sim

import (
	"context"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"printq/node/consensus"
	"printq/queue"
)

var background = context.Background()

var _ consensus.Shell = (*member)(nil)

// Send implements consensus.Shell. Frames that follow a write leave when the write has ended.
func (m *member) Send(to uint64, f consensus.Frame) bool {
	m.w.committed.checkSent(m, f)
	if message, ok := f.Message.(*raftpb.Message); ok {
		m.checkTakesPart(m.w.members[to-1], message)
	}
	return m.w.network.send(m, m.w.members[to-1], f, m.writeTime)
}

// Write implements consensus.Shell. Production writes state.db in a goroutine beside the loop.
func (m *member) Write(b *consensus.Batch) {
	m.writing = true
	m.after(m.writeTime+m.w.between(time.Millisecond, 30*time.Millisecond), func() {
		if m.w.now < m.stalledUntil {
			m.Write(b)
			return
		}
		m.w.mutant.commit(m.store, b)
		m.writing = false
		m.w.trace.mix(3, m.id, b.Applied.Index)
		m.w.trace.logf(m.w.now, "m%d state.db holds %d", m.id, b.Applied.Index)
		m.inLoop(m.w.between(0, 2*time.Millisecond), m.core.Written)
	})
}

// Leader implements consensus.Shell.
func (m *member) Leader(lead, term uint64) {
	m.leadingTerm = 0
	if f := m.following; lead != 0 && (lead != f.leader || term != f.term) {
		m.following = following{lead, term, m.applied, m.history}
	}
	if lead == m.id {
		m.leadingTerm, m.leadingSince = term, m.w.now
		m.ledTerms[term] = true
		m.w.committed.checkLeader(m, term)
	}
	m.w.trace.mix(4, m.id, lead, term)
	m.w.trace.logf(m.w.now, "m%d knows leader %d of term %d", m.id, lead, term)
}

// Loaded implements consensus.Shell.
func (m *member) Loaded(seq uint64) {
	m.publishedSeq = seq
	m.loadHistory()
}

// Publish implements consensus.Shell.
func (m *member) Publish(lines []queue.Line) {
	m.noteApplied()
	m.history = append(m.history, lines...)
	m.w.committed.checkPublished(m, lines)
}

// HandOver implements consensus.Shell.
func (m *member) HandOver(to uint64) {
	m.w.trace.logf(m.w.now, "m%d hands over to m%d", m.id, to)
	m.checkHandOver(to)
	m.inLoop(0, func() error { m.driver.transfer(to); return nil })
}

// Access implements consensus.Shell.
func (m *member) Access(a *queue.Access) { m.driver.sitesChanged(a.Sites()) }

// Members implements consensus.Shell. The transport ends connections with members that it no longer trusts, and begins
// others.
func (m *member) Members(members []*queue.Member) {
	before := m.trusted
	m.trusted = map[uint64]string{}
	for _, x := range members {
		if queue.Belongs(x) {
			m.trusted[x.Id] = string(x.Key)
		}
	}
	for _, other := range m.w.members {
		if m.core != nil && other != m && other.up && before[other.id] != m.trusted[other.id] {
			m.w.network.connect(m, other)
			m.w.network.connect(other, m)
		}
	}
}
