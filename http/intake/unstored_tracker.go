package intake

import (
	"errors"
	"time"
)

// A LossTracker raises an alarm about jobs that were not committed.
type LossTracker = interface {
	// Track is the method of raw.Tracker.
	Track(host, printer string) (done func(error))
	// Waiting records a job, so that it raises the alarm if the member stops before done is called.
	Waiting(host, printer string, sent time.Time) (done func())
	// ResultIgnored records that a client of this protocol has left without its result. For a while, any crash then raises the alarm,
	// because the next such job may not even have been read.
	ResultIgnored(protocol string)
}

// Failed adds what the alarm must say to the error of a job: when it was sent, and whether any part of it may still print.
func Failed(cause error, sent time.Time, mayPrint bool) error { return &Failure{cause, sent, mayPrint} }

// A Failure is the error of a job, with what its server knows about the job.
type Failure struct {
	Cause    error
	Sent     time.Time
	MayPrint bool
}

func (f *Failure) Error() string { return f.Cause.Error() }
func (f *Failure) Unwrap() error { return f.Cause }

// ErrLaterJobs matches the errors of [WithLaterJobs].
var ErrLaterJobs = errors.New("later jobs on the connection were not read")

// WithLaterJobs marks the error of a job whose connection may carry more jobs, which will never be read.
func WithLaterJobs(err error) error { return laterJobs{err} }

type laterJobs struct{ error }

func (l laterJobs) Unwrap() error      { return l.error }
func (laterJobs) Is(target error) bool { return target == ErrLaterJobs }
