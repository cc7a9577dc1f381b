package sim

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"go.etcd.io/raft/v3/raftpb"

	"printq/node/consensus"
	"printq/queue"
)

// rollbackInvariant is the number of the invariant that rule R14 keeps. Its checks know each member's history by the lines
// that the member has loaded and published.
const rollbackInvariant = 19

// forked reports whether two histories have different lines under one seq.
func forked(a, b []queue.Line) bool {
	n := min(len(a), len(b))
	return n > 0 && !bytes.Equal(a[n-1].JSON, b[n-1].JSON)
}

// differ reports whether two members have other lines, or one has a line for an entry that gave the other none.
func differ(a, b *member) bool {
	if len(a.history) > len(b.history) {
		a, b = b, a
	}
	var next struct{ Index uint64 }
	longer := len(a.history) < len(b.history) && json.Unmarshal(b.history[len(a.history)].JSON, &next) == nil
	return forked(a.history, b.history) || longer && a.up && next.Index <= a.applied
}

// following is what a member had applied when it began to follow its leader. Entries that it had not applied by then may
// be of another history with equal terms, which shows only when they are.
type following struct {
	leader, term uint64
	applied      uint64
	history      []queue.Line
}

// loadHistory reads the lines of the store. Those of a snapshot must continue the member's own.
func (m *member) loadHistory() {
	var lines []queue.Line
	_ = m.store.Each(queue.Lines, func(_, text []byte) error { // a restore leaves a gap in their seqs
		lines = append(lines, queue.Line{JSON: text})
		return nil
	})
	if m.core != nil && m.w.rolledBack() && forked(m.history, lines) {
		m.w.violated(rollbackInvariant, "a snapshot of another history replaces that of member %d", m.id)
	}
	m.history = lines
}

// checkRestart checks that a new process knows the lines that it must not lose: all, unless the disk has failed or lost
// its power before a quarantine.
func (m *member) checkRestart() {
	if m.up && !m.corrupted && len(m.history) < m.linesKept {
		m.w.violated(rollbackInvariant, "member %d had %d lines, and has %d after a restart", m.id, m.linesKept, len(m.history))
	}
}

// witness notes what another member has acknowledged to this one, up to the rollback.
func (m *member) witness(from *member, message *raftpb.Message) {
	if message.GetType() != raftpb.MsgAppResp || message.GetReject() || m.w.rolledBack() {
		return
	}
	if at := (consensus.Position{Term: message.GetTerm(), Index: message.GetIndex()}); before(m.witnessed[from.id], at) {
		m.witnessed[from.id] = at
	}
}

func before(a, b consensus.Position) bool {
	return a.Term < b.Term || a.Term == b.Term && a.Index < b.Index
}

// checkTakesPart checks that a member may send one of raft's messages.
func (m *member) checkTakesPart(to *member, message *raftpb.Message) {
	w := m.w
	if m.records.quarantine != "" {
		w.violated(rollbackInvariant, "member %d is quarantined, and sends %v", m.id, message.GetType())
	}
	answers := []raftpb.MessageType{raftpb.MsgAppResp, raftpb.MsgHeartbeatResp, raftpb.MsgVoteResp, raftpb.MsgPreVoteResp}
	if !w.rolledBack() || !to.up || message.GetReject() || !slices.Contains(answers, message.GetType()) {
		return
	}
	hs, _, _ := m.log.InitialState()
	last, _ := m.log.LastIndex()
	if promised := to.witnessed[m.id]; before(consensus.Position{Term: hs.GetTerm(), Index: last}, promised) {
		w.violated(rollbackInvariant, "member %d answers member %d, to which it had acknowledged %+v before it was rolled back", m.id, to.id, promised)
	}
	if message.GetType() == raftpb.MsgAppResp && message.GetIndex() > 0 && to.leadingTerm == message.GetTerm() {
		if f := m.following; forked(f.history, to.history) || !sameTerm(m, to, min(message.GetIndex(), f.applied)) {
			w.violated(rollbackInvariant, "member %d acknowledges entry %d to a leader with another history", m.id, message.GetIndex())
		}
	}
}

// sameTerm reports whether a leader's log has a member's term at an index, or may have had it. The data may still differ
// if it gives no line.
func sameTerm(m, leader *member, index uint64) bool {
	last, _ := leader.log.LastIndex()
	ours, err := m.log.Term(index)
	theirs, err2 := leader.log.Term(index)
	return index <= last && (err != nil || err2 != nil || ours == theirs)
}

// alarmed reports whether a member shows an alarm of rule R14.
func (m *member) alarmed() bool {
	return slices.ContainsFunc(m.core.Alarms(), func(text string) bool {
		return strings.Contains(text, "differ") || strings.Contains(text, "rolled back")
	})
}

func (m *member) checkNoFalseAlarm() {
	if !m.w.rolledBack() && m.alarmed() {
		m.w.violated(rollbackInvariant, "no disk was rolled back, and member %d says: %q", m.id, m.core.Alarms())
	}
}

// checkQuarantine checks a member that has just been quarantined.
func (m *member) checkQuarantine() {
	w, against := m.w, 0
	w.counts.add("member quarantined")
	w.trace.logf(w.now, "m%d is quarantined", m.id)
	for _, other := range w.members {
		if differ(m, other) {
			against++
		}
	}
	if _, leads := m.core.Leads(); leads || against == 0 {
		w.violated(rollbackInvariant, "member %d is quarantined; it leads: %v, and differs from %d members", m.id, leads, against)
	}
}

// refused ends a member that has found itself rolled back.
func (m *member) refused(err error) {
	if !m.w.rolledBack() || m != m.w.rollback.victim {
		m.w.violated(rollbackInvariant, "member %d was not rolled back, and ends: %v", m.id, err)
	}
	m.w.counts.add("rolled-back member refused")
	m.w.trace.logf(m.w.now, "m%d is refused: %v", m.id, err)
	m.gone = true
	m.stop(false)
}

// checkNoSilence checks a healed cluster. Members that differ say so. If there is a majority that agrees, it has a
// leader, and whoever differs from that one is quarantined with its documents.
func (w *World) checkNoSilence() {
	if !w.rolledBack() {
		return
	}
	running := slices.DeleteFunc(slices.Clone(w.members), func(m *member) bool { return !m.up })
	for _, m := range running {
		agree := 0
		for _, other := range running {
			switch differs := differ(m, other); {
			case differs && !m.alarmed():
				w.violated(rollbackInvariant, "members %d and %d differ, and the first is silent", m.id, other.id)
			case differs && other.leadingTerm > 0 && m.core.Quarantine() == "":
				w.violated(rollbackInvariant, "member %d differs from the leader, and is not quarantined", m.id)
			case !differs && other.records.quarantine == "":
				agree++
			}
		}
		if m.records.quarantine != "" {
			m.checkKeepsDocuments()
		} else if agree > len(w.members)/2 && w.leader() == nil {
			w.violated(rollbackInvariant, "%d members agree with member %d, and nobody leads", agree, m.id)
		}
	}
}

func (m *member) checkKeepsDocuments() {
	for x := range m.core.State().Documents() {
		if _, err := m.log.ReadEntry(x.Index); err != nil {
			m.w.violated(rollbackInvariant, "member %d is quarantined, and has lost entry %d: %v", m.id, x.Index, err)
		}
	}
}
