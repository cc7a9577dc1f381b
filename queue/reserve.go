package queue

import (
	"slices"

	"printq/queue/queuepb"
)

// This file is rule R11. On a printer with in_doubt=wait, a job that is interrupted with some of its pages out keeps its
// device. The device prints no other job, and the job goes on at no other device, until the job ends or a person gives the
// device up: by StepAside, by holding or moving the job, by a redirect, or by changing the setting. The setting of the job's
// printer counts, whichever printer the device belongs to. ahead_order.go reserves a device for single labels, too.

// Reserved is the reason that a device shows while it is reserved for a job that needs a person. It is not stored.
const Reserved = "reserved-for-job"

// reserve keeps the device for a job whose attempt there has just left paper.
func (d *device) reserve(j *job) {
	if j.printer.Settings.GetInDoubt() == policyWait && j.Printed < j.total() && j.severalSheets() && d.reserved != j {
		d.keepFor(j)
	}
}

func (d *device) keepFor(j *job) {
	d.reserved, j.Reserved = j, d.Id
	j.printer.reservations = append(j.printer.reservations, d)
}

// unfinished returns Drive.Unfinished.
func (d *device) unfinished() uint64 {
	switch j := d.job; {
	case d.reserved != nil:
		return d.reserved.Id
	case j != nil && (j.begunAtDevice() || d.Intended > j.Printed):
		return j.Id
	}
	return 0
}

// severalSheets reports whether the job is known to take more than one sheet or label, or must be treated so.
func (j *job) severalSheets() bool {
	return j.pieces().in(j.total()) > 1 || !j.Planned && j.Pages > 1 || j.isRawQL()
}

// isRawQL reports whether the job goes unchanged to a Brother printer. The next such job erases the labels that have not printed yet.
func (j *job) isRawQL() bool {
	return j.Edition >= Edition(OwnerVersion) && hasWarning(&j.Job, "document-brother-raster")
}

// unreserve frees the device that is reserved for a job, if there is one.
func (t *transition) unreserve(j *job) {
	if j.Reserved == 0 {
		return
	}
	d := t.devices[j.Reserved]
	d.reserved, j.Reserved = nil, 0
	j.printer.reservations = slices.DeleteFunc(j.printer.reservations, func(x *device) bool { return x == d })
	j.lineUp()
	t.reconsider(j.printer)
	t.reconsider(d.printer)
	t.deviceChanged(d)
	t.jobChanged(j)
}

func (t *transition) unreserveAll(p *printer) {
	for len(p.reservations) > 0 {
		t.unreserve(p.reservations[0].reserved)
	}
}

// stepAside lets other jobs use the device that is reserved for a job.
func (t *transition) stepAside(m *queuepb.StepAside) error {
	j, err := t.jobInDoubt(m.Job, m.Doubt)
	if err != nil || j.Reserved == 0 {
		return err
	}
	t.begin("step-aside", j.Printer, j.Id)
	t.num("device", j.Reserved)
	t.str("state", j.state().String())
	t.cause(m.Cause)
	t.end()
	t.devices[j.Reserved].Neighbors = nil
	t.unreserve(j)
	return nil
}

// followRoute ends the device's reservation if the rest of its job is ready to print, and belongs elsewhere by now: the job's
// printer is redirected away from the device, or its route leads elsewhere and the device cannot print.
func (t *transition) followRoute(d *device) {
	j := d.reserved
	if t.version < PaperVersion || j == nil || j.printer.host() == d.printer {
		return
	}
	waits := j.state() == Pending
	unbegun := d.job == j && j.Stopping == notStopping && (t.unsent(d) || d.class() == Fenced && !j.begunAtDevice())
	if leaves := waits && d.printer == j.printer.home() || (waits || unbegun) && !d.canPrint(); !leaves {
		return
	}
	t.endReservation(d, causeRedirected)
	if waits && j.Released != 0 { // it would come out away from its owner
		t.to(j, Held, reasonHold)
		t.writeAction("hold", j, nil)
	}
}

// leaveWrongRoll ends the reservation of a Brother QL in a pool if it has the wrong roll for a job that starts from its first label.
// Another device may have the roll.
func (t *transition) leaveWrongRoll(d *device) {
	j := d.reserved
	if j == nil || j != d.job || j.Stopping != notStopping || j.piecesOut() > 0 || !t.wrongRoll(d, d.Reason) {
		return
	}
	if (t.unsent(d) || d.class() == Fenced) && len(d.printer.devicesFor(j)) > 1 {
		t.endReservation(d, d.Reason)
	}
}

// endReservation frees a reserved device although nobody has asked for that, and logs the reason.
func (t *transition) endReservation(d *device, reason string) {
	j := d.reserved
	t.begin("step-aside", j.Printer, j.Id)
	t.num("device", d.Id)
	t.str("state", j.state().String())
	t.str("reason", reason)
	t.end()
	t.unreserve(j)
}

// waitsFor returns the held job that the device is reserved for; nil: none.
func (d *device) waitsFor() *job {
	if d.reserved != nil && d.reserved.state() == Held {
		return d.reserved
	}
	return nil
}

// reason returns why the device does not print, or else its notice. What the device reports comes before a
// reservation.
func (d *device) reason() string {
	switch {
	case d.printer.Restored:
		return Restored
	case d.away() && !d.Stopped:
		return WaitsForSite
	case d.waitsFor() != nil && !Blocking(d.Reason):
		return Reserved
	}
	return d.Reason
}
