package sim

import (
	"errors"
	"slices"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// This file has what people do about printers that are off, empty or gone, by the commands of the manual.

// maxDevices bounds the devices that the steps of a plan add.
const maxDevices = 12

// outageStep executes a client's step that only plans with Outages have.
func (c *clients) outageStep(s Step) {
	w, printer := c.w, s.A%c.w.plan.Printers
	switch pool := c.pools[printer]; {
	case s.Kind == SubmitParts:
		c.submitParts(s)
	case s.Kind == Redirect:
		name := c.printer(s.A)
		c.command(redirect(name, c.printer(s.A+1+s.B%3)))
		w.after(s.For, func() {
			if !w.healed {
				c.command(redirect(name, ""))
			}
		})
	case s.Kind == ReleaseAt:
		for j := range w.committed.state.LiveJobs(0) {
			if j.Reason == queue.HeldForRelease && (j.Id+uint64(s.C))%3 > 0 {
				c.command(releaseAt(j, c.printer(s.B)))
			}
		}
	case s.Kind == ReplaceDevice && len(pool) > 0 && len(w.trays) < maxDevices:
		c.replaceDevice(printer, pool[s.B%len(pool)])
		c.changeSettings(printer)
	case s.Kind == RemoveDevice && len(pool) > 0:
		t := pool[s.B%len(pool)]
		c.pools[printer] = slices.DeleteFunc(slices.Clone(pool), func(x int) bool { return x == t })
		c.changeSettings(printer)
		w.after(s.For, func() {
			if !w.healed {
				c.pools[printer] = append(c.pools[printer], t)
				c.changeSettings(printer)
			}
		})
	}
}

// replaceDevice buys a device of the same kind, which the printer gets with its next settings.
func (c *clients) replaceDevice(printer, old int) {
	c.pools[printer][slices.Index(c.pools[printer], old)] = c.w.addTray(c.w.trays[old].kind)
}

// retireDevices replaces or removes the devices that are dead, and gives a device to printers that have none. It first
// takes away the jobs that would prevent that (rule R16).
func (c *clients) retireDevices() {
	w := c.w
	for i := range c.pools {
		for _, t := range slices.Clone(c.pools[i]) {
			switch {
			case !w.trays[t].dead:
			case len(c.pools[i]) > 1 && w.oneIn(2):
				c.pools[i] = slices.DeleteFunc(c.pools[i], func(x int) bool { return x == t })
			default:
				c.replaceDevice(i, t)
			}
		}
		if len(c.pools[i]) == 0 {
			c.pools[i] = []int{w.addTray(w.trays[i].kind)}
		}
		if !slices.Equal(w.committed.routes[c.current(i)].GetSettings().GetDevices(), c.devices(i)) {
			c.changeSettings(i)
		}
	}
	for j := range w.committed.state.LiveJobs(0) {
		if d := w.committed.drive(j.Device); d != nil && w.trayAt(d.URI).dead {
			c.rescue(j)
		} else if d := w.committed.drive(j.Reserved); d != nil && w.trayAt(d.URI).dead {
			c.command(stepAside(j.Id))
		}
	}
	for _, name := range w.plan.printerNames() {
		for _, name := range []string{name, name + newName} {
			if w.committed.routes[name].GetRedirectTo() == followMe {
				c.command(redirect(name, ""))
			}
		}
	}
}

// rescue takes a job from a dead device. Some people first ask without force, and whoever has canceled a job wants it to end.
func (c *clients) rescue(j *queue.Job) {
	w := c.w
	k := []Kind{Cancel, Hold, ForceCancel, ForceHold, ForceHold, ForceMove}[w.random.IntN(6)]
	if w.committed.jobs[j.Id].canceled {
		k = ForceCancel
	}
	w.counts.add("job at a dead device: " + k.String())
	c.act(k, j.Id, printerName(w.random.IntN(w.plan.Printers)))
}

// act sends a command about a job. The printer is the target of a move.
func (c *clients) act(k Kind, job uint64, printer string) {
	cmd, m := action(k, job, printer), c.w.anyMember()
	if m == nil {
		return
	}
	if k == ForceMove {
		cmd.GetMove().Rest = job%3 > 0
	}
	if move := cmd.GetMove(); move != nil {
		move.Ask = c.w.plan.asks
	}
	m.propose(cmd, nil, func(_ node.Answer, err error) {
		c.checkError(cmd, err)
		if k == ForceCancel && (err == nil || errors.Is(err, queue.ErrState)) {
			c.w.committed.checkForcedCancel(job)
		}
	})
}

func action(k Kind, job uint64, printer string) *queuepb.Command {
	switch k {
	case Cancel, ForceCancel:
		return &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job, Force: k == ForceCancel}}}
	case Hold, ForceHold:
		return &queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: job, Force: k == ForceHold}}}
	case Move, ForceMove:
		return &queuepb.Command{Body: &queuepb.Command_Move{Move: &queuepb.Move{Job: job, Printer: printer, Force: k == ForceMove}}}
	case StepAside:
		return stepAside(job)
	}
	return &queuepb.Command{Body: &queuepb.Command_Release{Release: &queuepb.Release{Job: job}}}
}

func stepAside(job uint64) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_StepAside{StepAside: &queuepb.StepAside{Job: job}}}
}

func redirect(name, to string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_RedirectPrinter{RedirectPrinter: &queuepb.RedirectPrinter{Name: name, To: to}}}
}

// releaseAt is the command of a job's owner who stands at a printer.
func releaseAt(j *queue.Job, printer string) *queuepb.Command {
	return &queuepb.Command{By: j.Owner, Body: &queuepb.Command_Release{Release: &queuepb.Release{Job: j.Id, At: printer}}}
}
