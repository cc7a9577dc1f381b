package oidc_test

import (
	"errors"
	"net/url"
	"strings"
	"testing"
	"time"

	"printq/http/access/directory"
	"printq/http/access/oidc"
	"printq/http/access/oidc/oidctest"
)

// reuse has the provider use a session of some age, in a sign-in that has taken some time.
func (x *trial) reuse(age, taken time.Duration) {
	x.SessionAge = age
	x.meanwhile = func(request url.Values, a *oidc.Attempt) {
		request.Del("prompt")
		request.Del("max_age")
		a.Began = a.Began.Add(-taken)
	}
}

func TestAuthTime(t *testing.T) {
	entra := func(x *trial) { x.as(t, oidctest.EntraID); x.AddClaim("auth_time") }
	stale, wrong := oidc.ErrStale, directory.ErrMisconfigured
	for _, c := range []struct {
		name   string
		change func(x *trial)
		// The results with each rule.
		required, optional, ignored error
	}{
		{"asked again", func(x *trial) { x.SessionAge = 8 * time.Hour }, nil, nil, nil},
		{"a session from the morning", func(x *trial) { x.reuse(8*time.Hour, 0) }, stale, stale, nil},
		{"a session from two minutes ago", func(x *trial) { x.reuse(2*time.Minute, 0) }, stale, stale, nil},
		{"a slow second factor", func(x *trial) { x.reuse(9*time.Minute, 10*time.Minute) }, nil, nil, nil},
		{"waiting does not make a session new", func(x *trial) { x.reuse(12*time.Minute, 10*time.Minute) }, stale, stale, nil},
		{"the first member's clock is ahead", func(x *trial) { x.reuse(5*time.Second, -time.Hour) }, nil, nil, nil},
		{"the last user has only just signed in", func(x *trial) { x.reuse(20*time.Second, 0) }, stale, stale, nil},
		{"begun at an older member", func(x *trial) {
			x.SessionAge = 20 * time.Minute
			x.meanwhile = func(request url.Values, a *oidc.Attempt) { request.Del("prompt"); a.Began = time.Time{} }
		}, stale, stale, nil},
		{"the provider's clock is behind", func(x *trial) { x.Skew = -3 * time.Hour }, nil, nil, nil},
		{"the provider's clock is ahead", func(x *trial) { entra(x); x.Skew = 3 * time.Hour }, nil, nil, nil},
		{"an old session on a clock that is ahead", func(x *trial) { x.reuse(time.Hour, 0); x.Skew = 3 * time.Hour }, stale, stale, nil},
		{"Entra ID, whose tokens expire by max_age", entra, nil, nil, nil},
		{"Entra ID's early iat hides no session", func(x *trial) { entra(x); x.reuse(2*time.Minute, 0) }, stale, stale, nil},
		{"no claim", func(x *trial) { x.as(t, oidctest.EntraID) }, wrong, nil, nil},
		{"text", func(x *trial) { x.Claims["auth_time"] = "2017-02-13T08:27:46Z" }, wrong, wrong, nil},
		{"milliseconds", func(x *trial) { x.Claims["auth_time"] = time.Now().UnixMilli() }, wrong, wrong, nil},
		{"zero", func(x *trial) { x.Claims["auth_time"] = 0 }, stale, stale, nil},
	} {
		x := newTrial(t)
		c.change(x)
		for rule, want := range map[oidc.AuthTime]error{"": c.required, oidc.AuthTimeOptional: c.optional, oidc.AuthTimeIgnored: c.ignored} {
			x.config.AuthTime = rule
			account, err := x.signIn(t)
			if !errors.Is(err, want) || err != nil && (account.Subject != "" || !strings.Contains(err.Error(), "--oidc-auth-time")) {
				t.Errorf("%s, with the rule %q: got %+v and %v, want %v", c.name, rule, account, err, want)
			}
		}
	}
}

// A provider may send auth_time only on request. If the browser has dropped that, the set-up is not at fault.
func TestEditedRequest(t *testing.T) {
	x := newTrial(t)
	p := x.client(t)
	finish := func(authTime any) error {
		x.Claims["auth_time"] = authTime
		page, attempt, err := p.Begin(t.Context(), callback)
		if err == nil {
			_, err = p.Finish(t.Context(), attempt, x.Authorize(t, page))
		}
		return err
	}
	if err := finish(nil); !errors.Is(err, directory.ErrMisconfigured) || !strings.Contains(err.Error(), "edited") {
		t.Errorf("at the first sign-in: %v", err)
	}
	if err := finish(time.Now().Unix()); err != nil {
		t.Fatal(err)
	}
	if err := finish(nil); !errors.Is(err, oidc.ErrStale) || !strings.Contains(err.Error(), "edited") || strings.Contains(err.Error(), "--oidc-auth-time") {
		t.Errorf("after a token with auth_time: %v", err)
	}
	if _, warned := findings(t, p); warned != "" {
		t.Errorf("%q warns", warned)
	}
}
