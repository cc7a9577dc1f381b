package printer

import (
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// This file implements rule R26: a job that makes no progress raises an alarm, whatever the cause. The watchdog only reports the
// stall. It never sends, moves or cancels anything.
//
// Progress is either a new position of the job, or a motion: activity within a unit, such as bytes that the printer accepts (see
// device.NoteMotion).

const (
	// stallLimit is how long a job may make no progress before it is reported as stalled. Time during which the device reports a fault
	// does not count, because the fault is already an alarm.
	stallLimit = 3 * time.Minute
	// watchInterval is how often the watchdog checks the running operation for activity.
	watchInterval = 5 * time.Second
	// While the job's position stays the same, every motion of the first freshTries operations counts as progress. A later operation
	// probably repeats their work, so it makes progress only after it has made more motions than any earlier operation.
	freshTries = 4
)

// A watchdog measures how long the job of one device has made no progress. It outlives claims and attempts, because a job could cycle
// through new claims and attempts forever.
type watchdog struct {
	job        uint64        // the job that is being timed, or 0
	furthest   position      // the furthest position that the job has reached
	stalledFor time.Duration // the counted time since the last progress
	since      time.Time     // when stalledFor was last updated; zero while the time does not count

	operation uint64 // the ID of the last operation that made a motion
	motions   int64  // that operation's count of motions
	tries     int    // how many operations have made motions since furthest last changed
	most      int64  // the highest count of motions among those operations
}

// A position is how far a job has come. The field out counts the printed units, part counts the printed labels or pages of the next
// unit, and taken counts the units that the device has received.
type position struct{ out, part, taken int }

// reach records the job's current position. Only a position beyond the furthest one counts as progress.
func (g *watchdog) reach(now position) {
	next := g.furthest
	if now.out > next.out || now.out == next.out && now.part > next.part {
		next.out, next.part = now.out, now.part
	}
	next.taken = max(next.taken, now.taken)
	if next != g.furthest {
		g.furthest = next
		g.tries = 0
		g.most = 0
		g.restart()
	}
}

// move records how many motions an operation has made so far. New motions count as progress, within the limit of freshTries.
func (g *watchdog) move(operation uint64, motions int64) {
	if motions == 0 || operation == g.operation && motions == g.motions {
		return
	}
	if operation != g.operation {
		g.tries++
	}
	if g.tries <= freshTries || motions > g.most {
		g.restart()
	}
	g.operation = operation
	g.motions = motions
	g.most = max(g.most, motions)
}

// restart resets the time without progress to zero.
func (g *watchdog) restart() { g.stalledFor, g.since = 0, time.Time{} }

// run adds the time since its last call to stalledFor. If counts is false, the time until the next call is left out.
func (g *watchdog) run(now time.Time, counts bool) {
	if !g.since.IsZero() {
		g.stalledFor += now.Sub(g.since)
	}
	g.since = time.Time{}
	if counts {
		g.since = now
	}
}

// watch proposes to record that the job is stalled, or that it no longer is.
func (p *planner) watch() {
	g, w := &p.watchdog, p.drive.Oldest()
	switch {
	case w == nil && p.drive.OutOfOrder: // the job that was given back may return
	case w == nil || w.Check:
		*g = watchdog{}
	case w.Job != g.job:
		inherited := g.job == 0 && p.drive.Stalled // the previous leader recorded the stall
		*g = watchdog{job: w.Job, furthest: p.position(w)}
		if inherited {
			g.stalledFor = stallLimit
		}
	default:
		g.reach(p.position(w))
	}
	counts := g.job != 0 && !queue.Blocking(p.drive.Reason) && p.drive.Reason != queue.LabelWaiting // LabelWaiting has its own time limit
	g.run(p.now, counts)
	if counts && w != nil {
		p.wake(p.now.Add(watchInterval))
	}
	switch stalled := g.stalledFor >= stallLimit; {
	case stalled == p.drive.Stalled, p.drive.Stopped:
		p.proposals[stall] = proposal{}
	case !stalled:
		p.reportStall(0)
	case w != nil:
		p.reportStall(w.Job)
	}
}

func (p *planner) position(w *queue.Work) position {
	if w != p.drive.Work {
		return position{taken: w.Sent}
	}
	out := p.unitsOut()
	return position{out: out, part: max(w.PagesOut, p.session.labels.beyond(w.Attempt, out).Part), taken: max(w.Sent, p.unitsSent(w), p.unitsTaken(w))}
}

func (p *planner) reportStall(job uint64) {
	r := &queuepb.Report{Device: p.drive.Device, Token: p.token(), StalledJob: &job}
	p.propose(stall, &queuepb.Command{Body: &queuepb.Command_Report{Report: r}})
}
