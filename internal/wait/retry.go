package wait

import (
	"errors"
	"math/rand/v2"
	"time"
)

// This file is the one policy for repeating requests to outside services: mail servers, webhooks and directories.
//
// A caller marks what it knows about a failure with [Refused] or [RetryAfter], and asks its [Retries] how long to wait.

const (
	// The pause after an ordinary failure doubles from firstPause to longestPause.
	firstPause   = 100 * time.Millisecond
	longestPause = time.Minute
	// RefusalPause follows a final refusal. It is long enough that a wrong password does not lock an account.
	RefusalPause = 15 * time.Minute
	// LongestAsked bounds the pause that a service can ask for.
	LongestAsked = time.Hour
)

// A delayedError is a failure after which the next attempt has to wait for at least pause.
type delayedError struct {
	error
	pause time.Duration
}

func (e delayedError) Unwrap() error { return e.error }

// Refused marks err as a final answer, such as a wrong password, which the same request would get again.
func Refused(err error) error { return RetryAfter(err, RefusalPause) }

// RetryAfter marks err as a failure after which the service asked for a pause, as with Retry-After.
func RetryAfter(err error, pause time.Duration) error {
	return delayedError{err, min(pause, LongestAsked)}
}

// Retries spaces the attempts at one request. Its zero value is ready for the first failure.
type Retries struct{ backoff time.Duration }

// Pause returns how long to wait after an attempt that failed with err. It adds up to a quarter at random, so that
// senders that failed together do not return together.
func (s *Retries) Pause(err error) time.Duration {
	s.backoff = min(max(2*s.backoff, firstPause), longestPause)
	pause := s.backoff
	if delayed, ok := errors.AsType[delayedError](err); ok {
		pause = max(pause, delayed.pause)
	}
	return pause + rand.N(pause/4)
}
