package stream

import "time"

// A leader that was frozen may have been replaced, and a person may have counted its job's pages since. No printer can refuse its units, so
// after a freeze it begins none until it has had time to hear of that.

// thawTime is longer than a leader takes to hear of its successor, or to step down for lack of a majority.
const thawTime = 4 * time.Second

// awaitThaw is called before the first byte of a unit. It returns errStopped if the unit was called off during a freeze.
func (s *sending) awaitThaw() error {
	if time.Since(s.pulse.Woke()) >= thawTime {
		return nil
	}
	if err := s.pulse.Settle(s.ctx, thawTime); err != nil || !s.stopping() {
		return err
	}
	return errStopped
}
