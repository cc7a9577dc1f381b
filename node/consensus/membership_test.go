package consensus

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"printq/log/logtest"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestNextVoters(t *testing.T) {
	stays := func(id uint64) *queue.Member { return &queue.Member{Id: id} }
	leaves := func(id uint64) *queue.Member { return &queue.Member{Id: id, Leaving: true} }
	replaces := func(id, old uint64) *queue.Member { return &queue.Member{Id: id, Replaces: old} }
	const slow = 9 // has not caught up
	for _, test := range []struct {
		name      string
		voters    []uint64
		members   []*queue.Member
		add, drop []uint64
	}{
		{"nothing to do", []uint64{1, 2, 3}, []*queue.Member{stays(1), stays(2), stays(3)}, nil, nil},
		{"a fourth member waits", []uint64{1, 2, 3}, []*queue.Member{stays(1), stays(2), stays(3), stays(4)}, nil, nil},
		{"two make five", []uint64{1, 2, 3}, []*queue.Member{stays(1), stays(2), stays(3), stays(4), stays(5)}, []uint64{4, 5}, nil},
		{"of three, two begin to vote", []uint64{1, 2, 3}, []*queue.Member{stays(1), stays(2), stays(3), stays(4), stays(5), stays(6)}, []uint64{4, 5}, nil},
		{"one makes an even number odd", []uint64{1, 2}, []*queue.Member{stays(1), stays(2), stays(4)}, []uint64{4}, nil},
		{"a removal takes away what was named", []uint64{1, 2, 3}, []*queue.Member{stays(1), leaves(2), stays(3)}, nil, []uint64{2}},
		{"who waits takes the place", []uint64{1, 2, 3}, []*queue.Member{stays(1), leaves(2), stays(3), stays(4)}, []uint64{4}, []uint64{2}},
		{"a replacement", []uint64{1, 2, 3}, []*queue.Member{stays(1), stays(2), stays(3), replaces(4, 2)}, []uint64{4}, []uint64{2}},
		{"a replacement that is not ready", []uint64{1, 2, 3}, []*queue.Member{stays(1), stays(2), stays(3), replaces(slow, 2)}, nil, nil},
		{"a replacement for one that leaves", []uint64{1, 2, 3}, []*queue.Member{stays(1), leaves(2), stays(3), replaces(4, 2)}, []uint64{4}, []uint64{2}},
		{"a replacement, withdrawn", []uint64{1, 2, 3}, []*queue.Member{stays(1), stays(2), stays(3), {Id: 4, Replaces: 2, Leaving: true}}, nil, nil},
		{"a spare waits", []uint64{1, 2}, []*queue.Member{stays(1), stays(2), {Id: 4, Spare: true}}, nil, nil},
		{"a spare changes roles", []uint64{1, 2, 3}, []*queue.Member{stays(1), {Id: 2, Spare: true}, stays(3), stays(4)}, []uint64{4}, []uint64{2}},
		{"the only voter is replaced", []uint64{1}, []*queue.Member{stays(1), replaces(2, 1)}, []uint64{2}, []uint64{1}},
	} {
		add, drop := nextVoters(test.voters, test.members, func(id uint64) bool { return id != slow })
		if !slices.Equal(add, test.add) || !slices.Equal(drop, test.drop) {
			t.Errorf("%s: %v begin to vote, %v end; want %v, %v", test.name, add, drop, test.add, test.drop)
		}
	}
}

// add lets a new member join.
func (w *world) add(replaces uint64) *member {
	w.t.Helper()
	return w.join(replaces, false)
}

func (w *world) join(replaces uint64, spare bool) *member {
	w.t.Helper()
	leader := w.leader()
	secret := sha256.Sum256(fmt.Append(nil, len(w.members)))
	id := leader.must(&queuepb.Command{Body: &queuepb.Command_InviteMember{InviteMember: &queuepb.InviteMember{
		Sha256: secret[:], Expires: w.now.Wall.Add(time.Hour).UnixNano(), Replaces: replaces,
	}}}, nil).Member
	key := sha256.Sum256(secret[:])
	leader.must(&queuepb.Command{Body: &queuepb.Command_JoinMember{JoinMember: &queuepb.JoinMember{Sha256: secret[:], Key: key[:], Spare: spare}}}, nil)
	m := &member{w: w, id: id, disk: logtest.New(), store: newMemStore()}
	if err := m.store.Commit(JoiningBatch("c1", id, leader.core.queue.Members())); err != nil {
		w.t.Fatal(err)
	}
	w.members[id] = m
	m.start()
	return m
}

