package oidc

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"printq/http/access/directory"
	"printq/http/access/ldap"
	"printq/internal/texts"
)

// DefaultGroups is the default of --oidc-groups.
const DefaultGroups = "groups"

// Settings say how printq is registered at an OpenID provider. See Config and http.OpenID.
type Settings struct {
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
	// AuthTime is an [AuthTime]. Empty: required.
	AuthTime string
}

// Config reads the files that the settings name, and returns the provider's configuration. people may be nil.
func (s Settings) Config(people directory.Directory) (c Config, err error) {
	c = Config{Issuer: s.Issuer, Client: s.Client, Scopes: s.Scopes, GroupsClaim: s.Groups, AuthTime: AuthTime(s.AuthTime)}
	if c.Secret, err = readClientSecret(s.SecretFile); err != nil {
		return c, fmt.Errorf("--oidc-secret-file: %w", err)
	}
	if c.Roots, err = directory.ReadRoots(s.CAFile); err != nil {
		return c, fmt.Errorf("--oidc-ca: %w", err)
	}
	if c.Link, err = parseLink(s.Link, people); err != nil {
		return c, fmt.Errorf("--oidc-link: %w", err)
	}
	if c.Require, err = parseRequirements(s.Require); err != nil {
		return c, fmt.Errorf("--oidc-require: %w", err)
	}
	if !slices.Contains([]AuthTime{"", AuthTimeRequired, AuthTimeOptional, AuthTimeIgnored}, c.AuthTime) {
		return c, fmt.Errorf("--oidc-auth-time must be required, optional or ignored, got %q", s.AuthTime)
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

func parseLink(text string, people directory.Directory) (*Link, error) {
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
	return &Link{Claim: claim, Find: find}, ldap.CheckAttribute(attribute)
}
