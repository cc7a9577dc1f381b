package access

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"

	"printq/http/access/directory"
	"printq/internal/texts"
	"printq/queue"
)

const (
	// maxPassword is the length of the longest password that is sent to the directory, in bytes.
	maxPassword = 1024
	// A print dialog repeats a wrong password for as long as it is open, and the directory would lock the account. So a refusal is
	// remembered, for twice as long each time.
	minRefusal, maxRefusal = time.Minute, time.Hour
)

// A verdict is what has become of a user name and a password.
type verdict struct {
	session session // if err is nil
	err     error
	refused time.Duration // for how long a wrong password is remembered
}

// SignIn makes the caller the person who has a user name and a password. It always asks the directory.
func (g *Gate) SignIn(ctx context.Context, c *Caller, login, password string) error {
	if g.directory == nil {
		return refuseAs("password", ErrSignIn, "this member has no directory of people: sign in with an access token")
	}
	ctx, cancel := context.WithTimeout(ctx, directoryTimeout)
	defer cancel()
	s, err := g.authenticate(ctx, c, login, password)
	if err == nil {
		err = g.becomePerson(c, s)
	}
	return g.failed(c, err)
}

// authenticate asks the directory about a password, unless there have been too many wrong ones.
func (g *Gate) authenticate(ctx context.Context, c *Caller, login, password string) (session, error) {
	login = norm.NFC.String(strings.TrimSpace(login)) // macOS sends Zoë as four characters
	if isCredential(login) {
		return session{}, refusalFor(directory.ErrPassword)
	}
	refund, wait := g.throttle.take(login, c.Addr)
	if wait > 0 {
		return session{}, throttled("passwords", wait)
	}
	if login == "" || password == "" || len(login) > queue.MaxPersonName || len(password) > maxPassword {
		return session{}, refusalFor(directory.ErrPassword)
	}
	account, err := g.directory.Authenticate(ctx, login, password)
	g.noteAnswer(err)
	if err == nil || isUnavailable(err) {
		refund()
	}
	if err != nil {
		return session{}, refusalFor(err)
	}
	return g.admit(ctx, account)
}

// throttled returns the refusal after too many wrong passwords or codes.
func throttled(what string, wait time.Duration) error {
	wait = wait.Truncate(time.Second) + time.Second
	return &refusal{kind: ErrThrottled, code: "throttled", wait: wait, text: fmt.Sprintf("too many wrong %s: try again in %s", what, wait)}
}

// signInBasic is SignIn for clients that send the password with every request. It relies on the directory's answer for RecheckTime,
// and while the directory is down, for as long as a session lasts.
func (g *Gate) signInBasic(ctx context.Context, c *Caller, login, password string) error {
	login, password = asUTF8(login), asUTF8(password)
	key := g.passwordKey(login, password)
	a, v := g.verdictOn(ctx, c, key, login, password)
	if v.err == nil {
		v.err = g.becomePerson(c, v.session)
	}
	if errors.Is(v.err, errSessionEnded) { // the person was signed out, perhaps because the password has been changed
		g.verdicts.forget(key, a)
		if _, v = g.verdictOn(ctx, c, key, login, password); v.err == nil {
			v.err = g.becomePerson(c, v.session)
		}
	}
	return g.failed(c, v.err)
}

func (g *Gate) verdictOn(ctx context.Context, c *Caller, key [sha256.Size]byte, login, password string) (*answer[verdict], verdict) {
	from := &Caller{Addr: c.Addr} // c changes while the directory is asked
	a := g.verdicts.get(key, verdict{}, func(ctx context.Context, last verdict) (verdict, time.Duration) {
		s, err := g.authenticate(ctx, from, login, password)
		switch {
		case err == nil:
			return verdict{session: s}, RecheckTime
		case Code(err) == "password":
			keep := min(max(2*last.refused, minRefusal), maxRefusal)
			return verdict{err: err, refused: keep}, keep
		case errors.Is(err, ErrSignIn) && !errors.Is(err, ErrThrottled), errors.Is(err, ErrDenied):
			return verdict{err: err}, retryTime
		case last.isOpen():
			return last, retryTime
		}
		return verdict{err: err, refused: last.refused}, pingTime
	})
	if a.last.isOpen() {
		return a, a.await(ctx, g.patience())
	}
	<-a.done
	if v := a.value; v.refused == 0 && (errors.Is(v.err, ErrThrottled) || errors.Is(v.err, ErrUnavailable)) {
		g.verdicts.forget(key, a) // nothing limits these, and they would crowd out the others
	}
	return a, a.value
}

// isOpen reports whether the password was right less than a session's time ago.
func (v verdict) isOpen() bool { return v.err == nil && time.Now().Before(v.session.ends) }

// passwordKey returns what a member keeps in memory instead of a password.
func (g *Gate) passwordKey(login, password string) [sha256.Size]byte {
	mac := hmac.New(sha256.New, g.salt[:])
	fmt.Fprintf(mac, "%d %s%s", len(login), login, password)
	return [sha256.Size]byte(mac.Sum(nil))
}

// asUTF8 decodes the credentials of clients that ignore the charset of the challenge (RFC 7617, appendix B.2).
func asUTF8(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	text, _ = charmap.Windows1252.NewDecoder().String(text) // every byte has a character
	return text
}

// isCredential reports whether a password or a user name is meant to be a token or a session. Such a text is never sent to the
// directory or stored as a name, even if it is mistyped.
func isCredential(text string) bool {
	prefix, _, cut := strings.Cut(strings.ToLower(texts.Word([]byte(text))), "_")
	prefix += "_"
	return cut && (prefix == tokenPrefix || prefix == sessionPrefix || prefix == personPrefix)
}
