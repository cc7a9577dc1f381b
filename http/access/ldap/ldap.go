// Package ldap checks passwords and looks up accounts in an LDAP directory or in Active Directory.
//
// Each call makes a connection of its own, always with TLS and a verified certificate. It searches with a service account,
// and checks a password by binding as the entry that it found. It follows no referrals, and remembers only that the service
// account was refused.
//
// [directory.ErrNoAccount] ends a person's sessions, so it is returned only if the service account can read other accounts.
// If it can read none, the directory counts as misconfigured.
package ldap

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"
	"unicode"
	"unicode/utf8"

	"printq/http/access/directory"
)

const (
	// timeout limits a call, over all servers and including the wait for a connection.
	timeout        = 10 * time.Second
	maxConnections = 16
	// maxName and maxPassword are in bytes.
	maxName     = 512
	maxPassword = 1024
)

// A Directory is a [directory.Directory] on one or more servers with the same content.
type Directory struct {
	config  Config
	servers []server
	// first is the index of the server to try first: usually the one that answered last.
	first atomic.Int32
	// slots holds a value for each open connection.
	slots chan struct{}
	guard *lockoutGuard
}

// New checks the configuration and the files that it names. It does not connect. Errors call the settings by the flags of
// printq serve.
func New(c Config) (*Directory, error) {
	servers, err := c.check()
	if err != nil {
		return nil, err
	}
	return &Directory{config: c, servers: servers, slots: make(chan struct{}, maxConnections), guard: newLockoutGuard()}, nil
}

// Authenticate returns the account that has a user name and a password. Only somebody who knows the password learns more
// than [directory.ErrPassword] about an account.
func (d *Directory) Authenticate(ctx context.Context, login, password string) (directory.Account, error) {
	if !isName(login) || !isPassword(password) {
		return directory.Account{}, directory.ErrPassword
	}
	a, err := d.account(ctx, func(s *session) (entry, error) {
		e, err := s.byLogin(login)
		if err != nil {
			return e, err
		}
		if err := s.bind(e.DN, password); err != nil {
			return e, err
		}
		return e, s.bindService() // the person may not be allowed to read groups
	})
	if errors.Is(err, directory.ErrNoAccount) {
		err = directory.ErrPassword
	}
	return a, err
}

// Find returns the account that has a user name.
func (d *Directory) Find(ctx context.Context, login string) (directory.Account, error) {
	if !isName(login) {
		return directory.Account{}, directory.ErrNoAccount
	}
	return d.account(ctx, func(s *session) (entry, error) { return s.byLogin(login) })
}

// Lookup returns the account that has a subject. An account that is locked because of wrong passwords is not disabled:
// anybody can cause that.
func (d *Directory) Lookup(ctx context.Context, subject string) (directory.Account, error) {
	if !isName(subject) {
		return directory.Account{}, directory.ErrNoAccount
	}
	a, err := d.account(ctx, func(s *session) (entry, error) { return s.byAttribute(s.schema.attributeOf(subject), subject) })
	if a.FormerSubject == subject {
		a.Subject = subject
	}
	a.FormerSubject = ""
	return a, err
}

// FindBy returns the only account in which an attribute has a value, in upper or lower case. Active Directory's binary ids
// are given as text: objectSid as S-1-5-..., and objectGUID and mS-DS-ConsistencyGuid with hyphens or in base64.
func (d *Directory) FindBy(ctx context.Context, attribute, value string) (directory.Account, error) {
	if err := CheckAttribute(attribute); err != nil {
		return directory.Account{}, fmt.Errorf("%w: %v", directory.ErrMisconfigured, err)
	}
	if !isName(value) {
		return directory.Account{}, directory.ErrNoAccount
	}
	return d.account(ctx, func(s *session) (entry, error) { return s.byAttribute(attribute, value) })
}

// Ping returns nil if a server accepts the service account and shows it accounts. It never repeats a refused password, not even
// after the pause: members ping all day, and would lock the account.
func (d *Directory) Ping(ctx context.Context) error {
	if s, err := d.config.secret(); err == nil {
		if err := d.guard.refused(s); err != nil {
			return err
		}
	}
	return d.ask(ctx, func(s *session) error {
		_, err := s.anyAccount()
		return err
	})
}

// account describes the entry that find returns.
func (d *Directory) account(ctx context.Context, find func(*session) (entry, error)) (a directory.Account, err error) {
	err = d.ask(ctx, func(s *session) error {
		e, err := find(s)
		if err == nil {
			a, err = s.describe(e)
		}
		return err
	})
	return a, err
}

// ask calls question for one server after the other, until one is available. Each gets an equal share of the time that is
// left, so that one that hangs leaves time for the others.
func (d *Directory) ask(ctx context.Context, question func(*session) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := d.acquire(ctx); err != nil {
		return err
	}
	defer d.release()

	var failures error
	deadline, _ := ctx.Deadline()
	first, n := int(d.first.Load()), len(d.servers)
	for tried := range n {
		i := (first + tried) % n
		share, cancel := context.WithTimeout(ctx, time.Until(deadline)/time.Duration(n-tried))
		err := d.askServer(share, d.servers[i], question)
		cancel()
		if !errors.Is(err, directory.ErrUnavailable) {
			d.first.Store(int32(i))
			return err
		}
		if errors.Is(err, errRefused) { // the fault may be this server's, so the attempt after the pause goes to the next
			d.first.Store(int32((i + 1) % n))
		}
		err = fmt.Errorf("%s: %w", d.servers[i].url, err)
		if failures != nil {
			err = fmt.Errorf("%w; %w", failures, err)
		}
		failures = err
	}
	return failures
}

func (d *Directory) askServer(ctx context.Context, at server, question func(*session) error) error {
	s, err := d.connect(ctx, at)
	if err != nil {
		return err
	}
	defer s.close()
	if err := s.bindService(); err != nil {
		return err
	}
	if err := s.readRoot(); err != nil {
		return err
	}
	return question(s)
}

func (d *Directory) acquire(ctx context.Context) error {
	select {
	case d.slots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%w: wait for one of %d connections: %w", directory.ErrUnreachable, maxConnections, ctx.Err())
	}
}

func (d *Directory) release() { <-d.slots }

func isName(text string) bool {
	return strings.TrimSpace(text) != "" && len(text) <= maxName && utf8.ValidString(text) && !strings.ContainsFunc(text, unicode.IsControl)
}

// isPassword reports whether text may be sent in a bind. With an empty password a bind is anonymous, and may succeed (RFC 4513,
// section 5.1.2). That must not happen either at a server that trims passwords, or ends them at a NUL.
func isPassword(text string) bool {
	return strings.TrimSpace(text) != "" && len(text) <= maxPassword && !strings.Contains(text, "\x00")
}
