package printer

import (
	"time"

	"printq/printer/language"
	"printq/queue"
	"printq/queue/queuepb"
)

// Before a planned handover, Finish pauses all printers for a few seconds. This file decides which printers need more time than that,
// and which batches of labels are not worth waiting for.

const (
	// briskTime is the time within which a printer must have made its last few steps of progress (see pace) for Finish to be enough.
	briskTime = 3 * time.Second
	// longBatch is the remaining print time above which a handover or shutdown does not wait for a batch. If it waited and timed out,
	// the batch might end just afterwards, while no member is watching.
	longBatch = 15 * time.Second
	// recentTakeover is for how long after a change of leader a laser may still be printing the previous leader's pages.
	recentTakeover = 30 * time.Second
)

// lacksCount reports whether the next leader would have no counter to tell what has printed. That includes an idle label printer,
// because it could otherwise accept a whole window just before the handover.
func (c *Core) lacksCount() bool {
	w, s := c.drive.Oldest(), &c.session
	switch c.drive.Class {
	case queue.Blind:
		return s.state.Reports && language.Of(s.state.Drawing.Format).Paper == language.Labels
	case queue.Counted:
		return w != nil && s.ready.attempt != 0 && !s.ready.Counts // as after a jam
	}
	return false
}

// awaitsCounter reports whether this leader has just taken over, and has yet to record what a laser has counted. WindDown waits for that,
// because the next leader would not know that the printer has stayed on meanwhile.
func (c *Core) awaitsCounter(now time.Time) bool {
	w := c.drive.Oldest()
	inherited := c.leads && w != nil && w.Batch == nil && !c.drive.Resumed
	return inherited && now.Sub(c.takeover.since) < recentTakeover
}

// owesBatchEnd reports whether this leader has watched the labels of an earlier claim, and has yet to record what it saw. The next
// leader would only find an idle printer.
func (c *Core) owesBatchEnd() bool {
	d, s := &c.drive, &c.session
	records := c.leads && !d.Removed && !d.Stopped && !s.broken
	return records && s.token == d.Token && !d.Resumed && s.state.Drain.First+s.state.Drain.Gone > 0
}

// owesHandover reports whether this leader is about to hand over, and has yet to record that it has watched the labels in the printer.
// Without that record, the next leader does not trust the label count of a printer that is empty or open.
func (c *Core) owesHandover() bool {
	w, d := c.drive.Oldest(), &c.drive
	watches := c.leads && d.Resumed && c.session.token == d.Token && !c.session.broken && c.op != nil
	return c.drain && watches && w != nil && w.Intended > w.Printed && w.Batch != nil && w.Batch.WantsHandover
}

func (p *planner) recordHandover() {
	if !p.owesHandover() {
		p.proposals[handover] = proposal{}
		return
	}
	r := &queuepb.Report{Device: p.drive.Device, Token: p.token(), Handover: true}
	p.propose(handover, &queuepb.Command{Body: &queuepb.Command_Report{Report: r}})
}

// stopsLocally reports whether a job is being canceled, held or moved at a printer that reports only to this member where it stopped.
func (c *Core) stopsLocally() bool {
	return c.drive.Class == queue.Counted && c.drive.Work != nil && c.unwanted()
}

// inLongBatch reports whether the printer will be busy with its batch for so long that the next leader will be in time to see it end.
func (c *Core) inLongBatch(now time.Time) bool {
	w, op := c.drive.Work, c.op
	if w == nil || w.Stopping || op == nil || op.Kind != SendWindow || op.To != op.From+1 {
		return false
	}
	out, elapsed := c.session.labels.beyond(w.Attempt, op.From).Part, now.Sub(c.flow.since)
	if out < 2 || elapsed < briskTime { // the log must know that the batch has begun
		return false
	}
	begun := out + 2 // Part is a lower bound
	return elapsed.Seconds()/float64(begun)*float64(c.labelsOf(w, op.To)-begun) > longBatch.Seconds()
}