func (w *world) remove(id uint64) {
	w.t.Helper()
	w.leader().must(&queuepb.Command{Body: &queuepb.Command_RemoveMember{RemoveMember: &queuepb.RemoveMember{Member: id}}}, nil)
}

// untilLeft waits until a member has left, and ends it.
func (w *world) untilLeft(id uint64) {
	w.t.Helper()
	w.until(fmt.Sprintf("member %d has left", id), func() bool {
		return !slices.ContainsFunc(w.leader().core.queue.Members(), func(m *queue.Member) bool { return m.Id == id && queue.Belongs(m) })
	})
	w.members[id].core = nil
}

func (w *world) voters() []uint64 {
	return slices.Sorted(slices.Values(w.leader().core.conf.GetVoters()))
}

// knows reports whether the member would let another one in.
func (m *member) knows(id uint64) bool {
	return slices.ContainsFunc(m.known, func(x *queue.Member) bool { return x.Id == id && queue.Belongs(x) })
}

// Members are replaced one after the other, the leader among them, until none of the first ones is left.
func TestEveryMemberIsReplaced(t *testing.T) {
	for _, size := range []int{1, 3} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			w := newWorld(t, size)
			w.leader().must(setPrinter("p", "tray:/a"), nil)
			for range size {
				old := w.leader()
				doc := fmt.Append(nil, "printed by ", old.id)
				w.add(old.id)
				w.untilLeft(old.id)
				w.leader().must(submit("p", "", doc), doc)
			}
			if got := w.voters(); len(got) != size || got[0] <= uint64(size) {
				t.Errorf("%v vote, want %d new members", got, size)
			}
			w.run(2 * statusTicks)
			w.converged()
		})
	}
}

// Once all members report three voters, the first one may fail.
func TestFirstMemberFails(t *testing.T) {
	w := newWorld(t, 1)
	first := w.leader()
	w.add(0)
	w.add(0)
	w.until("three members vote", func() bool {
		for _, m := range w.members {
			members := m.core.Cluster().Members
			if len(members) != 3 || slices.ContainsFunc(members, func(x MemberStatus) bool { return !x.Voter }) {
				return false
			}
		}
		return true
	})
	first.core = nil
	w.leader().must(setPrinter("p", "tray:/a"), nil)
}

// The others do not wait for a member that is dead, neither to replace it nor afterwards.
func TestDeadMemberIsReplaced(t *testing.T) {
	w := newWorld(t, 3)
	dead := w.follower()
	dead.core = nil
	w.add(dead.id)
	w.untilLeft(dead.id)
	other := w.follower()
	other.core = nil
	w.leader().must(setPrinter("p", "tray:/a"), nil)
}

// A removal that would leave too few members that are up waits, and an alarm says so.
func TestRemovalWaitsForAMajority(t *testing.T) {
	w := newWorld(t, 3)
	dead, removed := w.follower(), uint64(0)
	dead.core = nil
	w.run(clockTicks + statusTicks)
	for id := range w.members {
		if id != dead.id && id != w.leader().id {
			removed = id
		}
	}
	w.remove(removed)
	w.run(10 * statusTicks)
	if got := w.voters(); len(got) != 3 || w.leader().core.alarms.members == "" {
		t.Fatalf("%v vote, and the alarm is %q", got, w.leader().core.alarms.members)
	}
	dead.start()
	w.untilLeft(removed)
	w.leader().must(setPrinter("p", "tray:/a"), nil)
}

// A member was away while another one joined that leads by now. It can only let it in if a third member introduces it.
func TestLeaderIsIntroduced(t *testing.T) {
	w := newWorld(t, 3)
	away := w.follower()
	w.cut = func(from, to uint64) bool { return from == away.id || to == away.id }
	gone := w.leader().id
	newcomer := w.add(gone)
	w.untilLeft(gone)
	w.until("the new member leads", func() bool {
		w.leader().core.Transfer(newcomer.id)
		w.run(5)
		return w.leader() == newcomer
	})
	w.cut = func(from, to uint64) bool {
		return from == newcomer.id && to == away.id && !away.knows(from) || from == away.id && to == newcomer.id && !away.knows(to)
	}
	w.until("the member has caught up", func() bool { return away.core.applied.Index >= newcomer.core.applied.Index })
}

