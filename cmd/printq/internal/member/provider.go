package member

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"net/url"
	"os"
	"reflect"
	"slices"
	"strings"

	"printq/http"
	"printq/http/access/directory"
	"printq/http/access/ldap"
	"printq/http/access/oidc"
	"printq/internal/texts"
)

// GroupsClaim is the default of --oidc-groups.
const GroupsClaim = "groups"

// OIDC says how printq is registered at an OpenID provider. See oidc.Config and http.OpenID.
type OIDC struct {
	Issuer, Client     string
	SecretFile, CAFile string
	Origin, Name       string
	Scopes             []string
	// Groups is the claim with a person's groups.
	Groups string
	// Link is CLAIM=ATTRIBUTE. Empty: the provider's accounts are not those of the directory.
	Link string
	// Require has CLAIM=VALUE for each value that admits an account.
	Require []string
	// AuthTime is an oidc.AuthTime. Empty: required.
	AuthTime string
}

// newOpenID returns how browsers sign in at a provider, or nil if none is set up. It does not connect, so a member starts while
// the provider is down. people is the LDAP directory for --oidc-link, or nil if there is none.
func (c *Config) newOpenID(people directory.Directory, logger *slog.Logger) (*http.OpenID, error) {
	o := c.OIDC
	switch {
	case reflect.DeepEqual(o, OIDC{Groups: o.Groups}) && (o.Groups == "" || o.Groups == GroupsClaim):
		return nil, nil
	case o.Issuer == "":
		return nil, errors.New("--oidc-issuer is missing: name the OpenID provider that the other --oidc settings are for")
	case o.Client == "":
		return nil, errors.New("--oidc-client is missing: give the client id under which printq is registered at the provider")
	}
	config, err := o.Config(people)
	if err != nil {
		return nil, err
	}
	config.Logger, config.Certificates = logger, c.certificates
	openID := &http.OpenID{Name: o.Name}
	if openID.Origin, err = c.ownOrigin(o.Origin); err != nil {
		return nil, fmt.Errorf("--oidc-origin: %w", err)
	}
	if openID.Provider, err = oidc.New(config); err != nil {
		return nil, fmt.Errorf("--oidc-issuer: %w", err)
	}
	return openID, nil
}

// Config reads the files that the settings name, and returns the provider's configuration. people may be nil.
func (o OIDC) Config(people directory.Directory) (c oidc.Config, err error) {
	c = oidc.Config{Issuer: o.Issuer, Client: o.Client, Scopes: o.Scopes, GroupsClaim: o.Groups, AuthTime: oidc.AuthTime(o.AuthTime)}
	if c.Secret, err = readClientSecret(o.SecretFile); err != nil {
		return c, fmt.Errorf("--oidc-secret-file: %w", err)
	}
	if c.Roots, err = directory.ReadRoots(o.CAFile); err != nil {
		return c, fmt.Errorf("--oidc-ca: %w", err)
	}
	if c.Link, err = parseLink(o.Link, people); err != nil {
		return c, fmt.Errorf("--oidc-link: %w", err)
	}
	if c.Require, err = parseRequirements(o.Require); err != nil {
		return c, fmt.Errorf("--oidc-require: %w", err)
	}
	if !slices.Contains([]oidc.AuthTime{"", oidc.AuthTimeRequired, oidc.AuthTimeOptional, oidc.AuthTimeIgnored}, c.AuthTime) {
		return c, fmt.Errorf("--oidc-auth-time must be required, optional or ignored, got %q", o.AuthTime)
	}
	return c, nil
}

func parseRequirements(texts []string) (map[string][]string, error) {
	values := map[string][]string{}
	for _, text := range texts {
		claim, value, ok := cutClaim(text)
		if !ok {
			return nil, fmt.Errorf("want CLAIM=VALUE, such as hd=example.org, got %q", text)
		}
		values[claim] = append(values[claim], value)
	}
	return values, nil
}

// cutClaim splits CLAIM=REST, and reports whether it has both parts.
func cutClaim(text string) (claim, rest string, ok bool) {
	claim, rest, _ = strings.Cut(text, "=")
	claim, rest = strings.TrimSpace(claim), strings.TrimSpace(rest)
	return claim, rest, claim != "" && rest != ""
}

func readClientSecret(path string) (string, error) {
	if path == "" {
		return "", nil
	}
	saved, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	secret := texts.Word(saved)
	if secret == "" || strings.ContainsFunc(secret, func(c rune) bool { return c < ' ' || c > '~' }) { // RFC 6749 §A.2
		return "", fmt.Errorf("%s must hold the client secret alone, as one line of ASCII", path)
	}
	return secret, nil
}

func parseLink(text string, people directory.Directory) (*oidc.Link, error) {
	if text == "" {
		return nil, nil
	}
	claim, attribute, ok := cutClaim(text)
	if !ok {
		return nil, fmt.Errorf("want CLAIM=ATTRIBUTE, such as onprem_sid=objectSid, got %q", text)
	}
	if people == nil {
		return nil, errors.New("there is no directory to link to: set --ldap, --ldap-user and --ldap-password-file")
	}
	find := func(ctx context.Context, value string) (directory.Account, error) {
		return people.FindBy(ctx, attribute, value)
	}
	return &oidc.Link{Claim: claim, Find: find}, ldap.CheckAttribute(attribute)
}

// ownOrigin checks that browsers can use this member under an origin, and returns that as they write it.
func (c *Config) ownOrigin(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	origin, err := http.ParseOrigin(text)
	if err != nil {
		return "", fmt.Errorf("want https://HOST or https://HOST:PORT, without a path, got %q", text)
	}
	u, _ := url.Parse(origin) // ParseOrigin has parsed it
	host := u.Hostname()
	_, notAddress := netip.ParseAddr(host)
	isOwn := func(name string) bool { return name == "*" || canonicalName(name) == canonicalName(host) }
	switch {
	case http.IsLoopback(host):
	case u.Scheme != "https" && !c.Insecure:
		return "", fmt.Errorf("browsers on other machines must use https, got %q", text)
	case notAddress != nil && !slices.ContainsFunc(c.Hosts, isOwn):
		return "", fmt.Errorf("%s must be one of the names of this member: add --host %[1]s", host)
	}
	return origin, nil
}
