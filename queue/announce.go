package queue

import (
	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// intent records the units that the driver is about to send to a device without fencing. The driver sends no byte of a unit before its
// Intent has committed, so a unit that was not announced cannot have printed.
func (t *transition) intent(m *queuepb.Intent) error {
	d, err := t.deviceAtAttempt(m.Device, m.Token, m.Attempt)
	if err != nil {
		return err
	}
	j := d.job
	switch {
	case !d.class().announced():
		return refuse("not-announced-by-class", d.class())
	case j.Stopping != notStopping:
		return refuse("attempt-stopping", m.Attempt)
	case m.Units <= j.Printed || m.Units > j.total():
		return refuse("announces-nothing", m.Units, j.Printed, j.total())
	case m.Base > j.Printed:
		return refuse("counter-ahead", m.Base, j.Printed)
	case len(m.Batch.GetBootId()) > MaxText:
		return refuse("report-too-long")
	case t.version >= paperVersion && m.Batch != nil && m.Base < d.Base: // a later Intent has overtaken this one
		return nil
	}
	if err := d.checkFollower(m.Follows); err != nil || t.expireUnsent(d) {
		return err
	}
	counts := m.Counts
	if m.Follows {
		counts = d.followerCounts(m)
	}
	var batch *queuepb.LabelBatch
	if b := m.Batch; b != nil { // a copy, without fields that this program does not know
		batch = &queuepb.LabelBatch{Labels: b.Labels, BootId: b.BootId, Receipts: b.Receipts}
	}
	units := max(d.Intended, m.Units)
	if units == d.Intended && tokenOf(d.Announced) == d.token() &&
		d.Counts == counts && d.Counter == m.Counter && d.Base == m.Base && d.BasePages == m.Pages && proto.Equal(d.Batch, batch) {
		return nil
	}
	if !d.hasUnitsInFlight() { // a new window begins
		d.Cleared = false
		d.Spoiled = false
		d.HandedOver = false
	}
	d.Intended, d.Announced = units, d.Token
	d.Counts = counts
	d.Counter = m.Counter
	d.Base = m.Base
	d.BasePages = m.Pages
	d.Batch = batch
	t.noteSpoiled(d)
	t.noteStalledUnit(d)
	t.deviceChanged(d)
	t.beginAttemptLine("intent", d)
	t.num("attempt", d.Attempt)
	t.num("units", uint64(d.Intended))
	if d.Counts {
		t.num("counter", d.Counter)
		t.num("base", uint64(d.Base))
		t.opt("pages", uint64(d.BasePages))
		t.opt("labels", uint64(d.Batch.GetLabels()))
	}
	t.end()
	return nil
}

// remote records the ID that a whole-job device has assigned to the current attempt. Only the first ID is accepted, and no ID is
// accepted for a job that is being stopped. The driver sends the document only to a recorded ID, so an attempt without an ID was never
// sent.
func (t *transition) remote(m *queuepb.Remote) error {
	d, err := t.deviceAtAttempt(m.Device, m.Token, m.Attempt)
	switch {
	case err != nil:
		return err
	case d.class() != WholeJob:
		return refuse("no-jobs-in-class", d.class())
	case m.Id == "" || len(m.Id) > MaxText:
		return refuse("report-too-long")
	case d.job.Stopping != notStopping:
		return refuse("attempt-stopping", m.Attempt)
	case d.Remote == m.Id:
		return nil
	case d.Remote != "":
		return refuse("remote-known", d.Attempt, d.Remote)
	case m.Last != 0 && (m.Last <= d.job.Printed || m.Last > d.job.total()):
		return refuse("announces-nothing", m.Last, d.job.Printed, d.job.total())
	}
	if err := d.checkFollower(m.Last == 0); err != nil || t.expireUnsent(d) {
		return err
	}
	d.Remote = m.Id
	d.RemoteLast = m.Last
	d.job.attempt().Remote = m.Id
	t.deviceChanged(d)
	t.jobChanged(d.job)
	t.beginAttemptLine("remote", d)
	t.num("attempt", d.Attempt)
	t.str("id", m.Id)
	t.opt("units", uint64(m.Last))
	t.end()
	return nil
}

// lastAtDevice returns the last unit that is in doubt if the outcome of the job at a whole-job device is unknown. It returns 0 if the
// doubt extends to the end of the job.
func (d *device) lastAtDevice() uint32 {
	if d.RemoteLast == 0 {
		return 0
	}
	return max(d.RemoteLast, d.job.Printed+1)
}

// yield returns a job to the queue because the device could not begin it. It also ends the claim, so that proposals that are still in
// flight become void. At a fenced device, the attempt is withdrawn instead: the driver must close it first (R17).
func (t *transition) yield(m *queuepb.Yield) error {
	defer t.devices[m.Device].focus(m.Attempt)()
	d, err := t.deviceAtAttempt(m.Device, m.Token, m.Attempt)
	if err != nil {
		return err
	}
	j, a := d.job, d.job.attempt()
	switch {
	case d.class() == Fenced && t.pastTTL(j): // the print agent refuses the first unit after its deadline (R28)
		t.expireResumed(d)
		return nil
	case t.returnsFor(d, m.Reason) && !d.Withdrawn:
		t.withdrawAttempt(d, m.Reason)
		return nil
	case d.class() == Fenced:
		return refuse("no-yield-in-class", d.class())
	case j.Stopping != notStopping:
		return refuse("attempt-stopping", m.Attempt)
	case j.Printed != a.From || d.Intended > a.From || d.Pages > 0 && t.version >= outageVersion:
		return refuse("attempt-begun", m.Attempt)
	case len(m.Reason) > MaxText || len(m.Detail) > MaxText:
		return refuse("report-too-long")
	}
	t.setAside(d)
	d.Reason, d.Detail = m.Reason, m.Detail
	t.noteRestartNeeded(d)
	t.yieldAttempt(d, m.Reason, m.Detail)
	t.updateAhead(d)
	return nil
}
