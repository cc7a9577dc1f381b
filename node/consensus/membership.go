package consensus

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"printq/queue"
	"printq/queue/queuepb"
)

// This file adds and removes members. The queue's member records say who should be in the cluster. Raft's configuration says who is a
// voter and who is a learner, which receives all entries but has no vote. Once a second, the leader takes one step that brings the
// configuration closer to the records. Each step is derived from the records and the configuration, so a new leader continues where
// the previous one stopped.
//
//  1. A member that has joined becomes a learner.
//  2. A learner that has kept up for ten seconds becomes a voter. If it replaces a member, that member loses its vote in the same
//     change. Learners that replace nobody wait until they make the number of voters odd: a fourth voter would tolerate no further
//     failure, but would enlarge the majority that each commit waits for.
//  3. A leaving member loses its vote, provided that a majority of the remaining voters is up. A leader does not remove its own vote,
//     but first hands leadership to a voter that stays. If there is no such voter, as in a cluster of one, the new voters are added
//     first.
//  4. A spare is a learner that votes only when it is needed. When one voter has been silent for ten minutes and all others are up,
//     the spare and the silent voter swap roles.
//  5. A member that has lost its vote still answers the others, because some of them may not know of the change yet. Once they have
//     stored the change, the member is dismissed.
//
// A change of voters passes through a joint configuration, in which majorities of both the old and the new voters must agree. The
// leader leaves the joint configuration explicitly. Raft could do so automatically, but would then also do it under a leader that is
// about to lose its vote.
//
// A removal takes away only the vote that was named, even if that leaves an even number of voters. Taking a second vote away would leave
// fewer disks with each job. A cluster can lose its majority if another member dies in the second in which the voters change.

// keepUpTicks is how long a learner must keep up before it becomes a voter: ten seconds.
const keepUpTicks = 10 * statusTicks

// changeMembers takes the next of the steps above, if this member leads.
func (c *Core) changeMembers() {
	if c.lead.active {
		c.watchLearners() // also during a transfer, which may fail
	}
	if !c.decides() {
		return
	}
	c.alarms.members = ""
	if len(c.conf.GetVotersOutgoing()) > 0 {
		if c.IsVoter(c.id) {
			c.changeConf(&raftpb.ConfChangeV2{}) // leave the joint configuration
		} else if !c.stepAside(c.conf.GetVoters()) {
			c.alarms.members = "the leader cannot leave yet, since none of the others could be elected: check the links between them"
		}
		return
	}
	members := c.queue.Members()
	for _, m := range members {
		if c.changeLearner(m) {
			return
		}
	}
	if c.pinned() || c.StepsAside() {
		return
	}
	c.useSpare(members)
	c.changeVoters(members)
}

// watchLearners is called once a second, and records since when each learner has kept up. A learner keeps up if it is up and has the
// entries that were committed at the previous call.
func (c *Core) watchLearners() {
	l, progress := &c.lead, c.raft.Status().Progress
	for _, id := range c.conf.GetLearners() {
		if progress[id].Match < l.committed || !c.isUp(id) {
			delete(l.keepsUp, id)
		} else if _, known := l.keepsUp[id]; !known {
			l.keepsUp[id] = c.ticks
		}
	}
	l.committedBefore, l.committed = l.committed, c.raft.BasicStatus().GetCommit()
}

// caughtUp reports whether a learner is ready to vote.
func (c *Core) caughtUp(id uint64) bool {
	return c.onTrack(id) && c.ticks-c.lead.keepsUp[id] >= keepUpTicks
}

// onTrack reports whether a learner will be ready to vote within keepUpTicks if nothing changes. A learner whose disk is nearly full
// is not on track, because it would soon exit and leave the cluster short of a voter.
func (c *Core) onTrack(id uint64) bool {
	_, keepsUp := c.lead.keepsUp[id]
	r := c.roomToStore(id)
	if d := c.peer(id).lastDisk; d != nil && c.healthOf(id) == nil { // as just after a reconnect
		r = c.roomOn(d, ampleBytes)
	}
	return keepsUp && r.shared >= 0
}

