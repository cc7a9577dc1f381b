package consensus

import (
	"fmt"

	"go.etcd.io/raft/v3/raftpb"

	"printq/queue"
	"printq/queue/queuepb"
)

// A member whose cluster version is below queue.OldestVersion is outdated. It replays its log and takes part in raft, because only the
// majority knows which entries of the old release were committed. Otherwise it acts like a member without a quorum:
//
//   - It refuses requests and barriers, so it closes its ports for print protocols and answers only stale reads.
//   - As the leader, it does not become active, so it drives no printer and makes no decisions. Its only proposal is leaveOutdated's.
//
// Members of a release older than queue.OldestRelease are refused, whatever the cluster version.

// raiseVersion proposes a higher cluster version once all members are up and run programs that support it.
func (c *Core) raiseVersion() {
	if !c.decides() || c.queue.VersionHeld() {
		return
	}
	known := uint32(queue.Version)
	for _, id := range c.Others() {
		if !c.isUp(id) {
			return
		}
		known = min(known, c.peer(id).version)
	}
	if known > c.queue.Version() {
		c.Decide(c.raiseTo(known))
	}
}

func (c *Core) raiseTo(version uint32) *queuepb.Command {
	return &queuepb.Command{Term: c.term, Body: &queuepb.Command_RaiseVersion{RaiseVersion: &queuepb.RaiseVersion{Version: version}}}
}

// leaveOutdated proposes to end any hold and to raise the cluster version to queue.OldestVersion. It does not wait for the other
// members: a lost member would block the rise, and nobody could replace that member.
func (c *Core) leaveOutdated() {
	leads := c.leader == c.id && c.applied.Term == c.term
	if !c.queue.Outdated() || !leads || c.proposals.unapplied > 0 {
		return
	}
	var now int64 // zero keeps the log's time, because an old version may be unable to record that the clocks are in doubt
	if c.mayStamp() {
		now = c.timestamp()
	}
	release := &queuepb.HoldVersion{Cause: &queuepb.Cause{Why: "the upgrade needs cluster version " + fmt.Sprint(queue.OldestVersion)}}
	data := queue.Pack(now, []queue.Packed{
		{Head: queue.Encode(&queuepb.Command{Body: &queuepb.Command_HoldVersion{HoldVersion: release}})},
		{Head: queue.Encode(c.raiseTo(queue.OldestVersion))},
	})
	c.proposeEntries([]*raftpb.Entry{{Data: data}}, len(data))
}

// errOutdated returns the error with which an outdated member refuses a request.
func (c *Core) errOutdated() error {
	return fmt.Errorf("%w: %s", ErrNoQuorum, c.whyOutdated())
}

func (c *Core) whyOutdated() string {
	step := "stop all members, copy their data directories, and start a majority of them with this release, which cannot be undone"
	if c.leader != 0 && c.queue.VersionHeld() {
		step = "run `printq version release` at the leader"
	}
	return fmt.Sprintf("this member serves no clients until the cluster version has risen from %d to %d: %s",
		c.queue.Version(), queue.OldestVersion, step)
}

// noteRelease records whether a member is refused, given the newest cluster version that its program supports.
func (c *Core) noteRelease(id uint64, knows uint32) {
	p := c.peer(id)
	tooOld := knows < queue.OldestVersion
	if tooOld && !p.tooOld {
		c.logger.Error(whyTooOld(id))
	}
	p.version = knows
	p.tooOld = tooOld
}

func whyTooOld(id uint64) string {
	return fmt.Sprintf("member %d is refused, because a rolling upgrade needs release %s or later: "+
		"stop every member that runs an older release, and start it with this release", id, queue.OldestRelease)
}

// upgradeAlarms returns the alarms about an outdated cluster and about refused members.
func (c *Core) upgradeAlarms() (texts []string) {
	if c.queue.Outdated() {
		texts = append(texts, c.whyOutdated())
	}
	for _, id := range c.Others() {
		if c.peer(id).tooOld {
			texts = append(texts, whyTooOld(id))
		}
	}
	return texts
}

// logOutdated says once a minute why this member is still outdated. It is silent during the first seconds, which an election needs.
func (c *Core) logOutdated() {
	if c.queue.Outdated() && c.ticks%(60*statusTicks) == silentTicks {
		c.logger.Warn(c.whyOutdated())
	}
}
