package oidc

import (
	"net/url"
	"slices"
	"strings"

	"printq/http/access/directory"
)

func (p *Provider) host() string {
	u, _ := url.Parse(p.config.Issuer) // New has parsed it
	return strings.ToLower(u.Hostname())
}

func (p *Provider) isGoogle() bool { return p.host() == "accounts.google.com" }

func (p *Provider) isEntra() bool {
	return slices.Contains([]string{"login.microsoftonline.com", "login.microsoftonline.us", "sts.windows.net"}, p.host())
}

// checkAudience fails if anybody in the world could sign in. Google has one issuer for all of its accounts.
func (p *Provider) checkAudience() error {
	narrows := func(claim string) bool { return len(p.config.Require[claim]) > 0 }
	if p.isGoogle() && !slices.ContainsFunc([]string{"hd", "email", "sub"}, narrows) {
		return failure(directory.ErrMisconfigured, "any Google account could sign in, so none may: "+
			"name your Google Workspace domain with --oidc-require hd=DOMAIN, or each person with --oidc-require email=ADDRESS")
	}
	return nil
}

// checkCanAskAgain fails if auth_time is required at Google, which cannot be made to authenticate a person again.
func (p *Provider) checkCanAskAgain() error {
	if p.isGoogle() && p.config.AuthTime == AuthTimeRequired {
		return failure(directory.ErrMisconfigured, "Google cannot be made to ask for the password again, so the next user of a shared "+
			"computer can sign in as the last one: accept that with --oidc-auth-time optional, or use another provider")
	}
	return nil
}
