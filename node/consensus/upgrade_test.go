package consensus

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"printq/node/nodepb"
	"printq/queue"
	"printq/queue/queuepb"
)

// oldTail returns the entries that a leader of an old release has written in term 2: a hold of the version, a printer, and four jobs.
// The first job has three pages, of which one is printed.
func oldTail(at time.Time) (entries []*raftpb.Entry) {
	add := func(cmd *queuepb.Command, payload []byte) {
		cmd.Term, cmd.Payload = 2, uint32(len(payload))
		data := queue.Pack(at.UnixNano(), []queue.Packed{{Head: queue.Encode(cmd), Payload: payload}})
		entries = append(entries, &raftpb.Entry{Index: new(uint64(len(entries) + 2)), Term: new(uint64(2)), Data: data})
	}
	add(&queuepb.Command{Body: &queuepb.Command_HoldVersion{HoldVersion: &queuepb.HoldVersion{Hold: true}}}, nil)
	add(setPrinter("p", "tray:/a"), nil)
	add(&queuepb.Command{Body: &queuepb.Command_Claim{Claim: &queuepb.Claim{Device: 1}}}, nil)
	token := &queuepb.Token{Term: 2, Index: entries[2].GetIndex()}
	add(&queuepb.Command{Body: &queuepb.Command_Resume{Resume: &queuepb.Resume{
		Device: 1, Token: token, Epoch: "e", Cluster: "c1", Identity: "id1", Mark: &queuepb.Mark{Closed: true},
	}}}, nil)
	for job := range 4 {
		doc := fmt.Append(nil, "job ", job)
		cmd := submit("p", "", doc)
		cmd.GetSubmit().Pages, cmd.GetSubmit().Units = 3, 3
		add(cmd, doc)
		if job == 0 {
			attempt := entries[len(entries)-1].GetIndex()
			add(&queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{Device: 1, Token: token, Attempt: attempt, Units: 1}}}, nil)
		}
	}
	return entries
}

// restartWithTail stops a member, and starts it with entries that its store does not have. The first committed of them are committed.
func (m *member) restartWithTail(entries []*raftpb.Entry, committed int) {
	m.w.t.Helper()
	state := &raftpb.HardState{Term: new(uint64(2)), Vote: new(uint64(1)), Commit: new(uint64(1 + committed))}
	if err := errors.Join(m.log.Save(state, entries), m.log.Sync()); err != nil {
		m.w.t.Fatal(err)
	}
	m.kill(rand.New(rand.NewPCG(1, m.id)))
	m.start()
}

// All members of an old release stop with different tails, and one of them never returns.
func TestOutdatedClusterRisesWithAMajority(t *testing.T) {
	for version := uint32(1); version < queue.OldestVersion; version++ {
		for _, rest := range []time.Duration{time.Minute, 400 * 24 * time.Hour, -400 * 24 * time.Hour} {
			t.Run(fmt.Sprint(version, " after ", rest), func(t *testing.T) {
				w := newWorldAt(t, 3, version)
				tail := oldTail(w.now.Wall.Add(-rest))
				w.members[1].kill(rand.New(rand.NewPCG(1, 1)))
				w.members[2].restartWithTail(tail, 6)
				w.members[3].restartWithTail(tail[:7], 3)
				for _, id := range []uint64{2, 3} {
					w.members[id].driver.idle = true
				}
				w.work()
				if job := w.members[2].core.queue.Drive(1).Work; job == nil || job.Job != 1 || job.Printed != 1 {
					t.Fatalf("the tail has not left job 1 half printed: %+v", job)
				}

				leader := w.leader()
				if q := leader.core.queue; q.Version() != queue.OldestVersion || q.VersionHeld() || leader.driver.reigns != 1 {
					t.Fatalf("the first active leader has version %d, held %v, and %d reigns", q.Version(), q.VersionHeld(), leader.driver.reigns)
				}
				if job := leader.core.queue.Drive(1).Oldest(); job == nil || job.Job != 1 || job.Printed != 1 {
					t.Errorf("after the rise, job 1 is %+v", job)
				}
				if got := w.follower().must(submit("p", "", []byte("new")), []byte("new")).Job; got != 5 {
					t.Errorf("the next job is %d, want 5", got)
				}
				w.run(5 * statusTicks)
				w.converged()
				if got := leader.core.queue.Version(); got != queue.OldestVersion {
					t.Errorf("the version rose to %d while a member was down", got)
				}
			})
		}
	}
}

