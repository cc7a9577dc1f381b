package people

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/login"
	"printq/internal/connect"
	"printq/internal/texts"
)

// loginWithPassword exchanges a directory password for a session, and keeps that. It asks for the password, and for the user name
// if that is empty, only when it has found a member that may get them.
func loginWithPassword(ctx context.Context, a *cli.App, servers, caFile, user string) error {
	members, err := findMembers(ctx, a, servers, caFile)
	if err != nil {
		return err
	}
	user, password, err := readCredentials(ctx, a, user)
	if err != nil {
		return err
	}
	session, server, err := members.SignIn(ctx, user, password)
	if err != nil {
		return err
	}
	if err := login.Keep(server, session.Token, append(memberURLs(session.Who.Members), members.Servers...)...); err != nil {
		return err
	}
	if err := login.KeepServers(session.Token, members.Servers, session.Who.Members); err != nil {
		return err
	}
	name := cli.Printable(cmp.Or(session.Who.FullName, user))
	_, err = fmt.Fprintf(a.Stdout, "you are %s at %s until %s\n", name, server, session.Ends.Local().Format("2006-01-02 15:04 MST"))
	noteTokenInEnvironment(a)
	a.NoteUnusedLogin()
	return err
}

func findMembers(ctx context.Context, a *cli.App, servers, caFile string) (_ *login.Members, err error) {
	if a.Flags.Timeout <= 0 {
		return nil, cli.Usage("--timeout must be above 0, got %v", a.Flags.Timeout)
	}
	var ca []byte
	if caFile != "" {
		if ca, err = texts.ReadFile(caFile); err != nil {
			return nil, fmt.Errorf("--ca: %w", err)
		}
		ca = append([]byte{}, ca...) // an empty file must not count as none
	}
	members, err := login.Find(ctx, servers, ca, a.Flags.Timeout)
	if stranger, ok := errors.AsType[*connect.StrangerError](err); ok {
		return nil, &unverifiedError{stranger, caFile}
	}
	return members, err
}

// An unverifiedError says why a server may not get a password, and what to do.
type unverifiedError struct {
	*connect.StrangerError
	caFile string
}

func (e *unverifiedError) Error() string {
	advice := "ask your administrator for the output of printq ca, and add --ca FILE"
	if e.caFile != "" {
		advice = "check its name, and that " + e.caFile + " is the output of printq ca in its cluster"
	}
	return fmt.Sprintf("%s cannot be verified, so it gets no password: %s (%v)", e.Server, advice, e.Err)
}

func (e *unverifiedError) Unwrap() error { return e.StrangerError }

// readCredentials reads the password, and before it the user name if that is empty.
func readCredentials(ctx context.Context, a *cli.App, user string) (_, password string, err error) {
	if user == "" {
		fmt.Fprint(a.Stderr, "user name: ")
		if user, err = cli.Await(ctx, a.ReadLine); err != nil {
			return "", "", err
		}
	}
	if user = strings.TrimSpace(user); user == "" {
		return "", "", cli.Usage("the user name is empty")
	}
	switch password, err = a.ReadSecret(ctx, "password for "+cli.Printable(user)+": "); {
	case err != nil:
		return "", "", err
	case password == "":
		return "", "", cli.Usage("the password is empty: type it, or give it as the first line of standard input")
	case !utf8.ValidString(user) || !utf8.ValidString(password): // JSON would change them, and the attempt count as a failure
		return "", "", cli.Usage("the user name and the password must be in UTF-8: check the encoding of your terminal or file")
	}
	return user, password, nil
}
