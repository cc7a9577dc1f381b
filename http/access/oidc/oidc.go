// Package oidc signs people in at an OpenID provider, by the authorization code flow with PKCE (OpenID Connect Core 1.0 §3.1,
// RFC 7636).
//
// [Provider.Begin] returns where to send the browser, and an [Attempt]. The caller keeps that secret, ties it to the browser,
// and passes it to [Provider.Finish] when the browser is back. A Provider keeps nothing about an unfinished sign-in, so any
// other with the same Config can finish it.
//
// Errors match those of this package or of package directory. They contain no code, token or secret.
package oidc

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"

	"printq/internal/expiry"
)

// The reasons for which a sign-in fails while the provider works.
var (
	// ErrDenied means that the provider did not let the person through, or that the person canceled.
	ErrDenied = errors.New("the provider has denied the sign-in")
	// ErrInvalid means that the response or its ID token has failed a check.
	ErrInvalid = errors.New("the provider's response is not valid")
	// ErrStale means that the provider has used a session from before the sign-in, which may be somebody else's.
	ErrStale = errors.New("the provider has reused an earlier authentication")
	// ErrForeign means that the account lacks what Config.Require asks for.
	ErrForeign = errors.New("the account does not meet --oidc-require")
	// ErrGroupsOmitted means that the person has more groups than the provider puts into a token.
	ErrGroupsOmitted = errors.New("the provider has left out the person's groups")
	// ErrUnverified means that a Link or a requirement uses an email address, and the provider says that it is not verified.
	ErrUnverified = errors.New("the provider has not verified the email address")
	// ErrLink is joined to the errors of Link.Find.
	ErrLink = errors.New("look up the linked account")
)

// Config says how printq is registered at a provider.
type Config struct {
	// Issuer is the provider's https URL, exactly as it appears in ID tokens. Required.
	Issuer string
	// Client is the client id. Required.
	Client string
	// Secret is the client secret. Empty: printq is a public client.
	Secret string
	// Roots are the authorities that may sign the provider's certificate. nil: those of the system.
	Roots *x509.CertPool
	// Certificates notes when the certificates of servers expire. It may be nil.
	Certificates *expiry.Servers
	// Scopes are requested in addition to openid, profile and email.
	Scopes []string
	// GroupsClaim is the claim that lists a person's groups. Dots lead into objects, as in realm_access.roles. Empty: nobody
	// has groups.
	GroupsClaim string
	// Link replaces the provider's account with that of a directory. nil: the provider's own counts.
	Link *Link
	// Require admits only accounts in which each of these claims has one of its values. Empty: all accounts, but none at Google.
	Require map[string][]string
	// AuthTime is one of its type's constants. Empty: AuthTimeRequired.
	AuthTime AuthTime
	// Logger is told of sign-ins without the groups claim. nil: slog.Default().
	Logger *slog.Logger
	// Transport replaces the network and Roots, for tests. It may be nil.
	Transport http.RoundTripper
}

// A Provider is an OpenID provider. Its methods may be called from any goroutine.
type Provider struct {
	config    Config
	client    *http.Client
	discovery discovery
	// lastFault is what the latest valid ID token has shown to be wrong with the set-up, if anything. Check reports it.
	lastFault atomic.Pointer[error]
	// sendsAuthTime means that a valid ID token has had the claim auth_time.
	sendsAuthTime atomic.Bool
}

// New checks a Config and returns its Provider. It uses no network, so it succeeds while the provider is down.
func New(c Config) (*Provider, error) {
	switch {
	case !isHTTPS(c.Issuer) || strings.ContainsAny(c.Issuer, "?# "):
		return nil, fmt.Errorf("the issuer must be an https URL without a query, such as https://login.example/realms/staff, got %q", c.Issuer)
	case strings.Contains(c.Issuer, discoveryPath):
		return nil, fmt.Errorf("the issuer must not include %s, got %q", discoveryPath, c.Issuer)
	case c.Client == "":
		return nil, errors.New("the client id is missing")
	}
	scopes := []string{"openid", "profile", "email"}
	for scope := range strings.FieldsSeq(strings.Join(c.Scopes, " ")) {
		if !slices.Contains(scopes, scope) {
			scopes = append(scopes, scope)
		}
	}
	c.Scopes = scopes
	c.AuthTime, c.Logger = cmp.Or(c.AuthTime, AuthTimeRequired), cmp.Or(c.Logger, slog.Default())
	return &Provider{config: c, client: newClient(c)}, nil
}

// Linked reports whether the provider's accounts stand for those of a directory.
func (p *Provider) Linked() bool { return p.config.Link != nil }

func isHTTPS(text string) bool {
	u, err := url.Parse(text)
	return err == nil && u.Scheme == "https" && u.Hostname() != "" && u.User == nil
}
