package queue

import (
	"cmp"
	"strings"

	"printq/queue/queuepb"
)

// This file moves a job to another printer, where the job continues after the pages that have already printed (R29).

// optionRaw is the job option that sends a document unchanged, even if the device does not list its format.
const optionRaw = "raw"

func (t *transition) move(m *queuepb.Move) error {
	j, err := t.changeableJob(m.Job)
	if err != nil {
		return err
	}
	if err := t.checkMove(j, m); err != nil {
		return err
	}
	p, from := t.printers[m.Printer], j.printer.Name
	if m.Force || j.Stopping == notStopping {
		j.Asks = m.Ask && !m.StartOver && (!m.Force || m.Rest)
	}
	switch {
	case j.device != nil && m.Force && !m.Rest && !m.StartOver: // disregard what this attempt has printed, and do not hold the job in doubt
		t.endByForce(j, stopMove)
		j.rewind()
		t.transfer(j, p, Pending, "")
	case j.device != nil && m.Force:
		if !m.Ask && !m.StartOver {
			t.warnUnconfirmed(j.device, j)
		}
		t.goOnAt(j, p, m.StartOver, t.endByForce(j, stopMove))
	case j.device != nil:
		if j.Stopping == notStopping {
			j.StartsOver = m.StartOver
		}
		if err := t.stop(j, stopMove, p.Name); err != nil {
			return err
		}
	case j.state() == Held && (j.Reason == reasonHold || j.Reason == reasonDuplicate || j.Reason == Restored):
		t.moveHeld(j, p, m.StartOver)
	case t.version < paperVersion:
		t.transfer(j, p, Pending, "")
	default:
		t.goOnAt(j, p, m.StartOver, j.inDoubt())
	}
	t.writeMove(m, j, from)
	return nil
}

func (t *transition) checkMove(j *job, m *queuepb.Move) error {
	p := t.printers[m.Printer]
	switch {
	case p == nil:
		return refuse("no-printer", m.Printer)
	case p == j.printer:
		return refuse("job-at-printer", j.Id, p.Name)
	case j.AsOperator:
		return refuse("operator-reprint", j.Id, j.Printer)
	case p.checkOwner(j.Owner) != nil:
		return p.checkOwner(j.Owner)
	case j.incoming():
		return refuse("job-incoming", j.Id)
	case j.inDoubt() && t.version < paperVersion:
		return unresolved(j)
	}
	if err := t.checkDestination(p, j); err != nil || !m.Force {
		return err
	}
	return t.checkNotCanceled(j)
}

// checkDestination checks that p supports the jobs' formats, as far as its devices have reported them, and that the jobs are within
// p's limits.
func (t *transition) checkDestination(p *printer, jobs ...*job) error {
	for _, j := range jobs {
		formats, takes := t.takes(p.Name, j.Format, true)
		if !takes && t.version >= paperVersion && OptionValue(j.Options, optionRaw) != "true" {
			return refuse("move-format", p.Name, j.Id, j.Format, strings.Join(formats, ", "))
		}
	}
	return p.checkArrivals(jobs...)
}

// moveHeld moves a job that stays held.
func (t *transition) moveHeld(j *job, p *printer, startOver bool) {
	reason := j.Reason
	if startOver {
		j.startOver()
		if reason == Restored { // the job starts over, so what printed before the restore no longer matters
			reason = reasonHold
		}
	}
	t.transfer(j, p, Held, reason)
}

// finishMove moves a job whose attempt has stopped. If its destination was removed meanwhile, it is held where it is.
func (t *transition) finishMove(j *job) {
	to, doubt := t.printers[j.MoveTo], t.version >= paperVersion && j.attempt().Outcome == reasonInDoubt
	j.MoveTo = ""
	switch {
	case to != nil:
		t.goOnAt(j, to, j.StartsOver, doubt)
	case doubt:
		t.moveDoubt(j, j.printer)
	default:
		t.to(j, Held, reasonNoPrinter)
	}
}

// goOnAt moves an unbound job to p, where it continues or starts over. doubt means that it is unknown how much has printed. In that
// case the job is held in doubt at p, unless it starts over.
func (t *transition) goOnAt(j *job, p *printer, startOver, doubt bool) {
	switch {
	case t.version < paperVersion:
		j.rewind()
	case startOver:
		j.startOver()
	case doubt:
		t.moveDoubt(j, p)
		return
	case j.Printed == j.total(): // it was stopped by force after its last unit
		t.transfer(j, p, Completed, t.completedAs(j))
		return
	}
	t.transfer(j, p, Pending, "")
	j.keepProgress() // after transfer, so that the job gets the options that checkArrivals has checked
}

// moveDoubt moves a job to p and holds it in doubt there. PrintsAt keeps naming the printer where a person has to check the output.
func (t *transition) moveDoubt(j *job, p *printer) {
	paperAt := cmp.Or(j.PrintsAt, j.Printer)
	t.transfer(j, p, Held, reasonInDoubt)
	if paperAt != p.Name {
		j.PrintsAt = paperAt
	}
}

func (t *transition) writeMove(m *queuepb.Move, j *job, from string) {
	t.begin("move", from, j.Id)
	t.str("to", m.Printer)
	t.str("state", j.state().String())
	t.str("stopping", j.stopping())
	if m.StartOver {
		t.flag("start_over", true)
	}
	if m.Rest {
		t.flag("rest", true)
	}
	t.writeForce(j, m.Force)
	t.cause(m.Cause)
	t.end()
}
