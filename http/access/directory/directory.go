// Package directory defines what printq learns about people from a site's identity services. The packages below it speak
// LDAP and OpenID Connect.
//
// Everything in an [Account] is text from outside. Only Source and Subject identify somebody.
package directory

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// LDAP is the Source of accounts from a [Directory].
const LDAP = "ldap"

// An Account is a person as a directory describes them.
type Account struct {
	// Source is LDAP, or the issuer of an OpenID provider.
	Source string
	// Subject is an id that the source never changes and never gives to anybody else.
	Subject string
	// FormerSubject is another id of the account, by which earlier releases knew it. It is empty for most accounts.
	FormerSubject string
	// Login is the user name, and Name the full name. Either may be empty.
	Login, Name string
	// Groups has each name by which a role can be given to one of the person's groups.
	Groups []string
}

// A Group is a group of a directory. A role can be given to it by either field.
type Group struct{ Name, DN string }

// A MissingGroup is a name that no group of a directory has.
type MissingGroup struct {
	Name string
	// Near is the most similar name that a group has; empty if none is close.
	Near string
}

// Fold returns a user name, full name or group in the form in which printq compares them.
func Fold(name string) string { return norm.NFC.String(strings.ToLower(name)) }

// What a directory can say about an account.
var (
	// ErrPassword means that the user name or the password is wrong. It does not say which.
	ErrPassword = errors.New("the user name or the password is wrong")
	// ErrNoAccount means that the directory has answered, and has no such account or more than one.
	ErrNoAccount = errors.New("the directory has no such account")
	// ErrDisabled means that the account is disabled or has expired.
	ErrDisabled = errors.New("the account is disabled")
	// ErrPasswordExpired means that the password is right, but has to be changed first.
	ErrPasswordExpired = errors.New("the password has expired")
)

// The reasons for which a directory says nothing. Each is an ErrUnavailable.
var (
	ErrUnavailable   = errors.New("the directory is unavailable")
	ErrUnreachable   = fmt.Errorf("%w: it does not answer", ErrUnavailable)
	ErrUntrusted     = fmt.Errorf("%w: its certificate is not trusted", ErrUnavailable)
	ErrMisconfigured = fmt.Errorf("%w: it is not set up correctly", ErrUnavailable)
	// ErrUnreadable is the ErrMisconfigured of a directory that shows no account with the attributes that are needed.
	ErrUnreadable = fmt.Errorf("%w", ErrMisconfigured)
)

// A Directory checks passwords and looks up accounts. Its methods may be called from any goroutine, and return when the
// context ends. Their errors match those of this package, and never contain a password.
type Directory interface {
	// Authenticate returns the account that has a user name and a password. It never returns ErrNoAccount.
	Authenticate(ctx context.Context, login, password string) (Account, error)
	// Find returns the account that has a user name.
	Find(ctx context.Context, login string) (Account, error)
	// FindBy returns the only account in which an attribute has a value.
	FindBy(ctx context.Context, attribute, value string) (Account, error)
	// Lookup returns the account that has a subject or a former subject. The result has that as its only subject.
	Lookup(ctx context.Context, subject string) (Account, error)
	// Groups returns up to limit groups that have text in their name, or as their DN, and whether there are more. They are
	// sorted by name, after those that are called exactly that.
	Groups(ctx context.Context, text string, limit int) (groups []Group, more bool, err error)
	// MissingGroups returns those of the names that no group has, in the same order.
	MissingGroups(ctx context.Context, names []string) ([]MissingGroup, error)
	// Ping returns nil if people can sign in now.
	Ping(ctx context.Context) error
	// Check tests the set-up step by step, for an administrator.
	Check(ctx context.Context) []Step
}

// A Step is one thing that a check has tested.
type Step struct {
	What string
	// Found says what was found if Err is nil. Otherwise Err says what is wrong and what to do.
	Found string
	Err   error
	// Warning means that people can sign in, but that what was found is probably not intended. Found then says what to do.
	Warning bool
}
