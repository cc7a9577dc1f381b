package queue

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"printq/queue/queuepb"
)

// A Wait says why a job does not print at the moment. It is zero for a job that prints without delay, has ended or does not exist.
type Wait struct {
	// Cause is a keyword, Summary is a few words, and Sentence also says what to do.
	Cause, Summary, Sentence string
	// NextStep is the part of Sentence that says what to do first: a command, or something to do at the printer. It is empty if
	// there is nothing to do but wait.
	NextStep string
	// Need is set if the job cannot proceed until a person acts.
	Need Need
	// Attention is set if Need is. It is also set for what needs a person but raises no alarm for the job: a pause, wrong clocks, and
	// a site that is away.
	Attention bool
	// Remedies are keywords for what the sentence proposes. The slice is shared, and must not be changed.
	Remedies []string
}

// The remedies, whose keywords are part of the API, and their commands.
const (
	remedyRelease, runRelease     = "release", "printq job release %d"
	remedyReleaseAt, runReleaseAt = "release-at", "printq job release %d --at %s"
	remedyStartOver, runStartOver = "start-over", "printq job release %d --start-over"
	remedyResolve, runResolve     = "resolve", "printq job resolve %d"
	remedyCancel, runCancel       = "cancel", "printq job cancel %d"
	remedyMove, runMove           = "move", "printq job move %d --to PRINTER"
	remedyForce, runForce         = "force", "printq job %s %d --force"
	remedyStepAside, runStepAside = "step-aside", "printq job step-aside %d"
	remedyResume, runResume       = "resume", "printq printer resume "
	remedyAdopt, runAdopt         = "adopt", "printq printer adopt "
	remedySetDevice, runSetDevice = "set-device", "printq printer edit %s --device URI"
)

// causes has the summary and the usual remedies of each cause.
var causes = map[string]struct {
	summary  string
	remedies []string
}{
	waitIncoming:    {"waiting for its document", nil},
	waitHeld:        {"held by a user", []string{remedyRelease}},
	waitHeldUntil:   {"held until a set time", []string{remedyRelease}},
	waitHeldNew:     {"new jobs of the printer are held", []string{remedyRelease}},
	waitOwner:       {"waiting for its owner", []string{remedyReleaseAt}},
	waitDuplicate:   {"possible duplicate", []string{remedyRelease, remedyCancel}},
	waitInDoubt:     {"in doubt", []string{remedyResolve}},
	waitRestored:    {"held after a restore", nil},
	waitFailed:      {"could not be printed", []string{remedyRelease}},
	waitMisprint:    {"would print wrongly", []string{remedyRelease, remedyCancel}},
	waitUnprintable: {"cannot be printed as it is", []string{remedyCancel}},
	waitMidway:      {"cannot be continued", []string{remedyStartOver}},
	waitTurn:        {"waiting for its turn", nil},
	waitPaused:      {"paused", []string{remedyResume}},
	waitNoDevice:    {"the printer has no device", []string{remedyMove, remedySetDevice}},
	waitAdoption:    {"the printer must be adopted", []string{remedyAdopt}},
	waitDown:        {"the device cannot print", nil},
	waitOwnDevice:   {"waiting for the device that began it", []string{remedyStepAside}},
	waitBlocked:     {"behind a partly printed job", []string{remedyStepAside}},
	waitEarlier:     {"behind an earlier document of its job", nil},
	waitCheck:       {"somebody is checking the printer", nil},
	waitClock:       {"the members' clocks must be set", nil},
	waitRecovering:  {"asking the device what came out", nil},
	waitClosing:     {"closing an earlier attempt", nil},
	waitStopping:    {"stopping after this page", nil},
	waitExpired:     {"expired, unless some came out", nil},
	waitRendering:   {"a page takes long to render", nil},
	waitResetting:   {"resetting the printer after an interrupted job", nil},
	waitDelivering:  {"waiting for the printer to read the job", nil},
	waitLabel:       {"waiting until the printed label is taken", nil},
}

// Waits returns why a job does not print, and what to do. It is the Sentence field of the result of [State.Wait].
func (s *State) Waits(id uint64) string { return s.Wait(id).Sentence }

