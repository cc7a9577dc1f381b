package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// SignOut ends the sessions that a request shows, as a pass and as a cookie, on all members. It succeeds if they have ended
// before, and if there are none.
func (g *Gate) SignOut(ctx context.Context, r *nethttp.Request) error {
	c := From(ctx)
	if c.plain {
		return nil
	}
	for _, text := range [...]string{credentials(r), cookie(r)} {
		s, err := g.unseal(ctx, text) // a pass that has run out still names its session, whose cookie may go on
		if err == nil {
			err = g.end(ctx, c, s)
		}
		if err != nil && !errors.Is(err, ErrSignIn) {
			return fmt.Errorf("sign out: %w", err)
		}
	}
	return nil
}

// HasPass reports whether a request has the text of a session in its Authorization header.
func HasPass(r *nethttp.Request) bool { return isSession(credentials(r)) }

func (g *Gate) end(ctx context.Context, c *Caller, s session) error {
	if !time.Now().Before(s.ends) {
		return nil
	}
	if _, err := g.node.Barrier(ctx); err != nil { // this member may not know the user yet
		return cmp.Or(noQuorum(err), err)
	}
	if g.hasEnded(s) || g.hasLostUser(s) {
		return nil
	}
	cmd := &queuepb.Command{By: g.userOf(s), Via: uint32(c.Via), From: c.Addr.AsSlice(), Body: &queuepb.Command_SignOut{SignOut: s.record()}}
	return g.propose(ctx, cmd)
}

// propose commits a command that only members may make.
func (g *Gate) propose(ctx context.Context, cmd *queuepb.Command) error {
	_, err := g.node.Propose(ctx, cmd, nil)
	return err
}

func (s *session) record() *queuepb.SignOut {
	return &queuepb.SignOut{Id: s.id[:], Began: s.began, Ends: s.ends.UnixNano(), FromCode: s.fromCode}
}

// userOf returns the name that a session stands for; empty if this member does not know its token.
func (g *Gate) userOf(s session) string {
	if s.person == "" && g.isAdministrator(s.token) {
		return queue.Administrator
	}
	return cmp.Or(s.person, g.node.Access().Token(s.token).GetName())
}

// hasEnded reports whether this member knows that a session was signed out.
func (g *Gate) hasEnded(s session) bool {
	return s.wasShown() && g.node.Access().SignedOut(g.userOf(s), s.record())
}

// hasLostUser reports whether the token of a session is gone, or all sessions of its person were ended.
func (g *Gate) hasLostUser(s session) bool {
	if s.person != "" {
		return g.node.Access().Person(s.person).GetEpoch() != s.epoch
	}
	return g.userOf(s) == ""
}

// CheckSession fails with ErrSignIn if this member has learned since the request arrived that the caller's session has ended.
func (g *Gate) CheckSession(ctx context.Context) error {
	if s := From(ctx).session; s.wasShown() && (g.hasEnded(s) || g.hasLostUser(s)) {
		return errSessionEnded
	}
	return nil
}

// Confirm is CheckSession after this member has caught up, since it may be behind or cut off. So it fails without a majority
// of the members, unless the caller has no session.
func (g *Gate) Confirm(ctx context.Context) error {
	if !From(ctx).session.wasShown() {
		return nil
	}
	if err := g.catchUp(ctx); err != nil {
		return fmt.Errorf("check that the session has not ended: %w", err)
	}
	return g.CheckSession(ctx)
}
