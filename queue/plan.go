package queue

import (
	"math"

	"printq/queue/queuepb"
)

// plan makes each sheet of a job's document a unit. A document that can only be read as a whole arrives as one unit, so this
// is possible while nothing of the job has been announced or is out. All later attempts, on whatever device, have the same
// sheets, and go on after those that are out. Only a text that has to be laid out in another way gets another plan.
func (t *transition) plan(m *queuepb.Plan) error {
	d, err := t.deviceAtAttempt(m.Device, m.Token, m.Attempt)
	if err != nil {
		return err
	}
	j := d.job
	sheets := newSheets(m.Pages, j.Options)
	units := sheets.Count()
	switch {
	case !j.canPlan(d) || j.Planned && m.Layout == j.Layout:
		return refuse("plan-too-late", j.Id)
	case len(m.Layout) > MaxText:
		return refuse("report-too-long")
	case units == 0 || uint64(units)*uint64(j.Copies) > math.MaxInt32:
		return refuse("units", math.MaxInt32, units, j.Copies)
	}
	j.Planned, j.Pages, j.Units, j.Layout = true, m.Pages, uint32(units), m.Layout
	j.Selects = false                     // the sheets do
	if doubt := j.InDoubt; doubt != nil { // all pages are in doubt, as the document was
		doubt.To, doubt.Last = j.Units, doubt.Last*j.Units
	}
	t.deviceChanged(d)
	t.jobChanged(j)
	t.beginAttemptLine("plan", d)
	t.num("attempt", d.Attempt)
	t.num("pages", uint64(j.Pages))
	t.num("units", uint64(j.Units))
	t.str("layout", j.Layout)
	t.end()
	return nil
}

// canPlan reports whether nothing of a job is out or announced.
func (j *job) canPlan(d *device) bool { return j.Printed == 0 && d.Intended == 0 && d.Remote == "" }