// Wait explains why a job does not print at the moment.
func (s *State) Wait(id uint64) Wait {
	j := s.jobs[id]
	if j == nil {
		return Wait{}
	}
	w := s.classify(j)
	row, host := causes[w.cause], j.printer.host()
	x := Wait{Cause: w.cause, Summary: row.summary, Need: w.need, Attention: w.needsAttention(), Remedies: row.remedies}
	x.Sentence, x.NextStep = s.sentence(j, w)
	switch {
	case s.mayForce(j):
		x.Sentence, x.Remedies = x.Sentence+j.forceAdvice(), slices.Concat(x.Remedies, []string{remedyForce})
	case w.cause == waitRestored:
		x.Summary = "restored, " + FindingOf(j.Restored).String()
		x.Sentence, x.NextStep, x.Remedies = s.restoredAdvice(j)
	case w.cause == waitOwner && j.Owner == "":
		x.Summary = "waiting for an operator"
	case w.cause == waitPaused:
		const resume = "run " + runResume
		x.Summary = PauseWords(w.printer.Pause)
		x.Sentence = "printer " + w.printer.Name + " is " + x.Summary + ": " + resume + w.printer.Name
		x.NextStep = x.Sentence[strings.LastIndex(x.Sentence, resume):] // a substring needs no allocation
	case w.cause == waitNoDevice && host.onlyHolds():
		x.Remedies = []string{remedyMove}
	}
	if d := w.device; d != nil && !d.Stopped && w.other == nil && w.cause != "" && w.cause != waitExpired {
		x.Summary = cmp.Or(Trouble(d.shownReason()), x.Summary)
		if needed, loaded := rollsIn(d.newestTrouble()); loaded != "" && d == j.device {
			x.Summary = "needs " + needed + ", not " + loaded
		}
	}
	if j.state() == Pending && host != j.printer.home() && j.Reserved == 0 && !j.isCheck() {
		x.Sentence = "redirected to " + host.Name + ": " + x.Sentence
	}
	return x
}

// advise builds a message from a cause, the next step and an optional alternative to that step. It also returns the step alone.
func advise(cause, step, alternative string) (sentence, next string) {
	return cause + step + alternative, step
}

// sentence returns the message and the next step for w. State.Wait builds those for restored and paused jobs itself, together with
// their summaries.
func (s *State) sentence(j *job, w wait) (sentence, next string) {
	d, host := w.device, j.printer.host()
	run := func(command string) string { return fmt.Sprintf(command, j.Id) }
	switch w.cause {
	case waitHeld:
		if w.other != nil {
			return advise(fmt.Sprintf("held until job %d has stopped and is not in doubt, so that the jobs keep their order; ", w.other.Id), run(runRelease)+" prints it now", "")
		}
		return s.heldSentence(j)
	case waitHeldUntil:
		return advise("held until "+stamp(j.HoldUntil)+"; ", run(runRelease)+" prints it now", "")
	case waitHeldNew:
		return advise("new jobs of the printer are held: ", "run "+run(runRelease), "")
	case waitOwner:
		return s.releaseSentence(j)
	case waitDuplicate:
		return advise(fmt.Sprintf("possible duplicate of job %d, whose client may not have received the answer: ", j.DuplicateOf),
			"if both are wanted, run "+run(runRelease), "; if not, run "+run(runCancel))
	case waitInDoubt:
		return s.doubtSentence(j)
	case waitFailed:
		return advise("held: "+explainFailure(&j.Job)+"; ", "once the cause is gone, "+run(runRelease)+" "+s.releaseEffect(j), "")
	case waitMisprint:
		if j.misprintsChanged() {
			return advise("held: it would have printed wrongly, and has been changed since; ", run(runRelease)+" tries it again", "")
		}
		return advise("held: "+explainFailure(&j.Job)+"; ", run(runRelease)+" prints it anyway", "")
	case waitUnprintable:
		return advise("held: "+explainFailure(&j.Job)+"; ", run(runCancel)+" discards this job", "")
	case waitMidway:
		return advise("held: "+explainFailure(&j.Job)+"; ", run(runStartOver)+" prints all of it again", "")
	case waitTurn:
		return s.turnSentence(j, w), ""
	case waitNoDevice:
		cause, step, alternative := host.noDeviceAdvice(j)
		return advise(cause+": ", step, alternative)
	case waitAdoption:
		if d != nil {
			return d.stopSentence(), d.nextStep()
		}
		return w.printer.adoptionSentence()
	case waitDown:
		if d == j.device {
			return d.advise("the device cannot print")
		} else if len(host.devicesFor(j)) < len(host.devices) {
			return d.advise(fmt.Sprintf("waiting for device %s, since not every device of printer %s can print this job", d.Uri, host.Name))
		}
		return d.advise("printer " + host.Name + " cannot print")
	case waitOwnDevice:
		sentence, next = d.advise("waiting for device " + d.Uri + ", which has its first pages")
		return sentence + "; " + run(runStepAside) + " lets it go on at any device", next
	case waitBlocked:
		cause, step, alternative := w.other.blocking()
		return advise(cause+": ", step, alternative)
	case waitEarlier:
		return s.earlierSentence(w.other)
	case waitCheck:
		return fmt.Sprintf("somebody is checking printer %s, which takes about five minutes; "+runCancel+" ends the check", host.Name, w.other.Id), ""
	case waitClock:
		return advise("its time to live may be over, but the time is unknown: ", "set the members' clocks", "")
	case waitRecovering:
		if d.Token == nil {
			return d.advise("recovering: waiting for the leader to claim the device")
		}
		return d.advise("recovering: waiting for the device to say what came out")
	case waitClosing:
		return d.advise("waiting for an earlier attempt to be closed at the device")
	case waitStopping:
		if d.stopMayBeLate(j) {
			return d.lateStopSentence(j)
		}
		return d.advise("stopping: waiting for the device to finish the page")
	case waitExpired:
		return d.advise("expired: it ends if the device says that nothing came out, but prints to its end if it has begun")
	}
	return causes[w.cause].summary, ""
}

