package oidc

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"printq/http/access/directory"
)

// An Attempt is a sign-in that has begun.
type Attempt struct {
	// State comes back in the query of RedirectURL, and Nonce in the ID token. Verifier is the secret of PKCE.
	State, Nonce, Verifier string
	RedirectURL            string
	Began                  time.Time
}

// Begin returns the provider's page at which a person signs in, which asks even somebody who has a session there. The provider
// then sends the browser to redirectURL.
func (p *Provider) Begin(ctx context.Context, redirectURL string) (page string, a Attempt, err error) {
	m, err := p.ready(ctx)
	if err != nil {
		return "", a, err
	}
	a = Attempt{State: rand.Text(), Nonce: rand.Text(), Verifier: oauth2.GenerateVerifier(), RedirectURL: redirectURL, Began: time.Now()}
	options := append(p.askAgain(), oidc.Nonce(a.Nonce), oauth2.S256ChallengeOption(a.Verifier))
	return p.oauth(m, redirectURL).AuthCodeURL(a.State, options...), a, nil
}

// Finish returns who has signed in. response is the query with which the browser has come back.
func (p *Provider) Finish(ctx context.Context, a Attempt, response url.Values) (directory.Account, error) {
	m, err := p.ready(ctx)
	if err != nil {
		return directory.Account{}, err
	}
	if err := m.checkResponse(a, response); err != nil {
		return directory.Account{}, redact(err)
	}
	tokens, date, err := p.exchange(ctx, m, a, response.Get("code"))
	if err != nil {
		return directory.Account{}, err
	}
	idToken, _ := tokens.Extra("id_token").(string)
	id, err := p.verify(ctx, m, idToken, a.Nonce, date)
	if err != nil {
		return directory.Account{}, redact(err, idToken, tokens.AccessToken)
	}
	who := &person{id: id}
	if m.UserInfoURL != "" {
		who.ask = func() (claims, error) { return p.userInfo(ctx, m, id.text("sub"), tokens) }
	}
	var account directory.Account
	var noGroups error
	if err = p.checkAuthTime(id, a.Began, date); err == nil {
		account, noGroups, err = p.account(ctx, who)
	}
	err, noGroups = redact(err, idToken, tokens.AccessToken), redact(noGroups, idToken, tokens.AccessToken)
	p.report(account, noGroups, err)
	return account, err
}

// ready returns the provider's metadata, unless the settings let nobody in.
func (p *Provider) ready(ctx context.Context) (*metadata, error) {
	if err := cmp.Or(p.checkAudience(), p.checkCanAskAgain()); err != nil {
		return nil, err
	}
	return p.metadata(ctx)
}

// report tells administrators what the claims of a sign-in have shown about the set-up. The caller of Finish logs err.
func (p *Provider) report(a directory.Account, noGroups, err error) {
	switch {
	case noGroups != nil:
		p.config.Logger.Warn("the OpenID provider has sent no groups", "subject", a.Subject, "error", noGroups)
		p.lastFault.Store(&noGroups)
	case errors.Is(err, directory.ErrMisconfigured):
		p.lastFault.Store(&err)
	case err == nil:
		p.lastFault.Store(nil)
	}
}

func (p *Provider) oauth(m *metadata, redirectURL string) *oauth2.Config {
	style := oauth2.AuthStyleInHeader
	if p.config.Secret == "" || len(m.ClientAuthMethods) > 0 && !slices.Contains(m.ClientAuthMethods, "client_secret_basic") {
		style = oauth2.AuthStyleInParams
	}
	return &oauth2.Config{
		ClientID: p.config.Client, ClientSecret: p.config.Secret, Scopes: p.config.Scopes, RedirectURL: redirectURL,
		Endpoint: oauth2.Endpoint{AuthURL: m.AuthURL, TokenURL: m.TokenURL, AuthStyle: style},
	}
}

