package ldap

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/access/directory"
	"printq/http/access/ldap/ldaptest"
	"printq/internal/wait"
)

func TestOutdatedPasswordFileLocksNoAccount(t *testing.T) {
	s, _, zoe := start(t)
	c := configFor(s)
	c.URLs = append(c.URLs, s.StartTLSURL)
	ctx, d := t.Context(), open(t, c)
	is(t, "before the change", zoe)(d.Authenticate(ctx, "zoë", password))
	setPassword := func(text string) {
		s.Set(ldaptest.ServiceDN, "userPassword", text)
		s.Set(ldaptest.ServiceDN, "pwdReset")
	}
	setPassword("rotated")

	before := s.BindsAs(ldaptest.ServiceDN)
	var wg sync.WaitGroup
	for range ldaptest.MaxFailures {
		wg.Go(func() { fails(t, "old password", directory.ErrMisconfigured)(d.Authenticate(ctx, "zoë", password)) })
	}
	wg.Wait()
	if steps := fmt.Sprint(d.Check(ctx)); strings.Count(steps, "not tried again before") != len(c.URLs) {
		t.Errorf("the check does not mention the pause for each server: %s", steps)
	}
	if n := s.BindsAs(ldaptest.ServiceDN) - before; n != 1 {
		t.Errorf("the old password was tried %d times, want 1", n)
	}

	setPassword(ldaptest.ServicePassword)
	fails(t, "mended in the directory", directory.ErrMisconfigured)(d.Authenticate(ctx, "zoë", password))
	if err := os.Chtimes(s.PasswordFile, time.Time{}, time.Now().Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	is(t, "after the file was saved again", zoe)(d.Authenticate(ctx, "zoë", password))
}

// Members ping all day, which would add up to a lockout.
func TestPingRepeatsNoRefusedPassword(t *testing.T) {
	s, _, _ := start(t)
	s.Set(ldaptest.ServiceDN, "userPassword", "rotated")
	d, before := open(t, configFor(s)), s.BindsAs(ldaptest.ServiceDN)
	ping := func(when string, want int) {
		t.Helper()
		err := d.Ping(t.Context())
		if n := s.BindsAs(ldaptest.ServiceDN) - before; n != want || !errors.Is(err, directory.ErrMisconfigured) {
			t.Errorf("%s: %d binds, want %d; error %v", when, n, want, err)
		}
	}
	ping("at first", 1)
	d.guard.retryAt = time.Now()
	ping("after the pause", 1)
	if err := os.Chtimes(s.PasswordFile, time.Time{}, time.Now().Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	ping("after the file was saved again", 2)
}

func TestNextServerIsTriedAfterRefusal(t *testing.T) {
	s, _, zoe := start(t)
	lagging := ldaptest.Start(t)
	lagging.Set(ldaptest.ServiceDN, "userPassword", "old")
	c := configFor(s)
	c.URLs, c.CAFile = []string{lagging.URL, s.URL}, joinFiles(t, lagging.CAFile, s.CAFile)
	d := open(t, c)
	fails(t, "refused", directory.ErrMisconfigured)(d.Lookup(t.Context(), zoe.Subject))
	d.guard.retryAt = time.Now()
	is(t, "after the pause", zoe)(d.Lookup(t.Context(), zoe.Subject))
	d.Check(t.Context())
	is(t, "after a check of both", zoe)(d.Lookup(t.Context(), zoe.Subject))
}

func fileWith(password string) func() (secret, error) {
	return func() (secret, error) { return secret{password: password}, nil }
}

func TestLockoutGuard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newLockoutGuard()
		for i, step := range []struct {
			after         time.Duration
			url, password string
			answer        error
			sent          bool
		}{
			{0, "a", "old", directory.ErrUnreachable, true}, // no refusal
			{0, "a", "old", directory.ErrPassword, true},
			{0, "b", "old", nil, false},
			{wait.RefusalPause - time.Second, "a", "old", nil, false},
			{wait.RefusalPause / 2, "b", "old", directory.ErrPassword, true},
			{0, "a", "old", nil, false},
			{0, "a", "new", nil, true},
			{0, "b", "new", directory.ErrPassword, true}, // a replica that lags
			{0, "a", "new", nil, true},
			{0, "b", "new", nil, false},
			{0, "a", "new", directory.ErrDisabled, true},
			{0, "a", "new", nil, false},
		} {
			time.Sleep(step.after)
			sent := false
			err := g.try(t.Context(), step.url, fileWith(step.password), func(string) error {
				sent = true
				return step.answer
			})
			if works := step.sent && step.answer == nil; sent != step.sent || works != (err == nil) || !works && !errors.Is(err, directory.ErrUnavailable) {
				t.Errorf("step %d: sent %t, want %t; error %v", i, sent, step.sent, err)
			}
		}
	})
}

func TestHangingBindBlocksNoOtherServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, hang := newLockoutGuard(), make(chan error)
		defer close(hang)
		go g.try(t.Context(), "a", fileWith(password), func(string) error { return <-hang })
		synctest.Wait()
		began := time.Now()
		if err := g.try(t.Context(), "b", fileWith(password), func(string) error { return nil }); err != nil || time.Since(began) != slowBind {
			t.Errorf("got %v after %v", err, time.Since(began))
		}
	})
}
