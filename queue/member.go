package queue

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"crypto/sha256"
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// A member is the record of a cluster member. It is created by an invitation, and kept long after the member has left. The records say
// who should be in the cluster. The leader changes Raft's voters to match them (package consensus). These commands change a record:
//
//	InviteMember    assigns the member its id, which is never reused
//	JoinMember      records the key by which the other members authenticate it
//	PromoteMembers  lets it take the place of the member that it replaces
//	RemoveMember    asks it to leave; it still belongs to the cluster while its vote may be needed
//	DismissMember   records that it has left
type member struct {
	record
	Member
}

func (m *member) bucket() Bucket { return Members }

func (m *member) key() []byte { return number(m.Id) }

// Belongs reports whether a member has joined the cluster and has not left. Only the keys of such members are accepted.
func Belongs(m *Member) bool { return m.GetExpires() == 0 && m.GetLeft() == 0 }

// Stays reports whether a member belongs to the cluster and has not been asked to leave.
func Stays(m *Member) bool { return Belongs(m) && !m.GetLeaving() }

func (t *transition) memberChanged(m *member) {
	t.result.Members = true
	t.touch(m)
}

// findMember returns a member that belongs to the cluster.
func (t *transition) findMember(id uint64) (*member, error) {
	if m := t.members[id]; m != nil && Belongs(&m.Member) {
		return m, nil
	}
	return nil, refuse("no-member", id)
}

// setMember records the addresses and the zone of a member.
func (t *transition) setMember(m *queuepb.SetMember) error {
	x, err := t.findMember(m.Id)
	switch {
	case err != nil:
		return err
	case len(m.Http) > MaxText || len(m.Peer) > MaxText || len(m.Zone) > MaxText:
		return refuse("member-address", m.Id, MaxText)
	case x.Http == m.Http && x.Peer == m.Peer && x.Zone == m.Zone:
		return nil
	}
	x.Http = m.Http
	x.Peer = m.Peer
	x.Zone = m.Zone
	t.memberChanged(x)
	t.begin("member-set", "", 0)
	t.num("member", x.Id)
	t.str("http", x.Http)
	t.str("peer", x.Peer)
	t.str("zone", x.Zone)
	t.end()
	return nil
}

func (t *transition) invite(m *queuepb.InviteMember) (repeated bool, err error) {
	if x := t.invited(m.Sha256); x != nil {
		t.memberNamed = x.Id
		return true, nil
	}
	if err := t.checkInvitation(m); err != nil {
		return false, err
	}
	x := &member{Member: Member{Id: t.nextMember, Invitation: bytes.Clone(m.Sha256), Expires: m.Expires, Replaces: m.Replaces}}
	t.nextMember++
	t.members[x.Id], t.memberNamed = x, x.Id
	t.memberChanged(x)
	t.begin("member-invited", "", 0)
	t.num("member", x.Id)
	t.opt("replaces", x.Replaces)
	t.str("expires", stamp(x.Expires))
	t.cause(m.Cause)
	t.end()
	return false, nil
}

// checkInvitation validates a new invitation. It also deletes unused invitations that have expired, or that were to replace the same
// member as the new one.
func (t *transition) checkInvitation(m *queuepb.InviteMember) error {
	switch {
	case len(m.Sha256) != sha256.Size:
		return refuse("sha256", sha256.Size, len(m.Sha256))
	case m.Expires <= t.time:
		return refuse("invitation-expired", stamp(m.Expires))
	}
	if m.Replaces != 0 {
		if _, err := t.findMember(m.Replaces); err != nil {
			return err
		}
	}
	count := 0
	for _, x := range t.memberList() {
		again := m.Replaces != 0 && x.Replaces == m.Replaces
		switch {
		case x.Left != 0:
		case x.Expires != 0 && (again || x.Expires <= t.time):
			t.forgetMember(x)
		case again && !x.Leaving:
			return refuse("member-replaced", m.Replaces, x.Id)
		default:
			count++
		}
	}
	if count >= maxMembers {
		return refuse("too-many-members", count)
	}
	return nil
}

