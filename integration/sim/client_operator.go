package sim

import (
	"time"

	"google.golang.org/protobuf/proto"

	"printq/node"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// operate is an administrator who regularly replaces members that are lost, and looks after printers and jobs.
func (c *clients) operate() {
	w := c.w
	if m := w.anyMember(); m != nil && !w.unattended {
		c.replaceLost()
		if !w.neglected {
			c.operatePrinters()
		}
	}
	w.after(2*time.Second, c.operate)
}

// operatePrinters resumes what is paused, adopts devices and retires dead ones, releases held jobs, and resolves jobs in doubt by
// looking at the paper.
func (c *clients) operatePrinters() {
	w := c.w
	for _, p := range w.committed.state.Printers() {
		if p.Paused {
			c.command(&queuepb.Command{Body: &queuepb.Command_ResumePrinter{ResumePrinter: &queuepb.ResumePrinter{Name: p.Name}}})
		}
		if p.Restored {
			c.command(adopt(p.Name))
		}
	}
	for _, d := range w.committed.drives {
		if d.Stopped && !d.Adopt {
			w.counts.add("device adopted")
			c.command(adopt(d.Printer))
		}
	}
	if w.plan.Renames {
		c.liftLimits()
	}
	if w.plan.Outages {
		c.retireDevices()
	}
	for j := range w.committed.state.LiveJobs(0) {
		if j.Printer == followMe && w.committed.state.Need(j.Id) == queue.NeedDevice { // it began there during a redirect
			c.act(Move, j.Id, printerName(0))
		}
		if queue.JobState(j.State) != queue.Held {
			continue
		}
		if j.Open != 0 && c.unanswered() == "" { // its sender is gone
			c.act(Cancel, j.Id, "")
		} else if cmd := c.resolve(j); cmd != nil {
			c.command(cmd)
		}
	}
}

func adopt(printer string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: printer}}}
}

// attend is a person at the printers while the faults last, who answers doubts or lets other jobs go first.
func (c *clients) attend() {
	w := c.w
	if w.healed {
		return
	}
	for j := range w.committed.state.LiveJobs(0) {
		switch doubt := j.InDoubt.GetId(); {
		case j.Reserved != 0 && w.trayOfDevice(j.Reserved).broken() && w.oneIn(3):
			c.command(stepAside(j.Id))
		case queue.JobState(j.State) != queue.Held:
		case j.Reserved != 0 && (j.Reason != "in-doubt" || doubt%3 == 0):
			c.command(stepAside(j.Id))
		case j.Reason == "in-doubt" && doubt != 0:
			c.overstate(j)
			c.answer(j)
		}
	}
	w.after(3*time.Second, c.attend)
}

// overstate sometimes says that more has come out than was sent. A number must be refused, and "all" must cancel the job.
func (c *clients) overstate(j *queue.Job) {
	a := c.w.committed.attempts[attemptKey{j.Id, j.InDoubt.Id}]
	if !c.w.plan.careless || a == nil || a.announced == 0 || a.announced >= int(j.Units*j.Copies) {
		return
	}
	cmd := resolved(j.Id, uint32(a.announced+1))
	if cmd.GetResolve().Doubt = j.InDoubt.Id; c.w.oneIn(2) {
		cmd.GetResolve().Answer = &queuepb.Resolve_Done{Done: true}
	}
	c.command(cmd)
}

// answer resolves a job. Once that has succeeded, copies of the request keep arriving: some have only its key, and some
// only name the doubt.
func (c *clients) answer(j *queue.Job) {
	cmd, m := c.resolve(j), c.w.anyMember()
	if cmd == nil || m == nil {
		return
	}
	cmd.Key = lookedAt(j.InDoubt.Id)
	cmd.GetResolve().Doubt, cmd.GetResolve().Cause = j.InDoubt.Id, &queuepb.Cause{Why: cmd.Key}
	m.propose(proto.CloneOf(cmd), nil, func(_ node.Answer, err error) {
		for i := 1; i <= 8 && err == nil; i++ {
			again := proto.CloneOf(cmd)
			if i%2 == 0 {
				again.Key = ""
			} else {
				again.GetResolve().Doubt = 0
			}
			c.w.after(time.Duration(i)*time.Second, func() {
				c.w.counts.add("answer sent again")
				c.command(again)
			})
		}
	})
}

func (c *clients) resolve(j *queue.Job) *queuepb.Command {
	if j.Reason == queue.HeldForRelease {
		return releaseAt(j, printerName(c.w.random.IntN(c.w.plan.Printers)))
	}
	if j.Reason != "in-doubt" {
		cmd := action(Release, j.Id, "")
		cmd.GetRelease().StartOver = j.Id%3 == 0 && j.Restored == nil || queue.Finding(j.Restored.GetFinding()) == queue.PartlyPrinted
		return cmd
	}
	if l := c.w.committed.labelsOf(j.Id); l != nil {
		return c.countLabels(j, l)
	}
	if a := c.w.committed.attempts[attemptKey{j.Id, j.Attempts[len(j.Attempts)-1].Number}]; a != nil && a.tray != nil && a.tray.plain != nil {
		out, atRest := c.inspectPaper(j)
		if !atRest {
			return nil
		}
		c.w.counts.add("job in doubt resolved by looking at the paper")
		return resolved(j.Id, out)
	}
	out := uint32(c.w.paper.lastUnit(j.Id, j.Attempts[len(j.Attempts)-1].Number))
	if j.Format == document.PDF && !j.Planned {
		out /= j.Pages // the log that had counted the pages is gone: only whole copies count
	}
	return resolved(j.Id, max(out, j.Attempts[len(j.Attempts)-1].From))
}

func resolved(job uint64, out uint32) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: job, Answer: &queuepb.Resolve_Printed{Printed: out}}}}
}

// inspectPaper looks at the paper of a job in doubt, once its printers are at rest, and returns how many units are
// out. It trusts what the log has recorded as out.
func (c *clients) inspectPaper(j *queue.Job) (out uint32, atRest bool) {
	w := c.w
	for _, t := range w.trays {
		if t.plain != nil && t.plain.busy() {
			return 0, false
		}
	}
	rounds := w.paper.rounds[roundKey{j.Id, w.committed.jobs[j.Id].round}]
	if rounds == nil {
		rounds = &roundOutput{}
	}
	out = j.Printed
	thrownAway := func(unit uint32) bool { // it lay after a gap at an earlier answer
		return w.plan.InDoubt != "reprint" && j.Reach > 0 && unit > j.Reach && w.committed.doubts[j.Id][int(unit)]
	}
	for rounds.whole[int(out)+1] > 0 && out < j.Units*j.Copies && !thrownAway(out+1) {
		out++
	}
	return out, true
}
