package ldap

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"printq/http/access/directory"
	"printq/internal/wait"
)

// slowBind is how long a bind of the service account holds up the next one. A server that hangs must not block the others.
const slowBind = time.Second

// A secret is one version of the password file.
type secret struct {
	password string
	saved    int64 // Unix nanoseconds
}

// A lockoutGuard keeps an outdated password file from locking the service account, which all members share. Binds take turns,
// so that the first refusal is also the last. After it the password is sent to no server until the file has changed or the
// pause has passed. The exception is another server that accepted it last, so that one faulty replica stops no sign-ins.
type lockoutGuard struct {
	// turn holds a value during a bind.
	turn chan struct{}

	mu         sync.Mutex // guards the rest, which is what is known about secret
	secret     secret
	acceptedBy string
	refusal    error
	retryAt    time.Time
}

func newLockoutGuard() *lockoutGuard { return &lockoutGuard{turn: make(chan struct{}, 1)} }

// errRefused is the error of a bind of the service account that a server has just refused.
var errRefused = fmt.Errorf("%w: the server rejects the service account", directory.ErrMisconfigured)

// try calls bind for the server at url, unless that would repeat a refused password. Its errors are all ErrUnavailable, and
// cannot pass for an answer about a person.
func (g *lockoutGuard) try(ctx context.Context, url string, read func() (secret, error), bind func(password string) error) error {
	select {
	case g.turn <- struct{}{}:
	case <-ctx.Done():
		return fmt.Errorf("%w: wait for other binds of the service account: %w", directory.ErrUnreachable, ctx.Err())
	}
	endTurn := sync.OnceFunc(func() { <-g.turn })
	defer endTurn()
	defer time.AfterFunc(slowBind, endTurn).Stop()

	s, err := read() // not earlier: the file may have changed during the wait
	if err != nil {
		return fmt.Errorf("%w: %v", directory.ErrMisconfigured, err)
	}
	if err := g.paused(url, s); err != nil {
		return err
	}
	if err = bind(s.password); errors.Is(err, directory.ErrUnavailable) {
		return err
	}
	return g.note(url, s, err)
}

// paused returns an error if a secret must not be sent to the server at url now.
func (g *lockoutGuard) paused(url string, s secret) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if s != g.secret || url == g.acceptedBy || !time.Now().Before(g.retryAt) {
		return nil
	}
	return fmt.Errorf("%w: %v", directory.ErrMisconfigured, g.refusal)
}

// refused returns an error if a secret was refused and no server has accepted it since, however long ago that was.
func (g *lockoutGuard) refused(s secret) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if s != g.secret || g.acceptedBy != "" || g.retryAt.IsZero() {
		return nil
	}
	return fmt.Errorf("%w: %v", directory.ErrMisconfigured, g.refusal)
}

// note records a server's answer to a bind, and returns the error for a refusal.
func (g *lockoutGuard) note(url string, s secret, answer error) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if s != g.secret {
		g.secret = s
		g.acceptedBy = ""
		g.retryAt = time.Time{}
	}
	if answer == nil {
		g.acceptedBy = url
		return nil
	}
	if url == g.acceptedBy {
		g.acceptedBy = ""
	}
	g.retryAt = time.Now().Add(new(wait.Retries).Pause(wait.Refused(answer)))
	details := fmt.Sprintf("(%v): check --ldap-user and --ldap-password-file; to avoid a lockout, the password is not tried again before %s "+
		"unless that file is saved again", answer, g.retryAt.UTC().Format("15:04:05 MST"))
	g.refusal = fmt.Errorf("%s has rejected the service account %s", url, details)
	return fmt.Errorf("%w %s", errRefused, details)
}

// bindService gives the session the rights of the service account.
func (s *session) bindService() error {
	return s.guard.try(s.ctx, s.url, s.config.secret, func(password string) error { return s.bind(s.config.User, password) })
}
