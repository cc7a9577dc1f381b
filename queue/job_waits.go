package queue

import (
	"fmt"
	"slices"
)

// manyBefore is how many jobs ahead Waits counts at most. Every answer to a submit counts them, so the limit is low.
const manyBefore = 100

// Waits explains in one sentence why a job does not print at the moment. It is empty for a job that prints without
// delay, has ended or does not exist.
func (s *State) Waits(id uint64) string {
	j := s.jobs[id]
	switch {
	case j == nil || j.state().Ended():
		return ""
	case j.isCheck() && j.device == nil:
		return s.checkWaits(j)
	case j.inDoubt():
		why, at := bracketed(Sentence(j.InDoubt.Why, j.InDoubt.Values)), "the printer"
		if j.PrintsAt != "" {
			at = "printer " + j.PrintsAt
		}
		return fmt.Sprintf("in doubt, %s%s: %sonce %s has paper and is idle, %s", ProgressOf(&j.Job).InDoubt(), why, j.gaveUp()+j.tornAdvice(), at, j.question("this job's"))
	case j.incoming():
		return "waiting for its document"
	case j.state() == Held && j.Reason == reasonDuplicate:
		return fmt.Sprintf("possible duplicate of job %d, whose client may not have received the answer: run printq job release %d, or cancel it", j.DuplicateOf, id)
	case j.state() == Held && j.Reason == reasonHeldNew:
		return fmt.Sprintf("new jobs of the printer are held: run printq job release %d", id)
	case j.HoldUntil != 0:
		return j.timedSentence()
	case j.state() == Held && j.Reason == reasonHold && j.Joined != nil && s.liveDocuments(j, nil)[0].inDoubt(): // a release is refused
		return s.waitsInJob(j)
	case j.state() == Held && j.Reason == reasonHold && j.piecesOut() > 0 && s.version >= PaperVersion:
		return fmt.Sprintf("held by a user: printq job release %d %s", id, s.releaseEffect(j))
	case j.state() == Held && j.Reason == reasonHold && j.Printed > j.Start:
		return fmt.Sprintf("held by a user: run printq job resolve %d --printed %d to print the rest; printq job release %[1]d prints it again from %[3]s",
			id, j.Printed, j.restart())
	case j.state() == Held && j.Reason == reasonHold:
		return fmt.Sprintf("held by a user: run printq job release %d", id)
	case j.Reason == HeldForRelease:
		return s.releaseSentence(j)
	case j.Restored != nil:
		return s.restoredSentence(j)
	case j.state() == Held && slices.Contains(midway, j.Reason) && j.Printed > 0 && s.version >= PaperVersion:
		return fmt.Sprintf("held: %s; printq job release %d --start-over prints all of it again", explainFailure(&j.Job), id)
	case j.state() == Held && slices.Contains(lasting, j.Reason):
		return fmt.Sprintf("held: %s; printq job cancel %d discards this job", explainFailure(&j.Job), id)
	case j.state() == Held:
		return fmt.Sprintf("held: %s; printq job release %d %s", explainFailure(&j.Job), id, s.releaseEffect(j))
	case j.device != nil:
		return j.device.waits() + s.withoutDevice(j)
	}
	if host := j.printer.host(); host != j.printer.home() && j.Reserved == 0 {
		return "redirected to " + host.Name + ": " + s.waitsInQueue(j)
	}
	return s.waitsInQueue(j)
}

// withoutDevice says how a bound job can leave a device that is down. It is empty if nobody seems to want that: the device only
// lacks something, such as paper.
func (s *State) withoutDevice(j *job) string {
	switch d := j.device; {
	case !d.down():
		return ""
	case j.Stopping != notStopping && j.pieces().after(j.piecesOut()).of > 1:
		return "; if it is still printing, press Cancel on it; if it will not come back, run " + j.forceCommand()
	case j.Stopping != notStopping:
		return "; if it will not come back, run " + j.forceCommand()
	case s.version < OutageVersion, s.unsent(d), !d.silent() && j.printer.host() == d.printer:
		return ""
	}
	return fmt.Sprintf("; if it will not come back, run printq job hold %d --force, and then say what came out", j.Id)
}

// silent reports whether the device is known not to answer.
func (d *device) silent() bool { return d.Reason == Offline || d.Reason == WaitsForSite || d.away() }

