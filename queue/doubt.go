package queue

import (
	"cmp"
	"fmt"
	"strconv"

	"printq/queue/queuepb"
)

// The stored values of PrinterSettings.in_doubt under which a person must resolve each doubt.
const (
	policyHold = ""     // other jobs print meanwhile
	policyWait = "wait" // the job reserves its device (R11)
)

// defaultPolicy returns the in_doubt value for settings that do not specify one. p is nil for a new printer. A printer whose policy is
// hold keeps it, so that applying its settings again never makes it start to block other jobs.
func (t *transition) defaultPolicy(p *printer) string {
	if t.version >= waitVersion && (p == nil || p.Settings.InDoubt == policyWait || p.WaitsByDefault && p.Settings.InDoubt != policyHold) {
		return policyWait
	}
	return policyHold
}

// inDoubt ends the current attempt because it is unknown what has printed after the recorded progress. The parameter last is the last
// unit in doubt, or 0 if the doubt extends to the end of the job. If the job is stopping, its cancel, hold or move takes effect.
// Otherwise the printer's in_doubt setting decides what happens to the job.
func (t *transition) inDoubt(d *device, last uint32, why string, values ...any) {
	t.inDoubtNear(d, 0, last, why, values...)
}

// inDoubtNear is like inDoubt, but also takes likely: the number of pieces that have probably printed, or 0 if there is no estimate.
func (t *transition) inDoubtNear(d *device, likely, last uint32, why string, values ...any) {
	j := d.job
	if why != "moved-unconfirmed" { // that attempt ended cleanly, so no reset is expected
		t.warnOfReset(d, j)
	}
	switch {
	case t.reprintsUnattended(j) && d.mayHaveDropped():
		d.lowerProgress(t.unitsSafe(d, why))
	case j.Stopping == stopMove && t.asksAfterMove(d):
		d.lowerProgress(0)
	case j.stopsToContinue():
		t.warnUnconfirmed(d, j)
	}
	tries := t.failedTries(j) + 1
	t.recordDoubt(j, last, why, values...)
	defer t.noteUnprinted(d, j, t.jobs[d.Unprinted])
	policy := j.printer.Settings.GetInDoubt()
	if len(d.Ahead) > 0 || len(j.InDoubt.Together) > 0 { // jobs that shared the printer are held, even if in_doubt has changed
		policy = policyHold
	}
	switch {
	case j.Stopping == stopCancel || j.Stopping == stopMove:
		t.unbind(d, reasonInDoubt)
		t.finishStopping(j)
	case j.Stopping == stopHold:
		if t.version >= outageVersion {
			t.awaitRelease(j) // after the doubt is resolved, the job must wait for its owner
		}
		t.holdInDoubt(d)
	case policy == "reprint" && t.version == paperVersion && (j.repeatsBatch(likely) || hasWarning(&j.Job, WarningDropped)):
		t.holdInDoubt(d)
	case policy == "reprint":
		if t.version >= paperVersion {
			j.InDoubt.Tries = tries
		}
		if j.InDoubt.Tries < maxTries {
			if t.version >= ownerVersion && j.pieces().after(j.piecesOut()).stuck() { // the whole batch prints again
				j.InDoubt.AfterPiece = 0
			}
			t.continueAfter(d, j.Printed)
		} else {
			t.holdInDoubt(d)
		}
	case policy == "skip" && last == 0 && t.version >= paperVersion:
		t.continueAfter(d, j.total())
	case policy == "skip":
		t.continueAfter(d, max(last, j.Printed+1))
	default:
		t.holdInDoubt(d)
	}
}

// doubtDropped puts units of the current attempt in doubt that were already recorded as printed, because the printer may have dropped
// them. It reports whether there were such units. The caller ensures that no unit is in flight.
func (t *transition) doubtDropped(d *device) bool {
	j := d.job
	a, last := j.attempt(), j.Printed
	if last <= a.From || d.Remote != "" {
		return false
	}
	safe := uint32(0)
	if t.reprintsUnattended(j) {
		safe = min(t.unitsSafe(d, "cut-off"), last-1)
	}
	d.lowerProgress(safe)
	t.inDoubt(d, last, "cut-off")
	return true
}

// The limits of in_doubt=reprint (R27). They change only with the cluster version.
const (
	// maxTries is how many tries in a row may end in doubt before a person is asked.
	maxTries = 3
	// cleanRun is how many pieces must print beyond a doubt to show that the device works again.
	cleanRun = 20
)

// failedTries returns how many earlier tries count toward maxTries. It returns 0 once the job has printed cleanRun pieces beyond its
// last doubt. A failover is not the device's fault, so if the leader has changed during the attempt, failedTries returns 0 as soon as
// the job has printed up to the end of that doubt.
func (t *transition) failedTries(j *job) uint32 {
	behind := cmp.Or(j.InDoubt.GetLastPiece(), j.pieces().in(cmp.Or(j.InDoubt.GetLast(), j.total())))
	if j.attempt().Token.GetTerm() == t.term {
		behind += cleanRun
	}
	if j.piecesOut() >= behind {
		return 0
	}
	return j.InDoubt.GetTries()
}

