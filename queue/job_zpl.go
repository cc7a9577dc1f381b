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

// edgeOfCopy returns the continuation for an answer that treats each copy of a layered job as one batch, as release 0.13 required.
// Whoever answers so has thrown the copy's first labels away, or does not want its rest.
func (j *job) edgeOfCopy(out uint32, partial string) uint32 {
	perCopy := j.pieces().in(j.Units)
	begin := out - out%perCopy
	if first := max(begin, j.LeftOut); partial == partialReprint || out <= first {
		return min(first, out)
	}
	return begin + perCopy
}
