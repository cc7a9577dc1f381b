package queue

import (
	"cmp"

	"printq/queue/queuepb"
)

// This file implements rule R24. The disk of a site's agent may be rolled back to an older copy, which has the same epoch but an
// earlier mark. That mark says nothing about the current attempt, whose pages may have printed before the rollback.
//
// A new epoch, a restore and the removal of the device make the log forget the last recorded unit.

// noteReached records the progress of the current attempt at a site's fenced device, as a lower bound for the device's mark. Only
// printed units count, because an attempt that has printed nothing may never have reached the device.
func (d *device) noteReached() {
	if j := d.job; d.address.site != "" && d.class() == Fenced && j != nil && !j.isCheck() && j.Printed > j.attempt().From {
		d.Reached = &queuepb.Mark{Attempt: d.Attempt, Copy: (j.Printed-1)/j.Units + 1, Page: (j.Printed-1)%j.Units + 1}
	}
}

// isBehind reports whether m is earlier than a mark that the device is known to have reached.
func (d *device) isBehind(m *queuepb.Mark) bool {
	r := d.Reached
	return r != nil && cmp.Or(cmp.Compare(m.GetAttempt(), r.Attempt), cmp.Compare(m.GetCopy(), r.Copy), cmp.Compare(m.GetPage(), r.Page)) < 0
}

// noticeRollback reports whether the device's mark has moved backwards although its epoch is unchanged. If so, it writes an audit log
// line.
func (t *transition) noticeRollback(d *device, m *queuepb.Mark) bool {
	d.noteReached()
	if !d.isBehind(m) {
		return false
	}
	t.begin("site-rolled-back", d.printer.Name, 0)
	t.str("site", d.address.site)
	t.num("device", d.Id)
	t.num("attempt", d.Reached.Attempt)
	t.end()
	return true
}
