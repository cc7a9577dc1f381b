package queue

import (
	"cmp"
	"strings"

	"printq/queue/queuepb"
)

// deviceAtAttempt returns the device with the given ID. It refuses the command unless token is the device's current claim,
// the device has answered that claim, and attempt is the current attempt (R5). If the job is a printer check, every command except Done
// is refused.
func (t *transition) deviceAtAttempt(id uint64, token *queuepb.Token, attempt uint64) (*device, error) {
	d, err := t.deviceWithToken(id, token)
	switch {
	case err != nil:
		return nil, err
	case !d.Resumed:
		return nil, refuse("claim-not-resumed", d.token())
	case d.job == nil || attempt != d.Attempt:
		return nil, refuse("attempt-not-live", attempt, d.Attempt)
	case d.job.isCheck() && t.origin.GetDone() == nil:
		return nil, refuse("attempt-is-check", attempt)
	}
	return d, nil
}

// printed records the progress of an attempt. A report never lowers the recorded progress.
func (t *transition) printed(m *queuepb.Printed) error {
	if t.version >= defaultsVersion {
		defer t.devices[m.Device].focus(m.Attempt)()
	}
	d, err := t.deviceAtAttempt(m.Device, m.Token, m.Attempt)
	if err != nil {
		return err
	}
	j := d.job
	if err := d.checkUnits(m.Units, m.Sent); err != nil {
		return err
	}
	sent := max(d.Sent, m.Sent)
	moved := m.Units > j.Printed
	if moved {
		j.Printed, d.Pages = m.Units, 0
		t.notePulsed(d, m.Pulsed, true)
		t.settlePulse(d, "")
	}
	if moved && j.Edition >= TextEdition && (d.Room > 0 || len(d.Ahead) > 0) { // the window may have room for a follower now
		t.reconsider(d.printer)
	}
	if reported := min(m.Reported, j.Printed); reported > d.Reported {
		d.Reported = reported
		t.deviceChanged(d)
	}
	if room := min(m.Room, maxTogether); room > d.Room && d.RemoteLast == 0 {
		d.Room = room
		t.deviceChanged(d)
		t.reconsider(d.printer)
	}
	if !d.notePart(m.Units, m.Part) && !moved && sent == d.Sent {
		return nil
	}
	d.Sent = sent
	t.noteOnlySent(j, m.OnlySent)
	t.deviceChanged(d)
	t.jobChanged(j)
	t.beginAttemptLine("printed", d)
	t.num("attempt", d.Attempt)
	t.num("printed", uint64(j.Printed))
	t.writeOut(j, j.Printed, j.PrintedPiece)
	t.opt("sent", uint64(m.Sent))
	t.end()
	return nil
}

// noteOnlySent records a driver's report that a unit of the current attempt was sent, but not confirmed as printed.
func (t *transition) noteOnlySent(j *job, reported bool) {
	if reported {
		j.attempt().OnlySent = true
		t.touch(j)
	}
}

// checkUnits validates the numbers of units that a driver reports as printed and as sent. The job must have that many units.
// For a device without fencing, the log must already have the Intent for those units, or the device's ID for the job.
func (d *device) checkUnits(units, sent uint32) error {
	switch most := max(units, sent); {
	case most > d.job.total():
		return refuse("too-many-units", most, d.job.total())
	case d.class().announced() && most > max(d.Intended, d.job.Printed):
		return refuse("units-not-announced", most, d.Intended)
	case d.class() == WholeJob && d.Remote == "" && most > d.job.Printed:
		return refuse("remote-unknown", d.Attempt)
	}
	return nil
}

