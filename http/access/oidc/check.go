package oidc

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/oauth2"

	"printq/http/access/directory"
)

// Check tests the set-up step by step, for an administrator. It cannot test whether redirectURL is registered.
func (p *Provider) Check(ctx context.Context, redirectURL string) []directory.Step {
	return slices.Concat(p.checkEndpoints(ctx, redirectURL), p.checkClaims(), p.checkLink(ctx))
}

// checkLink looks up a made-up value. The directory says that no account has it only if it can search by the link's attribute.
func (p *Provider) checkLink(ctx context.Context) []directory.Step {
	if !p.Linked() {
		return nil
	}
	step := directory.Step{What: "OpenID link", Found: "people sign in as their account in the directory, with its groups"}
	if _, err := p.config.Link.find(ctx, rand.Text()); errors.Is(err, directory.ErrUnavailable) {
		step.Err = err
	}
	return []directory.Step{step}
}

// checkEndpoints tests what can be asked of the provider without a person.
func (p *Provider) checkEndpoints(ctx context.Context, redirectURL string) []directory.Step {
	m, err := p.discover(ctx)
	steps := []directory.Step{{What: "OpenID discovery", Found: p.config.Issuer, Err: err}}
	if err != nil {
		return steps
	}
	keys, err := p.keys(ctx, m)
	pkce := "S256"
	if len(m.PKCEMethods) == 0 {
		pkce = "the provider does not announce it; printq uses S256 anyway"
	}
	return append(steps,
		directory.Step{What: "OpenID signing keys", Found: fmt.Sprintf("%d at %s", len(keys), m.JWKSURL), Err: redact(err)},
		directory.Step{What: "OpenID PKCE", Found: pkce},
		directory.Step{What: "OpenID client", Found: "the provider does not reject " + p.config.Client, Err: p.checkClient(ctx, m, redirectURL)},
		p.checkScopes(m), p.checkUserInfo(ctx, m),
	)
}

// checkScopes only warns, because a provider need not announce all of its scopes (OpenID Connect Discovery 1.0 §3).
func (p *Provider) checkScopes(m *metadata) directory.Step {
	step := directory.Step{What: "OpenID scopes", Found: strings.Join(p.config.Scopes, " ")}
	unknown := slices.DeleteFunc(slices.Clone(p.config.Scopes), func(scope string) bool { return slices.Contains(m.Scopes, scope) })
	if len(m.Scopes) > 0 && len(unknown) > 0 {
		step.Found, step.Warning = fmt.Sprintf("the provider does not announce %q, and may refuse each sign-in: check --oidc-scope", unknown), true
	}
	return step
}

// checkUserInfo asks UserInfo without a token, which it should refuse. It only warns, because an ID token may have all claims.
func (p *Provider) checkUserInfo(ctx context.Context, m *metadata) directory.Step {
	step := directory.Step{What: "OpenID UserInfo", Found: m.UserInfoURL + " answers"}
	if m.UserInfoURL == "" {
		step.Found = "the provider has none, so the ID token must have all claims"
		return step
	}
	client, last := p.watch()
	err := get(ctx, client, m.UserInfoURL, new(any))
	if err == nil || isRefusal(last.status, last.header) {
		return step
	}
	if last.status != 0 && last.status != http.StatusOK {
		err = fmt.Errorf("%s answers with status %d", m.UserInfoURL, last.status)
	}
	step.Found, step.Warning = fmt.Sprintf("%v: until this member can reach it, nobody can sign in whose ID token lacks a claim "+
		"that is needed, such as the groups", redact(err)), true
	return step
}

// checkClaims tests the settings about claims. Only a sign-in shows which ones the provider sends.
func (p *Provider) checkClaims() []directory.Step {
	var required []string
	for _, name := range slices.Sorted(maps.Keys(p.config.Require)) {
		required = append(required, fmt.Sprintf("%s=%s", name, strings.Join(p.config.Require[name], " or ")))
	}
	accounts := directory.Step{What: "OpenID accounts", Found: "all that the provider has", Err: p.checkAudience()}
	if len(required) > 0 {
		accounts.Found = "those with " + strings.Join(required, ", and ")
	}
	authTime := directory.Step{What: "OpenID auth_time", Found: "required in the ID token", Err: p.checkCanAskAgain()}
	if p.config.AuthTime != AuthTimeRequired {
		authTime.Warning = true
		authTime.Found = string(p.config.AuthTime) + ", so the next user of a shared computer may get in as the last one"
	}
	steps := []directory.Step{accounts, authTime}
	if link := p.config.Link; link != nil && p.isEntra() && slices.Contains([]string{"preferred_username", "upn", "email"}, link.Claim) {
		steps = append(steps, directory.Step{What: "OpenID link claim", Warning: true, Found: "at Entra ID, " + link.Claim +
			" can pass to another person, who then gets the account: with Active Directory, set --oidc-link onprem_sid=objectSid"})
	}
	if fault := p.lastFault.Load(); fault != nil {
		steps = append(steps, directory.Step{What: "OpenID last sign-in", Found: (*fault).Error(), Warning: true})
	}
	return steps
}

// checkClient redeems a made-up code. A provider that accepts the client's id and secret objects only to the code.
func (p *Provider) checkClient(ctx context.Context, m *metadata, redirectURL string) error {
	a := Attempt{Verifier: oauth2.GenerateVerifier(), RedirectURL: redirectURL}
	_, _, err := p.exchange(ctx, m, a, rand.Text())
	switch {
	case errors.Is(err, ErrInvalid):
		return nil
	case errors.Is(err, directory.ErrMisconfigured):
		return fmt.Errorf("%w: check --oidc-client and --oidc-secret-file", err)
	}
	return err
}
