package oidc_test

import (
	"context"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/http/access/directory"
	"printq/http/access/oidc"
	"printq/http/access/oidc/oidctest"
)

const (
	callback  = "https://127.0.0.1:8631/v1/sign-in/callback"
	discovery = "/.well-known/openid-configuration"
)

// A trial is a sign-in, with all that a test may change about it.
type trial struct {
	*oidctest.Provider
	config oidc.Config
	// response replaces parameters with which the browser comes back.
	response url.Values
	// meanwhile, unless nil, may change the request to the provider and the attempt.
	meanwhile func(request url.Values, a *oidc.Attempt)
}

func newTrial(t *testing.T) *trial {
	p := oidctest.Start(t)
	return &trial{Provider: p, config: p.Config(), response: url.Values{}}
}

func (x *trial) client(t *testing.T) *oidc.Provider {
	t.Helper()
	p, err := oidc.New(x.config)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// signIn begins at one client and finishes at another.
func (x *trial) signIn(t *testing.T) (directory.Account, error) {
	page, attempt, err := x.client(t).Begin(t.Context(), callback)
	if err != nil {
		return directory.Account{}, err
	}
	if x.meanwhile != nil {
		u, _ := url.Parse(page)
		request := u.Query()
		x.meanwhile(request, &attempt)
		page = u.Path + "?" + request.Encode()
	}
	response := x.Authorize(t, page)
	for name, values := range x.response {
		response[name] = values
	}
	return x.client(t).Finish(t.Context(), attempt, response)
}

// link links the provider to a directory that has only zoe@ward.example.
func (x *trial) link(claim string) {
	x.config.Link = &oidc.Link{Claim: claim, Find: func(_ context.Context, value string) (directory.Account, error) {
		if value != "zoe@ward.example" {
			return directory.Account{}, directory.ErrNoAccount
		}
		return directory.Account{Source: "ldap", Subject: "uuid", Groups: []string{"ward4"}}, nil
	}}
}

func TestBegin(t *testing.T) {
	x := newTrial(t)
	x.config.Scopes = []string{"groups email"}
	page, a, err := x.client(t).Begin(t.Context(), callback)
	if err != nil {
		t.Fatal(err)
	}
	u, _ := url.Parse(page)
	for name, want := range map[string]string{
		"response_type": "code", "client_id": "printq", "redirect_uri": callback, "scope": "openid profile email groups",
		"state": a.State, "nonce": a.Nonce, "code_challenge_method": "S256", "prompt": "login", "max_age": "900",
	} {
		if got := u.Query().Get(name); got != want || got == "" {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	if strings.Contains(page, a.Verifier) {
		t.Errorf("%s shows the verifier", page)
	}
}

func TestAccounts(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(x *trial)
		groups []string
	}{
		{"all in the ID token", func(x *trial) { delete(x.Handlers, "/userinfo") }, []string{"Nurses"}},
		{"all in UserInfo", func(x *trial) { x.UserInfo, x.Claims = x.Claims, map[string]any{"sub": "17"} }, []string{"Nurses"}},
		{"the name in UserInfo", func(x *trial) { x.UserInfo["name"], x.Claims["name"] = x.Claims["name"], nil }, []string{"Nurses"}},
		{"the user name in UserInfo", func(x *trial) { x.UserInfo["preferred_username"], x.Claims["preferred_username"] = "zoë", nil }, []string{"Nurses"}},
		{"no groups", func(x *trial) { delete(x.Claims, "groups") }, nil},
		{"groups are ignored", func(x *trial) { x.config.GroupsClaim = "" }, nil},
		{"one group as text", func(x *trial) { x.Claims["groups"] = "Ward 4" }, []string{"Ward 4"}},
		{"a path", func(x *trial) {
			x.config.GroupsClaim, x.Claims["realm_access"] = "realm_access.roles", map[string]any{"roles": []string{"a", "b"}}
		}, []string{"a", "b"}},
		{"a claim with dots", func(x *trial) {
			x.config.GroupsClaim, x.Claims["https://ward.example/roles"] = "https://ward.example/roles", []string{"a"}
		}, []string{"a"}},
		{"several audiences", func(x *trial) { x.Claims["aud"], x.Claims["azp"] = []string{"rota", "printq"}, "printq" }, []string{"Nurses"}},
		{"the issuer in the response", func(x *trial) { x.response.Set("iss", x.URL) }, []string{"Nurses"}},
		{"the secret in the body", func(x *trial) {
			x.Metadata["token_endpoint_auth_methods_supported"] = []string{"client_secret_post"}
			token := x.Handlers["/token"]
			x.Handlers["/token"] = func(w http.ResponseWriter, r *http.Request) { r.Header.Del("Authorization"); token(w, r) }
		}, []string{"Nurses"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			x := newTrial(t)
			c.change(x)
			want := directory.Account{Source: x.URL, Subject: "17", Login: "zoë", Name: "Zoë O'Brien", Groups: c.groups}
			if got, err := x.signIn(t); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("got %+v and %v, want %+v", got, err, want)
			}
		})
	}
}

func TestLink(t *testing.T) {
	for claim, change := range map[string]func(x *trial){
		"upn": func(x *trial) {
			x.Claims["upn"], x.Claims["groups"], x.Claims["hasgroups"] = "zoe@ward.example", nil, true
		},
		"email":                            func(x *trial) { x.UserInfo["email"], x.UserInfo["email_verified"] = "zoe@ward.example", true },
		"email that Entra ID has verified": func(x *trial) { x.Claims["email"], x.Claims["xms_edov"] = "zoe@ward.example", true },
		"email that only UserInfo calls verified": func(x *trial) {
			x.Claims["email"], x.UserInfo["email"], x.UserInfo["email_verified"] = "zoe@ward.example", "zoe@ward.example", true
		},
	} {
		x := newTrial(t)
		x.link(strings.Fields(claim)[0])
		change(x)
		if got, err := x.signIn(t); err != nil || got.Source != "ldap" || !reflect.DeepEqual(got.Groups, []string{"ward4"}) {
			t.Errorf("by %s: got %+v and %v, want the directory's account", claim, got, err)
		}
	}
}

func TestRefusals(t *testing.T) {
	unsigned := func(claims string) string {
		return base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"none"}`)) + "." + base64.RawURLEncoding.EncodeToString([]byte(claims)) + "."
	}
	answer := func(status int, body any) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { oidctest.Reply(w, status, body) }
	}
	for _, c := range []struct {
		name   string
		change func(x *trial)
		is     error
		says   string
	}{
		{"issuer of the token", func(x *trial) { x.Claims["iss"] = x.URL + "/other" }, oidc.ErrInvalid, "issued by a different provider"},
		{"issuer of the response", func(x *trial) { x.response.Set("iss", x.URL+"/other") }, oidc.ErrInvalid, "names the issuer"},
		{"no issuer in the response", func(x *trial) { x.Metadata["authorization_response_iss_parameter_supported"] = true }, oidc.ErrInvalid, `names the issuer ""`},
		{"issuer of discovery", func(x *trial) { x.Metadata["issuer"] = x.URL + "/" }, directory.ErrMisconfigured, "calls itself"},
		{"audience", func(x *trial) { x.Claims["aud"] = "rota" }, oidc.ErrInvalid, "expected audience"},
		{"authorized party", func(x *trial) { x.Claims["azp"] = "rota" }, oidc.ErrInvalid, "azp"},
		{"several audiences and no party", func(x *trial) { x.Claims["aud"] = []string{"rota", "printq"} }, oidc.ErrInvalid, "azp"},
		{"state", func(x *trial) { x.response.Set("state", "other") }, oidc.ErrInvalid, "state"},
		{"nonce", func(x *trial) { x.Claims["nonce"] = "other" }, oidc.ErrInvalid, "nonce"},
		{"no nonce", func(x *trial) { x.Claims["nonce"] = nil }, oidc.ErrInvalid, "nonce"},
		{"signature", func(x *trial) { x.Sign = oidctest.Signer(oidctest.NewKey(t)) }, oidc.ErrInvalid, "verify signature"},
		{"no signature", func(x *trial) { x.Sign = unsigned }, oidc.ErrInvalid, `algorithm "none"`},
		{"expired", func(x *trial) { x.Claims["exp"] = time.Now().Add(-time.Minute).Unix() }, oidc.ErrInvalid, "expired"},
		{"no subject", func(x *trial) { delete(x.Claims, "sub") }, oidc.ErrInvalid, "no subject"},
		{"no ID token", func(x *trial) { x.Sign = func(string) string { return "" } }, oidc.ErrInvalid, "no ID token"},
		{"code", func(x *trial) { x.response.Set("code", "made-up") }, oidc.ErrInvalid, "invalid_grant"},
		{"subject of UserInfo", func(x *trial) { x.Claims["groups"], x.UserInfo["sub"] = nil, "18" }, oidc.ErrInvalid, "another subject"},
		{"canceled", func(x *trial) { x.response.Set("error", "access_denied") }, oidc.ErrDenied, "access_denied"},
		{"certificate", func(x *trial) { x.config.Roots = x509.NewCertPool() }, directory.ErrUntrusted, "unknown authority"},
		{"secret", func(x *trial) { x.config.Secret = "stale" }, directory.ErrMisconfigured, "invalid_client"},
		{"endpoint without TLS", func(x *trial) { x.Metadata["token_endpoint"] = "http://127.0.0.1/token" }, directory.ErrMisconfigured, "must be https"},
		{"only plain PKCE", func(x *trial) { x.Metadata["code_challenge_methods_supported"] = []string{"plain"} }, directory.ErrMisconfigured, "S256"},
		{"no keys", func(x *trial) { x.Handlers["/keys"] = answer(200, nil) }, directory.ErrMisconfigured, "has no RSA"},
		{"redirect", func(x *trial) {
			x.Handlers["/moved"], x.Handlers["/token"] = x.Handlers["/token"], http.RedirectHandler("/moved", http.StatusTemporaryRedirect).ServeHTTP
		}, directory.ErrMisconfigured, "307"},
		{"large response", func(x *trial) { x.Metadata["more"] = strings.Repeat("x", 1<<20) }, directory.ErrMisconfigured, "larger than"},
		{"down", func(x *trial) { x.Close() }, directory.ErrUnreachable, "dial"},
		{"token endpoint down", func(x *trial) { x.Handlers["/token"] = answer(502, nil) }, directory.ErrUnreachable, "status 502"},
		{"UserInfo down", func(x *trial) { x.Claims["groups"], x.Handlers["/userinfo"] = nil, answer(503, nil) }, directory.ErrUnreachable, "status 503"},
		{"groups that are no names", func(x *trial) { x.Claims["groups"] = []int{4} }, directory.ErrMisconfigured, "not a list of names"},
		{"group overage", func(x *trial) {
			x.Claims["groups"], x.Claims["_claim_names"] = nil, map[string]string{"groups": "src1"}
			x.Claims["_claim_sources"] = map[string]any{"src1": map[string]string{"endpoint": x.URL + "/graph"}}
		}, oidc.ErrGroupsOmitted, "too many"},
		{"unverified address", func(x *trial) {
			x.link("email")
			x.Claims["email"], x.Claims["email_verified"], x.Claims["xms_edov"] = "zoe@ward.example", false, true
		}, oidc.ErrUnverified, "zoe@ward.example"},
		{"unverified domain", func(x *trial) {
			x.link("email")
			x.Claims["email"], x.Claims["xms_edov"] = "zoe@ward.example", false
		}, oidc.ErrUnverified, "zoe@ward.example"},
		{"no word on the address", func(x *trial) {
			x.link("email")
			x.Claims["email"] = "zoe@ward.example"
		}, directory.ErrMisconfigured, "xms_edov"},
		{"another address is verified", func(x *trial) {
			x.link("email")
			x.Claims["email"], x.UserInfo["email"], x.UserInfo["email_verified"] = "zoe@ward.example", "vic@home.example", true
		}, directory.ErrMisconfigured, "does not say whether"},
		{"group overage in UserInfo", func(x *trial) {
			x.Claims["groups"], x.UserInfo["_claim_names"] = nil, map[string]string{"groups": "src1"}
		}, oidc.ErrGroupsOmitted, "too many"},
		{"UserInfo behind a firewall's page", func(x *trial) {
			x.Claims["groups"], x.Handlers["/userinfo"] = nil, func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "blocked", http.StatusForbidden) }
		}, directory.ErrMisconfigured, "blocked"},
		{"no account was chosen", func(x *trial) { x.response.Set("error", "account_selection_required") }, oidc.ErrDenied, "account_selection"},
		{"the issuer of all tenants", func(x *trial) { x.Metadata["issuer"] = x.URL + "/{tenantid}/v2.0" }, directory.ErrMisconfigured, "your tenant's id"},
		{"no claim to link by", func(x *trial) { x.link("upn") }, directory.ErrMisconfigured, `claim "upn"`},
		{"no linked account", func(x *trial) { x.link("preferred_username") }, directory.ErrNoAccount, `"zoë"`},
		{"a provider that quotes the request", func(x *trial) {
			x.Handlers["/token"] = func(w http.ResponseWriter, r *http.Request) {
				quote := fmt.Sprint(r.FormValue("code"), " ", r.FormValue("code_verifier"), " ", oidctest.Secret)
				oidctest.Reply(w, 400, map[string]string{"error": "invalid_request", "error_description": quote})
			}
		}, directory.ErrMisconfigured, `"[redacted] [redacted] [redacted]"`},
		{"a provider that quotes the access token", func(x *trial) {
			x.Claims["groups"], x.Handlers["/userinfo"] = nil, answer(404, oidctest.AccessToken+strings.Repeat("x", 5000))
		}, directory.ErrMisconfigured, `"[redacted]x`},
	} {
		t.Run(c.name, func(t *testing.T) {
			x := newTrial(t)
			c.change(x)
			account, err := x.signIn(t)
			if !errors.Is(err, c.is) || !strings.Contains(err.Error(), c.says) || len(err.Error()) > 500 || account.Subject != "" {
				t.Errorf("got %+v and %v, want an error that is %q and says %q", account, err, c.is, c.says)
			}
		})
	}
}

