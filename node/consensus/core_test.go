package consensus

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"printq/queue"
	"printq/queue/queuepb"
)

func sha(b []byte) [32]byte { return sha256.Sum256(b) }

func TestSubmitThroughEveryMember(t *testing.T) {
	w := newWorld(t, 3)
	w.leader().must(setPrinter("p", "tray:/a"), nil)
	for id := range uint64(3) {
		doc := []byte(fmt.Sprintf("page %d", id))
		a := w.members[id+1].must(submit("p", "", doc), doc)
		if a.Job != id+1 {
			t.Errorf("through member %d: job %d, want %d", id+1, a.Job, id+1)
		}
		if got := w.members[id+1].core.applied.Index; got < a.Index {
			t.Errorf("member %d answered at %d and has applied only %d", id+1, a.Index, got)
		}
	}
	w.run(20)
	w.converged()
	for id, m := range w.members {
		for job := range uint64(3) {
			if s, err := m.core.Job(job + 1); err != nil || queue.JobState(s.GetState()) != queue.Completed {
				t.Errorf("member %d: job %d is %v, %v", id, job+1, s, err)
			}
		}
	}
}

// A request whose leader dies before it answers is sent again, and makes one job.
func TestLeaderDiesUnderRequests(t *testing.T) {
	for seed := range uint64(30) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 1))
			w := newWorld(t, 3)
			w.leader().must(setPrinter("p", "tray:/a"), nil)
			leader, follower := w.leader(), w.follower()
			var calls []*call
			for i := range 10 {
				doc := []byte(fmt.Sprint(i))
				calls = append(calls, follower.propose(submit("p", "", doc), doc))
			}
			// Let the messages get to some point between the proposal and the answer.
			for range r.IntN(4) {
				for _, m := range w.members {
					if err := m.step(w.now); err != nil {
						t.Fatal(err)
					}
				}
				packets := w.packets
				w.packets = nil
				for _, p := range packets {
					if r.IntN(4) > 0 {
						if err := w.members[p.to].receive(p); err != nil {
							t.Fatal(err)
						}
					}
				}
			}
			leader.kill(r)
			w.until("all requests are answered", func() bool {
				for _, c := range calls {
					if !c.ended {
						return false
					}
				}
				return true
			})
			leader.start()
			w.run(100)
			jobs := map[uint64]bool{}
			for i, c := range calls {
				if c.err != nil {
					t.Errorf("request %d: %v", i, c.err)
				}
				jobs[c.answer.Job] = true
			}
			if last := follower.core.queue.LastJob(); len(jobs) != 10 || last != 10 {
				t.Errorf("10 requests made jobs %v, the last is %d", jobs, last)
			}
			w.converged()
		})
	}
}

func TestRestartReplaysAndDrivesNothing(t *testing.T) {
	w := newWorld(t, 3)
	w.leader().must(setPrinter("p", "tray:/a"), nil)
	m := w.follower()
	m.stalled = true // the store does not keep up: everything has to come from the log
	for i := range 50 {
		doc := []byte(fmt.Sprint(i))
		w.leader().must(submit("p", "", doc), doc)
	}
	w.run(20)
	chain, applied := m.core.queue.Chain(), m.core.applied
	m.kill(rand.New(rand.NewPCG(1, 1)))
	m.stalled = false
	m.start()
	if m.core.applied.Index >= applied.Index {
		t.Fatalf("the store was ahead: nothing to replay")
	}
	w.until("it has applied everything again", func() bool { return m.core.applied.Index >= applied.Index })
	if m.core.queue.Chain() != chain && m.core.applied == applied {
		t.Error("the replay made another chain")
	}
	if len(m.driver.printed) > 0 || m.driver.reigns > 0 {
		t.Errorf("the replay drove a printer: %v", m.driver.printed)
	}
	w.converged()
}

func TestFullIsRefusedAndNothingIsLost(t *testing.T) {
	w := newWorld(t, 3)
	w.cfg = func(c *Config) { c.MaxPendingBytes = 64 << 10 }
	for _, m := range w.members {
		m.start()
	}
	w.leader().must(setPrinter("p", "tray:/a"), nil)
	follower := w.follower()
	w.cut = func(_, _ uint64) bool { return true }
	var calls []*call
	doc := make([]byte, 8<<10)
	for range 20 {
		calls = append(calls, follower.propose(submit("p", "", doc), doc))
	}
	full := 0
	for _, c := range calls {
		if errors.Is(c.err, ErrFull) {
			full++
		}
	}
	if full < 10 {
		t.Errorf("%d of 20 requests of 8 KiB were refused, with 64 KiB allowed", full)
	}
	w.cut = func(_, _ uint64) bool { return false }
	w.until("the others are answered", func() bool {
		for _, c := range calls {
			if !c.ended {
				return false
			}
		}
		return true
	})
	if got := follower.core.queue.LastJob(); got != uint64(20-full) {
		t.Errorf("%d jobs of %d requests taken on", got, 20-full)
	}
}

