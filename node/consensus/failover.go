package consensus

// When a process dies, its connections are reset. A follower whose connection to the leader was reset therefore does not wait for an
// election timeout: it forgets the leader and campaigns at once. Campaigning is always safe, and because of raft's pre-vote it has no
// effect while the other members still receive the leader's heartbeats.
//
// If all connections were reset although nobody died, the election was needless. A follower recognizes such a false alarm when the
// leader reconnects soon afterwards. It then ignores resets for a while, so that a storm of resets causes only a few elections.

const (
	failoverTicks = 8                 // how long a follower keeps campaigning after a reset
	distrustTicks = 2 * electionTicks // how long resets are ignored after a false alarm; doubles with each one, up to 32 times as long
)

// failover is what a follower knows of a leader that may have died.
type failover struct {
	suspect     uint64 // the leader whose connection was reset
	suspectedAt uint64 // tick
	ticksLeft   uint64 // counts down from failoverTicks

	// Connection resets are ignored before the tick ignoreUntil, which is ignoreFor ticks after the last reset from a leader that
	// turned out to be alive.
	ignoreUntil, ignoreFor uint64

	last uint64 // the last known leader
	lost uint64 // see ClusterStatus.LostLeader
}

// noteSuccession records whether the previous leader fell silent with its connections open. After a handover it is still sending, and
// after a crash its connections are reset.
func (c *Core) noteSuccession(leader uint64) {
	f := &c.failover
	if leader == f.last {
		return
	}
	f.lost = 0
	if p := c.peers[f.last]; p != nil && p.connected && c.ticks-p.activeAt >= electionTicks/2 {
		f.lost = f.last
	}
	f.last = leader
}

// Connected tells the core that the connection on which it receives a member's messages is established.
func (c *Core) Connected(id uint64) {
	c.peer(id).connected, c.greetedAt = true, c.ticks
	c.ask(id)
	if f := &c.failover; id == f.suspect && c.ticks <= f.suspectedAt+failoverTicks { // too soon for a restart: a false alarm
		f.suspect = 0
		f.ignoreFor = max(distrustTicks, min(2*f.ignoreFor, 32*distrustTicks))
		f.ignoreUntil = c.ticks + f.ignoreFor
	}
	if id == c.leader {
		c.sendAll() // what was sent may have been lost with the old connection
	}
}

// Disconnected tells the core that the connection on which it receives a member's messages has ended. reset is true if the other
// member did not close the connection in an orderly way.
func (c *Core) Disconnected(id uint64, reset bool) {
	c.peer(id).connected = false
	c.NoteHealth(id, nil)
	c.raft.ReportUnreachable(id)
	if _, sent := c.snapshots.sent[id]; sent {
		c.snapshotEnded(id, false)
	}
	if !reset || id == c.id || id != c.leader || !c.failover.trusted(c.ticks) || c.raft.ForgetLeader() != nil {
		return
	}
	c.noteLeader()
	c.failover.suspect = id
	c.failover.suspectedAt = c.ticks
	c.failover.ticksLeft = failoverTicks
	c.campaign()
}

// trusted reports whether a reset counts as a sign that the leader died. A false alarm is forgotten after twice the
// time for which resets were ignored.
func (f *failover) trusted(now uint64) bool {
	if now < f.ignoreUntil {
		return false
	}
	if now >= f.ignoreUntil+f.ignoreFor {
		f.ignoreFor = 0
	}
	return true
}

func (c *Core) tickFailover() {
	if c.failover.ticksLeft > 0 {
		c.failover.ticksLeft--
		c.campaign()
	}
}

// campaign starts an election if it is this member's turn. The voters take turns by ascending id, one at each tick, so that they do
// not split the vote. One attempt may not be enough, because members that have not noticed the leader's death refuse to vote.
func (c *Core) campaign() {
	rank, candidates := 0, 0
	for _, id := range c.conf.GetVoters() {
		if id == c.failover.suspect {
			continue
		}
		if id < c.id {
			rank++
		}
		candidates++
	}
	if candidates > 0 && int(failoverTicks-c.failover.ticksLeft)%candidates == rank {
		_ = c.raft.Campaign() // if this member cannot campaign, the next one will
	}
}
