package consensus

import (
	"printq/node/nodepb"
	"printq/queue"
)

// A Prober is a Shell that can find out what its member could do as a leader. No method blocks. Each calls done exactly once, later,
// from the goroutine that calls the core.
type Prober interface {
	// Probe finds out whether devices can be reached from here, without using them.
	Probe(targets []Target, done func([]*nodepb.Finding))
	// SelfTest finds out whether documents can be read, and pages rendered and stored. The shell reports a failure as a shortage, too.
	SelfTest(done func(passed bool))
}

// A Target is a device to probe.
type Target struct {
	Device uint64
	URI    string
	// Busy means that the leader may be sending it a job.
	Busy bool
}

func busy(d queue.Drive) bool { return d.Oldest() != nil && d.Reason != queue.Offline }

// probe has the shell probe those of the devices that this member knows, unless running says that an earlier call has not ended.
// Members name devices by id, so nobody is made to dial what is not in its own log.
func (c *Core) probe(running *bool, devices []uint64, done func([]*nodepb.Finding)) {
	prober, ok := c.shell.(Prober)
	if !ok || *running {
		return
	}
	var targets []Target
	for _, id := range devices {
		if d := c.queue.Drive(id); !d.Removed {
			targets = append(targets, Target{id, d.URI, busy(d)})
		}
	}
	*running = true
	prober.Probe(targets, func(found []*nodepb.Finding) {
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

// selfTest is a follower's proof that it does not share a shortage that shows only at work.
type selfTest struct {
	running, passed bool
	next            uint64 // tick
}

func showsOnlyAtWork(s nodepb.Health_Shortage) bool {
	return s == nodepb.Health_PAGES || s == nodepb.Health_RENDERER || s == nodepb.Health_READS || s == nodepb.Health_DRIVER
}

// testSelf is called at every tick.
func (c *Core) testSelf() {
	t := &c.selfTest
	prober, ok := c.shell.(Prober)
	switch {
	case !ok:
		t.passed = true
	case c.leader == 0 || !showsOnlyAtWork(c.shortageOf(c.leader)) || showsOnlyAtWork(c.shortage()):
		t.passed = false
	case !t.passed && !t.running && c.ticks >= t.next:
		t.running = true
		prober.SelfTest(func(passed bool) {
			*t = selfTest{passed: passed, next: c.ticks + recheckTicks}
			c.sendStatus()
		})
	}
}
