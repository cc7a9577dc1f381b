package sim

import (
	"slices"

	"printq/printer"
	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

const (
	setsInvariant = 26
	staple        = "4"
)

// stapled returns what makes a job ask for staples. Some jobs are of an edition that does not know sets.
func stapled(s Step) *queuepb.Intake {
	edition := queue.Edition(queue.Version)
	if s.C%7 == 1 {
		edition = 1
	}
	return &queuepb.Intake{Edition: edition, Copies: uint32(1 + s.B/4%3), Options: []*queuepb.Option{{Name: ticket.Finishings, Value: staple}}}
}

func (p *plainPrinter) staples() bool { return p.w.plan.Staplers && p.class != queue.Counted }

// checkSet checks the units after from, up to to, which a printer gets as one job: it must staple each copy by itself, and a part of
// a copy only with a warning.
func (p *plainPrinter) checkSet(op *printer.Operation, from, to int) {
	w := op.Work
	if !p.staples() || w.Options[ticket.Finishings] != staple {
		return
	}
	makesCopies := p.class == queue.WholeJob && from%w.Units == 0 && !op.ExpandCopies
	warned := slices.ContainsFunc(w.Warnings, func(x queue.Warning) bool { return x.Code == "option-interrupted" })
	switch {
	case w.Edition < 2:
		if to != w.Units*w.Copies || w.RemoteLast != 0 {
			p.w.violated(setsInvariant, "job %d of edition %d is cut after unit %d, which an older member would not know", w.Job, w.Edition, to)
		}
	case to%w.Units != 0, to-from > w.Units && !makesCopies:
		p.w.violated(setsInvariant, "job %d: units %d to %d are stapled together, and a copy has %d", w.Job, from+1, to, w.Units)
	case from%w.Units != 0 && !warned:
		p.w.violated(setsInvariant, "job %d: a copy is stapled from unit %d on, without a warning", w.Job, from+1)
	case from%w.Units != 0:
		p.w.counts.add("part of a copy stapled")
	case from > 0:
		p.w.counts.add("further copy stapled, " + p.class.String())
	}
}
