package host

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/config"
	"printq/http/access"
	"printq/http/access/directory"
	"printq/http/access/oidc"
	"printq/http/access/oidc/oidctest"
)

// A domain is an Active Directory that has only Zoë.
type domain struct{ directory.Directory }

func (domain) FindBy(_ context.Context, attribute, value string) (directory.Account, error) {
	if value != map[string]string{"objectSid": oidctest.SID, "userPrincipalName": oidctest.UPN}[attribute] {
		return directory.Account{}, directory.ErrNoAccount
	}
	return directory.Account{Source: directory.LDAP, Subject: "17", Groups: []string{"ward4-nurses"}}, nil
}

// With the manual's settings for a provider, a nurse signs in and is in the group of the manual's grant.
func TestManualOnProviders(t *testing.T) {
	page, err := os.ReadFile(filepath.FromSlash("../../../../../docs/operating/sign-in.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		heading  string
		product  oidctest.Product
		examples int      // how many of the section's examples are used
		add      []string // the claims that it says to add
		linked   bool
	}{
		{"Keycloak", oidctest.Keycloak, 1, []string{"groups"}, false},
		{"Entra ID", oidctest.EntraID, 1, []string{"auth_time", "groups"}, false},
		{"Entra ID", oidctest.EntraID, 2, []string{"auth_time", "onprem_sid"}, true},
		{"AD FS", oidctest.ADFS, 1, nil, true},
		{"Google", oidctest.Google, 1, nil, false},
	} {
		t.Run(c.heading, func(t *testing.T) {
			_, section, _ := strings.Cut(string(page), "\n### "+c.heading+"\n")
			section, _, _ = strings.Cut(section, "\n##")
			fake := oidctest.StartAs(t, c.product)
			for _, claim := range c.add {
				if !strings.Contains(section, claim) {
					t.Errorf("the manual does not name the claim %s", claim)
				}
				fake.AddClaim(claim)
			}
			settings := ""
			for _, example := range regexp.MustCompile("(?s)```toml\n(.*?)```").FindAllStringSubmatch(section, c.examples) {
				settings += example[1]
			}
			p := providerWith(t, settings, fake)

			const callback = "https://print.example:8631/v1/sign-in/callback"
			login, attempt, err := p.Begin(t.Context(), callback)
			if err != nil {
				t.Fatal(err)
			}
			got, err := p.Finish(t.Context(), attempt, fake.Authorize(t, login))
			source, group := fake.Config().Issuer, access.GroupName(regexp.MustCompile(`grant --group (\S+)`).FindStringSubmatch(section)[1])
			if c.linked {
				source, group = directory.LDAP, "ward4-nurses"
			}
			if err != nil || got.Source != source || got.Subject != "17" || !slices.Contains(append(got.Groups, "everyone"), group) {
				t.Errorf("got %+v and %v, want the account 17 of %s in the group %s", got, err, source, group)
			}
			for _, step := range p.Check(t.Context(), callback) {
				if step.Err != nil || step.Warning != (c.heading == "Google" && step.What == "OpenID auth_time") {
					t.Errorf("the check says %+v", step)
				}
			}
		})
	}
}

// providerWith returns the provider of a configuration file. It reaches only fake, whatever the issuer is.
func providerWith(t *testing.T, settings string, fake *oidctest.Provider) *oidc.Provider {
	t.Helper()
	t.Chdir(t.TempDir())
	writeFile(t, "secret", oidctest.Secret)
	writeFile(t, "printq.toml", "data = 'd'\nid = 1\noidc-client = 'printq'\noidc-secret-file = 'secret'\n"+settings)
	file, err := config.Read("printq.toml")
	if err != nil {
		t.Fatal(err)
	}
	flags, err := serveSettings(file, cli.NoEnvironment)
	if err != nil {
		t.Fatal(err)
	}
	c, err := flags.OIDC.Config(domain{})
	if err != nil {
		t.Fatal(err)
	}
	c.Transport = fake
	p, err := oidc.New(c)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
