package host

import (
	"github.com/spf13/pflag"

	"printq/http/access/oidc"
)

func (f *serveFlags) registerOIDC(p *pflag.FlagSet) {
	c := &f.OIDC
	p.StringVar(&c.Issuer, "oidc-issuer", "", "enable console sign-in through the OpenID Connect provider with this issuer `URL`, such as https://login.example/realms/staff")
	p.StringVar(&c.Client, "oidc-client", "", "the client `ID` under which printq is registered at the provider")
	p.StringVar(&c.SecretFile, "oidc-secret-file", "", "read the client secret from `FILE` (default none, for a public client)")
	p.StringVar(&c.CAFile, "oidc-ca", "", "verify the provider with only the CA certificates in `FILE`, PEM or DER (default the system's certificates)")
	p.StringVar(&c.Origin, "oidc-origin", "", "use `URL`/v1/sign-in/callback as the redirect URI, where URL is the members' shared address, such as https://print.example:8631 (default the address where the sign-in started)")
	p.StringVar(&c.Name, "oidc-name", "", "label the provider's button \"Sign in with `NAME`\" (default your work account)")
	p.StringSliceVar(&c.Scopes, "oidc-scope", nil, "request `SCOPE`, such as groups, in addition to openid, profile and email; repeatable")
	p.StringVar(&c.Groups, "oidc-groups", oidc.DefaultGroups, "read groups from `CLAIM` in the ID token or UserInfo; use dots for nested claims, or an empty name for no groups")
	p.StringVar(&c.Link, "oidc-link", "", "link each sign-in to an --ldap account by matching `CLAIM=ATTRIBUTE`, such as onprem_sid=objectSid; users must not be able to change either value")
	p.StringArrayVar(&c.Require, "oidc-require", nil, "allow only accounts with `CLAIM=VALUE`, such as hd=example.org (required for Google); repeatable; if you repeat a claim, any of its values matches")
	p.StringVar(&c.AuthTime, "oidc-auth-time", "", "`RULE` for the auth_time claim, which proves that the user has just authenticated: required, optional (the claim may be missing) or ignored; only required protects shared computers (default required)")
}