// replacedSoon reports whether a learner that replaces the voter is on track. Such a voter should not become the leader: it would soon
// have to hand over again, and each change of leader restarts the learner's wait.
func (c *Core) replacedSoon(id uint64) bool {
	return slices.ContainsFunc(c.queue.Members(), func(m *queue.Member) bool {
		return m.GetReplaces() == id && queue.Stays(m) && c.onTrack(m.GetId())
	})
}

// isUp reports whether a member is connected and has sent a message within an election timeout. It is meant for a leader, whose
// heartbeats every working member answers.
func (c *Core) isUp(id uint64) bool {
	p := c.peer(id)
	return id == c.id || c.worksWith(id) && p.activeAt > 0 && c.ticks-p.activeAt <= electionTicks
}

// changeLearner takes the next step for a member that is not a voter, and reports whether there was a step to take.
func (c *Core) changeLearner(m *queue.Member) bool {
	id, learns := m.GetId(), slices.Contains(c.conf.GetLearners(), m.GetId())
	switch {
	case !queue.Belongs(m) || c.IsVoter(id):
		return false
	case queue.Stays(m) && !learns:
		c.changeConf(&raftpb.ConfChangeV2{Changes: changes(raftpb.ConfChangeAddLearnerNode, id)})
	case queue.Stays(m):
		if m.GetReplaces() == 0 || c.IsVoter(m.GetReplaces()) || !c.caughtUp(id) {
			return false
		}
		c.Decide(c.promotion(id)) // the member that m replaces is not a voter
	case learns:
		c.changeConf(&raftpb.ConfChangeV2{Changes: changes(raftpb.ConfChangeRemoveNode, id)})
	case c.confIsStored():
		c.Decide(&queuepb.Command{Term: c.term, Body: &queuepb.Command_DismissMember{DismissMember: &queuepb.DismissMember{Member: id}}})
	default:
		return false
	}
	return true
}

// changeVoters proposes the set of voters that the member records call for, provided that a majority of that set is up.
func (c *Core) changeVoters(members []*queue.Member) {
	old := c.conf.GetVoters()
	add, drop := nextVoters(old, members, c.caughtUp)
	if len(drop) == len(old) && len(add) == 0 {
		return // nobody could take over yet
	}
	stay := slices.DeleteFunc(slices.Clone(old), func(id uint64) bool { return slices.Contains(drop, id) })
	if i := slices.Index(drop, c.id); i >= 0 {
		// An unfit voter would hand leadership back, so add the new voters before handing over.
		if c.stepAside(filter(stay, func(id uint64) bool { return len(add) == 0 || !c.lessFitThanLeader(id) })) {
			return
		}
		drop, stay = slices.Delete(drop, i, i+1), append(stay, c.id)
	}
	if len(add)+len(drop) == 0 {
		return
	}
	next := append(stay, add...)
	if up := filter(next, func(id uint64) bool { return c.isUp(id) && c.replicates(id) }); len(up) <= len(next)/2 {
		c.alarms.members = "a member cannot leave yet, since too few of the others are up: start them, or replace them first"
		return
	}
	cc := &raftpb.ConfChangeV2{
		Transition: raftpb.ConfChangeTransitionJointExplicit.Enum(),
		Changes:    changes(raftpb.ConfChangeAddNode, add...),
	}
	for _, m := range members {
		if id := m.GetId(); slices.Contains(drop, id) {
			kind := raftpb.ConfChangeRemoveNode
			if queue.Stays(m) && m.GetSpare() {
				kind = raftpb.ConfChangeAddLearnerNode
			}
			cc.Changes = append(cc.Changes, changes(kind, id)...)
		}
	}
	if len(add) > 0 {
		entries, _ := c.pack([]proposal{{command: queue.Encode(c.promotion(add...))}})
		cc.Context = entries[0].GetData()
	}
	c.changeConf(cc)
}

