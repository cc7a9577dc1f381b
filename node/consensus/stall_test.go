package consensus

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

// narrow drops the large packets from and to some members.
func (w *world) narrow(members ...*member) {
	w.lost = func(p packet) bool {
		return len(p.body) > 1400 && slices.ContainsFunc(members, func(m *member) bool { return m.id == p.from || m.id == p.to })
	}
}

func (m *member) submitLarge() *call {
	doc := make([]byte, 4<<10)
	return m.propose(submit("p", "", doc), doc)
}

// wantUnfit fails unless just these members are not ready, and each member has an alarm for each of them.
func (w *world) wantUnfit(unfit ...*member) {
	w.t.Helper()
	for _, m := range w.members {
		if err := m.core.Hindrance(); (err != nil) != slices.Contains(unfit, m) {
			w.t.Fatalf("hindrance of member %d: %v", m.id, err)
		}
		alarms := m.core.Alarms()
		unnamed := func(u *member) bool {
			return !strings.Contains(strings.Join(alarms, "\n"), fmt.Sprintf("member %d is unfit", u.id))
		}
		if len(alarms) != len(unfit) || slices.ContainsFunc(unfit, unnamed) {
			w.t.Fatalf("alarms of member %d: %q", m.id, alarms)
		}
	}
}

// wantNoShortage fails if a member is unfit to lead, or if any but the slow one is not ready.
func (w *world) wantNoShortage(slow *member) {
	w.t.Helper()
	for _, m := range w.members {
		if err := m.core.Hindrance(); err != nil && (m != slow || !errors.Is(err, errBehind)) {
			w.t.Fatalf("hindrance of member %d: %v", m.id, err)
		}
		if alarms := m.core.Alarms(); !slices.Equal(alarms, m.core.lagAlarms()) {
			w.t.Fatalf("alarms of member %d: %q", m.id, alarms)
		}
	}
}

func TestStalledLeaderResigns(t *testing.T) {
	for _, pinned := range []time.Duration{0, time.Hour} {
		w, old, a, _ := three(t)
		w.pin(pinned)
		w.narrow(old)
		old.submitLarge()
		call := a.submitLarge()
		w.run(20 * statusTicks)
		if !call.ended || call.err != nil {
			t.Fatalf("a submit at a healthy member: %+v", call)
		}
		heir := w.leader()
		w.staysLeader(heir)
		w.wantUnfit(old)
		if !heir.core.WouldHandBack(old.id) {
			t.Error("leadership may be transferred to the stalled member")
		}
		w.narrow()
		w.run(3 * statusTicks)
		w.wantUnfit()
		w.staysLeader(heir)
	}
}

// The stalled member has the longest log, and would win every election that it stood for.
func TestStalledMemberStandsLast(t *testing.T) {
	w, old, _, _ := three(t)
	w.narrow(old)
	old.submitLarge()
	w.until("it resigns", func() bool { return old.core.alarms.stalled })
	w.lost = func(p packet) bool {
		return len(p.body) > 1400 || p.kind == frameRaft && p.from != old.id && p.to != old.id
	}
	term := old.core.term
	if w.run(abstainTicks); old.core.term != term || old.core.leader != 0 {
		t.Fatalf("member %d leads in term %d", old.core.leader, old.core.term)
	}
	w.until("it wins, since nobody else can", func() bool { return old.core.leader == old.id })
}

func TestLeadershipRestsIfAllLinksAreDry(t *testing.T) {
	w, old, a, b := three(t)
	w.narrow(old, a, b)
	for _, m := range w.members {
		m.submitLarge()
	}
	w.run(30 * statusTicks)
	leader, term := a.core.leader, a.core.term
	if w.run(60 * statusTicks); leader == 0 || a.core.term != term {
		t.Errorf("member %d led in term %d, and now it is term %d", leader, term, a.core.term)
	}
	for _, m := range w.members {
		if err := m.core.Hindrance(); !errors.Is(err, ErrNoQuorum) {
			t.Errorf("hindrance of member %d: %v", m.id, err)
		}
	}
	w.narrow()
	w.run(3 * statusTicks)
	w.wantUnfit()
}

