package sim

import (
	"errors"
	"fmt"
	"time"

	"printq/log/logtest"
	"printq/node"
)

// A member with an empty disk goes through node's production bootstrap. Its probes travel over the simulated network;
// its key and its birth record are on its disk.

// addresses is the list of members that every member is configured with.
func (w *World) addresses() map[uint64]string {
	list := map[uint64]string{}
	for _, m := range w.members[:w.plan.Members] {
		list[m.id] = fmt.Sprint("m", m.id)
	}
	return list
}

// bootstrap runs one round of node's bootstrap, and schedules the next one until the member is accepted or refused.
func (m *member) bootstrap() {
	if m.newborn == nil {
		m.newborn = node.NewNewborn(m.id, m.w.addresses(), m.key)
	}
	born, waiting, err := m.newborn.Decide(m.probe())
	switch {
	case errors.Is(err, node.ErrWiped) && m.wipes > 0:
		m.gone = true
		m.w.counts.add("wiped member refused")
		m.w.trace.logf(m.w.now, "m%d is refused: %v", m.id, err)
	case err != nil:
		m.w.violated(0, "member %d fails to bootstrap: %v", m.id, err)
	case born == nil:
		m.w.trace.logf(m.w.now, "m%d waits in bootstrap: %s", m.id, waiting)
		if m.wipes > 0 {
			m.w.counts.add("wiped member waits")
		}
		m.startAfter(m.w.between(50*time.Millisecond, 150*time.Millisecond))
	case m.wipes > 0 && m.w.plan.Members == 1:
		m.gone = true
		m.w.counts.add("wiped member begins a cluster of its own")
	case m.wipes > 0:
		m.w.violated(0, "member %d was wiped, but bootstraps again", m.id)
	default:
		m.newborn, m.birthRecord = nil, born
		m.start()
	}
}

// probe asks all members for their birth record. Those that are down, paused or unreachable do not answer.
func (m *member) probe() map[uint64][]byte {
	answers := map[uint64][]byte{}
	for _, other := range m.w.members {
		switch {
		case other == m || other.paused || other.gone || m.w.network.cutOff(m, other):
		case other.up:
			answers[other.id] = other.birthRecord
		case other.newborn != nil:
			answers[other.id] = other.newborn.Probe()
		}
	}
	return answers
}

// wipe replaces a member's disk with an empty one and restarts it. Production must refuse it as soon as it reaches
// another member.
func (m *member) wipe() bool {
	if !m.w.canLose(m) {
		return false
	}
	m.stop(true)
	if m.joined { // it has only its old invitation
		m.gone = true
		m.w.clients.joinTwice(m.invited)
		return true
	}
	m.disk, m.store = logtest.New(), newStore(firstBatch(m.w.plan))
	if !m.w.mutant.WipedReturns {
		m.wipes++
		m.birthRecord, m.key = nil, founderKey(m.id, m.wipes)
	}
	m.startAfter(m.w.between(50*time.Millisecond, 2*time.Second))
	return true
}
