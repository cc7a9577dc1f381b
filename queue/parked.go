package queue

// This file is part of rule R17. When an agent cannot reach its printer, the device gives its job back and loses its claim. The next job
// is then parked at the device, so that it is stopped as it would be at a local printer. No driver learns of a parked attempt,
// and the attempt ends when the device answers. Nothing is sent during a parked attempt, so it is never in doubt.

// parked reports whether the device's current attempt is parked. No other attempt begins at a device that is out of order.
func (d *device) parked() bool { return d.job != nil && d.class() == Fenced && d.OutOfOrder }

// mayPark reports whether a fenced device would be idle if its printer could be reached.
func (d *device) mayPark() bool {
	off := d.class() == Fenced && d.OutOfOrder && unreached(d.Reason)
	free := d.oldest() == nil && d.reserved == nil && d.Recall == nil
	return off && free && !d.Stopped && !d.away() && !d.printer.Paused
}

// park gives each such device of a printer its next job, unless another device can print that job.
func (t *transition) park(p *printer) {
	if t.version < OwnerVersion {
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
