package queue

import (
	"slices"

	"printq/queue/queuepb"
)

// A Warning says that a job may not come out as its sender expects.
type Warning struct {
	// Option is the job option that is not carried out, or the one that would help. It may be empty.
	Option string
	// Code is the kind of warning as a keyword, and Message says it in a sentence.
	Code, Message string
}

// WarningsOf returns the warnings of a record or a command.
func WarningsOf(list []*queuepb.Warning) (warnings []Warning) {
	for _, w := range list {
		warnings = append(warnings, Warning{w.GetOption(), w.GetCode(), w.GetMessage()})
	}
	return warnings
}

func checkWarnings(list []*queuepb.Warning) error {
	if len(list) > MaxWarnings {
		return refuse("too-many", "warnings", MaxWarnings, len(list))
	}
	for _, w := range list {
		if n := max(len(w.GetOption()), len(w.GetCode()), len(w.GetMessage())); n > MaxText {
			return refuse("too-long", "a warning", MaxText, n)
		}
	}
	return nil
}

// warn replaces the warnings of a device's job. From paperVersion, it accepts a Warn before the device has answered the claim (Resume),
// because the driver has to report lost pages before a Resume that ends the attempt.
// If m.LabelBytes is set, warn records only that size and leaves the warnings alone. That form is also allowed for a printer check.
func (t *transition) warn(m *queuepb.Warn) error {
	if t.version >= ownerVersion {
		defer t.devices[m.Device].focus(m.Attempt)()
	}
	d, err := t.deviceWithToken(m.Device, m.Token)
	if early := err == nil && t.version >= paperVersion && d.job != nil && d.Attempt == m.Attempt && (!d.job.isCheck() || m.LabelBytes > 0); !early {
		d, err = t.deviceAtAttempt(m.Device, m.Token, m.Attempt)
	}
	if err != nil {
		return err
	}
	j := d.job
	if m.LabelBytes > 0 {
		t.noteLabelBytes(d, m.LabelBytes)
		return nil
	}
	if err := checkWarnings(m.Warnings); err != nil || slices.Equal(WarningsOf(m.Warnings), WarningsOf(j.Warnings)) {
		return err
	}
	j.Warnings = m.Warnings
	t.deviceChanged(d)
	t.jobChanged(j)
	t.writeWarn(d, j)
	return nil
}

// addWarning gives a job a warning and logs it. If the list is full, the warning replaces the last one.
func (t *transition) addWarning(d *device, j *job, code, message string) {
	kept := slices.Clip(j.Warnings[:min(len(j.Warnings), MaxWarnings-1)])
	j.Warnings = append(kept, &queuepb.Warning{Code: code, Message: message})
	t.writeWarn(d, j)
}

func (t *transition) writeWarn(d *device, j *job) {
	t.begin("warn", j.Printer, j.Id)
	t.num("device", d.Id)
	t.num("attempt", j.attempt().Number)
	t.writeWarnings(j)
	t.end()
}

// WarningUnwatched is the code of the warning that printq could not see every page come out. Both the state machine and drivers add
// it.
const WarningUnwatched = "printer-unwatched"

// A driver uses these warnings when a printer that confirms nothing may have lost units that count as printed.
const (
	WarningConnectionLost = "connection-lost"
	WarningJammed         = "paper-jammed"
	// WarningDropped means that the printer has reported a loss, or was cut off before it could report the job's end.
	WarningDropped = "pages-dropped"
)

// warnsOfLoss reports whether a warning is about paper that may be missing, rather than about the document or its options.
func warnsOfLoss(w *queuepb.Warning) bool {
	return slices.Contains([]string{WarningUnwatched, WarningConnectionLost, WarningJammed, WarningDropped}, w.Code)
}

func hasWarning(j *Job, code string) bool {
	return slices.ContainsFunc(j.Warnings, func(w *queuepb.Warning) bool { return w.Code == code })
}

// noteUnwatched marks the attempt as only sent and adds a warning, if unwatched is true. In that case the only evidence for some pages
// is the printer's counter, which may include spoiled sheets and other people's jobs.
func (t *transition) noteUnwatched(j *job, unwatched bool) {
	t.noteOnlySent(j, unwatched)
	if unwatched && !hasWarning(&j.Job, WarningUnwatched) && len(j.Warnings) < MaxWarnings {
		j.Warnings = append(slices.Clip(j.Warnings), &queuepb.Warning{Code: WarningUnwatched, Message: "printq was out of touch with the printer, " +
			"and has gone by its counter: if it jammed, ran empty or printed for others meanwhile, check that nothing is missing"})
	}
}

// writeWarnings adds the messages of a job's warnings to the current audit log line.
func (t *transition) writeWarnings(j *job) {
	var messages []string
	for _, w := range j.Warnings {
		messages = append(messages, w.Message)
	}
	t.strs("warnings", messages)
}