// forceCommand returns the command that does what was asked of a stopping job without its device.
func (j *job) forceCommand() string {
	if j.Stopping == stopMove && j.StartsOver {
		return fmt.Sprintf("printq job move %d --to %s --force --start-over", j.Id, j.MoveTo)
	}
	if j.Stopping == stopMove {
		return fmt.Sprintf("printq job move %d --to %s --force --rest, or without --rest to print it again", j.Id, j.MoveTo)
	}
	return fmt.Sprintf("printq job %s %d --force", j.stopping(), j.Id)
}

// releaseEffect says what the release of a held job prints.
func (s *State) releaseEffect(j *job) string {
	switch {
	case s.version < PaperVersion || j.piecesOut() == 0:
		return "prints it from " + j.restart()
	case j.attempt().GetOnlySent():
		return "continues after what was sent, or with --start-over prints all of it again; the printer confirms nothing, so if some of that " +
			"is missing, use printq job resolve instead"
	}
	return "continues after what is out, or with --start-over prints all of it again"
}

// restart says where the job's next attempt begins.
func (j *job) restart() string {
	if j.Start == 0 {
		return "the beginning"
	}
	return "where it was last continued"
}

func (s *State) waitsInQueue(j *job) string {
	p, o := j.printer.host(), s.obstacle(j)
	switch {
	case o.need == NeedDevice:
		return withRemedy(p.vacancy(j))
	case o.toAdopt != nil:
		_, why := o.toAdopt.whyAdopt()
		return fmt.Sprintf("printer %s is stopped: %s", o.toAdopt.Name, why)
	case o.paused != nil:
		return fmt.Sprintf("printer %s is paused: run printq printer resume %[1]s", o.paused.Name)
	case s.mayBePastTTL(j) && !s.pastTTL(j):
		return "its time to live may be over, but the time is unknown: set the members' clocks"
	case s.waitsInJob(j) != "":
		return s.waitsInJob(j)
	case j.Reserved != 0:
		d := s.devices[j.Reserved]
		return fmt.Sprintf("waiting for device %s, which has its first pages%s; printq job step-aside %d lets it go on at any device", d.Uri, d.reported(), j.Id)
	case j.waitsFor() != nil:
		return j.waitsFor().blocks()
	case p.runningCheck(j) != nil:
		return fmt.Sprintf("somebody is checking printer %s, which takes about five minutes; printq job cancel %d ends the check", p.Name, p.runningCheck(j).Id)
	case o.down != nil && o.down.Stopped:
		return o.down.stopSentence()
	case o.down != nil && len(p.devicesFor(j)) < len(p.devices):
		return fmt.Sprintf("waiting for device %s, since not every device of printer %s can print this job%s", o.down.Uri, p.Name, o.down.reported())
	case o.down != nil:
		return fmt.Sprintf("printer %s cannot print%s", p.Name, o.down.reported())
	}
	before := -1 // the walk may visit j itself
	p.eachQueue(func(h *jobHeap) {
		h.walk(manyBefore-before, func(x *job) bool { return !h.before(j, x) }, func(*job) { before++ })
	})
	switch {
	case before >= manyBefore:
		return fmt.Sprintf("waiting for at least %d jobs ahead of it", manyBefore)
	case before == 1:
		return "waiting for one job ahead of it"
	case before > 1:
		return fmt.Sprintf("waiting for %d jobs ahead of it", before)
	}
	return p.waits()
}

// vacancy tells a job that its host has no device, and what helps.
func (p *printer) vacancy(j *job) (cause, remedy string) {
	move := fmt.Sprintf("printq job move %d --to PRINTER", j.Id)
	if p.onlyHolds() {
		return fmt.Sprintf("printer %s has no device, and holds only new jobs for their owners", p.Name), "run " + move
	}
	return fmt.Sprintf("printer %s has no device", p.Name), fmt.Sprintf("run printq printer set %s --device URI, or %s", p.Name, move)
}

func withRemedy(cause, remedy string) string { return cause + ": " + remedy }

// waits says what keeps a printer from its next job.
func (p *printer) waits() string {
	sentence := "waiting for a device"
	for _, d := range p.devices {
		switch {
		case d.job != nil && d.job.state() == Processing:
			return "waiting for the job that is printing"
		case d.Stopped:
			sentence = d.stopSentence()
		case d.Token == nil:
			sentence = "waiting for the leader to claim the device" + d.reported()
		case !d.Resumed:
			sentence = "waiting for the device to answer" + d.reported()
		case d.job != nil:
			sentence = "waiting for the current job: " + d.job.device.waits()
		case d.AwaitsPart != 0:
			sentence = d.awaitsSentence()
		case d.Closing != 0:
			sentence = "waiting for an earlier attempt to be closed at the device" + d.reported()
		}
	}
	return sentence
}

