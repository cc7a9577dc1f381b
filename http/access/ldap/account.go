package ldap

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	goldap "github.com/go-ldap/ldap/v3"
	"golang.org/x/text/unicode/norm"

	"printq/http/access/directory"
)

// A match is an attribute with the value that an account is searched by.
type match struct{ attribute, value string }

// in reports whether the entry has the value. Servers ignore more than case: spaces, the width of letters, in Active
// Directory even accents. Each such spelling would be a new name to whoever counts wrong passwords, and another person to an
// OpenID provider.
func (m match) in(e entry) bool {
	return slices.ContainsFunc(e.values(m.attribute), func(v string) bool {
		return v == m.value || binaryForm(m.attribute) == nil && directory.Fold(v) == directory.Fold(m.value)
	})
}

func (s *session) byLogin(login string) (entry, error) {
	login = norm.NFC.String(strings.TrimSpace(login))
	if !s.schema.windows || s.config.LoginAttribute != "" {
		return s.only(s.schema.login, match{s.schema.login, login})
	}
	matches, err := s.windowsLogin(login)
	if err != nil {
		return entry{}, err
	}
	return s.only(s.schema.login, matches...)
}

func (s *session) byAttribute(attribute, value string) (entry, error) {
	if parse := binaryForm(attribute); parse != nil {
		if value = parse(value); value == "" {
			return s.only(attribute)
		}
	}
	return s.only(attribute, match{attribute, value})
}

var errAmbiguous = fmt.Errorf("%w: more than one matches", directory.ErrNoAccount)

// only returns the one account that has any of the matches. If there is none, some other account must have the attribute.
func (s *session) only(attribute string, matches ...match) (entry, error) {
	filter, attributes := "", slices.Concat([]string{s.schema.subject, s.schema.login, "uid", "gidNumber", "displayName", "cn"}, stateAttributes)
	if s.schema.formerSubject != "" {
		attributes = append(attributes, s.schema.formerSubject)
	}
	for _, m := range matches {
		filter += equal(m.attribute, m.value)
		attributes = append(attributes, m.attribute)
	}
	if filter != "" {
		slices.Sort(attributes)
		found, more, err := s.accounts("(|"+filter+")", slices.Compact(attributes))
		switch {
		case err != nil:
			return entry{}, err
		case len(found) > 1 || len(found) == 1 && more:
			return entry{}, errAmbiguous
		case more:
			return entry{}, fmt.Errorf("%w: the server's size limit allows --ldap-user no results", directory.ErrMisconfigured)
		case len(found) == 1 && slices.ContainsFunc(matches, func(m match) bool { return m.in(found[0]) }):
			return found[0], nil
		}
	}
	if _, err := s.anyAccount(attribute); err != nil {
		return entry{}, err
	}
	return entry{}, directory.ErrNoAccount
}

// accounts returns up to two accounts that match a filter and may sign in.
func (s *session) accounts(filter string, attributes []string) (found []entry, more bool, err error) {
	return s.search(s.base, goldap.ScopeWholeSubtree, "(&"+filter+s.schema.people+"("+s.schema.login+"=*)"+s.config.filter()+")", 2, attributes...)
}

// anyAccount returns an account whose id, user name and further attributes the service account can read. A server hides what
// may not be read as if it did not exist, so an empty result means nothing without this.
func (s *session) anyAccount(further ...string) (entry, error) {
	needed := append([]string{s.schema.subject, s.schema.login}, further...)
	slices.Sort(needed)
	needed = slices.Compact(needed)
	found, _, err := s.accounts("("+strings.Join(needed, "=*)(")+"=*)", slices.Concat(needed, stateAttributes))
	if err != nil {
		return entry{}, err
	}
	for _, e := range found {
		if !sameDN(e.DN, s.config.User) && !slices.ContainsFunc(needed, func(a string) bool { return e.value(a) == "" }) {
			return e, nil
		}
	}
	return entry{}, fmt.Errorf("%w: --ldap-user can read no account with %s below %q: check its rights, --ldap-base, --ldap-filter and --ldap-login-attribute",
		directory.ErrUnreadable, strings.Join(needed, " and "), s.base)
}

func sameDN(a, b string) bool {
	x, errX := goldap.ParseDN(a)
	y, errY := goldap.ParseDN(b)
	return errX == nil && errY == nil && x.EqualFold(y)
}

// describe returns the account of an entry, with its groups, unless it is disabled.
func (s *session) describe(e entry) (a directory.Account, err error) {
	subject := strings.ToLower(e.value(s.schema.subject))
	if s.schema.windows {
		subject = formatGUID(e.value(s.schema.subject))
	}
	if subject == "" {
		return a, unreadable(s.schema.subject, e)
	}
	if s.schema.windows && e.value("userAccountControl") == "" {
		return a, unreadable("userAccountControl", e)
	}
	if err := state(e, time.Now()); err != nil {
		return a, err
	}
	groups, err := s.groups(e)
	if err != nil {
		return a, err
	}
	return directory.Account{
		Source: directory.LDAP, Subject: subject, FormerSubject: strings.ToLower(e.value(s.schema.formerSubject)),
		Login: e.value(s.schema.login), Name: cmp.Or(e.value("displayName"), e.value("cn")), Groups: groups,
	}, nil
}

func unreadable(attribute string, e entry) error {
	return fmt.Errorf("%w: --ldap-user may not read %s of %q", directory.ErrMisconfigured, attribute, e.DN)
}
