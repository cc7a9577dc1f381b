package queue

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"printq/queue/queuepb"
)

// members is a world whose members change. Secrets and keys have names.
type members struct{ *world }

func newMembers(t *testing.T, founders ...uint64) members {
	w := members{newWorld(t)}
	w.State = New("c1")
	for _, id := range founders {
		w.Found([]*Member{{Id: id, Key: named("f")}})
	}
	return w
}

func invite(name string, expires time.Time, replaces uint64) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_InviteMember{InviteMember: &queuepb.InviteMember{
		Sha256: named(name), Expires: expires.UnixNano(), Replaces: replaces,
	}}}
}

func join(name, key string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_JoinMember{JoinMember: &queuepb.JoinMember{Sha256: named(name), Key: named(key), Peer: "a:1"}}}
}

func removeMember(id uint64) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_RemoveMember{RemoveMember: &queuepb.RemoveMember{Member: id}}}
}

func promote(ids ...uint64) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_PromoteMembers{PromoteMembers: &queuepb.PromoteMembers{Members: ids}}}
}

func dismiss(id uint64) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_DismissMember{DismissMember: &queuepb.DismissMember{Member: id}}}
}

// named returns the 32 bytes of a secret's hash or of a key.
func named(name string) []byte {
	sum := sha256.Sum256([]byte(name))
	return sum[:]
}

// request applies a request, and returns the member that the answer names, and the code of the refusal.
func (w members) request(c *queuepb.Command) (member uint64, code string) {
	w.Helper()
	c.Session, c.Seq = 77, w.at
	out := w.entry(c).Outcomes[0]
	if r := refusalOf(out.Err); r != nil {
		code = r.Code
	}
	return out.Member, code
}

func (w members) invite(name string, replaces uint64) (uint64, string) {
	w.Helper()
	return w.request(invite(name, w.now.Add(time.Hour), replaces))
}

func (w members) join(name, key string) (uint64, string) {
	w.Helper()
	return w.request(join(name, key))
}

func (w members) remove(id uint64) string {
	w.Helper()
	_, code := w.request(removeMember(id))
	return code
}

func (w members) promote(id uint64) { w.entry(w.tag(promote(id))) }
func (w members) dismiss(id uint64) { w.entry(w.tag(dismiss(id))) }

func (w members) member(id uint64) *Member {
	w.Helper()
	i := slices.IndexFunc(w.Members(), func(m *Member) bool { return m.Id == id })
	if i < 0 {
		w.Fatalf("there is no record of member %d", id)
	}
	return w.Members()[i]
}

func (w members) expect(what string, id uint64, code string, wantID uint64, wantCode string) {
	w.Helper()
	if id != wantID || code != wantCode {
		w.Errorf("%s: member %d, code %q; want %d, %q", what, id, code, wantID, wantCode)
	}
}

func TestInvitationIsUsedOnce(t *testing.T) {
	w := newMembers(t, 1, 2, 3)
	id, code := w.join("a", "x")
	w.expect("join without an invitation", id, code, 0, "no-invitation")
	id, code = w.invite("a", 0)
	w.expect("invite", id, code, 4, "")
	id, code = w.invite("a", 0)
	w.expect("invite again, as if the answer was lost", id, code, 4, "")
	if Belongs(w.member(4)) {
		t.Error("an invited member belongs to the cluster before it joins")
	}
	id, code = w.join("a", "f")
	w.expect("join with the key of another member", id, code, 0, "member-key-known")
	id, code = w.join("a", "x")
	w.expect("join", id, code, 4, "")
	w.now = w.now.Add(2 * time.Hour)
	id, code = w.join("a", "x")
	w.expect("join again, as if the answer was lost", id, code, 4, "")
	id, code = w.join("a", "y")
	w.expect("join with another key", id, code, 0, "invitation-used")
	w.drain()
	if m := w.member(4); !Stays(m) || !bytes.Equal(m.Key, named("x")) {
		t.Errorf("%v: want a member with the key x", m)
	}
	if code := w.remove(4); code != "" {
		t.Fatal(code)
	}
	id, code = w.join("a", "x")
	w.expect("join after the removal", id, code, 0, "member-removed")
	w.dismiss(4)
	id, code = w.join("a", "x")
	w.expect("join after it has left", id, code, 0, "member-removed")
}

func TestInvitationExpires(t *testing.T) {
	w := newMembers(t, 1)
	w.invite("a", 0)
	w.now = w.now.Add(time.Hour)
	id, code := w.join("a", "x")
	w.expect("join too late", id, code, 0, "invitation-expired")
	id, code = w.invite("b", 0)
	w.expect("invite after one that nobody used", id, code, 3, "")
	if len(w.Members()) != 2 {
		t.Errorf("%v: the old invitation is still there", w.Members())
	}
	if code := w.remove(3); code != "" {
		t.Fatal(code)
	}
	id, code = w.join("b", "x")
	w.expect("join by an invitation that was withdrawn", id, code, 0, "no-invitation")
}

// An id is not given out again, not even if its record is gone.
func TestMemberIDIsNeverUsedTwice(t *testing.T) {
	w := newMembers(t, 1)
	for i := range uint64(2 * maxLeftMembers) {
		name := fmt.Sprint(i)
		id, code := w.invite(name, 0)
		w.expect("invite", id, code, 2+i, "")
		if i%3 > 0 {
			w.join(name, name)
		}
		if code := w.remove(id); code != "" {
			t.Fatal(code)
		}
		if i%3 > 0 {
			w.dismiss(id)
		}
		w.drain()
	}
}

func TestReplacedMemberLeavesWhenTheNewOneIsReady(t *testing.T) {
	w := newMembers(t, 1, 2, 3)
	w.invite("a", 2)
	id, code := w.invite("b", 2)
	w.expect("invite again, for a lost token", id, code, 5, "")
	id, code = w.join("a", "x")
	w.expect("join by the lost token", id, code, 0, "no-invitation")
	w.join("b", "x")
	if _, code := w.invite("c", 2); code != "member-replaced" {
		t.Errorf("a second replacement is answered with %q", code)
	}
	if !Stays(w.member(2)) {
		t.Error("member 2 has to leave before member 5 has caught up")
	}
	w.invite("d", 5) // member 5 breaks as well
	w.join("d", "y")
	w.promote(6)
	if m := w.member(6); Stays(w.member(5)) || m.Replaces != 2 || !Stays(w.member(2)) {
		t.Errorf("%v: want it in the place of 5, to replace 2", m)
	}
	w.promote(6)
	if m := w.member(2); Stays(m) || !Belongs(m) || w.member(6).Replaces != 0 {
		t.Errorf("%v: want it to belong to the cluster until it is dismissed", m)
	}
	w.dismiss(2)
	if Belongs(w.member(2)) {
		t.Error("member 2 still belongs to the cluster")
	}
	if _, err := w.ask(&queuepb.Command{Body: &queuepb.Command_SetMember{SetMember: &queuepb.SetMember{Id: 2, Http: "b:1"}}}); !errors.Is(err, ErrNoMember) {
		t.Errorf("member 2 announces itself: %v", err)
	}
}

func TestLastMemberStays(t *testing.T) {
	w := newMembers(t, 1)
	w.invite("a", 0)
	if code := w.remove(1); code != "last-member" {
		t.Errorf("removing the only member is answered with %q", code)
	}
	w.join("a", "x")
	if code := w.remove(1); code != "" {
		t.Errorf("removing one of two members is answered with %q", code)
	}
	if code := w.remove(2); code != "last-member" {
		t.Errorf("removing the only one that stays is answered with %q", code)
	}
}
