// Package oidctest has a small OpenID provider for tests, which misbehaves on request, or acts as a [Product] does.
package oidctest

import (
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"github.com/go-jose/go-jose/v4"
	"golang.org/x/oauth2"

	"printq/http/access/oidc"
)

// Secret is the secret of the one client, and AccessToken what it gets for UserInfo.
const (
	Secret      = "secret+of/printq"
	AccessToken = "access-token-of-zoe"
)

// A Provider serves TLS on loopback. Tests may change its fields between requests.
type Provider struct {
	*httptest.Server
	// Metadata is the discovery document.
	Metadata map[string]any
	// Claims are added to those that every ID token has, or replace them. nil removes one.
	Claims   map[string]any
	UserInfo map[string]any
	// Sign makes an ID token of claims.
	Sign func(claims string) string
	// Handlers are the endpoints by their paths.
	Handlers map[string]http.HandlerFunc
	// Skew is how far the provider's clock is ahead.
	Skew time.Duration
	// SessionAge is how long ago the person authenticated. It shows in auth_time unless the request asks for a new authentication.
	SessionAge time.Duration
	// Hosts are the names under which a product can be reached.
	Hosts []string
	// Requests counts all requests.
	Requests atomic.Int64

	product Product
	codes   sync.Map // the query of each authorization request whose code was not redeemed, by the code
}

// Start starts a provider at which Zoë, a nurse, signs in.
func Start(t testing.TB) *Provider {
	key := NewKey(t)
	p := &Provider{
		Claims:   map[string]any{"sub": "17", "name": "Zoë O'Brien", "preferred_username": "zoë", "groups": []string{"Nurses"}},
		UserInfo: map[string]any{"sub": "17"},
		Sign:     Signer(key),
	}
	p.Handlers = map[string]http.HandlerFunc{
		"/.well-known/openid-configuration": func(w http.ResponseWriter, _ *http.Request) { Reply(w, http.StatusOK, p.Metadata) },
		"/keys": func(w http.ResponseWriter, _ *http.Request) {
			Reply(w, http.StatusOK, map[string]any{"keys": []any{map[string]string{"kty": "future"}, jose.JSONWebKey{Key: key.Public()}}})
		},
		"/token":    p.token,
		"/userinfo": func(w http.ResponseWriter, _ *http.Request) { Reply(w, http.StatusOK, p.UserInfo) },
	}
	p.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.Requests.Add(1)
		if h := p.Handlers[r.URL.Path]; h != nil {
			h(w, r)
		} else {
			http.NotFound(w, r)
		}
	}))
	p.Server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	p.StartTLS()
	t.Cleanup(p.Close)
	p.Metadata = map[string]any{
		"issuer": p.URL, "authorization_endpoint": p.URL + "/login", "token_endpoint": p.URL + "/token",
		"jwks_uri": p.URL + "/keys", "userinfo_endpoint": p.URL + "/userinfo", "code_challenge_methods_supported": []string{"S256"},
	}
	return p
}

// NewKey returns a key for Signer.
func NewKey(t testing.TB) crypto.Signer {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// Signer returns a value for Provider.Sign.
func Signer(key crypto.Signer) func(claims string) string {
	return func(claims string) string { return oidctest.SignIDToken(key, "", string(jose.ES256), claims) }
}

// Config returns the settings with which a client can use the provider.
func (p *Provider) Config() oidc.Config {
	roots := x509.NewCertPool()
	roots.AddCert(p.Certificate())
	c := oidc.Config{Issuer: p.issuer(), Client: "printq", Secret: Secret, Roots: roots, GroupsClaim: "groups", Logger: slog.New(slog.DiscardHandler)}
	if p.product.issuer != "" {
		c.Transport = p
	}
	return c
}

func (p *Provider) issuer() string { return cmp.Or(p.product.issuer, p.URL) }

// RoundTrip answers a request to one of Hosts without any network, so that a test never dials the real product.
func (p *Provider) RoundTrip(r *http.Request) (*http.Response, error) {
	if !slices.Contains(p.Hosts, r.URL.Host) {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: errors.New("no route to host")}
	}
	w := httptest.NewRecorder()
	p.Server.Config.Handler.ServeHTTP(w, r.Clone(r.Context()))
	return w.Result(), nil
}

// Authorize stands for a person who signs in at a page of the provider. It returns the query with which her browser goes back.
func (p *Provider) Authorize(t testing.TB, page string) url.Values {
	t.Helper()
	u, err := url.Parse(page)
	if err != nil || u.Path != "/login" {
		t.Fatalf("the browser was sent to %q", page)
	}
	code := rand.Text()
	p.codes.Store(code, u.Query())
	return url.Values{"code": {code}, "state": {u.Query().Get("state")}}
}

func (p *Provider) token(w http.ResponseWriter, r *http.Request) {
	_, secret, _ := r.BasicAuth()
	if secret != url.QueryEscape(Secret) && r.PostFormValue("client_secret") != Secret {
		Reply(w, http.StatusUnauthorized, map[string]string{"error": "invalid_client"})
		return
	}
	stored, _ := p.codes.LoadAndDelete(r.PostFormValue("code"))
	asked, _ := stored.(url.Values)
	if asked.Get("code_challenge") != oauth2.S256ChallengeFromVerifier(r.PostFormValue("code_verifier")) || asked.Get("redirect_uri") != r.PostFormValue("redirect_uri") {
		Reply(w, http.StatusBadRequest, map[string]string{"error": "invalid_grant"})
		return
	}
	now := time.Now().Add(p.Skew)
	claims := map[string]any{"iss": p.issuer(), "aud": "printq", "iat": now.Unix(), "exp": now.Add(time.Hour).Unix(), "nonce": asked.Get("nonce")}
	if asked.Get("prompt") == "login" {
		claims["auth_time"] = now.Unix()
	} else {
		claims["auth_time"] = now.Add(-p.SessionAge).Unix()
	}
	if p.product.issue != nil {
		p.product.issue(claims, asked)
	}
	maps.Copy(claims, p.Claims)
	maps.DeleteFunc(claims, func(_ string, value any) bool { return value == nil })
	w.Header().Set("Date", now.UTC().Format(http.TimeFormat))
	text, _ := json.Marshal(claims) // tests put only JSON's types into it
	Reply(w, http.StatusOK, map[string]string{"access_token": AccessToken, "token_type": "Bearer", "id_token": p.Sign(string(text))})
}

// Reply answers a request with JSON.
func Reply(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body)
}
