package consensus

import (
	"errors"
	"strings"
	"testing"
	"time"

	"printq/queue/queuepb"
)

func (w *world) pin(lasts time.Duration) {
	pin := &queuepb.PinLeader{Until: w.now.Wall.Add(lasts).UnixNano(), Now: w.now.Wall.UnixNano()}
	w.leader().must(&queuepb.Command{Body: &queuepb.Command_PinLeader{PinLeader: pin}}, nil)
}

// three returns the members of a cluster of three that has a printer and has settled.
func three(t *testing.T) (w *world, leader, a, b *member) {
	w = newWorld(t, 3)
	w.leader().must(setPrinter("p", "tray:/a"), nil)
	w.run(2 * linkTicks)
	leader, a = w.leader(), w.follower()
	return w, leader, a, w.members[6-leader.id-a.id]
}

// staysLeader fails if leadership moves within a minute.
func (w *world) staysLeader(m *member) {
	w.t.Helper()
	term := m.core.term
	w.run(60 * statusTicks)
	if now := w.leader(); now != m || now.core.term != term {
		w.t.Fatalf("leadership moved from member %d in term %d to member %d in term %d", m.id, term, now.id, now.core.term)
	}
}

func TestLeaderWithAShortageHandsOver(t *testing.T) {
	for want, set := range map[error]func(*Core, bool){ErrDiskFull: (*Core).SetLowDisk, ErrOpenFiles: (*Core).SetOverfull} {
		w, old, short, healthy := three(t)
		set(short.core, true)
		w.run(statusTicks)
		set(old.core, true)
		doc := []byte("d")
		call := healthy.propose(submit("p", "", doc), doc)
		w.work() // it reaches the old leader
		w.until("the document is answered", func() bool { return call.ended })
		if call.err != nil {
			t.Errorf("a document that came before the handover: %v", call.err)
		}
		w.staysLeader(healthy)
		for _, m := range []*member{old, short} {
			if err := m.core.Hindrance(); !errors.Is(err, want) || errors.Is(err, ErrLeaderRefuses) {
				t.Errorf("hindrance of member %d: %v, want %v", m.id, err, want)
			}
		}
		if err := healthy.core.Hindrance(); err != nil {
			t.Errorf("hindrance of the new leader: %v", err)
		}
		if !healthy.core.WouldHandBack(old.id) || old.core.WouldHandBack(healthy.id) {
			t.Error("only a member with a shortage would hand leadership back")
		}
	}
}

func TestLeadershipStaysWhileAllDisksAreLow(t *testing.T) {
	w, leader, a, b := three(t)
	a.core.SetLowDisk(true)
	b.core.SetLowDisk(true)
	w.run(statusTicks)
	leader.core.SetLowDisk(true)
	w.staysLeader(leader)
	for _, m := range w.members {
		if err := m.core.Hindrance(); !errors.Is(err, ErrDiskFull) || !errors.Is(err, ErrLeaderRefuses) {
			t.Errorf("hindrance of member %d: %v", m.id, err)
		}
	}
	term := leader.core.term
	for i := range 30 { // a disk that hovers around the limit
		a.core.SetLowDisk(i%2 == 1)
		w.run(2 * statusTicks)
	}
	if leader.core.term != term {
		t.Error("leadership went to a member whose disk is low every other second")
	}
	b.core.SetLowDisk(false)
	w.until("the member with space leads", func() bool { return b.core.lead.active })
}

func TestPinnedLeaderKeepsLeadingWithLowDisk(t *testing.T) {
	w, leader, _, _ := three(t)
	w.pin(2 * time.Minute)
	leader.core.SetLowDisk(true)
	w.staysLeader(leader)
	if alarms := strings.Join(leader.core.Alarms(), "\n"); !strings.Contains(alarms, "printq leader unpin") {
		t.Errorf("the alarms do not name the pin: %s", alarms)
	}
	w.pin(0)
	w.until("another member leads", func() bool { return w.leader() != leader })
}

// A handover interrupts printing, so it is not tried with a member that cannot take over.
func TestNoHandoverToAMemberThatIsCutOff(t *testing.T) {
	w, leader, short, deaf := three(t)
	short.core.SetLowDisk(true)
	w.cut = func(_, to uint64) bool { return to == deaf.id }
	w.run(2 * statusTicks)
	leader.core.SetLowDisk(true)
	for range 30 * statusTicks {
		if w.run(1); !leader.core.decides() {
			t.Fatalf("the leader hands over to member %d", leader.core.lead.transferTo)
		}
	}
}

// A leader that is to leave steps aside, if need be for a member with low disk. That one must not hand back.
func TestNoHandoverToAMemberThatLeaves(t *testing.T) {
	w, leaving, a, b := three(t)
	a.core.SetLowDisk(true)
	b.core.SetLowDisk(true)
	term := leaving.core.term
	w.remove(leaving.id)
	w.untilLeft(leaving.id)
	if terms := w.leader().core.term - term; terms != 1 {
		t.Errorf("leadership moved %d times", terms)
	}
}

func TestSuccessorHasNoShortage(t *testing.T) {
	w, leader, a, b := three(t)
	a.core.SetLowDisk(true)
	w.run(statusTicks)
	if got := leader.core.Successor(); got != b.id {
		t.Errorf("the successor is member %d, want %d", got, b.id)
	}
}

func TestLeaderWithAFailingDiskHandsOver(t *testing.T) {
	for _, set := range []func(*Core, bool){(*Core).SetPagesUnwritable, (*Core).SetReadHangs} {
		w, old, a, b := three(t)
		set(a.core, true)
		w.run(1)
		set(old.core, true)
		w.run(statusTicks)
		w.staysLeader(b)
		w.wantUnfit(old, a)
		set(b.core, true)
		w.staysLeader(b)
		for _, m := range w.members {
			if err, alarms := m.core.Hindrance(), m.core.Alarms(); err != nil || len(alarms) != 4 {
				t.Errorf("all are unfit, and member %d has the hindrance %v and the alarms %q", m.id, err, alarms)
			}
		}
	}
}
