package consensus

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"go.etcd.io/raft/v3/raftpb"

	"printq/queue"
)

func (m *member) submitLabel() *call { return m.propose(submit("p", "", []byte("x")), []byte("x")) }

// trickle advances the clock while a member keeps receiving a few bytes, so that its link counts as slow and not as blocked.
func (w *world) trickle(m *member, seconds int) {
	for range seconds {
		m.core.Arriving(m.core.leader)
		w.run(statusTicks)
	}
}

// returnsBehind restarts a follower that has missed an entry. Its link does not deliver the entry.
func (w *world) returnsBehind(m *member) {
	m.kill(rand.New(rand.NewPCG(1, 1)))
	w.leader().submitLarge()
	w.run(2 * silentTicks)
	w.narrow(m)
	m.start()
	w.until("it knows the leader", func() bool {
		if m.core.Hindrance() == nil {
			w.t.Fatal("it is ready before it has caught up")
		}
		return m.core.leader != 0
	})
	if w.leader().core.tolerates() > 0 {
		w.t.Fatal("it counts before it has caught up")
	}
}

func TestMemberThatReturnsBehind(t *testing.T) {
	w, leader, slow, _ := three(t)
	w.returnsBehind(slow)
	jobs, early := leader.core.queue.LastJob(), slow.submitLabel()
	w.trickle(slow, 6)
	for _, c := range []*call{early, slow.submitLabel()} {
		if !errors.Is(c.err, ErrNoQuorum) || leader.core.queue.LastJob() != jobs {
			t.Fatalf("a submit was not refused: %+v", c)
		}
	}
	raw := submit("p", "", []byte("x"))
	raw.Via = uint32(queue.ViaRaw)
	slow.propose(raw, []byte("x"))
	if w.run(1); leader.core.queue.LastJob() == jobs {
		t.Error("a raw job was not forwarded")
	}
	for _, m := range w.members {
		s := m.core.Cluster()
		if it := s.Members[slow.id-1]; s.Tolerates != 0 || !it.Behind || it.Lag <= 0 || len(s.Alarms) > 0 {
			t.Errorf("member %d says %+v", m.id, s)
		}
	}
	w.trickle(slow, 56)
	for _, m := range w.members {
		if !m.alarmed(fmt.Sprintf("member %d has been far behind", slow.id)) {
			t.Errorf("alarms of member %d: %q", m.id, m.core.Alarms())
		}
	}
	w.narrow()
	w.run(statusTicks)
	if w.wantUnfit(); leader.core.Cluster().Tolerates != 1 {
		t.Error("it does not count after it has caught up")
	}
}

func TestRequestWaitsForShortCatchUp(t *testing.T) {
	w, _, slow, _ := three(t)
	w.returnsBehind(slow)
	c := slow.submitLabel()
	w.trickle(slow, 2)
	w.narrow()
	if w.run(statusTicks); !c.ended || c.err != nil {
		t.Errorf("the submit: %+v", c)
	}
}

func TestOnlyLongLagEndsReadiness(t *testing.T) {
	w, leader, slow, _ := three(t)
	for range 4 {
		w.narrow(slow)
		for range 8 {
			leader.submitLarge()
			w.trickle(slow, 1)
			w.wantUnfit()
		}
		w.narrow()
		w.run(2 * heartbeatTicks)
	}
	w.narrow(slow)
	leader.submitLarge()
	if w.trickle(slow, 12); !errors.Is(slow.core.Hindrance(), errBehind) {
		t.Errorf("hindrance after 12 s: %v", slow.core.Hindrance())
	}
}

