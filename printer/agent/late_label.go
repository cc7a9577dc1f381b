package agent

import (
	"errors"

	"printq/printer/device"
)

// A label can be held up in the network while the agent restarts. A printer that serves several connections still prints it, even
// after its count has shown the label as missing. So the agent compares the count once more before it sends the label again,
// as the driver of a local printer does.

var errLateLabel = errors.New("the printer counted a label late: it may be the one that was sent before the interruption")

// missingLabels are the units First to Last of an attempt. They may have been sent, but had not printed when the count was Counter.
type missingLabels struct {
	Attempt uint64 `json:"attempt"`
	First   int    `json:"first"`
	Last    int    `json:"last"`
	Counter uint64 `json:"counter"`
}

// noteMissing remembers the labels of the begun window that follow the units that are out.
func (r *record) noteMissing(out int, counter uint64) {
	b := r.Begun
	if last := max(b.Flight.Sent, b.Unit.number()); b.Labels && out < last {
		r.Missing = missingLabels{b.Unit.Attempt, out + 1, last, counter}
	}
}

// checkLateLabel makes the missing labels unclear, and returns an error, if b would send them again although the count has risen.
func (s *Server) checkLateLabel(b *begun) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	r, m := s.store.record, s.store.record.Missing
	if b.Unit.Attempt != m.Attempt || b.Unit.number() != m.First || b.Counter <= m.Counter {
		return nil
	}
	// Without a reading, no later count can clear the mark.
	r.Begun = &begun{Unit: b.Unit, Labels: true, Flight: device.Flight{From: m.First - 1, Whole: m.First - 1, Sent: m.Last}}
	return errors.Join(errLateLabel, s.save(r))
}
