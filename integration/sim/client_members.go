package sim

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"printq/log/logtest"
	"printq/node"
	"printq/node/consensus"
	"printq/queue"
	"printq/queue/queuepb"
)

// An administrator adds, replaces and removes members while everything else goes on. New hosts join by invitations.

// maxMembers bounds the ids that a run gives out.
const maxMembers = 24

// changeMembers executes a step of the plan. It returns false if the change is not possible.
func (c *clients) changeMembers(s Step) bool {
	w := c.w
	if len(w.members) >= maxMembers-4 {
		return false
	}
	wanted := w.wanted(0)
	victim := w.members[wanted[s.A%len(wanted)]-1]
	switch s.Kind {
	case ReplaceMember:
		for _, id := range wanted {
			if w.members[id-1].lost() {
				victim = w.members[id-1]
			}
		}
		c.replace(victim)
	case RemoveMember:
		if !w.survives(0, victim.id) {
			return false
		}
		c.remove(victim)
	default:
		c.invite(0)
	}
	return true
}

// replaceLost replaces all members whose disks are lost, as an administrator would in the end.
func (c *clients) replaceLost() {
	if c.w.invitationsPileUp() {
		return
	}
	for _, id := range c.w.wanted(0) {
		m := c.w.members[id-1]
		if m.defective() && m.orphaned() {
			c.w.counts.add("defect outlasts all members that its member knows")
			m.stop(true)
			m.gone = true
		}
		if m.lost() && c.w.now-m.replaced > 20*time.Second {
			if l := c.w.leader(); l != nil && l.alarms("ahead of the clocks") { // or the invitation is refused
				c.command(&queuepb.Command{Body: &queuepb.Command_ConfirmClock{ConfirmClock: &queuepb.ConfirmClock{}}})
			}
			c.replace(m)
		}
	}
}

func (c *clients) replace(m *member) {
	m.replaced = c.w.now
	if m.wipes > 0 { // its host is switched off
		m.gone = true
	}
	c.invite(m.id)
}

func (c *clients) remove(m *member) {
	m.removing = true
	c.w.retryUntil(func(to *member, done func(bool)) {
		cmd := &queuepb.Command{Body: &queuepb.Command_RemoveMember{RemoveMember: &queuepb.RemoveMember{Member: m.id}}}
		to.propose(cmd, nil, func(_ node.Answer, err error) {
			m.removing = !errors.Is(err, queue.ErrState) // it is the last one
			done(err == nil || errors.Is(err, queue.ErrNoMember) || errors.Is(err, queue.ErrState))
		})
	})
}

// invitationsPileUp reports whether invitations would wait for a repair, and then use up maxMembers by withdrawing each other.
func (w *World) invitationsPileUp() bool { return w.defect.Kind.ofLinks() && !w.healthyMajority() }

// invite gets an invitation. If the answer is lost, it asks for the same one again.
func (c *clients) invite(replaces uint64) {
	c.invitations++
	secret := sha256.Sum256(fmt.Append(nil, "secret ", c.invitations))
	key := fmt.Sprintf("%-32s", fmt.Sprint("key of host ", c.invitations))
	expires := epoch.Add(c.w.now + time.Hour).UnixNano()
	c.w.retryUntil(func(m *member, done func(bool)) {
		if c.w.invitationsPileUp() {
			done(false)
			return
		}
		cmd := &queuepb.Command{Body: &queuepb.Command_InviteMember{InviteMember: &queuepb.InviteMember{
			Sha256: secret[:], Expires: expires, Replaces: replaces,
		}}}
		m.propose(cmd, nil, func(a node.Answer, err error) {
			done(err == nil || errors.Is(err, queue.ErrNoMember) || errors.Is(err, queue.ErrState))
			if err == nil {
				c.join(secret[:], key)
			}
		})
	})
}

// join lets a new host use an invitation. Some hosts ask again, as if the answer had been lost: they must get the same id.
// Some invitations are tried by a second host.
func (c *clients) join(secret []byte, key string) {
	w, id := c.w, uint64(0)
	w.retryUntil(func(to *member, done func(bool)) {
		to.propose(joinMember(secret, key), nil, func(a node.Answer, err error) {
			done(err == nil && !w.oneIn(4) || errors.Is(err, queue.ErrInvitation)) // it may have been withdrawn
			if err != nil {
				return
			}
			if id != 0 && a.Member != id {
				w.violated(0, "a host joined as member %d and as %d", id, a.Member)
			}
			id = a.Member
			w.members[id-1].join(secret, key, to.core.State().Members())
			if w.oneIn(3) {
				c.joinTwice(secret)
			}
		})
	})
}

func (c *clients) joinTwice(secret []byte) {
	m := c.w.anyMember()
	if m == nil {
		return
	}
	m.propose(joinMember(secret, fmt.Sprintf("%-32s", "another host")), nil, func(_ node.Answer, err error) {
		if err == nil {
			c.w.violated(0, "two hosts joined by one invitation")
		}
		if errors.Is(err, queue.ErrInvitation) {
			c.w.counts.add("second use of an invitation refused")
		}
	})
}

func joinMember(secret []byte, key string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_JoinMember{JoinMember: &queuepb.JoinMember{Sha256: secret, Key: []byte(key)}}}
}

// join starts a new host as this member, once.
func (m *member) join(secret []byte, key string, members []*queue.Member) {
	if m.joined {
		return
	}
	m.w.counts.add("member joined")
	m.joined, m.gone, m.invited, m.key, m.birthRecord = true, false, secret, key, []byte{}
	m.disk, m.store = logtest.New(), newStore(consensus.JoiningBatch(clusterID, m.id, members))
	m.behindAt = m.w.now
	m.startAfter(m.w.between(0, 3*time.Second))
}

// dismissed follows the answer that a member has left. Most hosts are switched off at once, and their disks are lost.
func (c *clients) dismissed(m *member) {
	c.w.counts.add("member left")
	if c.w.healed || !c.w.oneIn(3) {
		m.stop(true)
		m.gone = true
	}
}
