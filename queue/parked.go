package queue

// This file implements part of rule R17. When an agent cannot reach its printer, the device returns its job to the queue and loses its
// claim. The next job is then parked at the device: it is bound and shown as stopped, as it would be at a local printer. No driver
// learns of a parked attempt, so nothing is sent and the attempt is never in doubt. The attempt ends when the device answers a claim.

// parked reports whether the device's current attempt is parked: bound, but not given to any driver. Only parked attempts begin at a
// fenced device that is out of order.
func (d *device) parked() bool { return d.job != nil && d.class() == Fenced && d.OutOfOrder }

// mayPark reports whether a fenced device would be idle if its printer could be reached.
func (d *device) mayPark() bool {
	off := d.class() == Fenced && d.OutOfOrder && unreached(d.Reason)
	free := d.oldest() == nil && d.reserved() == nil && d.Recall == nil
	return off && free && !d.Stopped && !d.away() && !d.printer.Paused
}

// park binds the next job to each of p's devices for which mayPark is true, unless another device can print that job.
func (t *transition) park(p *printer) {
	if t.version < ownerVersion {
		return
	}
	for _, d := range p.devices {
		if !d.mayPark() {
			continue
		}
		if j := t.nextInTime(d); j != nil && !j.isCheck() && !p.canPrint(j) {
			t.start(d, j)
		}
	}
}

// unpark ends a parked attempt because its device has answered.
func (t *transition) unpark(d *device) {
	if d.parked() {
		t.giveBack(d, causeWithdrawn)
	}
}
