package oidc_test

import (
	"bytes"
	"errors"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"printq/http/access/directory"
	"printq/http/access/oidc"
	"printq/http/access/oidc/oidctest"
)

type require = map[string][]string

// as switches to a test provider that imitates the given product.
func (x *trial) as(t *testing.T, product oidctest.Product) {
	x.Provider = oidctest.StartAs(t, product)
	x.config = x.Config()
}

func TestRequire(t *testing.T) {
	for _, c := range []struct {
		require require
		want    error
	}{
		{require{"hd": {"other.example", "example.org"}}, nil},
		{require{"hd": {"example.org.example"}}, oidc.ErrForeign},
		{require{"tid": {"example.org"}}, oidc.ErrForeign},
		{require{"groups": {"Nurses"}, "staff": {"true"}, "site": {"12345678"}, "unit.floor": {"4"}}, nil},
		{require{"groups": {"Nurses"}, "staff": {"false"}}, oidc.ErrForeign},
		{require{"email": {"zoe@ward.example"}}, oidc.ErrUnverified},
	} {
		for _, linked := range []bool{false, true} {
			x := newTrial(t)
			x.Claims["hd"], x.Claims["staff"], x.Claims["site"], x.UserInfo["unit"] = "example.org", true, 12345678, map[string]int{"floor": 4}
			x.Claims["upn"], x.Claims["email"], x.Claims["email_verified"] = "zoe@ward.example", "zoe@ward.example", false
			if x.config.Require = c.require; linked {
				x.link("upn")
			}
			if account, err := x.signIn(t); !errors.Is(err, c.want) || (account.Subject == "") != (err != nil) {
				t.Errorf("%v, linked: %v; got %+v and %v, want %v", c.require, linked, account, err, c.want)
			}
		}
	}
}

func TestGoogle(t *testing.T) {
	for _, c := range []struct {
		require require
		rule    oidc.AuthTime
		hd      any
		want    error
		says    string
	}{
		{nil, oidc.AuthTimeOptional, nil, directory.ErrMisconfigured, "--oidc-require hd=DOMAIN"},
		{require{"email_verified": {"true"}}, oidc.AuthTimeOptional, nil, directory.ErrMisconfigured, "--oidc-require hd=DOMAIN"},
		{require{"hd": {"example.org"}}, "", "example.org", directory.ErrMisconfigured, "--oidc-auth-time optional"},
		{require{"hd": {"example.org"}}, oidc.AuthTimeOptional, nil, oidc.ErrForeign, `"hd" is missing`},
		{require{"hd": {"example.org"}}, oidc.AuthTimeOptional, "other.example", oidc.ErrForeign, "other.example"},
		{require{"hd": {"example.org"}}, oidc.AuthTimeOptional, "example.org", nil, ""},
		{require{"email": {oidctest.UPN}}, oidc.AuthTimeOptional, nil, nil, ""},
	} {
		x := newTrial(t)
		x.as(t, oidctest.Google)
		x.config.Require, x.config.AuthTime, x.Claims["hd"] = c.require, c.rule, c.hd
		x.meanwhile = func(request url.Values, _ *oidc.Attempt) {
			if request.Get("prompt") != "select_account" || request.Has("max_age") {
				t.Errorf("Google does not understand %v", request)
			}
		}
		if _, err := x.signIn(t); !errors.Is(err, c.want) || err != nil && !strings.Contains(err.Error(), c.says) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

// A member without the requirement does not finish what one with other settings has begun.
func TestGoogleAtAnotherMember(t *testing.T) {
	x := newTrial(t)
	x.as(t, oidctest.Google)
	x.config.Require, x.config.AuthTime = require{"hd": {"example.org"}}, oidc.AuthTimeOptional
	x.meanwhile = func(url.Values, *oidc.Attempt) { x.config.Require = nil }
	if account, err := x.signIn(t); !errors.Is(err, directory.ErrMisconfigured) {
		t.Errorf("got %+v and %v", account, err)
	}
}

func TestMissingGroups(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(x *trial)
		logged string // empty: nothing
	}{
		{"Keycloak's roles without a mapper", func(x *trial) {
			x.as(t, oidctest.Keycloak)
			x.config.GroupsClaim = "realm_access.roles"
		}, "the ID token has: aud auth_time email email_verified exp iat iss name nonce preferred_username sub; UserInfo has: email"},
		{"AD FS refuses", func(x *trial) { x.as(t, oidctest.ADFS) }, "MSIS9921"},
		{"a refusal that quotes the token", func(x *trial) {
			x.Claims["groups"] = nil
			x.Handlers["/userinfo"] = func(w http.ResponseWriter, _ *http.Request) {
				oidctest.Reply(w, http.StatusForbidden, oidctest.AccessToken)
			}
		}, "[redacted]"},
		{"an empty list", func(x *trial) { x.Claims["groups"] = []string{} }, ""},
		{"groups are not wanted", func(x *trial) { x.as(t, oidctest.ADFS); x.config.GroupsClaim = "" }, ""},
	} {
		x := newTrial(t)
		c.change(x)
		var log bytes.Buffer
		x.config.Logger = slog.New(slog.NewTextHandler(&log, nil))
		account, err := x.signIn(t)
		if err != nil || account.Subject != "17" || len(account.Groups) > 0 {
			t.Errorf("%s: got %+v and %v, want an account without groups", c.name, account, err)
		}
		if got := log.String(); !strings.Contains(got, c.logged) || (got == "") != (c.logged == "") || strings.Contains(got, oidctest.UPN) {
			t.Errorf("%s: the log says %q, want %q and no value of a claim", c.name, got, c.logged)
		}
	}
}

func TestUserInfoIsAskedOnce(t *testing.T) {
	x := newTrial(t)
	x.Claims = map[string]any{"sub": "17"}
	asked := 0
	x.Handlers["/userinfo"] = func(w http.ResponseWriter, _ *http.Request) { asked++; w.WriteHeader(http.StatusUnauthorized) }
	if _, err := x.signIn(t); err != nil || asked != 1 {
		t.Errorf("got %v after %d requests, want 1", err, asked)
	}
}
