package queue

import "printq/queue/queuepb"

// noteBackground records whether the attempt that is ending may leave its background in the printer, where it would appear on the
// labels of the next job. The driver clears it before the next attempt in ZPL.
func (d *device) noteBackground(a *queuepb.Attempt) {
	switch j := d.job; {
	case a.Outcome == "yielded", d.sentNothing():
	case j.Layered && j.Printed < j.total():
		d.Background = true
	case a.Printed > a.From && (j.Format == formatZPL || j.Planned):
		d.Background = false
	}
}

// mayCutGroups reports whether the job may cut after groups of labels. That is assumed for ZPL before edition 5, which did not record it.
func (j *job) mayCutGroups() bool {
	return j.CutsGroups || j.Format == formatZPL && j.Edition < Edition(OwnerVersion)
}