func (s *State) heldSentence(j *job) (sentence, next string) {
	const cause = "held by a user: "
	release := fmt.Sprintf(runRelease, j.Id)
	if j.piecesOut() > 0 {
		return advise(cause, release+" "+s.releaseEffect(j), "")
	}
	return advise(cause, "run "+release, "")
}

// releaseSentence returns the message and the next step for a job that waits for its owner.
func (s *State) releaseSentence(j *job) (sentence, next string) {
	at := j.Printer
	if j.printer.onlyHolds() {
		at = "PRINTER"
	}
	run, until := fmt.Sprintf("run "+runReleaseAt, j.Id, at), stamp(Expires(&j.Job).UnixNano())
	effect := ""
	if j.piecesOut() > 0 {
		effect = ", which " + s.releaseEffect(j)
	}
	if j.Owner == "" {
		return advise("sent without signing in, so waiting for an operator until "+until+": ", run, effect)
	}
	return advise("waiting for its owner until "+until+": ", "scan the sign at the printer", ", or "+run+effect)
}

func (s *State) earlierSentence(first *job) (sentence, next string) {
	cause, see := fmt.Sprintf("waiting for job %d, an earlier document of the same job", first.Id), fmt.Sprint("see printq job show ", first.Id)
	switch {
	case first.state() == Held:
		return advise(cause+", which is held ("+first.Reason+"): ", see, "")
	case s.classify(first).need != "":
		return advise(cause+": ", see, "")
	}
	return cause, ""
}

func (p *printer) adoptionSentence() (sentence, next string) {
	reason, why := p.whyAdopt()
	next = p.restoredStep()
	if reason != Restored {
		next = p.adoptStep(reason)
	}
	return "printer " + p.Name + " is stopped: " + why, next
}

func (s *State) doubtSentence(j *job) (sentence, next string) {
	why, at := Sentence(j.InDoubt.Why, j.InDoubt.Values), cmp.Or(s.whereToLook(j), "the printer")
	if why != "" {
		why = " (" + why + s.counterAdvice(j) + ")"
	}
	group, torn := s.askedWith(j), j.tornAdvice()
	for _, x := range group {
		torn = cmp.Or(torn, x.tornAdvice())
	}
	question := cmp.Or(groupQuestion(group), j.question("this job's")) + s.splitAdvice(j) + holdAdvice(j, group)
	return advise(fmt.Sprintf("in doubt, %s%s: %s", ProgressOf(&j.Job).InDoubt(), why, j.retriesExhaustedText()), j.formatAdvice()+torn+"once "+at+" has paper and is idle, "+question, "")
}

// splitAdvice tells a person how to keep a job's sheets together, if other jobs have shared the printer with it.
func (s *State) splitAdvice(j *job) string {
	d := s.devices[j.Reserved]
	if d == nil || !j.severalSheets() || len(d.outputAfter(&j.Job)) == 0 {
		return ""
	}
	return "; if a later job has come out after it, the rest prints behind that job, or answer 0 to print it whole again"
}

// DistrustWords is part of the description of a device whose counter is distrusted. Unlike the trait CountDistrusted, the description
// also reaches the log from an agent. Descriptions are stored, so these words must not change.
const DistrustWords = "printq does not trust its "

