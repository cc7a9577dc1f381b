package oidctest

import (
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"testing"
)

// A Product is how a real provider behaves according to the cited sources, before an administrator has changed anything. None of
// this was recorded from a running server.
type Product struct {
	issuer, userInfoURL string
	// setUp describes Zoë, and changes the endpoints.
	setUp func(p *Provider)
	// optional has the claims that an administrator can add. nil stands for the value that other providers send by default.
	optional map[string]any
	// issue changes the claims that every ID token has. asked is the authorization request. It may be nil.
	issue func(claims map[string]any, asked url.Values)
}

// Zoë's account in Active Directory.
const (
	SID = "S-1-5-21-1004336348-1177238915-682003330-1105"
	UPN = "zoe@example.org"
)

// StartAs starts a provider that acts as a product. Clients reach it only with the Transport of [Provider.Config].
func StartAs(t testing.TB, product Product) *Provider {
	p := Start(t)
	issuer, _ := url.Parse(product.issuer) // both are constants
	userInfo, _ := url.Parse(product.userInfoURL)
	p.product, p.Hosts = product, []string{issuer.Host, userInfo.Host}
	origin := "https://" + issuer.Host
	p.Metadata = map[string]any{
		"issuer": product.issuer, "authorization_endpoint": origin + "/login", "token_endpoint": origin + "/token",
		"jwks_uri": origin + "/keys", "userinfo_endpoint": product.userInfoURL,
	}
	const discovery = "/.well-known/openid-configuration"
	p.Handlers[issuer.Path+discovery], p.Handlers[userInfo.Path] = p.Handlers[discovery], p.Handlers["/userinfo"]
	product.setUp(p)
	return p
}

// AddClaim does what an administrator does at the product to get a further claim into the ID token.
func (p *Provider) AddClaim(name string) {
	value, ok := p.product.optional[name]
	switch {
	case !ok:
		panic("oidctest: the product cannot send the claim " + name)
	case value == nil:
		delete(p.Claims, name)
	default:
		p.Claims[name] = value
	}
}

// Keycloak follows github.com/keycloak/keycloak, OIDCLoginProtocolFactory.java. The default client scopes give the names, the
// address with email_verified, and auth_time. They have no mapper for groups, and put realm_access.roles only into the access token.
// The mapper for groups sends full paths by default (GroupMembershipMapper.java).
var Keycloak = Product{
	issuer: "https://login.example.org/realms/staff", userInfoURL: "https://login.example.org/realms/staff/protocol/openid-connect/userinfo",
	setUp: func(p *Provider) {
		p.Claims = map[string]any{"sub": "17", "name": "Zoë O'Brien", "preferred_username": "zoe", "email": UPN, "email_verified": true}
		p.UserInfo = maps.Clone(p.Claims)
	},
	optional: map[string]any{"groups": []string{"/ward4-nurses"}},
}

// EntraID follows github.com/MicrosoftDocs/entra-docs, docs/identity-platform:
//   - A v2.0 ID token has no groups, upn, auth_time or email_verified by default (id-token-claims-reference.md).
//   - Optional claims add some (optional-claims-reference.md). Groups are object ids (optional-claims.md).
//   - UserInfo is on another host, and cannot be made to send more than the names and the address (userinfo.md).
//
// Its times follow reports by users. iat is five minutes early, auth_time is not, and max_age cuts exp short
// (github.com/keycloak/keycloak/issues/46078, github.com/AzureAD/microsoft-authentication-library-for-python/issues/444).
var EntraID = Product{
	issuer: "https://login.microsoftonline.com/TENANT-ID/v2.0", userInfoURL: "https://graph.microsoft.com/oidc/userinfo",
	setUp: func(p *Provider) {
		p.Claims = map[string]any{"sub": "17", "name": "Zoë O'Brien", "preferred_username": UPN, "email": UPN, "auth_time": nil}
		p.UserInfo = map[string]any{"sub": "17", "name": "Zoë O'Brien", "email": UPN}
	},
	optional: map[string]any{"auth_time": nil, "onprem_sid": SID, "acct": 0, "groups": []string{"5f1c8f0e-7a43-4b9d-9c52-0d6e3a1b7c24"}},
	issue: func(claims map[string]any, asked url.Values) {
		claims["iat"] = claims["iat"].(int64) - 300
		claims["nbf"] = claims["iat"]
		if maxAge, err := strconv.ParseInt(asked.Get("max_age"), 10, 64); err == nil {
			claims["exp"] = claims["auth_time"].(int64) + maxAge - 1 // redeeming the code takes a moment
		}
	},
}

// ADFS follows github.com/MicrosoftDocs/windowsserverdocs, identity/ad-fs/development:
//   - The ID token has auth_time, upn and unique_name, but no name (the discovery document in
//     ad-fs-logout-openid-connect.md).
//   - It follows prompt=login (../operations/AD-FS-Prompt-Login.md).
//   - Further claims, such as groups, need response_mode=form_post (ad-fs-openid-connect-oauth-concepts.md).
//
// UserInfo refuses the access token of a web application (github.com/DuendeArchive/IdentityServer4/issues/812).
var ADFS = Product{
	issuer: "https://fs.example.org/adfs", userInfoURL: "https://fs.example.org/adfs/userinfo",
	setUp: func(p *Provider) {
		p.Claims = map[string]any{"sub": "17", "upn": UPN, "unique_name": `EXAMPLE\zoe`}
		p.Metadata["scopes_supported"] = []string{"allatclaims", "email", "profile", "openid"}
		p.Handlers["/adfs/userinfo"] = func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("WWW-Authenticate", `Bearer error="invalid_token", error_description="MSIS9921"`)
			w.WriteHeader(http.StatusUnauthorized)
		}
	},
}

// Google follows developers.google.com/identity:
//   - All accounts have one issuer, which tokens may name without its scheme. Only an organization's have hd (openid-connect/reference).
//   - It cannot be asked to authenticate again, and sends auth_time only to verified applications that ask for it (siwg/security-bundle).
var Google = Product{
	issuer: "https://accounts.google.com", userInfoURL: "https://openidconnect.googleapis.com/v1/userinfo",
	setUp: func(p *Provider) {
		p.Claims = map[string]any{
			"iss": "accounts.google.com", "sub": "17", "name": "Zoë O'Brien", "email": UPN, "email_verified": true, "hd": "example.org",
			"auth_time": nil,
		}
	},
}