// checkResponse checks an authorization response (RFC 6749 §4.1.2, RFC 9207 §2.4).
func (m *metadata) checkResponse(a Attempt, response url.Values) error {
	switch problem := response.Get("error"); {
	case a.State == "" || response.Get("state") != a.State:
		return fmt.Errorf("%w: its state belongs to another sign-in", ErrInvalid)
	case (response.Has("iss") || m.SendsIssuer) && response.Get("iss") != m.IssuerURL:
		return fmt.Errorf("%w: it names the issuer %q instead of %q", ErrInvalid, response.Get("iss"), m.IssuerURL)
	case problem != "":
		return refusal(problem, response.Get("error_description"))
	case response.Get("code") == "":
		return fmt.Errorf("%w: it has no code", ErrInvalid)
	}
	return nil
}

// refusal returns the error for an error code of OAuth (RFC 6749 §4.1.2.1 and §5.2).
func refusal(code, description string) error {
	is := directory.ErrMisconfigured
	switch code {
	case "access_denied", "login_required", "consent_required", "interaction_required", "account_selection_required":
		is = ErrDenied
	case "server_error", "temporarily_unavailable":
		is = directory.ErrUnreachable
	case "invalid_grant": // the code was used already, has expired or belongs to another sign-in
		is = ErrInvalid
	}
	return failure(is, "the provider says %q: %q", code, description)
}

// exchange redeems a code for tokens. It also returns the time on the provider's clock, or zero if the response has none.
func (p *Provider) exchange(ctx context.Context, m *metadata, a Attempt, code string) (*oauth2.Token, time.Time, error) {
	client, last := p.watch()
	tokens, err := p.oauth(m, a.RedirectURL).Exchange(oidc.ClientContext(ctx, client), code, oauth2.VerifierOption(a.Verifier))
	if refused, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		err = refusal(cmp.Or(refused.ErrorCode, refused.Response.Status), refused.ErrorDescription)
	} else if err != nil && !errors.Is(err, directory.ErrUnavailable) {
		err = failure(directory.ErrMisconfigured, "redeem the code: %v", err)
	}
	date, _ := http.ParseTime(last.header.Get("Date"))
	return tokens, date, redact(err, p.config.Secret, a.Verifier, code)
}

// verify returns the claims of a valid ID token (OpenID Connect Core 1.0 §3.1.3.7). Its expiry is judged at date, unless that is zero.
func (p *Provider) verify(ctx context.Context, m *metadata, idToken, nonce string, date time.Time) (claims, error) {
	if idToken == "" {
		return nil, fmt.Errorf("%w: it has no ID token", ErrInvalid)
	}
	keys, err := p.keys(ctx, m)
	if err != nil {
		return nil, err
	}
	config := &oidc.Config{ClientID: p.config.Client, SupportedSigningAlgs: []string{
		oidc.RS256, oidc.RS384, oidc.RS512, oidc.PS256, oidc.PS384, oidc.PS512, oidc.ES256, oidc.ES384, oidc.ES512, oidc.EdDSA,
	}}
	config.Now = func() time.Time { return cmp.Or(date, time.Now()) }
	var id claims
	token, err := oidc.NewVerifier(p.config.Issuer, &oidc.StaticKeySet{PublicKeys: keys}, config).Verify(ctx, idToken)
	if err == nil {
		err = token.Claims(&id)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	switch party := id.text("azp"); {
	case token.Nonce != nonce:
		return nil, fmt.Errorf("%w: the ID token's nonce belongs to another sign-in", ErrInvalid)
	case party != p.config.Client && (party != "" || len(token.Audience) > 1):
		return nil, fmt.Errorf("%w: the ID token's authorized party (azp) is %q instead of %q", ErrInvalid, party, p.config.Client)
	case id.text("sub") == "":
		return nil, fmt.Errorf("%w: the ID token has no subject", ErrInvalid)
	}
	return id, nil
}