// However many ask, the provider gets one request. That it is back is noticed a little later.
func TestPing(t *testing.T) {
	x := newTrial(t)
	works := x.Handlers[discovery]
	x.Handlers[discovery] = func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }
	p := x.client(t)
	if err := p.Ping(t.Context()); !errors.Is(err, directory.ErrUnreachable) {
		t.Errorf("while the provider is down: %v", err)
	}
	p.Age(-time.Hour) // however slow this machine is
	var strangers sync.WaitGroup
	for range 50 {
		strangers.Go(func() { _ = p.Ping(t.Context()) })
	}
	strangers.Wait()
	if n := x.Requests.Load(); n != 1 {
		t.Errorf("the provider got %d requests, want 1", n)
	}
	x.Handlers[discovery] = works
	p.Age(time.Hour + 5*time.Second)
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	if err := p.Ping(gone); err != nil {
		t.Errorf("when the provider is back, and the first to ask has left: %v", err)
	}
}

func TestNew(t *testing.T) {
	for _, issuer := range []string{"", "login.example", "http://login.example", "https://", "https://a:b@login.example", "https://login.example?x", "https://login.example" + discovery} {
		if _, err := oidc.New(oidc.Config{Issuer: issuer, Client: "printq"}); err == nil {
			t.Errorf("the issuer %q is accepted", issuer)
		}
	}
}
