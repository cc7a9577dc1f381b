package oidc

import (
	"fmt"
	"strconv"
	"time"

	"golang.org/x/oauth2"

	"printq/http/access/directory"
)

// The provider's own session outlasts a sign-out from printq, and would let the next user of a shared computer in as the last
// one. So each sign-in asks for a new authentication. The browser can drop that request, and only the claim auth_time proves
// that it was followed (OpenID Connect Core 1.0 §3.1.2.1 and §3.1.3.7).
const (
	// maxAge is sent as max_age, which obliges the provider to send auth_time. It is as long as a sign-in may take. It is not
	// zero, because Entra ID lets the ID token expire at auth_time + max_age.
	maxAge = 15 * time.Minute
	// clockTolerance is how long before a sign-in began the authentication may seem to be. It covers the difference between the
	// clocks of two members, or of two of the provider's servers. For this long after somebody has authenticated, the next
	// user can get in as her.
	clockTolerance = 10 * time.Second
)

// An AuthTime says how the claim auth_time is checked.
type AuthTime string

const (
	// AuthTimeRequired refuses an ID token unless it proves that the person has authenticated during this sign-in.
	AuthTimeRequired AuthTime = "required"
	// AuthTimeOptional also accepts an ID token that does not say when.
	AuthTimeOptional AuthTime = "optional"
	// AuthTimeIgnored also accepts an earlier authentication.
	AuthTimeIgnored AuthTime = "ignored"
)

// authTimeRemedy is what an administrator can do about a missing auth_time.
const authTimeRemedy = "have the provider add it to the ID token (Entra ID: an optional claim; Keycloak: the client scope basic), " +
	"or set --oidc-auth-time optional, with which the next user of a shared computer may get in as the last one"

// askAgain returns the parameters that ask the provider for a new authentication.
func (p *Provider) askAgain() []oauth2.AuthCodeOption {
	if p.isGoogle() { // it has no such request, but can at least show whose account is about to be used
		return []oauth2.AuthCodeOption{oauth2.SetAuthURLParam("prompt", "select_account")}
	}
	return []oauth2.AuthCodeOption{
		oauth2.SetAuthURLParam("prompt", "login"), oauth2.SetAuthURLParam("max_age", strconv.Itoa(int(maxAge.Seconds()))),
	}
}

// checkAuthTime applies the rule of Config.AuthTime. A provider may send auth_time only in reply to max_age, so once it has sent the
// claim, a token without it points to the browser and not to the set-up.
func (p *Provider) checkAuthTime(id claims, began, date time.Time) error {
	if id["auth_time"] != nil {
		p.sendsAuthTime.Store(true)
	} else if p.config.AuthTime == AuthTimeRequired && p.sendsAuthTime.Load() {
		return fmt.Errorf("%w, it seems: the ID token has no claim auth_time, though earlier ones had, so the request was probably edited "+
			"in the browser; if every sign-in fails like this, have the provider send the claim again", ErrStale)
	}
	return p.config.AuthTime.check(id, began, date)
}

// check tests whether the authentication behind an ID token took place after a sign-in began. date is when the provider sent the
// token, by its own clock; it may be zero. Only durations are compared, so that clock may differ from ours.
func (rule AuthTime) check(id claims, began, date time.Time) error {
	authenticated, now := id.time("auth_time"), id.time("iat")
	if date.After(now) { // Entra ID dates iat back by five minutes
		now = date
	}
	age := now.Sub(authenticated)
	elapsed := min(max(time.Since(began), 0), maxAge) // another member may have begun it, by its own clock
	switch {
	case rule == AuthTimeIgnored, rule == AuthTimeOptional && id["auth_time"] == nil:
		return nil
	case id["auth_time"] == nil:
		return failure(directory.ErrMisconfigured, "the ID token has no claim auth_time: the request may have been edited in the browser, "+
			"so try a sign-in yourself; only if that fails too, %s; the ID token has: %s", authTimeRemedy, id.names())
	case authenticated.IsZero() || age < -maxAge:
		return failure(directory.ErrMisconfigured, "the ID token's auth_time (%v) is no time in seconds before its iat (%v): "+
			"correct the provider, or set --oidc-auth-time ignored", id["auth_time"], id["iat"])
	case age > elapsed+clockTolerance:
		return fmt.Errorf("%w: that was %v ago, and the sign-in began %v ago; if the provider cannot ask again, see --oidc-auth-time",
			ErrStale, age.Round(time.Second), elapsed.Round(time.Second))
	}
	return nil
}
