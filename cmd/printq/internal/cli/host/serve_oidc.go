package host

import (
	"github.com/spf13/pflag"

	"printq/cmd/printq/internal/member"
)

func (f *serveFlags) registerOIDC(p *pflag.FlagSet) {
	c := &f.OIDC
	p.StringVar(&c.Issuer, "oidc-issuer", "", "let people sign in to the console at the OpenID provider with the issuer `URL`, such as https://login.example/realms/staff")
	p.StringVar(&c.Client, "oidc-client", "", "the client `ID` under which printq is registered at the provider")
	p.StringVar(&c.SecretFile, "oidc-secret-file", "", "read the client secret from `FILE` (default none, for a public client)")
	p.StringVar(&c.CAFile, "oidc-ca", "", "trust only the certificate authorities in `FILE` for the provider, PEM or DER (default those of the system)")
	p.StringVar(&c.Origin, "oidc-origin", "", "have the provider redirect browsers to `URL`/v1/sign-in/callback, where URL is the members' shared address, such as https://print.example:8631 (default where each sign-in began)")
	p.StringVar(&c.Name, "oidc-name", "", "label the provider's button \"Sign in with `NAME`\" (default your work account)")
	p.StringSliceVar(&c.Scopes, "oidc-scope", nil, "request `SCOPE`, such as groups, beside openid, profile and email; repeatable")
	p.StringVar(&c.Groups, "oidc-groups", member.GroupsClaim, "take people's groups from `CLAIM` in the ID token or UserInfo; dots lead into objects, and an empty name means no groups")
	p.StringVar(&c.Link, "oidc-link", "", "sign people in as their account in --ldap, found by `CLAIM=ATTRIBUTE`, such as onprem_sid=objectSid; people must not be able to change either")
	p.StringArrayVar(&c.Require, "oidc-require", nil, "admit only accounts with `CLAIM=VALUE`, such as hd=example.org, which Google needs; repeatable, and values of the same claim are alternatives")
	p.StringVar(&c.AuthTime, "oidc-auth-time", "", "whether the provider must prove with auth_time that it has just authenticated the person: `RULE` is required, optional (the claim may be missing) or ignored; only required protects shared computers (default required)")
}