// retriesExhaustedText returns the first part of the remedy text for a job that in_doubt=reprint has stopped retrying. It is empty for other jobs.
func (j *job) retriesExhaustedText() string {
	if j.InDoubt.GetTries() < maxTries {
		return ""
	}
	return fmt.Sprintf("printq gave up reprinting after %d tries, so some of it may be there more than once; ", j.InDoubt.Tries)
}

// holdInDoubt ends the current attempt, and holds its job until somebody resolves the doubt.
func (t *transition) holdInDoubt(d *device) {
	j := d.job
	j.Stopping = notStopping
	t.unbind(d, reasonInDoubt)
	t.to(j, Held, reasonInDoubt)
}

// continueAfter ends the current attempt in doubt, and begins a new attempt after the given unit. If no unit is left, it completes the
// job instead.
func (t *transition) continueAfter(d *device, after uint32) {
	j := d.job
	t.unbind(d, reasonInDoubt)
	if after > j.Printed {
		t.rateOutput(j, outputSent)
	}
	out := j.piecesOut()
	j.Printed = after
	if t.version >= paperVersion {
		j.Uncertain += j.piecesOut() - out
	}
	if after >= j.total() {
		t.to(j, Completed, reasonWarnings)
		return
	}
	t.bind(d, j)
}

// recordDoubt records which units are in doubt, and why. The doubt begins after the recorded progress. The parameter last is the last
// unit in doubt, or 0 if the doubt extends to the end of the job.
func (t *transition) recordDoubt(j *job, last uint32, why string, values ...any) {
	t.countDoubt(j)
	next := min(j.Printed, j.total()-1)
	doubt := &queuepb.Doubt{Copy: next/j.Units + 1, From: next%j.Units + 1, To: j.Units, Last: last, Why: why, Values: canonical(values)}
	if last != 0 && (last-1)/j.Units == next/j.Units {
		doubt.To = (last-1)%j.Units + 1
	}
	if t.version >= waitVersion {
		doubt.Id = j.attempt().Number
	}
	doubt.AfterPiece = j.PrintedPiece
	doubt.Together = j.device.together(j)
	doubt.IncludesSent = t.doubtsSent(j, why)
	held := j.Stopping == stopHold || why == "held-by-force"
	doubt.EndsHold = t.version >= ownerVersion && held && j.HoldForRelease == 0
	if t.version >= ownerVersion && j.InDoubt != nil {
		doubt.Earlier = j.doubtsSoFar()
	}
	j.InDoubt = doubt
}

// identifyDoubts assigns IDs to unresolved doubts from cluster version 1, which had no such IDs.
func (t *transition) identifyDoubts() {
	for _, j := range t.order {
		if j.inDoubt() && j.InDoubt.Id == 0 {
			j.InDoubt.Id = j.attempt().Number
			t.touch(j) // not jobChanged: nothing has happened to the job
		}
	}
}

// writeDoubt adds a job's doubt, if any, to the current audit log line.
func (t *transition) writeDoubt(j *job) {
	if j.InDoubt == nil {
		return
	}
	d := j.InDoubt
	t.field("doubt")
	t.scratch = append(t.scratch, '{')
	for i, f := range []struct {
		name string
		n    uint32
	}{{"copy", d.Copy}, {"from", d.From}, {"to", d.To}, {"last", d.Last}} {
		if f.name == "last" && f.n == 0 {
			break
		}
		if i > 0 {
			t.scratch = append(t.scratch, ',')
		}
		t.scratch = appendString(t.scratch, f.name)
		t.scratch = append(t.scratch, ':')
		t.scratch = strconv.AppendUint(t.scratch, uint64(f.n), 10)
	}
	if j.pieces().runs != nil {
		g := ProgressOf(&j.Job)
		t.str("unit", g.Unit)
		t.num("at_least", uint64(g.AtLeast))
		t.num("at_most", uint64(g.AtMost))
	}
	t.opt("id", d.Id)
	t.opt("tries", uint64(d.Tries))
	t.ids("together", d.Together)
	t.writeEarlier(j)
	t.str("why", d.Why)
	if d.Why != "reported" || !t.log.hideNames { // the device's text may contain the job's name
		t.strs("values", d.Values)
	}
	t.scratch = append(t.scratch, '}')
}

// doubtful ends an attempt in doubt because a whole-job device can no longer say what became of the job.
func (t *transition) doubtful(m *queuepb.Doubtful) error {
	defer t.devices[m.Device].focus(m.Attempt)()
	d, err := t.deviceAtAttempt(m.Device, m.Token, m.Attempt)
	switch {
	case err != nil:
		return err
	case d.class() != WholeJob || d.Remote == "":
		return refuse("remote-unknown", m.Attempt)
	case m.Units > d.job.total() || len(m.Why) > MaxText:
		return refuse("too-many-units", m.Units, d.job.total())
	}
	j := d.job
	j.Printed = max(j.Printed, m.Units)
	a, printer := j.attempt().Number, j.Printer // read first: inDoubt may move the job to another printer
	t.inDoubt(d, d.lastAtDevice(), "reported", m.Why)
	t.begin("doubt", printer, j.Id)
	t.num("device", d.Id)
	t.num("attempt", a)
	t.num("printed", uint64(j.Printed))
	t.writeOut(j, j.Printed, j.PrintedPiece)
	t.str("state", j.state().String())
	t.writeDoubt(j)
	t.end()
	return nil
}
