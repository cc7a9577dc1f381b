package oidc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"printq/http/access/directory"
)

// errRefused means that UserInfo works, but does not accept the access token. AD FS refuses most of its own.
var errRefused = errors.New("UserInfo refuses the access token")

// A person is what the provider says about somebody who has signed in. UserInfo is asked only if the ID token lacks
// something, and only once.
type person struct {
	id claims
	// ask gets UserInfo. It is nil after that, and if the provider has no UserInfo.
	ask     func() (claims, error)
	info    claims
	infoErr error
}

// with returns the claims that include the named one, or nil if there are none. A refusal by UserInfo counts as "no such
// claim". An outage is an error, because the claim may well exist.
func (who *person) with(name string) (claims, error) {
	c := who.id
	if c.find(name) == nil && !c.omits(name) {
		who.askOnce()
		if who.infoErr != nil && !errors.Is(who.infoErr, errRefused) {
			return nil, fmt.Errorf("the ID token has no claim %q: %w", name, who.infoErr)
		}
		c = who.info
	}
	switch {
	case c.omits(name):
		return nil, fmt.Errorf("%w, because there are too many: let it send only those that are assigned to the application, "+
			"or take them from a directory with --ldap and --oidc-link", ErrGroupsOmitted)
	case c.find(name) == nil:
		return nil, nil
	}
	return c, nil
}

// optional returns the first of some claims that has text. A person can do without any, so errors do not count.
func (who *person) optional(names ...string) string {
	for _, name := range names {
		if text := cmp.Or(who.id.text(name), who.info.text(name)); text != "" {
			return text
		}
	}
	if who.askOnce() {
		return who.optional(names...)
	}
	return ""
}

// askOnce gets UserInfo, and reports whether that was still to be done.
func (who *person) askOnce() bool {
	if who.ask == nil {
		return false
	}
	who.info, who.infoErr = who.ask()
	who.ask = nil
	return true
}

// received says which claims have come, for a message about one that has not.
func (who *person) received() string {
	text := "the ID token has: " + who.id.names()
	switch {
	case who.infoErr != nil:
		text += "; " + who.infoErr.Error()
	case who.info != nil:
		text += "; UserInfo has: " + who.info.names()
	}
	return text
}

// userInfo asks for the claims of a subject (OpenID Connect Core 1.0 §5.3).
func (p *Provider) userInfo(ctx context.Context, m *metadata, subject string, tokens *oauth2.Token) (claims, error) {
	client, last := p.watch()
	ctx = oidc.ClientContext(ctx, client)
	var c claims
	info, err := m.NewProvider(ctx).UserInfo(ctx, oauth2.StaticTokenSource(tokens))
	if err == nil {
		err = info.Claims(&c)
	}
	switch {
	case errors.Is(err, directory.ErrUnavailable):
		return nil, err
	case err != nil && isRefusal(last.status, last.header):
		return nil, fmt.Errorf("%w: %v %s", errRefused, err, last.header.Get("WWW-Authenticate"))
	case err != nil:
		return nil, failure(directory.ErrMisconfigured, "UserInfo says: %v", err)
	case info.Subject != subject: // §5.3.2
		return nil, fmt.Errorf("%w: UserInfo is about another subject than the ID token", ErrInvalid)
	}
	return c, nil
}

// isRefusal reports whether a response rejects an access token (RFC 6750 §3.1). The block page of a firewall does not.
func isRefusal(status int, header http.Header) bool {
	fromProvider := header.Get("WWW-Authenticate") != "" || strings.Contains(header.Get("Content-Type"), "json")
	return status == http.StatusUnauthorized || fromProvider && (status == http.StatusBadRequest || status == http.StatusForbidden)
}