func TestStalledLeaderWithoutAnHeirStays(t *testing.T) {
	w, leader, a, b := three(t)
	b.kill(rand.New(rand.NewPCG(1, 1)))
	delete(w.members, b.id)
	w.narrow(leader)
	leader.submitLarge()
	w.staysLeader(leader)
	if alarms := a.core.Alarms(); len(alarms) != 1 || !errors.Is(a.core.Hindrance(), ErrNoQuorum) {
		t.Errorf("the follower has the alarms %q, and the hindrance %v", alarms, a.core.Hindrance())
	}
}

func TestStarvedFollowerIsNotReady(t *testing.T) {
	w, leader, a, _ := three(t)
	w.narrow(a)
	leader.submitLarge()
	w.staysLeader(leader)
	w.wantUnfit(a)
	w.narrow()
	w.run(3 * statusTicks)
	w.wantUnfit()
}

func TestSlowLinkIsNoStall(t *testing.T) {
	w, leader, a, b := three(t)
	for _, slow := range []*member{a, leader} {
		w.narrow(slow)
		leader.submitLarge()
		for range 15 {
			w.run(4 * statusTicks)
			w.wantNoShortage(a)
			a.core.Arriving(leader.id)
			b.core.Arriving(leader.id)
		}
	}
}

// Followers that wait for their disks or for a processor answer now and then, but hardly tick.
func TestSlowFollowersAreNoStall(t *testing.T) {
	w, leader, _, _ := three(t)
	w.narrow(leader)
	leader.submitLarge()
	for range 60 {
		for range statusTicks {
			w.now = w.now.Add(50 * time.Millisecond)
			if err := leader.core.Tick(w.now); err != nil {
				t.Fatal(err)
			}
			w.work()
		}
		if w.run(1); leader.core.alarms.stalled || !leader.core.lead.active {
			t.Fatalf("member %d leads, alarms: %q", leader.core.leader, leader.core.Alarms())
		}
	}
}

func TestCommitThatNeverComesRaisesAnAlarm(t *testing.T) {
	w, leader, a, b := three(t)
	w.narrow(leader)
	leader.submitLarge()
	for range overdueTicks/statusTicks + 2 {
		a.core.Arriving(leader.id)
		b.core.Arriving(leader.id)
		w.run(statusTicks)
	}
	if alarms := leader.core.Alarms(); len(alarms) != 1 || !strings.Contains(alarms[0], "committed nothing") {
		t.Errorf("the alarms are %q", alarms)
	}
	w.narrow()
	w.run(3 * statusTicks)
	w.wantUnfit()
}

func TestStarvedVoterIsNoReserve(t *testing.T) {
	w, leader, starved, healthy := three(t)
	w.narrow(starved)
	leader.submitLarge()
	w.staysLeader(leader)
	if n := leader.core.Cluster().Tolerates; n != 0 {
		t.Errorf("%d more may fail, want 0", n)
	}
	w.remove(healthy.id)
	w.run(5 * statusTicks)
	call := leader.submitLarge()
	if w.run(statusTicks); !call.ended || call.err != nil {
		t.Fatalf("a submit while the healthy follower is to leave: %+v", call)
	}
	w.narrow()
	w.untilLeft(healthy.id)
}

// A snapshot may take minutes, and meanwhile no entries are sent.
func TestSnapshotHidesNoDryLink(t *testing.T) {
	w := newWorld(t, 3)
	w.cfg = func(c *Config) { c.RetainEntries = 20 }
	for _, m := range w.members {
		m.start()
	}
	leader, behind := w.leader(), w.follower()
	leader.must(setPrinter("p", "tray:/a"), nil)
	behind.fetchHangs = true
	w.cut = func(from, to uint64) bool { return from == behind.id || to == behind.id }
	for range 300 {
		leader.must(submit("p", "", []byte("x")), []byte("x"))
	}
	w.run(statusTicks)
	w.cut = func(_, _ uint64) bool { return false }
	w.until("it fetches a snapshot", func() bool { return behind.fetch != nil })
	for range 20 {
		w.run(statusTicks)
		w.wantNoShortage(behind)
	}
	w.narrow(behind)
	w.run(10 * statusTicks)
	w.wantUnfit(behind)

	w.narrow()
	leader.core.Transfer(0)
	w.until("it gives up the old leader's snapshot", func() bool { return behind.fetchAborted })
}

func (m *member) AbortFetch() { m.fetchAborted = true }