// counterAdvice names a distrusted counter and its cure, if a trusted counter could have prevented the job's doubt.
func (s *State) counterAdvice(j *job) string {
	d := s.devices[j.attempt().GetDevice()]
	uncounted := j.InDoubt.Why == "device-cannot-tell" || j.InDoubt.Why == "cut-off"
	if d == nil || !uncounted || !strings.Contains(d.About, DistrustWords) {
		return ""
	}
	return ", and " + DistrustWords + "counter; once nothing else prints there, " + runAdopt + d.printer.Name + " tries the counter again for later jobs"
}

// whereToLook names the device or printer that has a job's paper. It returns "" if the name of the job's own printer is enough.
func (s *State) whereToLook(j *job) string {
	if d := s.devices[j.attempt().GetDevice()]; d != nil && len(d.printer.devices) > 1 {
		return "device " + d.Uri + " of printer " + d.printer.Name
	}
	if j.PrintsAt != "" {
		return "printer " + j.PrintsAt
	}
	return ""
}

// holdAdvice returns a warning to append to the message that asks a person what has printed of a job in doubt, or of its group. The
// warning says that resolving the doubt releases a job that somebody has put on hold. It is empty if there is no such job.
func holdAdvice(j *job, group []*job) string {
	if len(group) == 0 {
		group = []*job{j}
	}
	var held []string
	for _, x := range group {
		if x.InDoubt.EndsHold {
			held = append(held, fmt.Sprint("job ", x.Id))
		}
	}
	if len(held) == 0 {
		return ""
	}
	return "; this ends the hold on " + strings.Join(held, " and ") + " and prints what is missing, so leave a job unresolved if it must not print yet"
}

// askedWith returns the jobs that were in the printer together with j and still share its doubt. They include j itself, and are in the
// order in which they were sent.
func (s *State) askedWith(j *job) (group []*job) {
	for _, id := range j.InDoubt.Together {
		if x := s.jobs[id]; x != nil && x.inDoubt() && slices.Equal(x.InDoubt.Together, j.InDoubt.Together) {
			group = append(group, x)
		}
	}
	return group
}

// groupQuestion asks which jobs of a group are missing, because a page count would not identify them. It returns "" for fewer than two
// jobs.
func groupQuestion(group []*job) string {
	if len(group) < 2 {
		return ""
	}
	var ids []string
	for _, j := range group {
		ids = append(ids, fmt.Sprint(j.Id))
	}
	return fmt.Sprintf("look for each of the jobs %s, which were sent in this order, and run printq job resolve %s --missing IDS "+
		"with those that are missing or incomplete, or none", strings.Join(ids, ", "), strings.Join(ids, " "))
}

// maxCountedAhead limits how many jobs ahead in the queue turnSentence counts. The limit is low because every response to a submit includes
// this count.
const maxCountedAhead = 100

func (s *State) turnSentence(j *job, w wait) string {
	switch {
	case j.isCheck() && w.other != nil:
		return fmt.Sprintf("waiting for job %d%s", w.other.Id, w.device.reported())
	case j.isCheck():
		return "waiting for the device to answer" + w.device.reported()
	case w.other != nil:
		return fmt.Sprintf("waiting for device %s, which has the earlier pages of the same job and is printing job %d", w.device.Uri, w.other.Id)
	}
	p, before := j.printer.host(), -1 // start at -1, because the walk counts j itself
	p.eachQueue(func(h *jobHeap) {
		h.walk(maxCountedAhead-before, func(x *job) bool { return !h.before(j, x) }, func(*job) { before++ })
	})
	switch {
	case before >= maxCountedAhead:
		return fmt.Sprintf("waiting for at least %d jobs ahead of it", maxCountedAhead)
	case before == 1:
		return "waiting for one job ahead of it"
	case before > 1:
		return fmt.Sprintf("waiting for %d jobs ahead of it", before)
	}
	return s.beforeNext(p)
}

// beforeNext says what keeps a printer from starting its next job.
func (s *State) beforeNext(p *printer) string {
	sentence := "waiting for a device"
	for _, d := range p.devices {
		switch j := d.oldest(); {
		case j != nil && j.state() == Processing:
			return "waiting for the job that is printing"
		case d.Stopped:
			sentence = d.stopSentence()
		case d.Token == nil:
			sentence = "waiting for the leader to claim the device" + d.reported()
		case !d.Resumed:
			sentence = "waiting for the device to answer" + d.reported()
		case j != nil:
			current, _ := s.sentence(j, s.classify(j))
			sentence = "waiting for the current job: " + current
		case d.AwaitsPart != 0:
			sentence = d.awaitsSentence()
		case d.Closing != 0:
			sentence = "waiting for an earlier attempt to be closed at the device" + d.reported()
		}
	}
	return sentence
}

