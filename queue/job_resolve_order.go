package queue

// A job of one sheet does not reserve its device while it is in doubt (R11), so a later job is usually bound there when the answer
// comes. That job may still be waiting for paper, or for a label count to settle.

// restoreOrder takes such a later job back from its device, so that the resolved job prints first.
func (t *transition) restoreOrder(j *job) {
	if t.version < OwnerVersion || j.state() != Pending || !j.sharesPrinter() || j.printer.halted() {
		return
	}
	for _, d := range j.printer.host().devices {
		if t.unsent(d) && d.Attempt != t.entry.Index && d.wouldOvertake(j) { // an entry can begin only one attempt of a job
			t.giveBack(d, causeWithdrawn)
		}
	}
}

// wouldOvertake reports whether the device's job is one sheet, and belongs behind j.
func (d *device) wouldOvertake(j *job) bool {
	later := d.job
	return later.sharesPrinter() && d.needed(j) && d.printer.waiting.before(j, later)
}