// done ends an attempt. The driver proposes Done when the job is complete, when the device has finished its own job for
// one copy, when the attempt has stopped on request, or when the attempt has failed.
func (t *transition) done(m *queuepb.Done) error {
	defer t.devices[m.Device].focus(m.Attempt)()
	d, err := t.deviceAtAttempt(m.Device, m.Token, m.Attempt)
	if err != nil {
		return err
	}
	if d.job.isCheck() {
		return t.checkDone(d.job, m)
	}
	j := d.job
	attempt := d.Attempt
	printer := d.job.Printer // saved because a move changes the printer
	if err := d.checkUnits(m.Units, 0); err != nil {
		return err
	}
	switch due := cmp.Or(d.RemoteLast, j.total()); {
	case j != d.oldest() && d.class() != WholeJob: // a stream device prints its jobs in order
		return refuse("jobs-ahead", attempt, d.oldest().Id)
	case m.Units < due && m.Failure == "" && !m.Stopped:
		return refuse("units-missing", m.Units, due)
	case m.Units < due && m.Failure == "" && j.Stopping == notStopping && !d.Withdrawn:
		return refuse("stop-not-asked", m.Attempt)
	case len(m.Failure)+len(strings.Join(m.FailureValues, "")) > MaxText:
		return refuse("report-too-long")
	}
	if m.Units > j.Printed {
		j.Printed, d.Pages = m.Units, 0
		t.notePulsed(d, m.Pulsed, !m.Stopped) // a stopped attempt may have its progress from a mark
	}
	if m.Unclear && m.Units < j.Printed && d.suspended != nil { // the sheets of the next job may have been taken for this job's
		d.lowerProgress(m.Units)
	}
	d.notePart(m.Units, m.Part)
	t.noteOnlySent(j, m.OnlySent)
	if j.Units == 1 && j.chargedPages() == 0 {
		j.attempt().Sides = m.Sides
	}
	if m.Cleared {
		d.addNeighbors()
	}
	switch {
	case j.Printed == j.total():
		t.complete(d)
	case t.discardedUnprinted(j, m):
		if t.endDiscarded(d) {
			return nil
		}
	case m.Unclear, j.insideUnit():
		t.endUnclear(d, m)
	case j.Stopping != notStopping:
		t.endStopped(d)
	case m.Failure == "" && j.begunAtDevice(): // withdrawn too late, or the next copy needs a new job at the device
		t.unbind(d, outcomeContinued)
		t.bind(d, j)
	case m.Failure == "":
		t.giveBack(d, t.causeOfReturn(d))
		return nil
	default:
		t.fail(d, m.Failure, m.FailureValues)
	}
	t.writeDone(d, j, attempt, printer)
	return nil
}

func (t *transition) writeDone(d *device, j *job, attempt uint64, printer string) {
	a := j.attempt()
	for _, x := range j.Attempts { // the in_doubt setting may have begun another attempt
		if x.Number == attempt {
			a = x
		}
	}
	t.begin("done", printer, j.Id)
	t.num("device", d.Id)
	t.num("attempt", a.Number)
	t.num("printed", uint64(a.Printed))
	t.writeOut(j, a.Printed, a.PrintedPiece)
	t.str("outcome", a.Outcome)
	t.str("state", j.state().String())
	if a.Outcome == reasonInDoubt || t.version >= outageVersion && j.state().Ended() {
		t.writeDoubt(j)
	}
	t.end()
}

// complete marks the device's job as completed after all its units have printed.
func (t *transition) complete(d *device) {
	j := d.job
	t.noteLateStop(d)
	t.unbind(d, "completed")
	t.to(j, Completed, t.completedAs(j))
}

// closed records that the device has closed the attempt in Drive.Closing, or canceled the attempt in Drive.Abandoned.
func (t *transition) closed(m *queuepb.Closed) error {
	d, err := t.deviceWithToken(m.Device, m.Token)
	switch {
	case err != nil:
		return err
	case len(d.Abandoned) > 0 && m.Attempt == d.Abandoned[0].Attempt:
		d.Abandoned = d.Abandoned[1:]
	case d.Closing == 0 || m.Attempt != d.Closing:
		return refuse("close-not-asked", m.Attempt, d.Closing)
	default:
		d.Closing, d.CalledOff = 0, false
	}
	t.reconsider(d.printer)
	t.deviceChanged(d)
	t.begin("closed", d.printer.Name, 0)
	t.num("device", d.Id)
	t.num("attempt", m.Attempt)
	t.end()
	return nil
}