func TestOutdatedMemberServesNobody(t *testing.T) {
	w := newWorldAt(t, 3, queue.OldestVersion-1)
	m := w.members[1]
	m.restartWithTail(oldTail(w.now.Wall), 6)
	// The member is elected, and commits the empty entry of its term. The rise is lost on the way.
	w.lost = func(p packet) bool {
		msg := new(raftpb.Message)
		return p.kind == frameRaft && proto.Unmarshal(p.body, msg) == nil &&
			slices.ContainsFunc(msg.Entries, func(e *raftpb.Entry) bool { return e.GetTerm() > 2 && len(e.Data) > 0 })
	}
	if err := m.core.raft.Campaign(); err != nil {
		t.Fatal(err)
	}
	w.until("it has applied an entry of its term", func() bool { return m.core.leader == m.id && m.core.applied.Term == m.core.term })
	m.core.Decide(&queuepb.Command{Term: m.core.term, Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}})
	w.work()
	w.run(statusTicks)

	if last, _ := m.log.LastIndex(); last != m.core.applied.Index+1 || m.driver.reigns != 0 {
		t.Errorf("the leader has proposed %d entries, and its driver has %d reigns; want only the rise", last-m.core.applied.Index, m.driver.reigns)
	}
	for id, m := range w.members {
		var read error
		m.core.Barrier(func(_ Position, err error) { read = err })
		write := m.propose(submit("p", "", []byte("x")), []byte("x")).err
		for _, err := range []error{read, write, m.core.Hindrance()} {
			if !errors.Is(err, ErrNoQuorum) || !strings.Contains(err.Error(), "has risen from 15 to 16") {
				t.Errorf("member %d answers %v", id, err)
			}
		}
	}

	w.lost = nil
	w.until("the version is the newest", func() bool { return m.core.queue.Version() == queue.Version })
	w.leader().must(submit("p", "", []byte("x")), []byte("x"))
}

// runOldRelease makes the statuses of some members say that they support no version from queue.OldestVersion on.
func (w *world) runOldRelease(ids ...uint64) {
	w.rewrite = func(p packet) packet {
		s := new(nodepb.Status)
		if p.kind == frameStatus && slices.Contains(ids, p.from) && proto.Unmarshal(p.body, s) == nil {
			s.Version = queue.OldestVersion - 1
			p.body = encode(Frame{Message: s})
		}
		return p
	}
}

func TestMemberOfAnOldReleaseIsRefused(t *testing.T) {
	w := newWorldAt(t, 3, queue.OldestVersion-1)
	w.members[3].kill(rand.New(rand.NewPCG(1, 1)))
	w.runOldRelease(2)
	w.run(10 * electionTicks)
	c := w.members[1].core
	if c.leader != 0 || !c.queue.Outdated() {
		t.Errorf("with the vote of an old release, member %d leads at version %d", c.leader, c.queue.Version())
	}
	if !slices.ContainsFunc(c.Alarms(), func(a string) bool { return strings.Contains(a, "member 2 is refused") && strings.Contains(a, "0.16") }) {
		t.Errorf("alarms: %q", c.Alarms())
	}

	w.runOldRelease()
	w.leader().must(setPrinter("p", "tray:/a"), nil)
	if alarms := strings.Join(c.Alarms(), "\n"); strings.Contains(alarms, "release") {
		t.Errorf("alarms after the upgrade: %s", alarms)
	}
}

// A refused member must not look like one with a faulty network.
func TestRefusedMemberRaisesOneAlarm(t *testing.T) {
	w := newWorldAt(t, 3, queue.OldestVersion-1)
	w.runOldRelease(3)
	leader := w.leader()
	w.run(60 * statusTicks)
	if alarms := leader.core.Alarms(); !slices.Equal(alarms, []string{whyTooOld(3)}) {
		t.Errorf("the leader's alarms: %q", alarms)
	}
	if alarms := strings.Join(w.members[3].core.Alarms(), "\n"); strings.Contains(alarms, "MTU") {
		t.Errorf("the refused member's alarms: %s", alarms)
	}
}
