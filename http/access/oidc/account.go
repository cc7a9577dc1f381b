package oidc

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"printq/http/access/directory"
)

// A Link makes somebody the same person whether she signs in at the provider or with a directory's password.
type Link struct {
	// Claim names the person in the directory. Whoever can choose its value can sign in as anybody.
	Claim string
	// Find returns the directory's account for a value of the claim.
	Find func(ctx context.Context, value string) (directory.Account, error)
}

// account returns the account of somebody whose ID token is valid. noGroups says why it has no groups if their claim is missing.
func (p *Provider) account(ctx context.Context, who *person) (a directory.Account, noGroups, err error) {
	for _, name := range slices.Sorted(maps.Keys(p.config.Require)) {
		if err := who.require(name, p.config.Require[name]); err != nil {
			return a, nil, err
		}
	}
	if link := p.config.Link; link != nil {
		a, err = link.follow(ctx, who)
		return a, nil, err
	}
	if name := p.config.GroupsClaim; name != "" {
		c, err := who.with(name)
		if err == nil {
			a.Groups, err = c.list(name)
		}
		if err != nil {
			return a, nil, err
		}
		if c == nil {
			noGroups = fmt.Errorf("the claim %q is missing: unless the person is in no group, have the provider add it to the ID token, "+
				"or check --oidc-groups and --oidc-scope; %s", name, who.received())
		}
	}
	a.Source, a.Subject = p.config.Issuer, who.id.text("sub")
	a.Name, a.Login = who.optional("name"), who.optional("preferred_username", "upn", "email")
	return a, noGroups, nil
}

// require checks that a claim has one of some values, or is a list that includes one.
func (who *person) require(name string, values []string) error {
	c, err := who.with(name)
	if err != nil {
		return err
	} else if c == nil {
		return fmt.Errorf("%w: the claim %q is missing; %s", ErrForeign, name, who.received())
	}
	var got []string
	for _, item := range c.items(name) {
		if number, ok := item.(float64); ok {
			item = strconv.FormatFloat(number, 'f', -1, 64)
		}
		got = append(got, fmt.Sprint(item))
	}
	if !slices.ContainsFunc(got, func(value string) bool { return slices.Contains(values, value) }) {
		return fmt.Errorf("%w: the claim %q must have one of %q, but has %q", ErrForeign, name, values, got)
	}
	return who.checkVerified(name, c.text(name))
}

// follow returns the directory's account for a person.
func (l *Link) follow(ctx context.Context, who *person) (directory.Account, error) {
	c, err := who.with(l.Claim)
	if err != nil {
		return directory.Account{}, err
	}
	value := c.text(l.Claim)
	if value == "" {
		return directory.Account{}, failure(directory.ErrMisconfigured,
			"the provider sends no text in the claim %q: check --oidc-link and --oidc-scope; %s", l.Claim, who.received())
	}
	if err := who.checkVerified(l.Claim, value); err != nil {
		return directory.Account{}, err
	}
	a, err := l.find(ctx, value)
	if err != nil {
		return a, fmt.Errorf("%w for %s %q: %w", ErrLink, l.Claim, value, err)
	}
	return a, nil
}

// find is Find, with a hint at the setting that the directory does not know of.
func (l *Link) find(ctx context.Context, value string) (directory.Account, error) {
	a, err := l.Find(ctx, value)
	if errors.Is(err, directory.ErrUnreadable) {
		err = fmt.Errorf("%w, but first the spelling of the attribute in --oidc-link", err)
	}
	return a, err
}

// checkVerified fails if a claim that decides access is an email address that the provider does not vouch for. Entra ID says so
// in xms_edov, and Okta only in UserInfo.
func (who *person) checkVerified(name, value string) error {
	if name != "email" {
		return nil
	}
	verdict := "email_verified"
	if who.id[verdict] == nil && who.id["xms_edov"] != nil {
		verdict = "xms_edov"
	}
	switch c, err := who.with(verdict); {
	case err != nil:
		return err
	case c == nil || c.text("email") != value:
		return failure(directory.ErrMisconfigured, "the provider does not say whether the email address is verified: "+
			"have it send email_verified (Entra ID: the optional claim xms_edov), or use another claim than email; %s", who.received())
	case !c.is(verdict):
		return fmt.Errorf("%w %q", ErrUnverified, value)
	}
	return nil
}
