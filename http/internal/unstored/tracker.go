package unstored

import "time"

// A Tracker raises an alarm about jobs that were not committed. It has the method of raw.Tracker.
type Tracker = interface {
	Track(host, printer string) (done func(error))
}

// Failed adds what the alarm must say to the error of a job: when it was sent, and whether any part of it may still print.
func Failed(cause error, sent time.Time, mayPrint bool) error { return &failure{cause, sent, mayPrint} }

type failure struct {
	error
	sent     time.Time
	mayPrint bool
}

func (f *failure) Unwrap() error   { return f.error }
func (f *failure) Sent() time.Time { return f.sent }
func (f *failure) MayPrint() bool  { return f.mayPrint }