// nextVoters returns the learners that should become voters, and the voters that should lose their vote.
func nextVoters(voters []uint64, members []*queue.Member, ready func(id uint64) bool) (add, drop []uint64) {
	var extra []uint64 // learners that replace nobody
	for _, m := range members {
		switch id := m.GetId(); {
		case slices.Contains(voters, id) || !queue.Stays(m) || m.GetSpare() || !ready(id):
		case slices.Contains(voters, m.GetReplaces()):
			add, drop = append(add, id), append(drop, m.GetReplaces())
		default:
			extra = append(extra, id)
		}
	}
	for _, m := range members {
		if id := m.GetId(); slices.Contains(voters, id) && (!queue.Stays(m) || m.GetSpare()) && !slices.Contains(drop, id) {
			drop = append(drop, id)
		}
	}
	if n := len(voters) + len(add) - len(drop) + len(extra); n%2 == 0 && len(extra) > 0 {
		extra = extra[:len(extra)-1]
	}
	return append(add, extra...), drop
}

func (c *Core) promotion(members ...uint64) *queuepb.Command {
	return &queuepb.Command{Term: c.term, Body: &queuepb.Command_PromoteMembers{PromoteMembers: &queuepb.PromoteMembers{Members: members}}}
}

// changeConf proposes a configuration change. If another change is pending, raft replaces this one by an empty entry. Failures need no
// handling, because changeMembers derives its next step from the configuration that was actually applied.
func (c *Core) changeConf(cc *raftpb.ConfChangeV2) { _ = c.raft.ProposeConfChange(cc) }

func changes(kind raftpb.ConfChangeType, members ...uint64) (list []*raftpb.ConfChangeSingle) {
	for _, id := range members {
		list = append(list, &raftpb.ConfChangeSingle{Type: kind.Enum(), NodeId: &id})
	}
	return list
}

// stepAside asks the shell to hand leadership to the best of the given members, unless a handover has started recently. It reports
// whether any of the members can take over.
func (c *Core) stepAside(members []uint64) bool {
	to := c.successor(filter(members, func(candidate uint64) bool {
		return c.majority(func(id uint64) bool { return c.linked(candidate, id) })
	}))
	if to != 0 && c.ticks >= c.lead.asideUntil {
		c.lead.asideUntil = c.ticks + keepUpTicks // the driver may finish its pages first
		c.shell.HandOver(to)
	}
	return to != 0
}

// StepsAside reports whether this leader has just started a handover. The voters must not change meanwhile, or the successor might
// lose its vote. StepsAside is false during the last three seconds before the next attempt, so that handovers which keep failing
// cannot block membership changes forever.
func (c *Core) StepsAside() bool { return c.ticks+3*statusTicks < c.lead.asideUntil }

// confIsStored reports whether the current configuration is in the stores of a majority of the voters, and of every connected voter.
// Those voters would restart with this configuration, so they no longer need a removed member's vote, even if one of them fails.
func (c *Core) confIsStored() bool {
	stored := 0
	for _, id := range c.conf.GetVoters() {
		switch p := c.peer(id); {
		case c.apart(id):
		case p.stored >= c.confAt || id == c.id && c.batch.durable.Applied.Index >= c.confAt:
			stored++
		case p.connected || id == c.id:
			return false
		}
	}
	return stored > len(c.conf.GetVoters())/2
}

// tellRemoval handles a vote request that reaches this member after its removal, and reports whether it has answered m.
//
// The candidate does not know yet that the removal is committed, so it may still need this member's vote. Raft refuses that vote if
// the candidate's log is shorter, and in a small cluster nobody might win. Granting every request would be unsafe, because two
// candidates could win in one term. So tellRemoval sends the commit index instead. The candidate then applies the removal, and no
// longer needs the vote.
//
// The message is an append without entries. Raft accepts its commit index only if the candidate has the same entry at that index.
func (c *Core) tellRemoval(m *raftpb.Message) bool {
	term := m.GetTerm()
	switch {
	case m.GetType() == raftpb.MsgPreVote:
		term-- // a pre-vote names the candidate's next term
	case m.GetType() != raftpb.MsgVote:
		return false
	}
	last := c.applied
	removed := last.Index > 0 && !lists(c.conf, c.id) // a joining member is not listed either, but has applied nothing
	if !removed || m.GetIndex() < last.Index || m.GetLogTerm() < last.Term {
		return false
	}
	c.shell.Send(m.GetFrom(), raftFrame(&raftpb.Message{
		Type: raftpb.MsgApp.Enum(), From: &c.id, To: m.From, Term: &term,
		Index: &last.Index, LogTerm: &last.Term, Commit: &last.Index,
	}))
	return true
}
