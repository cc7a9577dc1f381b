package sim

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// This file has the administrator of the sites, and those who present codes.

// A siteCode lets one agent join.
type siteCode struct {
	hash    []byte
	key     string // that the site's agent makes for it
	expires time.Duration
	// What the log has shown: it was the site's open code; it has been used, replaced or removed since.
	issued, spent bool
}

// siteKey returns a key of the length that the log demands.
func siteKey(owner string, n int) string { return fmt.Sprintf("%-24s%8d", owner, n) }

// attendSites gives a code to each site that needs one. At some time it removes those that are closed.
func (c *clients) attendSites() {
	w := c.w
	w.after(w.between(200*time.Millisecond, 3*time.Second), c.attendSites)
	unconfigured := slices.ContainsFunc(w.plan.printerNames(), func(name string) bool { return w.committed.routes[name] == nil })
	for _, s := range w.sites {
		switch {
		case unconfigured && w.committed.state.Sites().ByName(s.name) == nil: // no printer can be added without its site
			c.inviteSite(s)
		case w.unattended || w.neglected:
		case s.closed && w.oneIn(20):
			c.removeSite(s, 0)
		case !s.closed && !s.removed && !s.enrolled() && s.code == nil:
			c.inviteSite(s)
		}
	}
}

// inviteSite adds a site or renews it, and takes the code there. Some codes arrive when they have expired.
func (c *clients) inviteSite(s *site) {
	w, m := c.w, c.w.anyMember()
	if m == nil || s.inviting {
		return
	}
	key := siteKey(s.name, len(s.codes))
	hash := sha256.Sum256([]byte(key))
	code := &siteCode{hash: hash[:], key: key, expires: w.now + 24*time.Hour}
	way := w.between(0, 300*time.Millisecond)
	if w.oneIn(4) && !w.healed {
		code.expires, way = w.now+2*time.Second, w.between(0, 5*time.Second)
	}
	s.codes, s.inviting = append(s.codes, code), true
	invitation := &queuepb.InviteSite{
		Name: s.name, Sha256: code.hash, Expires: epoch.Add(code.expires).UnixNano(), Renew: w.committed.state.Sites().ByName(s.name) != nil,
	}
	c.siteCommand(m, &queuepb.Command{Body: &queuepb.Command_InviteSite{InviteSite: invitation}}, func(err error) {
		w.after(way, func() {
			if s.inviting = false; err == nil {
				s.code = code
			}
		})
	})
}

// removeSite removes a site, which may be added again after a while.
func (c *clients) removeSite(s *site, d time.Duration) {
	if m := c.w.anyMember(); m != nil {
		s.removed = true
		c.w.after(d, func() { s.removed = false })
		c.siteCommand(m, &queuepb.Command{Body: &queuepb.Command_RemoveSite{RemoveSite: &queuepb.RemoveSite{Name: s.name}}}, func(error) {})
	}
}

// siteCommand sends a command about a site, and checks that it fails only with a documented error.
func (c *clients) siteCommand(m *member, cmd *queuepb.Command, done func(error)) {
	m.propose(cmd, nil, func(_ node.Answer, err error) {
		if r, refused := errors.AsType[*queue.Refusal](err); refused {
			c.w.counts.add("site: refused, " + r.Code)
		}
		if !errors.Is(err, queue.ErrInvitation) {
			c.checkError(cmd, err)
		}
		done(err)
	})
}

func joinSite(code *siteCode, key string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_JoinSite{JoinSite: &queuepb.JoinSite{Sha256: code.hash, Key: []byte(key)}}}
}

// join presents the agent's code. The agent repeats that until it gets an answer, and these get lost.
func (s *site) join() {
	w, m, code, life := s.w, s.w.anyMember(), s.code, s.incarnation
	if m == nil || !s.reaches(m) {
		return
	}
	s.joining = true
	repeats := w.committed.joinedWith(s, code)
	w.clients.siteCommand(m, joinSite(code, code.key), func(err error) {
		refused := errors.Is(err, queue.ErrInvitation)
		if repeats && w.committed.joinedWith(s, code) {
			if w.counts.add("site: join repeated"); refused {
				w.violated(enrollmentInvariant, "%s repeats its join, and is refused: %v", s.name, err)
			}
		}
		if s.incarnation != life {
			return
		}
		if s.joining = false; err != nil && !refused || !s.lineTo(m) || w.oneIn(5) {
			return
		}
		if err == nil {
			s.key = code.key
		}
		if s.code == code {
			s.code = nil
		}
	})
}

// misuseCode lets another agent present a code of the site that must no longer work.
func (s *site) misuseCode(n int) {
	w := s.w
	codes := slices.DeleteFunc(slices.Clone(s.codes), func(c *siteCode) bool { return !c.spent && w.now < c.expires+w.expiryTolerance() })
	if m := w.anyMember(); m != nil && len(codes) > 0 {
		code := codes[len(codes)-1-n%min(len(codes), 2)]
		w.clients.siteCommand(m, joinSite(code, siteKey("stranger", n)), func(error) {})
	}
}
