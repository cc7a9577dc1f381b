package oidc

import (
	"context"
	"crypto"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"

	"printq/http/access/directory"
)

const (
	discoveryPath = "/.well-known/openid-configuration"
	// discoveryTimeout is short because the sign-in page waits for it.
	discoveryTimeout = 4 * time.Second
	// discoveryInterval is how long the result of discovery is reused, also if it is an error.
	discoveryInterval = 5 * time.Second
)

// metadata is what a provider says about itself (OpenID Connect Discovery 1.0 §3).
type metadata struct {
	oidc.ProviderConfig
	ClientAuthMethods []string `json:"token_endpoint_auth_methods_supported"`
	PKCEMethods       []string `json:"code_challenge_methods_supported"`
	Scopes            []string `json:"scopes_supported"`
	SendsIssuer       bool     `json:"authorization_response_iss_parameter_supported"`
}

// discovery is the latest attempt to get the metadata.
type discovery struct {
	mu       sync.Mutex // guards the fields below, and is held during an attempt
	ended    time.Time
	metadata *metadata
	err      error
}

// Ping returns nil if the provider answers. However often it is called, it asks the provider once in five seconds at most.
func (p *Provider) Ping(ctx context.Context) error {
	_, err := p.metadata(ctx)
	return err
}

// metadata returns a recent result of discover.
func (p *Provider) metadata(ctx context.Context) (*metadata, error) {
	d := &p.discovery
	d.mu.Lock()
	defer d.mu.Unlock()
	if time.Since(d.ended) >= discoveryInterval {
		// Others get the result too, so a caller that gives up must not make it an error.
		d.metadata, d.err = p.discover(context.WithoutCancel(ctx))
		d.ended = time.Now()
	}
	return d.metadata, d.err
}

func (p *Provider) discover(ctx context.Context) (*metadata, error) {
	ctx, cancel := context.WithTimeout(ctx, discoveryTimeout)
	defer cancel()
	m := new(metadata)
	err := get(ctx, p.client, strings.TrimSuffix(p.config.Issuer, "/")+discoveryPath, m)
	if err == nil {
		err = m.check(p.config.Issuer)
	}
	if err != nil {
		return nil, redact(err)
	}
	return m, nil
}

func (m *metadata) check(issuer string) error {
	if strings.Contains(m.IssuerURL, "{tenantid}") { // Entra ID's common and organizations
		return failure(directory.ErrMisconfigured, "%q stands for all organizations: set --oidc-issuer to %s, with your tenant's id", issuer, m.IssuerURL)
	}
	if m.IssuerURL != issuer {
		return failure(directory.ErrMisconfigured, "the provider calls itself %q, but --oidc-issuer is %q: they must be equal", m.IssuerURL, issuer)
	}
	endpoints := []string{m.AuthURL, m.TokenURL, m.JWKSURL}
	if m.UserInfoURL != "" {
		endpoints = append(endpoints, m.UserInfoURL)
	}
	for _, endpoint := range endpoints {
		if !isHTTPS(endpoint) {
			return failure(directory.ErrMisconfigured, "the provider's endpoints must be https URLs, got %q", endpoint)
		}
	}
	if len(m.PKCEMethods) > 0 && !slices.Contains(m.PKCEMethods, "S256") {
		return failure(directory.ErrMisconfigured, "the provider must support PKCE with S256, but offers only %q", m.PKCEMethods)
	}
	return nil
}

// keys returns the provider's public keys for signatures. They are read for each sign-in, so a new key counts at once, and a
// withdrawn one no longer does.
func (p *Provider) keys(ctx context.Context, m *metadata) ([]crypto.PublicKey, error) {
	var set struct{ Keys []json.RawMessage }
	if err := get(ctx, p.client, m.JWKSURL, &set); err != nil {
		return nil, err
	}
	var keys []crypto.PublicKey
	for _, text := range set.Keys {
		var key jose.JSONWebKey
		if key.UnmarshalJSON(text) == nil && key.IsPublic() && key.Use != "enc" { // RFC 7517 §5: ignore unknown kinds
			keys = append(keys, key.Key)
		}
	}
	if len(keys) == 0 {
		return nil, failure(directory.ErrMisconfigured, "%q has no RSA, ECDSA or Ed25519 key for signatures", m.JWKSURL)
	}
	return keys, nil
}
