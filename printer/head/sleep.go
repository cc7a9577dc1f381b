package head

import "time"

// A job may be canceled while the head's computer sleeps. After waking, the head needs some time to hear of that, and its old
// connections may still deliver a request from before the cancel. So it begins only units that the driver offers again.

// sleepTime is the shortest pause of this process that counts as sleep.
const sleepTime = 2 * time.Second

// A sleepWatch knows when the head has slept. Server.mu guards it.
type sleepWatch struct {
	woke  func() time.Time // wait.Pulse.Woke
	noted time.Time        // its last result
	// staleOffer means that no unit has arrived since then. The driver makes one request at a time, so only the first can be old.
	staleOffer bool
}

// shedIfSlept drops the unsent units if the head has slept since the last call, and reports whether it has. It must be called after
// anything slow, such as a save, that precedes a unit's first byte. The caller holds mu.
func (s *Server) shedIfSlept() bool {
	woke := s.sleep.woke()
	if woke.Equal(s.sleep.noted) {
		return false
	}
	s.sleep.noted, s.sleep.staleOffer = woke, true
	if t := s.task; t != nil && t.changed != nil { // a check has no units
		s.shed(t)
	}
	return true
}

// refuseStaleOffer returns errOfferAgain for the first unit after a sleep. The caller holds mu.
func (s *Server) refuseStaleOffer() error {
	if s.shedIfSlept(); !s.sleep.staleOffer {
		return nil
	}
	s.sleep.staleOffer = false
	return errOfferAgain
}