func TestAbandonedRequestSaysWhatIsKnown(t *testing.T) {
	w := newWorld(t, 3)
	w.leader().must(setPrinter("p", "tray:/a"), nil)
	follower := w.follower()
	doc := []byte("d")
	c := follower.propose(submit("p", "", doc), doc)
	c.abandon()
	if !errors.Is(c.err, ErrNoQuorum) {
		t.Errorf("before it was sent: %v, want ErrNoQuorum", c.err)
	}
	if w.run(20); follower.core.queue.LastJob() != 0 {
		t.Error("what was given up before it was sent made a job")
	}
	c = follower.propose(submit("p", "", doc), doc)
	if _, err := follower.core.Step(w.now); err != nil {
		t.Fatal(err)
	}
	c.abandon()
	if !errors.Is(c.err, ErrUnknown) {
		t.Errorf("after it was sent: %v, want ErrUnknown", c.err)
	}
	w.cut = func(_, _ uint64) bool { return true }
	w.until("nobody leads", func() bool { return follower.core.leader == 0 })
	c = follower.propose(submit("p", "", doc), doc)
	c.abandon()
	if !errors.Is(c.err, ErrNoQuorum) {
		t.Errorf("before it was sent: %v, want ErrNoQuorum", c.err)
	}
}

func TestFullDiskRefusesDocumentsOnly(t *testing.T) {
	for name, c := range map[string]struct {
		set                func(*Core, bool)
		leader, fromLeader error
	}{
		"low disk":            {(*Core).SetLowDisk, ErrDiskFull, ErrDiskFull},
		"too many open files": {(*Core).SetOverfull, ErrOpenFiles, ErrFull},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3)
			w.leader().must(setPrinter("p", "tray:/a"), nil)
			doc := []byte("d")
			job := w.leader().must(submit("p", "", doc), doc)
			w.run(5)
			w.pin(time.Hour)
			c.set(w.leader().core, true)
			if len(w.leader().core.Alarms()) != 2 {
				t.Errorf("alarms: %v", w.leader().core.Alarms())
			}
			for m, want := range map[*member]error{w.leader(): c.leader, w.follower(): c.fromLeader} {
				call := m.propose(submit("p", "", doc), doc)
				w.until("it is answered", func() bool { return call.ended })
				if !errors.Is(call.err, want) {
					t.Errorf("through member %d: %v, want %v", m.id, call.err, want)
				}
			}
			w.leader().must(&queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: job.Job}}}, nil)
			c.set(w.leader().core, false)
			w.leader().must(submit("p", "", doc), doc)
		})
	}
}

// More jobs may leave at once than one command names: the leader goes on without waiting for its next look at what is
// due.
func TestManyJobsLeave(t *testing.T) {
	const jobs = 4 * expireLimit
	w := newWorld(t, 3)
	leader := w.leader()
	leader.must(setPrinter("p", "tray:/a"), nil)
	var calls []*call
	for id := range uint64(jobs) {
		calls = append(calls, leader.propose(submit("p", "", []byte("d")), []byte("d")))
		calls = append(calls, leader.propose(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: id + 1}}}, nil))
	}
	w.until("all have ended", func() bool { return leader.core.queue.Stats().Finished == jobs })
	for _, c := range calls {
		if c.err != nil {
			t.Fatal(c.err)
		}
	}
	soon := setPrinter("p", "tray:/a")
	soon.GetSetPrinter().Settings.Retention = 1
	leader.must(soon, nil)
	w.run(2 * statusTicks)
	if left := leader.core.queue.Stats().Finished; left != 0 {
		t.Errorf("%d of %d jobs have not left", left, jobs)
	}
	w.converged()
}

// A member that ends does not wait for the others to come to rest.
func TestSettlesWhileOthersGoOn(t *testing.T) {
	w := newWorld(t, 3)
	leader, m := w.leader(), w.follower()
	leader.must(setPrinter("p", "tray:/a"), nil)
	last := m.propose(submit("p", "", []byte("d")), []byte("d"))
	m.core.Quiesce()
	if m.core.Settled() {
		t.Fatal("settled before its request has an answer")
	}
	w.until("the request is answered", func() bool { return last.ended })
	m.stalled = true
	if m.core.Settled() {
		t.Fatal("settled before the store has what was answered")
	}
	leader.must(submit("p", "", []byte("d")), []byte("d")) // from now on there is always something newer
	m.stalled = false
	w.work()
	for m.core.batch.durable.Applied.Index < last.answer.Index {
		m.core.Settled()
		w.work()
	}
	m.stalled = true
	leader.must(submit("p", "", []byte("d")), []byte("d"))
	if !m.core.Settled() {
		t.Error("not settled, though all that it owes is in the store")
	}
}

// A follower acknowledges new entries at once. News without entries, such as the commit index, need no answer before the next
// tick.
func TestFollowersAnswerEntriesOnly(t *testing.T) {
	w := newWorld(t, 3)
	leader := w.leader()
	w.run(20)
	appends, answers := 0, 0
	w.seen = func(p packet) {
		message, err := Decode(p.kind, p.body)
		if err != nil {
			t.Error(err)
		}
		m, _ := message.(*raftpb.Message)
		switch {
		case m.GetType() == raftpb.MsgAppResp:
			answers++
		case len(m.GetEntries()) > 0:
			appends++
		}
	}
	c := leader.propose(setPrinter("p", "tray:/a"), nil)
	w.work()
	if !c.ended || appends == 0 || answers != appends {
		t.Errorf("ended %v, with %d answers to %d appends", c.ended, answers, appends)
	}
}

func TestLostAnswersAreRepeated(t *testing.T) {
	w := newWorld(t, 3)
	leader := w.leader()
	leader.must(setPrinter("p", "tray:/a"), nil)
	w.run(20)
	w.cut = func(_, to uint64) bool { return to == leader.id }
	doc := []byte("page")
	c := leader.propose(submit("p", "", doc), doc)
	w.work()
	if c.ended {
		t.Fatal("the job was stored without an answer")
	}
	w.cut = func(_, _ uint64) bool { return false }
	w.until("the job is stored", func() bool { return c.ended })
	if c.err != nil {
		t.Error(c.err)
	}
}