// A member that gets no entries hears of a newcomer, and restarts when nobody is left to tell it again.
func TestIntroductionOutlastsARestart(t *testing.T) {
	w, leader, starved, other := three(t)
	w.lost = func(p packet) bool { return p.to == starved.id && p.kind != frameStatus }
	newcomer := w.add(other.id)
	w.until("it is introduced", func() bool { return starved.knows(newcomer.id) })
	kept := starved.core.Introduction()
	starved.kill(rand.New(rand.NewPCG(1, 1)))
	if starved.start(); starved.knows(newcomer.id) {
		t.Fatal("the member has stored the join")
	}
	if starved.core.LearnMembers(kept); !starved.knows(newcomer.id) || !starved.knows(leader.id) {
		t.Fatalf("after the restart it knows %v", starved.known)
	}
	w.lost = nil
	w.until("its own state lists the newcomer", func() bool { return starved.core.Introduction() == nil })
}

// A candidate may have the entry that removed a member, and not know that it is committed. The removed member tells it.
func TestRemovedMemberTellsCandidates(t *testing.T) {
	w := newWorld(t, 3)
	removed := w.follower()
	w.remove(removed.id)
	w.until("the member knows that it is removed", func() bool { return !lists(removed.core.conf, removed.id) })
	candidate, last := w.leader().id, removed.core.applied
	const term = 99
	for _, test := range []struct {
		name string
		kind raftpb.MessageType
		log  Position // where the candidate's log ends
		term uint64   // of the answer
	}{
		{"a candidate", raftpb.MsgVote, last, term},
		{"a candidate of the next term", raftpb.MsgPreVote, last, term - 1},
		{"a candidate without the removal", raftpb.MsgVote, Position{Index: last.Index - 1, Term: last.Term}, 0},
	} {
		w.packets = nil
		request := raftFrame(&raftpb.Message{
			Type: test.kind.Enum(), From: &candidate, To: &removed.id, Term: new(uint64(term)), LogTerm: &test.log.Term, Index: &test.log.Index,
		})
		if err := removed.receive(packet{candidate, removed.id, request.Kind, encode(request)}); err != nil {
			t.Fatal(err)
		}
		if err := removed.step(w.now); err != nil {
			t.Fatal(err)
		}
		var want []packet
		if test.term != 0 {
			answer := raftFrame(&raftpb.Message{
				Type: raftpb.MsgApp.Enum(), From: &removed.id, To: &candidate, Term: &test.term,
				LogTerm: &last.Term, Index: &last.Index, Commit: &last.Index,
			})
			want = []packet{{removed.id, candidate, answer.Kind, encode(answer)}}
		}
		if !reflect.DeepEqual(w.packets, want) {
			t.Errorf("%s: the answer is %v, want %v", test.name, w.packets, want)
		}
	}
}

// The other voter would hand leadership back at once.
func TestLeaderIsReplacedBesideUnfitVoters(t *testing.T) {
	w, old, a, b := three(t)
	a.core.SetPagesUnwritable(true)
	b.core.SetPagesUnwritable(true)
	term, fresh := old.core.term, w.add(old.id)
	w.untilLeft(old.id)
	if l := w.leader(); l != fresh || l.core.term != term+1 {
		t.Errorf("member %d leads after %d elections, want member %d after one", l.id, l.core.term-term, fresh.id)
	}
}

func TestFullLearnerGetsNoVoteAfterAReconnect(t *testing.T) {
	w, leader, old, _ := three(t)
	m := w.add(old.id)
	m.measure(0)
	w.run(2 * keepUpTicks)
	leader.core.NoteHealth(m.id, nil) // a lost connection clears the report, too
	if leader.core.caughtUp(m.id) {
		t.Fatal("a learner with a full disk may vote until its next status arrives")
	}
	m.measure(1 << 30)
	w.untilLeft(old.id)
}
