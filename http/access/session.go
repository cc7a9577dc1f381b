package access

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	nethttp "net/http"
	"time"

	"printq/queue"
)

// A browser shows its access token or its password once. Then it has a session: a text that says for which token or person
// it stands and until when, sealed with a key that only members have. So every member accepts it, and only the sessions that
// were signed out have to be listed. It also ends at once when the token is revoked or the person's epoch changes.
//
// The server's own pages carry it in a cookie that they cannot read. For the other servers, to which a cookie does not
// travel, they keep a pass in memory: the same, but short-lived.
const (
	// SessionCookie is the name of the cookie.
	SessionCookie = "printq"
	// SessionTime is how long a browser stays signed in by default: a long shift.
	SessionTime = 13 * time.Hour
	// PassTime is how long a pass counts. A page gets a new one before that.
	PassTime = 10 * time.Minute

	minSessionTime, maxSessionTime = 5 * time.Second, 30 * 24 * time.Hour
)

var errSessionEnded = refuse(ErrSignIn, "the session has ended: sign in again")

// SessionLimits say when the sessions end that a member begins or renews.
type SessionLimits struct {
	// Time is how long a session lasts at most. 0: SessionTime.
	Time time.Duration
	// Idle is how long the session of a browser lasts after the last activity. 0: until its end.
	Idle time.Duration
}

// Check reports a limit that is out of range.
func (l SessionLimits) Check() error {
	switch {
	case l.Time != 0 && (l.Time < minSessionTime || l.Time > maxSessionTime):
		return fmt.Errorf("--session-time must be %v to %vh, got %v", minSessionTime, maxSessionTime.Hours(), l.Time)
	case l.Idle != 0 && (l.Idle < minSessionTime || l.Idle > cmp.Or(l.Time, SessionTime)):
		return fmt.Errorf("--session-idle must be 0, or from %v to the %v of --session-time, got %v", minSessionTime, cmp.Or(l.Time, SessionTime), l.Idle)
	}
	return nil
}

// A session is what a caller has signed in with. An access token or a password is one that has not begun.
type session struct {
	token  [sha256.Size]byte // the hash of the access token, unless there is a person
	epoch  uint64
	person string

	fromCode bool // it was begun with a sign-in code, so SessionLimits do not apply

	id       [queue.SessionIDSize]byte // the same in the cookie and all passes; zero: it has not begun
	began    int64                     // in Unix nanoseconds; 0: its text does not say
	ends     time.Time                 // when the browser has to sign in again
	idleEnds time.Time                 // when it ends unless there is activity; zero: at ends
	until    time.Time                 // when the text that was shown ends; zero: none was shown
}

// wasShown reports whether the session has come as a cookie or a pass.
func (s *session) wasShown() bool { return !s.until.IsZero() }

// begin gives a session its id and its end, unless it has them.
func (g *Gate) begin(s *session) error {
	switch {
	case s.ends.IsZero():
		return refuse(ErrSignIn, "show an access token to sign in: an administrator makes one with printq token new NAME")
	case s.id != [queue.SessionIDSize]byte{}:
		return nil
	}
	now := time.Now()
	s.ends = now.Add(g.limits.Time).Truncate(time.Second)
	s.began = now.UnixNano()
	_, _ = rand.Read(s.id[:]) // never fails
	return nil
}

// Session returns the text of a session for a caller that has signed in with an access token or a password or, until the
// same end, with another session. It counts for at most the given time.
func (g *Gate) Session(ctx context.Context, c *Caller, limit time.Duration) (text string, until time.Time, err error) {
	if err := g.begin(&c.session); err != nil {
		return "", until, err
	}
	s := c.session
	s.until = earlier(time.Now().Add(limit), cmp.Or(s.idleEnds, s.ends))
	text, err = g.seal(ctx, s)
	return text, s.until, err
}

// Terms describe a session.
type Terms struct {
	// ID tells sessions apart. It is no secret.
	ID   string
	Ends time.Time
	// The session ends at IdleEnds, which activity moves to Idle from then. Both are zero without such a limit.
	Idle     time.Duration
	IdleEnds time.Time
}

// Terms returns those of the caller's session, after [Gate.Renew] or [Gate.Session].
func (g *Gate) Terms(c *Caller) Terms {
	t := Terms{ID: hex.EncodeToString(c.session.id[:]), Ends: c.session.ends, IdleEnds: c.session.idleEnds}
	if !t.IdleEnds.IsZero() {
		t.Idle = g.limits.Idle
	}
	return t
}

// HasCodeSession reports whether the caller's session was begun with a sign-in code.
func (c *Caller) HasCodeSession() bool { return c.session.fromCode }

// Renew begins the session of the browser that has sent r, or makes sure that it has not ended. Its idle time begins anew if
// the person is active, or has just signed in. [Gate.Session] then returns the cookie and the pass.
func (g *Gate) Renew(r *nethttp.Request, active bool) error {
	ctx := r.Context()
	s := &From(ctx).session
	if err := cmp.Or(g.begin(s), g.Confirm(ctx)); err != nil {
		return err
	}
	if g.limits.Idle == 0 || s.fromCode {
		s.idleEnds = time.Time{}
		return nil
	}
	latest := earlier(time.Now().Add(g.limits.Idle).Round(time.Second), s.ends)
	if active || !s.wasShown() {
		s.idleEnds = latest
		return nil
	}
	s.idleEnds = cmp.Or(s.idleEnds, s.until)
	// Another tab may have seen activity since this one got its pass, and this one must not take that out of the cookie.
	if other, err := g.unseal(ctx, cookie(r)); err == nil && other.id == s.id {
		if ends := cmp.Or(other.idleEnds, other.until); ends.After(s.idleEnds) {
			s.idleEnds = ends
		}
	}
	s.idleEnds = earlier(s.idleEnds, latest)
	return nil
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

// WithAuthority returns the text of a session with the hash of the cluster's certificate authority, as in a [Token].
func WithAuthority(session string, hash [32]byte) string {
	return session + "_" + encoding.EncodeToString(hash[:])
}

// Secret returns a key that all members have, and nobody else. Each purpose has its own.
func (g *Gate) Secret(ctx context.Context, purpose string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, signInTimeout)
	defer cancel()
	authority, err := g.node.Authority(ctx)
	if err != nil {
		return nil, cmp.Or(noQuorum(err), err)
	}
	return authority.Secret(purpose), nil
}

// parseCredentials returns what an access token or a session stands for. The session may be over.
func (g *Gate) parseCredentials(ctx context.Context, text string) (session, error) {
	if isSession(text) {
		return g.unseal(ctx, text)
	}
	token, err := ParseToken(text)
	if err != nil {
		return session{}, refuse(ErrSignIn, "%v", err)
	}
	return session{token: token.Hash(), ends: time.Now().Add(SessionTime)}, nil
}

// cookie returns the session that a page of this server sends; empty: none. Pages of other programs on the same host
// would send it too, because browsers do not tell ports apart. They say so in Sec-Fetch-Site; the oldest browsers do not,
// and there SameSite and the check of Origin have to do.
func cookie(r *nethttp.Request) string {
	switch r.Header.Get("Sec-Fetch-Site") {
	case "", "same-origin", "none":
		if c, err := r.Cookie(SessionCookie); err == nil {
			return c.Value
		}
	}
	return ""
}
