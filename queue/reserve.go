package queue

import (
	"cmp"
	"slices"

	"printq/queue/queuepb"
)

// This file implements rule R11. On a printer with in_doubt=wait, a job that is interrupted after some of its pages have printed
// reserves its device. The device prints no other job, and the job continues on no other device. The reservation lasts until the job
// ends or an operator frees the device: by StepAside, by holding or moving the job, by a redirect, or by changing the setting.
//
// Jobs that have shared the printer (R36) can be interrupted together. The device is then reserved for each of them in turn.
//
// The setting of the job's own printer applies, even if the device belongs to another printer. ahead_order.go also reserves devices,
// for jobs of a single label.

// Reserved is the reason that a device shows while it is reserved for a job that needs a person. It is not stored.
const Reserved = "reserved-for-job"

// reserve reserves the device for j, if R11 applies to j. The caller has just ended an attempt that may have printed on the device.
func (d *device) reserve(j *job) {
	keepsPlace := j.severalSheets() || j.Edition >= TextEdition && d.hasLongerJob()
	if j.printer.Settings.GetInDoubt() == policyWait && j.Printed < j.total() && keepsPlace && j.Reserved == 0 {
		d.keepFor(j)
	}
}

// hasLongerJob reports whether a job of several sheets has reserved the device, or may be in its printer. A single sheet that is
// interrupted with that job must neither lie inside it, nor be overtaken by it.
func (d *device) hasLongerJob() bool {
	f := d.suspended
	return slices.ContainsFunc(slices.Concat(d.kept, d.ahead), (*job).severalSheets) || f != nil && d.mayHave(f) && f.job.severalSheets()
}

// reserved returns the job that the device has to print next, or nil. If several jobs were interrupted together, the device waits
// until none of them is held. It then continues the job whose sheets came out last, and prints the others in their earlier order.
func (d *device) reserved() *job {
	if len(d.kept) == 0 {
		return nil
	}
	rank := func(j *job) int {
		return slices.Index([]bool{j.device != nil, j.state() == Held, j.piecesOut() > 0, true}, true)
	}
	return slices.MinFunc(d.kept, func(a, b *job) int {
		order := cmp.Compare(a.attempt().GetNumber(), b.attempt().GetNumber())
		if a.state() == Pending && a.piecesOut() > 0 {
			order = -order
		}
		return cmp.Or(cmp.Compare(rank(a), rank(b)), order)
	})
}

// seemsUnprinted reports whether the job is in doubt because its printer or agent has reported that its first sheet is missing.
func (j *job) seemsUnprinted() bool {
	return j.inDoubt() && (j.InDoubt.Why == "reported" || j.InDoubt.Why == "cut-off") && j.piecesOut() == 0 && len(j.InDoubt.Together) == 0
}

// noteUnprinted reserves the device for j if neither j nor the job before it seems to have printed. The next job would probably fail in
// the same way, as when a stored format is gone. before may be nil.
func (t *transition) noteUnprinted(d *device, j, before *job) {
	if t.version < defaultsVersion || !j.seemsUnprinted() {
		return
	}
	d.Unprinted = j.Id
	repeated := before != nil && before != j && before.inDoubt()
	if repeated && d.reserved() == nil && d.oldest() == nil && j.printer.Settings.GetInDoubt() == policyWait {
		d.keepFor(j)
	}
}

func (d *device) keepFor(j *job) {
	d.kept, j.Reserved = append(d.kept, j), d.Id
	j.printer.reservations = append(j.printer.reservations, reservation{j, d})
}

// A reservation links a job with the device that it has reserved.
type reservation struct {
	job    *job
	device *device
}

// reservedDevice returns the device that the job has reserved, or nil.
func (j *job) reservedDevice() *device {
	for _, r := range j.printer.reservations {
		if r.job == j {
			return r.device
		}
	}
	return nil
}

// unfinished returns the id of the job that has reserved the device or begun to print on it, or 0 (Drive.Unfinished).
func (d *device) unfinished() uint64 {
	switch j := d.job; {
	case d.reserved() != nil:
		return d.reserved().Id
	case j != nil && (j.begunAtDevice() || d.Intended > j.Printed):
		return j.Id
	}
	return 0
}

// severalSheets reports whether the job is known to take more than one sheet or label, or must be treated so.
func (j *job) severalSheets() bool {
	return j.pieces().in(j.total()) > 1 || !j.Planned && j.Pages > 1 || j.isRawQL()
}

// isRawQL reports whether the job is sent unchanged to a Brother QL printer. The next such job erases any labels that are still
// waiting in the printer.
func (j *job) isRawQL() bool {
	return j.Edition >= LayersEdition && hasWarning(&j.Job, "document-brother-raster")
}

