package access

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/http/access/directory"
	"printq/internal/wait"
	"printq/queue"
)

const (
	// RecheckTime is how long a member relies on what the directory has said about an account or a password.
	RecheckTime = 5 * time.Minute
	// retryTime is how soon the directory is asked again after it has not answered.
	retryTime = 30 * time.Second
	// directoryTimeout limits one question to the directory, at all its servers.
	directoryTimeout = 15 * time.Second
	// recheckWait is how long an open session is held up by a slow directory.
	recheckWait = 2 * time.Second
	// pingTime is how long a member waits to hear whether the directory works, and how long it remembers that.
	pingTime = 5 * time.Second
)

// An epoch stands for all sessions of a person that are valid at one time.
type epoch struct {
	person string
	number uint64
}

// isEnabled reports whether a person's account may still be used. While the directory does not answer, the last answer stands.
// Nothing is asked about somebody who sends no requests.
func (g *Gate) isEnabled(ctx context.Context, p *queue.Person) bool {
	a := g.enabled.get(epoch{p.Id, p.Epoch}, true, func(ctx context.Context, last bool) (bool, time.Duration) {
		account, err := g.directory.Lookup(ctx, p.Account.Subject)
		g.noteAnswer(err)
		if err != nil && !isGone(err) {
			g.failures.log("the directory cannot confirm an account, so its session goes on", "person", p.Id, "error", err)
			return last, retryTime
		}
		now := g.Describe(account).Account
		if err != nil {
			now = proto.CloneOf(p.Account)
			now.Disabled = true
		}
		if g.Record(ctx, now) != nil {
			return !now.Disabled, retryTime
		}
		return !now.Disabled, RecheckTime
	})
	return a.await(ctx, g.patience())
}

// noteAnswer remembers whether the directory has answered.
func (g *Gate) noteAnswer(err error) {
	down := isUnavailable(err)
	g.down.Store(down)
	if !down {
		g.outage.Store(nil)
	}
}

// patience returns how long an open session waits for the directory.
func (g *Gate) patience() time.Duration {
	if g.down.Load() {
		return 0
	}
	return recheckWait
}

// Directory returns the directory that checks passwords; nil if there is none.
func (g *Gate) Directory() directory.Directory { return g.directory }

// DirectoryProblem returns the [Code] of why passwords cannot be checked now, or "". However often it is called, the directory is
// asked only once in a few seconds.
func (g *Gate) DirectoryProblem(ctx context.Context) string {
	a := g.pings.get(struct{}{}, "", func(ctx context.Context, _ string) (string, time.Duration) {
		err := g.directory.Ping(ctx)
		g.noteAnswer(err)
		if err != nil {
			g.failures.log("the directory is unavailable", "error", err)
			code := Code(refusalFor(err))
			g.outage.Store(&code)
			return code, pingTime
		}
		return "", pingTime
	})
	a.await(ctx, pingTime)
	if !wait.Closed(a.done) {
		return Code(refusalFor(directory.ErrUnreachable))
	}
	return a.value
}
