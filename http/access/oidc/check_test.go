package oidc_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"printq/http/access/directory"
	"printq/http/access/oidc"
	"printq/http/access/oidc/oidctest"
)

// findings returns the steps that fail, and those that warn.
func findings(t *testing.T, p *oidc.Provider) (failed, warned string) {
	for _, step := range p.Check(t.Context(), callback) {
		if step.Err != nil {
			failed += step.What
		} else if step.Warning {
			warned += step.What
		}
	}
	return failed, warned
}

func TestCheck(t *testing.T) {
	for _, c := range []struct {
		failed, warned string
		change         func(x *trial)
	}{
		{"", "", func(*trial) {}},
		{"OpenID discovery", "", func(x *trial) { x.config.Issuer += "/other" }},
		{"OpenID signing keys", "", func(x *trial) { delete(x.Handlers, "/keys") }},
		{"OpenID client", "", func(x *trial) { x.config.Secret = "stale" }},
		{"", "OpenID UserInfo", func(x *trial) { delete(x.Handlers, "/userinfo") }},
		{"", "OpenID UserInfo", func(x *trial) { x.as(t, oidctest.EntraID); x.Hosts = x.Hosts[:1] }},
		{"", "OpenID UserInfo", func(x *trial) {
			x.Handlers["/userinfo"] = func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "blocked", http.StatusForbidden) }
		}},
		{"", "", func(x *trial) { delete(x.Metadata, "userinfo_endpoint") }},
		{"", "", func(x *trial) { x.as(t, oidctest.ADFS) }},
		{"", "OpenID scopes", func(x *trial) { x.as(t, oidctest.ADFS); x.config.Scopes = []string{"groups"} }},
		{"", "OpenID link claim", func(x *trial) { x.as(t, oidctest.EntraID); x.link("preferred_username") }},
		{"", "", func(x *trial) { x.as(t, oidctest.Keycloak); x.link("preferred_username") }},
		{"", "OpenID auth_time", func(x *trial) { x.config.AuthTime = oidc.AuthTimeIgnored }},
		{"OpenID accounts", "OpenID auth_time", func(x *trial) { x.as(t, oidctest.Google); x.config.AuthTime = oidc.AuthTimeOptional }},
		{"OpenID auth_time", "", func(x *trial) { x.as(t, oidctest.Google); x.config.Require = require{"hd": {"example.org"}} }},
	} {
		x := newTrial(t)
		c.change(x)
		if failed, warned := findings(t, x.client(t)); failed != c.failed || warned != c.warned {
			t.Errorf("%s: %q has failed and %q warns, want %q and %q", x.config.Issuer, failed, warned, c.failed, c.warned)
		}
	}
}

// Only a sign-in shows that a claim is missing. The check repeats that until one has had all claims.
func TestCheckRemembersMissingClaims(t *testing.T) {
	x := newTrial(t)
	x.as(t, oidctest.EntraID)
	p := x.client(t)
	for _, step := range []struct{ add, warned string }{{"acct", "OpenID last sign-in"}, {"auth_time", "OpenID last sign-in"}, {"groups", ""}} {
		x.AddClaim(step.add)
		page, attempt, err := p.Begin(t.Context(), callback)
		if err == nil {
			_, err = p.Finish(t.Context(), attempt, x.Authorize(t, page))
		}
		if _, warned := findings(t, p); warned != step.warned {
			t.Errorf("with %s, the sign-in ends with %v, and %q warns, want %q", step.add, err, warned, step.warned)
		}
	}
}

func TestCheckMistypedLink(t *testing.T) {
	x := newTrial(t)
	x.config.Link = &oidc.Link{Claim: "sub", Find: func(context.Context, string) (directory.Account, error) {
		return directory.Account{}, directory.ErrUnreadable
	}}
	if failed, _ := findings(t, x.client(t)); failed != "OpenID link" {
		t.Errorf("%q has failed", failed)
	}
	if _, err := x.signIn(t); err == nil || !strings.Contains(err.Error(), "--oidc-link") {
		t.Errorf("the sign-in ends with %v", err)
	}
}