// forceAdvice says how a job can leave a device that is down.
func (j *job) forceAdvice() string {
	switch {
	case j.Stopping == notStopping:
		return fmt.Sprintf("; if it will not come back, run "+runForce+", and then say what came out", "hold", j.Id)
	case j.pieces().after(j.piecesOut()).of > 1:
		return "; if it is still printing, press Cancel on it; if it will not come back, run " + j.forceCommand()
	}
	return "; if it will not come back, run " + j.forceCommand()
}

// forceCommand returns the command that completes a job's pending cancel, hold or move without waiting for the device.
func (j *job) forceCommand() string {
	if j.Stopping == stopMove && j.StartsOver {
		return fmt.Sprintf("printq job move %d --to %s --force --start-over", j.Id, j.MoveTo)
	}
	if j.Stopping == stopMove {
		return fmt.Sprintf("printq job move %d --to %s --force --rest, or without --rest to print it again", j.Id, j.MoveTo)
	}
	return fmt.Sprintf(runForce, j.stopping(), j.Id)
}

// releaseEffect says what the release of a held job prints.
func (s *State) releaseEffect(j *job) string {
	switch {
	case j.piecesOut() == 0:
		return "prints it from the beginning"
	case j.attempt().GetOnlySent():
		return "continues after what was sent, or with --start-over prints all of it again; the printer confirms nothing, so if some of that " +
			"is missing, use printq job resolve instead"
	}
	return "continues after what is out, or with --start-over prints all of it again"
}

// noDeviceAdvice returns the parts of the message for a job whose host p has no device.
func (p *printer) noDeviceAdvice(j *job) (cause, step, alternative string) {
	move := fmt.Sprintf(runMove, j.Id)
	if p.onlyHolds() {
		return fmt.Sprintf("printer %s has no device, and holds only new jobs for their owners", p.Name), "run " + move, ""
	}
	return fmt.Sprintf("printer %s has no device", p.Name), fmt.Sprintf("run "+runSetDevice, p.Name), ", or " + move
}

func (j *job) blocks() string {
	cause, step, alternative := j.blocking()
	return cause + ": " + step + alternative
}

// blocking returns the parts of the message for the jobs that wait behind j: why they wait, and how to unblock them.
func (j *job) blocking() (cause, step, alternative string) {
	state, step := "is partly printed and has failed", fmt.Sprintf("release or cancel it, as printq job show %d says", j.Id)
	switch {
	case j.state() == Pending && j.printer.Paused:
		state, step = "is partly printed, and whose printer "+j.Printer+" is paused", "run "+runResume+j.Printer
	case j.state() == Pending:
		state, step = "is partly printed, and whose printer "+j.Printer+" is stopped", "run "+runAdopt+j.Printer
	case j.Restored != nil:
		state = "may have been partly printed before the cluster was restored"
	case j.inDoubt():
		state, step = "may be partly printed", j.question("its")
	}
	return fmt.Sprintf("waiting for job %d, which %s", j.Id, state), step, fmt.Sprintf(", or let the others go first with "+runStepAside, j.Id)
}

// formatAdvice returns what to put before the remedy if the job's stored format may be missing in the printer, or "".
func (j *job) formatAdvice() string {
	if !j.seemsUnprinted() || !slices.ContainsFunc(j.Quantities, func(q *queuepb.Quantity) bool { return q.Obstacle == obstacleStored }) {
		return ""
	}
	return "if nothing printed, the stored format (^XF) may be gone, as after a restart, so store it again first; "
}

// tornAdvice returns a warning to put before the remedy if the printer may have ejected a page in doubt unfinished. Otherwise it
// returns "". The warning always applies to rendered sheets, because any part of such a sheet may be missing.
func (j *job) tornAdvice() string {
	rendered := j.Planned && j.Stock != unitLabel && j.Stock != unitReceipt
	if why := j.InDoubt.Why; why != "page-torn" && why != "counter-short" && !rendered || j.countsLabels() {
		return ""
	}
	return "a torn page can look whole, so take the last one for missing unless it matches the document; "
}
