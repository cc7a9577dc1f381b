package consensus

import (
	"printq/node/nodepb"
	"printq/queue"
)

// A Target is a device to probe.
type Target struct {
	Device uint64
	URI    string
	// Busy means that the leader may be sending it a job.
	Busy bool
}

func busy(d queue.Drive) bool { return d.Oldest() != nil && d.Reason != queue.Offline }

// probe asks the shell to probe the devices, skipping those that this member does not know. It does nothing while *running shows that
// an earlier probe is unfinished. Devices are named by id, so that no member can make another dial an address that is not in its own
// log.
func (c *Core) probe(running *bool, devices []uint64, done func([]*nodepb.Finding)) {
	if *running {
		return
	}
	var targets []Target
	for _, id := range devices {
		if d := c.queue.Drive(id); !d.Removed {
			targets = append(targets, Target{id, d.URI, busy(d)})
		}
	}
	*running = true
	c.shell.Probe(targets, func(found []*nodepb.Finding) {
		*running = false
		done(found)
	})
}

// answerSurvey probes devices for the leader, which may be this member.
func (c *Core) answerSurvey(from uint64, m *nodepb.Survey) {
	if from != c.leader {
		return
	}
	c.probe(&c.answering, m.GetDevices(), func(found []*nodepb.Finding) {
		answer := &nodepb.Findings{Number: m.GetNumber(), Findings: found}
		if from == c.id {
			c.noteFindings(from, answer)
			return
		}
		for _, f := range found {
			f.Error = ""
		}
		c.shell.Send(from, Frame{Kind: frameFindings, Message: answer})
	})
}

// selfTest is the state of a follower's self-test. Some shortages show only when a member drives printers (see showsOnlyAtWork). If
// the leader has such a shortage, a follower must pass the test before it may take over.
type selfTest struct {
	running, passed bool
	next            uint64 // tick
}

func showsOnlyAtWork(s nodepb.Health_Shortage) bool {
	return s == nodepb.Health_PAGES || s == nodepb.Health_RENDERER || s == nodepb.Health_READS || s == nodepb.Health_DRIVER
}

// testSelf is called at every tick. It runs the self-test while the leader has a shortage that calls for it.
func (c *Core) testSelf() {
	t := &c.selfTest
	switch {
	case c.leader == 0 || !showsOnlyAtWork(c.shortageOf(c.leader)) || showsOnlyAtWork(c.shortage()):
		t.passed = false
	case !t.passed && !t.running && c.ticks >= t.next:
		t.running = true
		c.shell.SelfTest(func(passed bool) {
			*t = selfTest{passed: passed, next: c.ticks + recheckTicks}
			c.sendStatus()
		})
	}
}