// unreserve frees the device that is reserved for a job, if there is one.
func (t *transition) unreserve(j *job) {
	if j.Reserved == 0 {
		return
	}
	d := t.devices[j.Reserved]
	d.kept, j.Reserved = slices.DeleteFunc(d.kept, func(x *job) bool { return x == j }), 0
	j.printer.reservations = slices.DeleteFunc(j.printer.reservations, func(r reservation) bool { return r.job == j })
	j.lineUp()
	t.reconsider(j.printer)
	t.reconsider(d.printer)
	t.deviceChanged(d)
	t.jobChanged(j)
}

func (t *transition) unreserveAll(p *printer) {
	for len(p.reservations) > 0 {
		t.unreserve(p.reservations[0].job)
	}
}

// stepAside lets other jobs use the device that is reserved for a job, and for those that were interrupted with it.
func (t *transition) stepAside(m *queuepb.StepAside) error {
	j, err := t.jobInDoubt(m.Job, m.Doubt)
	if err != nil || j.Reserved == 0 {
		return err
	}
	d := t.devices[j.Reserved]
	d.Neighbors = nil
	for _, x := range slices.SortedFunc(slices.Values(d.kept), func(a, b *job) int { return cmp.Compare(a.Id, b.Id) }) {
		t.begin("step-aside", x.Printer, x.Id)
		t.num("device", d.Id)
		t.str("state", x.state().String())
		t.cause(m.Cause)
		t.end()
		t.unreserve(x)
	}
	return nil
}

// followRoute ends the device's reservation if the reserved job is ready to continue, but is now routed to another printer. Either the
// job's printer was redirected away from the device, or the route changed in another way and the device cannot print.
func (t *transition) followRoute(d *device) {
	j := d.reserved()
	if t.version < paperVersion || j == nil || j.printer.host() == d.printer {
		return
	}
	waits := j.state() == Pending
	unbegun := d.job == j && j.Stopping == notStopping && (t.unsent(d) || d.class() == Fenced && !j.begunAtDevice())
	if leaves := waits && d.printer == j.printer.home() || (waits || unbegun) && !d.canPrint(); !leaves {
		return
	}
	t.endReservation(d, causeRedirected)
	if waits && j.Released != 0 { // the owner released the job here, and is not at the other printer
		t.to(j, Held, reasonHold)
		t.writeAction("hold", j, nil)
	}
}

// leaveWrongRoll ends the reservation of a Brother QL that has the wrong roll for its job, if no label of the job has printed yet.
// Another device of the pool may have the right roll.
func (t *transition) leaveWrongRoll(d *device) {
	j := d.reserved()
	if j == nil || j != d.job || j.Stopping != notStopping || j.piecesOut() > 0 || !t.wrongRoll(d, d.Reason) {
		return
	}
	if (t.unsent(d) || d.class() == Fenced) && len(d.printer.devicesFor(j)) > 1 {
		t.endReservation(d, d.Reason)
	}
}

// endReservation frees a reserved device automatically, and logs the reason.
func (t *transition) endReservation(d *device, reason string) {
	j := d.reserved()
	t.begin("step-aside", j.Printer, j.Id)
	t.num("device", d.Id)
	t.str("state", j.state().String())
	t.str("reason", reason)
	t.end()
	t.unreserve(j)
}

// heldReservation returns the job that the device is reserved for, if that job is held. Otherwise it returns nil.
func (d *device) heldReservation() *job {
	if d.reserved() != nil && d.reserved().state() == Held {
		return d.reserved()
	}
	return nil
}

// noteBlocked writes a reservation line when a device begins or ceases to wait for a held job. Without that line, a reader of the
// audit log could not tell whether a device that has answered again can print.
func (t *transition) noteBlocked(d *device) {
	blocked := d.heldReservation() != nil
	if t.version < defaultsVersion || blocked == d.Blocked {
		return
	}
	d.Blocked = blocked
	t.deviceChanged(d)
	t.begin("reservation", d.printer.Name, 0)
	t.num("device", d.Id)
	if blocked {
		t.str("reason", Reserved)
	}
	t.end()
}

// noteAllBlocked calls noteBlocked for each device that the entry has changed, or whose reserving job it has changed.
func (t *transition) noteAllBlocked() {
	ids := slices.Clone(t.result.Devices)
	for _, id := range t.result.Jobs {
		if j := t.jobs[id]; j != nil && j.Reserved != 0 {
			ids = append(ids, j.Reserved)
		}
	}
	slices.Sort(ids)
	for _, id := range ids {
		if d := t.devices[id]; d != nil {
			t.noteBlocked(d)
		}
	}
}

// reason returns the keyword that says why the device does not print. If the device can print, the keyword is a notice or empty. A
// fault that the device reports takes precedence over a reservation.
func (d *device) reason() string {
	switch {
	case d.printer.Restored:
		return Restored
	case d.away() && !d.Stopped:
		return WaitsForSite
	case d.heldReservation() != nil && !Blocking(d.Reason):
		return Reserved
	}
	return d.Reason
}
