package stream

import (
	"cmp"
	"time"

	"printq/internal/wait"
	"printq/printer/internal/gate"
)

// A leader that was frozen may have been replaced, and a person may have counted its job's pages since. No printer can refuse its units, so
// after a freeze it begins none until it has had time to hear of that.

// thawTime is longer than a leader takes to hear of its successor, or to step down for lack of a majority.
const thawTime = 4 * time.Second

// awaitThaw is called before the first byte of a unit. It returns errStopped if the unit was called off during a freeze.
func (s *sending) awaitThaw() error {
	s.noteSleep() // now, or an earlier sleep would seem to have interrupted this unit
	if time.Since(s.pulse.Woke()) >= thawTime && !gate.Closed(s.ctx) {
		return nil
	}
	if err := cmp.Or(s.pulse.Settle(s.ctx, thawTime), s.awaitGate()); err != nil || !s.stopping() {
		return err
	}
	return errStopped
}

// awaitGate waits while an agent that has slept finds out whether the job is still wanted.
func (s *sending) awaitGate() error {
	for gate.Closed(s.ctx) {
		if err := cmp.Or(wait.Sleep(s.ctx, writeSlice/2), s.check()); err != nil {
			return err
		}
	}
	return nil
}
