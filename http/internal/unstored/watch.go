package unstored

import "time"

// watchInterval is longer than a normal commit, so most jobs cost only a timer.
const watchInterval = 100 * time.Millisecond

// Watch reports a slow job to t as waiting, from when its client may assume success until stop is called. It polls unaware in another
// goroutine. The caller tracks a failure before it calls stop, so that the job is on record at all times. t may be nil.
func Watch(t Tracker, host, printer string, sent time.Time, unaware func() bool) (stop func()) {
	if t == nil {
		return func() {}
	}
	stopped, ended := make(chan struct{}), make(chan struct{})
	timer := time.AfterFunc(watchInterval, func() {
		defer close(ended)
		for !unaware() {
			select {
			case <-stopped:
				return
			case <-time.After(watchInterval):
			}
		}
		defer t.Waiting(host, printer, sent)()
		<-stopped
	})
	return func() {
		if !timer.Stop() {
			close(stopped)
			<-ended
		}
	}
}
