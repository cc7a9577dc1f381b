package queue

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"printq/queue/queuepb"
)

// This file implements rule R38, which says when a job may send the pulse that opens a cash drawer. After a missed pulse, the cashier
// only has to use a key, but a late or repeated pulse exposes cash. A job has the option cash-drawer only while the pulse is allowed.
// After that, the option moves to Job.Moot, so a reprint does not open the drawer either.

const (
	optionDrawer = "cash-drawer"
	// pulseTime is how long after its submission a job may open the drawer.
	pulseTime = 30 * time.Second
)

// Pulse returns the cash drawer that opens before the job's first unit, 1 or 2, and the deadline for that. It returns 0 if no drawer may open.
func (w *Work) Pulse() (drawer int, by time.Time) {
	if w.PulseBy.IsZero() {
		return 0, time.Time{}
	}
	drawer, _ = strconv.Atoi(w.Options[optionDrawer]) // wantsPulse has checked it
	return drawer, w.PulseBy
}

// ShiftDeadlines adds d to the deadlines, which converts them to another clock.
func (w *Work) ShiftDeadlines(d time.Duration) {
	for _, deadline := range []*time.Time{&w.Expires, &w.PulseBy, &w.OwnPulseBy} {
		if !deadline.IsZero() {
			*deadline = deadline.Add(d)
		}
	}
}

func (j *job) wantsPulse() bool {
	drawer := OptionValue(j.Options, optionDrawer)
	return j.Edition >= DrawerEdition && (drawer == "1" || drawer == "2")
}

// pulseObstacle returns why the device's job must not open the drawer, or "".
func (s *State) pulseObstacle(d *device) string {
	switch j := d.job; {
	case j.Of != 0, j.PartOf != 0:
		return "the job is a reprint or a further document"
	case j.printer.home() != d.printer:
		return "the job was redirected"
	case len(d.printer.devices) > 1:
		return "the printer is a pool"
	case s.version < adoptionVersion && tokenOf(j.Attempts[0].Token).Term != s.term:
		return "the job was interrupted"
	case s.elapsed(j.Submitted.GetTime(), int64(pulseTime)-s.clockDoubt.of(j)):
		return "the receipt did not print within " + pulseTime.String()
	}
	return ""
}

// allowPulse says until when the device's job may open the drawer, with the option or with a command in its document.
func (s *State) allowPulse(d *device, w *Work) {
	j := d.job
	doubted := slices.ContainsFunc(j.Attempts, func(a *queuepb.Attempt) bool { return a.Outcome == reasonInDoubt })
	w.NoOwnPulse = j.Of != 0 || doubted || j.printer.home() != d.printer
	w.OwnPulseBy = time.Unix(0, j.Submitted.GetTime()).Add(pulseTime)
	if j.wantsPulse() && s.pulseObstacle(d) == "" {
		w.PulseBy = w.OwnPulseBy
	}
}

// dropPulse rules out the pulse of a job that has sent nothing, and adds a warning with the cause. It does nothing if cause is empty.
func (j *job) dropPulse(cause string) {
	if cause != "" {
		j.endPulse("the cash drawer was not opened: " + cause)
	}
}

// notePulsed is called when a unit has printed. If the driver reports that it sent the pulse, the pulse ends without a warning,
// however long the unit took to print. watched means that the driver has the device's own report of the unit, which would mention a pulse.
func (s *State) notePulsed(d *device, pulsed, watched bool) {
	switch j := d.job; {
	case pulsed:
		j.endPulse("")
	case watched && s.version >= adoptionVersion && j.wantsPulse():
		j.dropPulse(s.pulseObstacle(d))
	}
}

// mayHavePulsed reports whether the device's attempt may have sent its pulse before the claim that m answers.
func (s *State) mayHavePulsed(d *device, m *queuepb.Resume) bool {
	untouched := m.Clear && m.Units == 0 && tokenOf(m.Before) == tokenOf(d.Announced) // the announced units never left the driver
	if untouched && s.version >= adoptionVersion {
		return false
	}
	return d.Intended > 0 || m.Mark.GetAttempt() == d.Attempt
}

// settlePulse ends the pulse of the device's job when its first unit has printed or its attempt ends. If the unit has printed while
// the pulse is still allowed, the pulse was sent before the unit, even if no driver has reported that.
//
// An attempt or claim that has sent nothing leaves the pulse for the next attempt or claim. So a sale still opens the drawer after its
// agent has restarted, after the leader has changed, or after its printer was briefly unreachable.
func (s *State) settlePulse(d *device, outcome string) {
	j := d.job
	if !j.wantsPulse() {
		return
	}
	cause := s.pulseObstacle(d)
	if outcome == "yielded" {
		j.dropPulse(cause)
		return
	}
	if j.Printed == 0 {
		cause = cmp.Or(cause, "the job was interrupted")
	}
	// After a new claim (no outcome) or a doubt, the device's record no longer shows what was sent.
	unsent := s.version >= adoptionVersion && outcome != "" && outcome != reasonInDoubt && s.unsent(d)
	switch {
	case cause == "", outcome == stoppedAs[stopCancel]:
		j.endPulse("")
	case unsent:
		j.dropPulse(cause)
	default:
		j.endPulse("the cash drawer may not have opened: " + cause)
	}
}

// endPulse moves the option cash-drawer to Job.Moot, so that no driver gets it again. If the argument warning is not empty, the job
// gets a warning with that text.
func (j *job) endPulse(warning string) {
	if !j.wantsPulse() {
		return
	}
	j.Moot = mergeOptions(j.Moot, []*queuepb.Option{{Name: optionDrawer, Value: OptionValue(j.Options, optionDrawer)}})
	j.Options = mergeOptions(j.Options, []*queuepb.Option{{Name: optionDrawer}})
	// A driver's warning that its device has no drawer must outlast the option. So the warning is added again below with the code
	// "option-ignored", which drivers keep.
	if i := slices.IndexFunc(j.Warnings, func(w *queuepb.Warning) bool { return w.Option == optionDrawer }); i >= 0 {
		warning, j.Warnings = j.Warnings[i].Message, slices.Delete(slices.Clone(j.Warnings), i, i+1)
	}
	if warning != "" && j.PartOf == 0 && len(j.Warnings) < MaxWarnings {
		j.Warnings = append(slices.Clip(j.Warnings), &queuepb.Warning{Option: optionDrawer, Code: "option-ignored", Message: warning})
	}
}

// dropPulseIfHeld is called before a job changes its state, and rules out the pulse if the job ends or is held. It also rules out the
// pulse when a held job is released, because the option cash-drawer may have been set during the hold.
// The hold for gathering documents (job_gather.go) is exempt. So is the end of any timed hold: unless that hold was for gathering, the
// pulse was already dropped when the hold or the option was set.
func (j *job) dropPulseIfHeld(state JobState, reason string) {
	switch {
	case state.Ended():
		j.endPulse("")
	case reason == reasonHold && j.gathers(), state == Pending && j.Reason == reasonHold && j.HoldUntil != 0:
	case state == Held && reason != reasonIncoming, j.state() == Held && j.Reason != reasonIncoming:
		j.dropPulse("the job was held")
	}
}
