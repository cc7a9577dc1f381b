package queue

import (
	"cmp"
	"fmt"

	"printq/queue/queuepb"
)

func unresolved(j *job) error {
	if j.inSheets() {
		return refuse("sheets-in-doubt", j.Id, j.firstInDoubt())
	}
	return refuse("job-in-doubt", j.Id, j.InDoubt.From, j.InDoubt.Copy)
}

// inSheets reports whether a job's units are sheets whose numbers are not those of its pages.
func (j *job) inSheets() bool {
	s := SheetsOf(&j.Job)
	return s.Reordered() || j.Planned && (s.PerSide*s.Sides > 1 || !s.All())
}

// counting says what an answer to a doubt counts, unless that is the pages of the only copy.
func (j *job) counting() string {
	what := "pages"
	switch {
	case j.inSheets():
		what = "sheets"
	case j.inCopies():
		what = "whole copies"
	case j.inBatches():
		what = "label formats"
	case j.Copies == 1:
		return ""
	}
	if j.Copies > 1 && !j.inCopies() {
		what += " over all copies"
	}
	if j.inBatches() {
		return fmt.Sprintf(" (N counts %s, not labels: at least %d of %d are out; one that is partly out prints all its labels "+
			"again if N leaves it out, and none of the missing ones if N includes it)", what, j.Printed, j.total())
	}
	return fmt.Sprintf(" (N counts %s: at least %d of %d are out)", what, j.Printed, j.total())
}

// inBatches reports whether a unit of a job may make several labels, as a ZPL format does with ^PQ.
func (j *job) inBatches() bool {
	return isLabelFormat(j.Format) && !j.Planned && !j.Selects && j.Pages != j.Units
}

// inCopies reports whether a job's units are whole documents.
func (j *job) inCopies() bool { return !j.Planned && j.Units == 1 && j.Pages != 1 }

// firstInDoubt returns the first unit in doubt, counted over all copies.
func (j *job) firstInDoubt() uint32 { return (j.InDoubt.Copy-1)*j.Units + j.InDoubt.From }

// sheetsInDoubt is pagesInDoubt for a job that counts in sheets.
func (j *job) sheetsInDoubt() string {
	first, last := j.firstInDoubt(), cmp.Or(j.InDoubt.Last, j.total())
	if first >= last {
		return fmt.Sprintf("sheet %d of %d", first, j.total())
	}
	return fmt.Sprintf("sheets %d to %d of %d", first, last, j.total())
}

// pagesInDoubt says which pages are in doubt, by the numbers that an answer uses.
func (j *job) pagesInDoubt() string {
	d := j.InDoubt
	from, to, unit := int(d.From), int(d.To), "page"
	if j.inBatches() {
		unit = "label format"
	}
	switch {
	case j.inSheets():
		return j.sheetsInDoubt()
	case j.inCopies() && cmp.Or(d.Last, j.Copies) > d.Copy:
		return fmt.Sprintf("from copy %d on", d.Copy)
	case j.inCopies():
		return fmt.Sprintf("copy %d", d.Copy)
	case d.Last == 0 || d.Last > (d.Copy-1)*j.Units+d.To:
		return fmt.Sprintf("from %s %d of copy %d on", unit, from, d.Copy)
	case from == to:
		return fmt.Sprintf("%s %d of copy %d", unit, from, d.Copy)
	}
	return fmt.Sprintf("%ss %d to %d of copy %d", unit, from, to, d.Copy)
}

// jobInDoubt returns the live job that an answer is for. If the answer names a doubt, that one must be open (R12).
func (t *transition) jobInDoubt(id, doubt uint64) (*job, error) {
	j, err := t.liveJob(id)
	switch {
	case err != nil || doubt == 0:
		return j, err
	case !j.inDoubt():
		return nil, refuse("doubt-answered", j.Id, doubt, j.state())
	case j.InDoubt.Id != doubt:
		return nil, refuse("doubt-stale", j.Id, doubt, j.InDoubt.Id)
	}
	return j, nil
}

// resolve takes somebody's answer to what came out of a job that is held after an attempt.
func (t *transition) resolve(m *queuepb.Resolve) error {
	j, err := t.jobInDoubt(m.Job, m.Doubt)
	if err != nil {
		return err
	}
	if j.state() != Held || len(j.Attempts) == 0 && j.Restored == nil {
		return refuse("not-resolvable", j.Id, j.state())
	}
	out, err := answered(m, j.total())
	if err != nil {
		return err
	}
	t.countAnswer(j, m, out)
	if out > j.Printed { // a person's word is not the printer's
		t.rateOutput(j, outputSent)
	}
	j.Printed, j.Start = out, out
	j.InDoubt = nil
	if out == j.total() {
		t.to(j, Completed, reasonCompleted)
	} else {
		t.to(j, Pending, "")
	}
	t.begin("resolve", j.printer.Name, j.Id)
	t.str("state", j.state().String())
	t.num("printed", uint64(out))
	t.opt("doubt_id", m.Doubt)
	t.cause(m.Cause)
	t.end()
	return nil
}

// answered returns the number of units that are out according to the answer.
func answered(m *queuepb.Resolve, total uint32) (uint32, error) {
	switch a := m.Answer.(type) {
	case *queuepb.Resolve_Printed:
		if a.Printed <= total {
			return a.Printed, nil
		}
	case *queuepb.Resolve_ReprintFrom:
		if a.ReprintFrom >= 1 && a.ReprintFrom <= total {
			return a.ReprintFrom - 1, nil
		}
	case *queuepb.Resolve_Done:
		if a.Done {
			return total, nil
		}
	}
	return 0, refuse("resolve", m.Job, total)
}
