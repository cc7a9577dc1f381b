package node

import (
	"context"
	"errors"
	"time"

	"printq/internal/wait"
	"printq/node/consensus"
	"printq/queue"
)

// This file has what the protocols and the node share about a shortage of disk space or memory (R33): who a document is for, and how
// a sender that cannot be refused waits.

// A Claim says whose share of the space a document takes.
type Claim struct {
	Printer string
	// Via and the sender's Host are needed only for LPD and raw TCP.
	Via  queue.Via
	Host string
}

type claimKey struct{}

// WithClaim returns a context for the upload of a document.
func WithClaim(ctx context.Context, c Claim) context.Context {
	return context.WithValue(ctx, claimKey{}, c)
}

// claimOf returns the claim of a context, or the zero Claim, which gets no share.
func claimOf(ctx context.Context) Claim {
	c, _ := ctx.Value(claimKey{}).(Claim)
	return c
}

// Spares reports whether a member's hindrance is a shortage in which jobs for a printer are still accepted.
func Spares(hindrance error, printer string) bool {
	r, ok := errors.AsType[*consensus.RationedError](hindrance)
	return ok && r.Spares(printer)
}

// MaxSpaceWait ends the wait of a document that may be larger than the disks.
const MaxSpaceWait = 24 * time.Hour

// ErrWaitCanceled ends the wait of a job that is no longer wanted.
var ErrWaitCanceled = errors.New("the printer's jobs were canceled while it waited for disk space or memory")

type checkKey struct{}

// AwaitUnless returns a context in which [AwaitSpace] calls check before each retry. An error from it stands for the retry's result.
func AwaitUnless(ctx context.Context, check func(context.Context) error) context.Context {
	return context.WithValue(ctx, checkKey{}, check)
}

// AwaitSpace calls retry once a second while err is a refusal for lack of space, and returns the last result. It gives up after a day,
// or when ctx ends.
func AwaitSpace(ctx context.Context, err error, retry func() error) error {
	if !errors.Is(err, consensus.ErrDiskFull) {
		return err
	}
	began := time.Now()
	check, _ := ctx.Value(checkKey{}).(func(context.Context) error)
	for tried := began; storedNothing(err) && time.Since(began) < MaxSpaceWait; tried = time.Now() {
		if wait.Sleep(ctx, time.Second-time.Since(tried)) != nil {
			break
		}
		err = nil
		if check != nil {
			err = check(ctx)
		}
		if err == nil {
			err = retry()
		}
	}
	return err
}

// storedNothing includes what a retry meets when all waiting senders go on at once, or members restart with larger disks.
func storedNothing(err error) bool {
	return errors.Is(err, consensus.ErrDiskFull) || errors.Is(err, consensus.ErrFull) || errors.Is(err, consensus.ErrNoQuorum)
}