func TestEntriesAfterSnapshotAreKept(t *testing.T) {
	for _, tc := range []struct {
		name      string
		documents int // of 4 KiB, while the receiver gets no entries
		snapshots uint64
	}{{"within the bound", 30, 1}, {"beyond it", 80, 2}} {
		t.Run(tc.name, func(t *testing.T) {
			w := newWorld(t, 3)
			w.cfg = func(c *Config) { c.RetainEntries, c.RetainBytes = 5, 64<<10 }
			for _, m := range w.members {
				m.start()
			}
			leader, slow := w.leader(), w.follower()
			leader.must(setPrinter("p", "tray:/a"), nil)
			load := func(documents int) {
				for range documents {
					leader.submitLarge()
					w.run(1)
				}
				w.run(statusTicks)
			}
			w.cut = func(from, to uint64) bool { return from == slow.id || to == slow.id }
			load(10)
			w.cut, slow.fetchHangs = func(_, _ uint64) bool { return false }, true
			w.until("it fetches a snapshot", func() bool { return slow.fetch != nil })
			w.narrow(slow)
			leader.stalled = true // so that the snapshot lacks the next entries
			load(10)
			if err := slow.takeSnapshot(); err != nil {
				t.Fatal(err)
			}
			leader.stalled = false
			load(tc.documents)
			w.narrow()
			slow.fetchHangs = false
			w.until("it has caught up", func() bool { return slow.core.applied == leader.core.applied })
			if n := slow.core.counts.SnapshotsInstalled; n != tc.snapshots {
				t.Errorf("it installed %d snapshots, want %d", n, tc.snapshots)
			}
			if load(10); len(leader.core.snapshots.resumeAt) > 0 {
				t.Error("the leader still keeps entries for it")
			}
		})
	}
}

func TestSlowLinkGetsNoRepeatedBacklog(t *testing.T) {
	w, leader, slow, _ := three(t)
	slow.kill(rand.New(rand.NewPCG(1, 1)))
	const size = 32 << 10
	doc := make([]byte, size)
	leader.propose(submit("p", "", doc), doc)
	w.run(2 * silentTicks)
	queued := 0
	w.lost = func(p packet) bool { // the frames after a large one wait behind it, unless they are urgent
		m, _ := Decode(p.kind, p.body)
		if m, ok := m.(*raftpb.Message); !ok || p.to != slow.id || m.GetType() != raftpb.MsgApp {
			return false
		}
		queued += len(p.body) / size
		return queued > 0
	}
	slow.start()
	if w.trickle(slow, 5); queued != 1 {
		t.Errorf("the document was sent %d times, want once", queued)
	}
}

func TestNotReadyWhileMajorityNeedsMemberThatIsBehind(t *testing.T) {
	w, leader, slow, other := three(t)
	w.returnsBehind(slow)
	if w.trickle(slow, 7); leader.core.Hindrance() != nil {
		t.Fatalf("hindrance with two current members: %v", leader.core.Hindrance())
	}
	other.kill(rand.New(rand.NewPCG(1, 1)))
	if w.trickle(slow, 4); !errors.Is(leader.core.Hindrance(), ErrCannotCommit) || !leader.alarmed("nothing prints") {
		t.Errorf("while nothing can commit: hindrance %v, alarms %q", leader.core.Hindrance(), leader.core.Alarms())
	}
	w.narrow()
	if w.run(statusTicks); leader.core.Hindrance() != nil {
		t.Errorf("hindrance after the member has caught up: %v", leader.core.Hindrance())
	}
}

func TestReturningMemberDoesNotProlongReadiness(t *testing.T) {
	w, leader, slow, other := three(t)
	w.returnsBehind(slow)
	other.kill(rand.New(rand.NewPCG(1, 1)))
	leader.submitLabel()
	if w.trickle(slow, 3); !errors.Is(leader.core.Hindrance(), ErrCannotCommit) {
		t.Errorf("hindrance after a job has waited for 3 s: %v", leader.core.Hindrance())
	}
}

func TestFollowerNoticesThatMajorityIsBehind(t *testing.T) {
	w := newWorld(t, 5)
	w.leader().must(setPrinter("p", "tray:/a"), nil)
	w.run(2 * linkTicks)
	leader := w.leader()
	others := leader.core.Others()
	current, slow := w.members[others[0]], w.members[others[1]]
	w.members[others[2]].kill(rand.New(rand.NewPCG(1, 1)))
	w.returnsBehind(slow)
	w.members[others[3]].kill(rand.New(rand.NewPCG(1, 1)))
	current.submitLabel()
	if w.trickle(slow, 3); !errors.Is(current.core.Hindrance(), ErrCannotCommit) {
		t.Errorf("hindrance after a job has waited for 3 s: %v", current.core.Hindrance())
	}
}
