package sim

import (
	"maps"

	"printq/node/consensus"
	"printq/node/nodepb"
)

// records are what node keeps for rule R14 beside the log and the store.
type records struct {
	quarantine string
	promises   []*nodepb.Promise
	witnessed  map[uint64]consensus.Position // what the promises must cover
}

// keepPromises does what node's goroutine does that writes them.
func (m *member) keepPromises() {
	m.inLoop(20*tick, func() error {
		m.records.promises, m.records.witnessed = m.core.Promises(), maps.Clone(m.witnessed)
		m.keepPromises()
		return nil
	})
}

func (m *member) recallPromises() {
	m.witnessed = map[uint64]consensus.Position{}
	maps.Copy(m.witnessed, m.records.witnessed)
	if !m.w.mutant.ForgetsPromises {
		m.core.Remember(m.records.promises)
	}
}

// keepQuarantine makes a new quarantine durable.
func (m *member) keepQuarantine() error {
	why := m.core.Quarantine()
	if why == "" || m.records.quarantine != "" {
		return nil
	}
	m.checkQuarantine()
	if err := m.log.Sync(); err != nil {
		return err
	}
	m.records.quarantine, m.linesKept = why, len(m.history)
	return nil
}