// waits says what the device of a bound job waits for.
func (d *device) waits() string {
	switch {
	case d.Stopped:
		return d.stopSentence()
	case d.Overdue && d.Withdrawn && d.address.site != "":
		return "expired: it ends as soon as the device says that nothing came out" + d.reported()
	case d.away() && d.job.Stopping == notStopping:
		return "the device cannot print" + d.reported()
	case d.Recovering && d.Token == nil:
		return "recovering: waiting for the leader to claim the device" + d.reported()
	case d.Recovering:
		return "recovering: waiting for the device to say what came out" + d.reported()
	case d.Closing != 0:
		return "waiting for an earlier attempt to be closed at the device" + d.reported()
	case d.job.Stopping != notStopping:
		return "stopping: waiting for the device to finish the page" + d.reported()
	case d.job.state() == Stopped:
		return "the device cannot print" + d.reported()
	case d.Reason == Drawing:
		return "a page takes long to draw"
	}
	return ""
}

func (d *device) stopSentence() string {
	return fmt.Sprintf("device %s is stopped%s", d.Uri, d.reported())
}

func (d *device) reported() string {
	reason, why := d.trouble()
	if polled := d.polledReason(); Blocking(polled) {
		reason, why = polled, ""
	}
	switch {
	case reason == "":
		return ""
	case why == "":
		return ": " + reason
	}
	return ": " + why + " (" + reason + ")"
}

// trouble returns what the device has reported, unless its site is away.
func (d *device) trouble() (reason, why string) {
	if d.away() && !d.Stopped {
		return WaitsForSite, d.siteSentence()
	}
	return d.ownTrouble()
}

// explanation returns the reason of the device in words, and for a stopped device what to do. It is empty if the device
// gave none.
func (d *device) explanation() string {
	remedy := "to accept it as it is,"
	switch {
	case !d.Stopped:
		return d.Detail
	case d.Reason == HistoryLost:
		remedy = "compare the jobs that wait with its paper, and cancel those that are printed; then"
	}
	return fmt.Sprintf("%s; %s run printq printer adopt %s", Sentence(d.Reason, d.ReasonValues), remedy, d.printer.Name)
}

func bracketed(why string) string {
	if why == "" {
		return ""
	}
	return " (" + why + ")"
}

// waitsFor returns the job that keeps a pending one from printing; nil if there is none, or another device works.
func (j *job) waitsFor() (blocker *job) {
	if j.state() != Pending || j.Reserved != 0 {
		return nil
	}
	for _, d := range j.printer.host().devicesFor(j) {
		if blocker == nil {
			blocker = d.blocker()
		}
		if d.blocker() == nil && d.canPrint() && d.needed(j) {
			return nil
		}
	}
	return blocker
}

func (j *job) blocks() string { return withRemedy(j.blocking()) }

// blocking tells those who wait for a job why they do, and what ends it.
func (j *job) blocking() (cause, remedy string) {
	state, remedy := "is partly printed and has failed", "release or cancel it"
	switch {
	case j.state() == Pending && j.printer.Paused:
		state, remedy = "is partly printed, and whose printer "+j.Printer+" is paused", "run printq printer resume "+j.Printer
	case j.state() == Pending:
		state, remedy = "is partly printed, and whose printer "+j.Printer+" is stopped", "run printq printer adopt "+j.Printer
	case j.Restored != nil:
		state = "may have been partly printed before the cluster was restored"
	case j.inDoubt():
		state, remedy = "may be partly printed", j.question("its")
	}
	return fmt.Sprintf("waiting for job %d, which %s", j.Id, state), fmt.Sprintf("%s, or let the others go first with printq job step-aside %d", remedy, j.Id)
}

// tornAdvice begins the remedy for a doubt about a page that the printer may have ejected unfinished. It is empty for any other.
func (j *job) tornAdvice() string {
	if why := j.InDoubt.Why; why != "page-torn" && why != "counter-short" || j.countsLabels() {
		return ""
	}
	return "a torn page can look whole, so take the last one for missing unless it matches the document; "
}