func (t *transition) join(m *queuepb.JoinMember) (repeated bool, err error) {
	x := t.invited(m.Sha256)
	switch {
	case x == nil:
		return false, refuse("no-invitation")
	case x.Left != 0 || x.Leaving:
		return false, refuse("member-removed", x.Id)
	case x.Expires == 0 && bytes.Equal(x.Key, m.Key):
		t.memberNamed = x.Id
		return true, nil
	case x.Expires == 0:
		return false, refuse("invitation-used", x.Id)
	case x.Expires <= t.time:
		return false, refuse("invitation-expired", stamp(x.Expires))
	case m.Spare && x.Replaces != 0:
		return false, refuse("spare-replaces", x.Replaces)
	case len(m.Key) != ed25519.PublicKeySize:
		return false, refuse("member-key", ed25519.PublicKeySize, len(m.Key))
	case len(m.Http) > MaxText || len(m.Peer) > MaxText:
		return false, refuse("member-address", x.Id, MaxText)
	}
	for _, other := range t.memberList() {
		if bytes.Equal(other.Key, m.Key) {
			return false, refuse("member-key-known", other.Id)
		}
	}
	x.Key = bytes.Clone(m.Key)
	x.Http = m.Http
	x.Peer = m.Peer
	x.Spare = m.Spare
	x.Expires = 0
	t.memberNamed = x.Id
	t.memberChanged(x)
	t.begin("member-joined", "", 0)
	t.num("member", x.Id)
	t.opt("replaces", x.Replaces)
	t.str("http", x.Http)
	t.str("peer", x.Peer)
	if x.Spare {
		t.flag("spare", true)
	}
	t.end()
	return false, nil
}

// invited returns the member whose invitation secret has this hash, or nil.
func (t *transition) invited(sha256 []byte) *member {
	for _, x := range t.members {
		if len(x.Invitation) > 0 && bytes.Equal(x.Invitation, sha256) {
			return x
		}
	}
	return nil
}

func (t *transition) removeMember(m *queuepb.RemoveMember) error {
	x := t.members[m.Member]
	switch {
	case x == nil || x.Left != 0:
		return refuse("no-member", m.Member)
	case x.Leaving:
		return nil
	case Belongs(&x.Member) && !slices.ContainsFunc(t.memberList(), func(other *member) bool { return other != x && Stays(&other.Member) }):
		return refuse("last-member", x.Id)
	}
	t.begin("member-removed", "", 0)
	t.num("member", x.Id)
	t.cause(m.Cause)
	t.end()
	if x.Expires != 0 {
		t.forgetMember(x)
		return nil
	}
	x.Leaving = true
	t.memberChanged(x)
	return nil
}

func (t *transition) promote(m *queuepb.PromoteMembers) error {
	for _, id := range m.Members {
		x, err := t.findMember(id)
		if err != nil {
			return err
		}
		t.begin("member-promoted", "", 0)
		t.num("member", x.Id)
		t.opt("replaces", x.Replaces)
		t.end()
		replaces := uint64(0)
		if old, err := t.findMember(x.Replaces); err == nil {
			old.Leaving = true
			replaces = old.Replaces // if old had yet to replace another member, x inherits that task
			x.Spare = old.Spare
			t.memberChanged(old)
		}
		x.Replaces = replaces
		t.memberChanged(x)
	}
	return nil
}

// dismiss records that a member has left. The record is kept, so that the member can be told why it is refused. Beyond maxLeftMembers
// such records, those with the lowest ids are deleted.
func (t *transition) dismiss(m *queuepb.DismissMember) error {
	x, err := t.findMember(m.Member)
	if err != nil {
		return err
	}
	x.Leaving, x.Left = true, t.time
	t.memberChanged(x)
	t.begin("member-left", "", 0)
	t.num("member", x.Id)
	t.end()
	gone := slices.DeleteFunc(t.memberList(), func(m *member) bool { return m.Left == 0 })
	for len(gone) > maxLeftMembers {
		t.forgetMember(gone[0])
		gone = gone[1:]
	}
	return nil
}

func (t *transition) forgetMember(m *member) {
	delete(t.members, m.Id)
	t.result.Members = true
	t.erase(m)
}

// Found records the founding members of a cluster. It may only be called before the first entry is applied.
func (s *State) Found(members []*Member) {
	for _, m := range members {
		x := &member{}
		proto.Merge(x, m)
		s.members[m.Id] = x
		s.nextMember = max(s.nextMember, m.Id+1)
		s.touch(x)
	}
}

// memberList returns all member records, sorted by id.
func (s *State) memberList() []*member {
	list := make([]*member, 0, len(s.members))
	for _, m := range s.members {
		list = append(list, m)
	}
	slices.SortFunc(list, func(a, b *member) int { return cmp.Compare(a.Id, b.Id) })
	return list
}

// Members returns copies of all member records, sorted by id. That includes members that are only invited or have left.
func (s *State) Members() []*Member {
	var list []*Member
	for _, m := range s.memberList() {
		list = append(list, proto.Clone(&m.Member).(*Member))
	}
	return list
}
