package consensus

import (
	"fmt"

	"printq/node/nodepb"
)

// A member whose history differs from that of a majority of the voters is quarantined (R14). It may hold the only copy of accepted
// jobs, so it keeps running and deletes nothing. It still answers stale reads and sends its status, but it passes no more ticks or
// messages to raft, and writes no more batches. See data_lost.go for the other cause of a quarantine.

// Quarantine returns why this member is quarantined, or "". When the result first becomes non-empty, the shell must sync the log, stop
// reclaiming its space, and save the text for Config.Quarantine. See DataLost for an exception.
func (c *Core) Quarantine() string { return c.quarantine }

func (c *Core) enterQuarantine(why string) {
	c.quarantine = why
	c.noteLeader()
	c.abandon(c.errQuarantined())
}

func (c *Core) errQuarantined() error {
	switch {
	case c.allDataLost():
		return fmt.Errorf("%w: %w; nothing was stored: do not stop this member, and see its alarms or its log", ErrNoQuorum, ErrAllDataLost)
	case c.dataLost:
		return fmt.Errorf("%w: %w; nothing was stored: ask another member", ErrNoQuorum, ErrDataLost)
	}
	return fmt.Errorf("%w: %w, so it is quarantined; nothing was stored: ask another member, or read with consistency=stale", ErrNoQuorum, ErrDiverged)
}

func (c *Core) standing() nodepb.History_Standing {
	switch {
	case c.rolledBack:
		return nodepb.History_ROLLED_BACK
	case c.dataLost:
		return nodepb.History_DATA_LOST
	case c.quarantine != "":
		return nodepb.History_QUARANTINED
	}
	return nodepb.History_SERVING
}

// apart reports whether this member must not work with another member: their histories differ, one of the two is quarantined or was
// rolled back, or the other's release is too old.
func (c *Core) apart(id uint64) bool {
	p := c.peer(id)
	refused := p.tooOld || p.differsAt != 0 || p.theirs.GetStanding() != nodepb.History_SERVING
	return id != c.id && (c.quarantine != "" || refused)
}

// worksWith reports whether another member is connected, and is not excluded by apart.
func (c *Core) worksWith(id uint64) bool { return c.peer(id).connected && !c.apart(id) }

// A side identifies a group of members that agree with each other, by their common leader and term or by their common checkpoint.
type side struct {
	leader, term uint64
	checkpoint   checkpoint
}

// difference returns an index at or before which another member's history differs from this member's, or 0 if no difference is known.
// It also returns that member's side, which is zero if unknown.
func (c *Core) difference(id uint64) (at uint64, s side) {
	switch p := c.peer(id); {
	case c.contradicts(p.checkpoint):
		return p.checkpoint.index, side{checkpoint: p.checkpoint}
	case p.theirs.GetLeader() == 0:
		return p.differsAt, side{}
	default:
		return p.differsAt, side{leader: p.theirs.GetLeader(), term: p.theirs.GetTerm()}
	}
}

// pauseAdvice is the last sentence of the alarms about a quarantined member.
const pauseAdvice = ". If a disk was rolled back, old jobs may be printing again: run `printq printer pause '*'` now"

// heedMajority quarantines this member if a majority of the voters agree with each other and differ from this member.
func (c *Core) heedMajority() {
	against := map[side]int{}
	for _, id := range c.conf.GetVoters() {
		at, s := c.difference(id)
		if at == 0 || s == (side{}) || c.quarantine != "" {
			continue
		}
		if against[s]++; against[s] > len(c.conf.GetVoters())/2 {
			c.enterQuarantine(fmt.Sprintf("this member is quarantined: it differs from the majority at entry %d or before, because a member's disk "+
				"was rolled back, or this one's disk or memory is faulty. It may hold the only copy of accepted jobs: list them here with "+
				"`printq jobs --stale` and save their documents, then run `printq member replace %d` at another member"+pauseAdvice, at, c.id))
		}
	}
}

// historyAlarms returns the alarms about members that are quarantined, rolled back or diverged, or that have lost files.
func (c *Core) historyAlarms() (texts []string) {
	if c.dataLost {
		return []string{c.quarantine + ": " + c.dataLostRemedy(c.id)}
	}
	if c.quarantine != "" {
		return []string{c.quarantine}
	}
	for _, id := range c.Others() {
		switch at, _ := c.difference(id); {
		case c.peer(id).theirs.GetStanding() == nodepb.History_ROLLED_BACK:
			texts = append(texts, fmt.Sprintf("member %d was refused because its disk was rolled back: printq member replace %[1]d", id))
		case c.peer(id).theirs.GetStanding() == nodepb.History_QUARANTINED:
			texts = append(texts, fmt.Sprintf("member %d is quarantined because it differs from the majority, and may hold the only copy of "+
				"accepted jobs: save them first (printq jobs --stale, at that member), then: printq member replace %[1]d"+pauseAdvice, id))
		case c.peer(id).theirs.GetStanding() == nodepb.History_DATA_LOST:
			texts = append(texts, fmt.Sprintf("member %d has lost files of its data directory: %s", id, c.dataLostRemedy(id)))
		case at != 0:
			texts = append(texts, fmt.Sprintf("member %d and this one differ at entry %d or before, and each may hold the only copy of "+
				"accepted jobs: keep both data directories, and start all members so that a majority decides", id, at))
		}
	}
	return texts
}
