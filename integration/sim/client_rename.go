package sim

import (
	"cmp"
	"errors"
	"time"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// This file has an administrator who renames printers, and sets limits on them.

// newName ends the other name of p0, p1 and p2. A second rename goes back to the first name.
const newName = "-new"

// current returns the name that a printer's devices now belong to.
func (c *clients) current(i int) string {
	return cmp.Or(c.w.committed.routes[printerName(i)].GetSettings().GetAliasOf(), printerName(i))
}

// printer returns a name of one of the plan's printers. Half of the people use the new name, once it exists.
func (c *clients) printer(n int) string {
	name := c.w.plan.printer(n)
	if c.w.committed.routes[name+newName] != nil && n/60%2 == 0 {
		return name + newName
	}
	return name
}

// rename does what printq printer rename does. The administrator may pause the printer first, as the manual advises for a busy one.
func (c *clients) rename(s Step) {
	i := s.A % c.w.plan.Printers
	from, to := c.current(i), printerName(i)
	if from == to {
		to += newName
	}
	if s.B%3 == 0 {
		c.command(pause(from))
		c.w.after(2*s.For, func() { c.resumePrinter(c.current(i)) })
	}
	c.runRename(i, from, to, s.For, 4)
}

// runRename is one run of the command. After a failure or an interruption, it is run again at most so often.
func (c *clients) runRename(i int, from, to string, wait time.Duration, runs int) {
	w := c.w
	if runs == 0 || w.healed {
		return
	}
	again := func() { w.after(w.between(0, wait), func() { c.runRename(i, from, to, wait, runs-1) }) }
	m, cmd := w.anyMember(), promote(to)
	if m == nil {
		again()
		return
	}
	if w.committed.routes[to] == nil {
		cmd = c.twin(i, from, to)
	}
	m.propose(cmd, nil, func(_ node.Answer, err error) {
		c.checkError(cmd, err)
		if r, ok := errors.AsType[*queue.Refusal](err); ok && cmd.GetPromoteAlias() != nil {
			w.counts.add("rename refused: " + r.Code)
		}
		switch {
		case err != nil:
			again()
		case cmd.GetPromoteAlias() != nil:
		case w.oneIn(3):
			w.counts.add("rename interrupted")
			again()
		default:
			c.runRename(i, from, to, wait, runs)
		}
	})
}

// twin returns the command that creates an alias with the settings of its printer.
func (c *clients) twin(i int, from, to string) *queuepb.Command {
	cmd := c.settings(i, printerName(i))
	m := cmd.GetSetPrinter()
	m.Name, m.Settings.AliasOf, m.Settings.Devices, m.Condition = to, from, nil, &queuepb.Precondition{Absent: true}
	return cmd
}

// followRename directs a change of settings to the printer's current name, on condition that nobody has changed that since.
func (c *clients) followRename(i int, m *queuepb.SetPrinter) {
	if i < c.w.plan.Printers {
		m.Name = c.current(i)
	}
	m.Condition = &queuepb.Precondition{Absent: true}
	if p := c.w.committed.routes[m.Name]; p != nil {
		m.Condition = &queuepb.Precondition{Tags: []string{queue.TagOf(p)}}
	}
}

// A limit is what a printer allows its jobs for a while.
type limit struct{ oneCopy, monochrome bool }

// The option that printers enforce.
const (
	colorMode  = "print-color-mode"
	monochrome = "monochrome"
)

// limit sets limits on a printer, and lifts them later.
func (c *clients) limit(s Step) {
	i := s.A % c.w.plan.Printers
	c.limits[i] = limit{oneCopy: s.B%3 != 0, monochrome: s.B%3 != 1}
	c.changeSettings(i)
	c.w.after(s.For, func() {
		if c.limits[i] = (limit{}); !c.w.healed {
			c.changeSettings(i)
		}
	})
}

func (l limit) applyTo(s *queuepb.PrinterSettings) {
	if l.oneCopy {
		s.MaxCopies = 1
	}
	if l.monochrome {
		s.Enforce, s.Offers = "offers", []*queuepb.Option{{Name: colorMode, Value: monochrome}}
	}
}

// liftLimits lets every job go to every printer again, so that it can leave a dead one.
func (c *clients) liftLimits() {
	clear(c.limits)
	for _, p := range c.w.committed.state.Printers() {
		if s := p.Settings; s.MaxCopies != 0 || s.Enforce != "" {
			s.MaxCopies, s.Enforce, s.Offers = 0, "", nil
			m := &queuepb.SetPrinter{Name: p.Name, Settings: s, Condition: &queuepb.Precondition{Tags: []string{queue.TagOf(c.w.committed.routes[p.Name])}}}
			c.command(&queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: m}})
		}
	}
}

func promote(name string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_PromoteAlias{PromoteAlias: &queuepb.PromoteAlias{Name: name}}}
}

func pause(name string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: name}}}
}
