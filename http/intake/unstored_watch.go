package intake

import "time"

// watchInterval is longer than a normal commit, so most jobs cost only a timer.
const watchInterval = 100 * time.Millisecond

// A UnstoredClient is the sender of an IPP or LPD job. Its functions are also called from another goroutine.
type UnstoredClient struct {
	Host, Protocol string
	Left           func() bool // it has left, and may assume success
	MayHaveLeft    func() bool // its close may be queued behind unread data
}

// WatchUnstored records a job with t if the job is slow to commit and its client has left. The record lasts until stop is called.
// Call stop before reporting success to the client, but after tracking a failure, so that a lost job is always on record.
// t may be nil.
func WatchUnstored(t LossTracker, c UnstoredClient, printer string, sent time.Time) (stop func()) {
	if t == nil {
		return func() {}
	}
	noteLeaving := func() {
		if c.Left() {
			t.ResultIgnored(c.Protocol)
		}
	}
	noteLeaving()
	stopped, ended := make(chan struct{}), make(chan struct{})
	timer := time.AfterFunc(watchInterval, func() {
		defer close(ended)
		for !c.Left() && !c.MayHaveLeft() {
			select {
			case <-stopped:
				return
			case <-time.After(watchInterval):
			}
		}
		defer t.Waiting(c.Host, printer+" over "+c.Protocol, sent)()
		<-stopped
	})
	return func() {
		noteLeaving()
		if !timer.Stop() {
			close(stopped)
			<-ended
		}
	}
}
