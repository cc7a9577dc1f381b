package sim

import (
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"printq/log"
)

// memberLog is the log that a member's core sees. It adds the virtual time that syncs take, and reports to the checks
// what is saved and what is committed.
type memberLog struct {
	*log.Log
	m *member
	// unsynced: entries, a term or a vote were saved and not synced.
	unsynced bool
}

func newMemberLog(m *member, lg *log.Log) *memberLog { return &memberLog{Log: lg, m: m} }

// Save implements consensus.Log.
func (l *memberLog) Save(hs *raftpb.HardState, entries []*raftpb.Entry) error {
	m := l.m
	m.w.trace.mix(6, m.id, hs.GetTerm(), hs.GetVote(), hs.GetCommit(), uint64(len(entries)))
	if m.w.trace.enabled {
		m.w.trace.logf(m.w.now+m.writeTime, "m%d saves %s", m.id, describeSave(hs, entries))
	}
	m.checkPromotion(entries)
	m.diskStep = "saving"
	if len(entries) == 0 {
		m.diskStep = "saving a hard state alone"
	}
	if was, _, _ := l.InitialState(); len(entries) > 0 || hs.GetTerm() != was.GetTerm() || hs.GetVote() != was.GetVote() {
		l.unsynced = true
	}
	return l.Log.Save(hs, entries)
}

// Sync implements consensus.Log.
func (l *memberLog) Sync() error {
	if !l.m.w.mutant.NoSync {
		if err := l.Log.Sync(); err != nil {
			return err
		}
	}
	l.m.writeTime += l.m.syncTime()
	l.unsynced = false
	return nil
}

// Mark implements consensus.Log.
func (l *memberLog) Mark() error {
	l.m.diskStep = "marking what is synced"
	return l.Log.Mark()
}

// noteApplied lets the checks see what the member now considers committed.
func (m *member) noteApplied() {
	if at := m.core.Applied().Index; at > m.applied {
		m.w.committed.observe(m, at)
		m.applied = at
	}
}

// SetBase implements consensus.Log.
func (l *memberLog) SetBase(b log.Base) error {
	l.m.diskStep = "moving the log's base"
	return l.Log.SetBase(b)
}

// RetainPart implements consensus.Log.
func (l *memberLog) RetainPart(index uint64, p log.Part) {
	if !l.m.w.mutant.NoRetain {
		l.Log.RetainPart(index, p)
	}
}

func (m *member) syncTime() time.Duration {
	d := m.w.between(300*time.Microsecond, 4*time.Millisecond) + m.syncDelay()
	if at := m.w.now + m.writeTime; at < m.stalledUntil {
		m.w.counts.add("sync on a stalled disk")
		d += m.stalledUntil - at
	}
	m.symptoms.syncs++
	m.symptoms.syncTotal += d
	return d
}
