package queue

import (
	"maps"
	"slices"
	"time"

	"printq/queue/queuepb"
)

// A Drive tells the driver of a device what to do, as of the last applied entry.
type Drive struct {
	Device  uint64
	URI     string
	Printer string
	Cluster string
	// Token is the live claim; zero if the device is not claimed in this term.
	Token Token
	// Resumed reports that the device has answered the claim.
	Resumed bool
	// Identity and Epoch are what the device answered first. With Adopt, the next answer replaces them.
	Identity, Epoch string
	Adopt           bool
	// Learned is what a driver has learned from the device (queuepb.Resume).
	Learned string
	// Address is where its name has last led; empty: not known.
	Address string
	// Unfinished is the job whose pages are to stay together here (R11); 0: none.
	Unfinished uint64
	// Renew is the epoch that the device has to end when it is adopted, because it printed for a log that is gone.
	Renew string
	// Recall is set after a restore, until the device has said what it printed for the old cluster. It is not adopted
	// before, since a fenced device then forgets its mark.
	Recall *Recall
	// Closing is an attempt to close at the device before anything else is printed; 0: none.
	Closing uint64
	// CalledOff reports that the printer may still be making the labels, or a print head sending a unit, of an attempt that was ended by force.
	CalledOff bool
	// Abandoned is an attempt to cancel at a whole-job device before anything else is printed; nil: none. It has no document.
	Abandoned *Work
	// Traits is what printing has shown about the printer. KeepsTraits reports that the log takes a report of them.
	Traits      Traits
	KeepsTraits bool
	// WarnsAhead means that the log accepts a Warn for a job ahead.
	WarnsAhead bool
	// Cleared means that labels in flight have vanished from the printer. KeepsCleared means that the log would record a report of that.
	Cleared, KeepsCleared bool
	// TornBytes is the maximum number of image bytes that the printer still expects from an interrupted attempt.
	TornBytes int64
	// MayLack is the number of bytes that the printer could expect if the current attempt were interrupted.
	MayLack int64
	// About is the device's last description of itself.
	About string
	// Reason is what the device last reported, as an IPP printer-state-reasons keyword, or why it is stopped. Detail
	// explains it.
	Reason, Detail string
	// Stopped reports that the device answered with an unexpected identity or cluster, or has printed for a log that is
	// gone: it prints nothing until it is adopted.
	Stopped bool
	// OutOfOrder reports that the device has given a job back, and has not answered since.
	OutOfOrder bool
	// AwaitsRestart reports that the device has reported RestartNeeded, and that nobody has confirmed a restart or changed its URI since.
	AwaitsRestart bool
	// Stalled reports that the log has a job here as making no progress (R26).
	Stalled bool
	// Removed reports that the device is no longer configured and must not be used.
	Removed bool
	// Class is known once the device has answered.
	Class Class
	// Confirms reports that the device has said that its printer confirms each unit.
	Confirms bool
	// Others reports that the printer has further devices, or that the job is routed to another printer by now. These could
	// take a job that this one cannot begin.
	Others bool
	// Condition is what polling has found; nil: nothing.
	Condition *Condition
	// Wanted reports that the device is not claimed or does not answer its claim, and that a job waits for it.
	Wanted bool
	// Work is the job that the device is bound to; nil: none.
	Work *Work

	ahead *[]*Work // a pointer keeps Drive comparable
}

// Work is a job that a device is bound to. Units are what the device is given at once: pages where pages stand alone,
// else whole copies.
type Work struct {
	Job     uint64
	Attempt uint64
	// Units of one copy. The attempt is complete when Printed reaches Units*Copies.
	Units, Copies int
	// Printed counts units that are out, over all copies and from the beginning of the job, as do a mark's copy and
	// page.
	Printed int
	// Start is the number of units before the attempt's first one: a job may go on in the middle after somebody
	// resolved it.
	Start int
	// Omit is the number of labels that the attempt leaves out of its first unit, because they came out before.
	Omit int
	// CountsLabels reports that the log knows how many labels each unit makes, and takes progress inside a unit.
	CountsLabels bool
	// LastLabel, with CountsLabels, reports that only one label of the next unit is not recorded as out.
	LastLabel bool
	// WindowEnd is the last unit that may share a window with the next one; 0: any. The labels of other formats would hide that
	// the printer lacks a stored one.
	WindowEnd int
	// Pages of one copy; 0: unknown.
	Pages int
	// Sheets is set if each unit is a sheet, and Layout is how its pages were found (queuepb.Plan). CanPlan reports that a Plan
	// is possible.
	Sheets  *Sheets
	Layout  string
	CanPlan bool
	// Edition names the rules by which the document was counted. With Selects, Units and Pages count only those that the
	// option page-ranges selects.
	Edition  uint32
	Selects  bool
	Warnings []Warning
	// Foreign reports that the job is redirected, and that this device is not known to read all that its usual ones do.
	Foreign bool
	// Further reports that this is a further document of a job, not its first.
	Further bool
	// Watched reports that the log keeps the job from going nowhere: it records a stall (R26), and limits the tries (R27).
	Watched bool
	// Rested is the value of Printed when a laser without a counter was last seen to finish all that it had; 0: never in this attempt.
	Rested int
	// Reprints reports that in_doubt=reprint would continue after the pages that such a laser has reported, so the log wants their number.
	Reprints bool
	// Torn reports that an earlier attempt may have left a part of a receipt on the roll.
	Torn bool
	// TornBytes, with Torn, is the most that an image in that receipt may lack, unless printq has rendered it.
	TornBytes int64
	// KeepsTorn reports that the cluster records TornFormat and LabelBytes.
	KeepsTorn bool
	// LabelBytes is the recorded size of the largest EPL or TSPL label that was rendered in this attempt.
	LabelBytes int64
	// TornFormat, with Torn, is the media type of the document that may have been cut off. It is empty if none is recorded.
	TornFormat string
	// Check reports that the job has no document, and holds the device for a check (R22).
	Check bool
	// Stopping asks the driver to close the attempt at the device and to propose Done with stopped set (R9).
	Stopping bool
	// Withdrawn, with Stopping, reports that nobody has called the job off: what has begun to print is still wanted.
	Withdrawn bool
	// CutsGroups reports that a ZPL format of the job may cut or pause after groups of labels.
	CutsGroups bool
	// ClearsBackground reports that an interrupted job may have left its background (^MCN) in the printer.
	ClearsBackground bool
	// Returnable reports that Yield withdraws the attempt from a fenced device that cannot be reached (R17).
	Returnable bool
	// Holding, with Stopping, reports that the job is to be held, and will continue after what came out.
	Holding bool
	// Moving, with Stopping, reports that it goes to another printer.
	Moving bool
	// Expires is when it is too late for the device to begin the attempt (R28); zero: never.
	Expires time.Time

	// On a device without a fence: units that were announced and that the device has taken completely, over all copies,
	// pages of the unit after Printed that are out, and the device's own id of the job.
	Intended, Sent, PagesOut int
	Remote                   string
	// Room is the recorded queuepb.Printed.Room.
	Room int
	// RemoteLast is the last unit of that job, if it holds only one of several copies; 0: it holds all that is left.
	RemoteLast int
	// Watcher is the term whose leader has kept its connection to a counted device or a laser with units inside; 0: none. When a member
	// begins to lead, it sets Unwatched to the time since it last heard that leader; 0: unknown (rule R20).
	Watcher   uint64
	Unwatched time.Duration
	// Batch is set if the last unit was announced to a device that counts labels.
	Batch *Batch

	Name     string
	User     string
	Format   string
	Options  map[string]string
	Bytes    int64
	SHA256   [32]byte
	Document []Extent
}

// A Batch is one unit at a printer that counts labels.
type Batch struct {
	// Counter is the label count before the unit, and Labels by how much the unit raises it; 0: not known.
	Counter uint64
	Labels  int
	// BootID is a text that the printer keeps until it restarts. It is empty if the printer cannot keep one.
	BootID string
	// Due is set if several labels are announced, as units or jobs of their own: it is the count once all are out. A count does not
	// show which of them is missing, so the driver reports it only if it matches the labels that have arrived.
	Due uint64
}

// Drives returns the Drive of every device, by id.
func (s *State) Drives() []Drive {
	list := make([]Drive, 0, len(s.devices))
	for _, id := range slices.Sorted(maps.Keys(s.devices)) {
		list = append(list, s.Drive(id))
	}
	return list
}

// Drive returns what the driver of a device needs to know. For an unknown device, Removed is set.
func (s *State) Drive(id uint64) Drive {
	d := s.devices[id]
	if d == nil {
		return Drive{Device: id, Cluster: s.cluster, Removed: true}
	}
	drive := Drive{
		Device: id, URI: d.Uri, Printer: d.printer.Name, Cluster: s.cluster, Token: d.token(), Resumed: d.Resumed,
		Identity: d.Identity, Epoch: d.Epoch, Adopt: d.Adopt, Renew: d.Renew, Learned: d.Learned, Closing: d.Closing,
		Reason: d.Reason, Detail: d.explanation(), Stopped: d.Stopped, Class: d.class(), Others: len(d.printer.devices) > 1,
	}
	drive.Condition, drive.OutOfOrder = d.Condition, d.OutOfOrder && d.Recall == nil && !d.Adopt
	drive.Wanted, drive.Confirms = d.wanted(), Feedback(d.Feedback) == Confirms
	drive.Stalled, drive.CalledOff, drive.AwaitsRestart = d.Stalled, d.CalledOff, d.AwaitsRestart != 0
	drive.Traits, drive.KeepsTraits = Traits(d.Traits), s.version >= PaperVersion
	drive.WarnsAhead = s.version >= OwnerVersion
	drive.KeepsCleared = s.version >= OwnerVersion && d.hasUnitsInFlight()
	drive.Cleared = d.Cleared && drive.KeepsCleared
	drive.About, drive.Address, drive.Unfinished = d.About, d.Address, d.unfinished()
	drive.ahead, drive.TornBytes = d.worksAhead(), int64(d.TornBytes)
	if len(d.Abandoned) > 0 {
		a := d.Abandoned[0]
		drive.Abandoned = &Work{Job: a.Job, Attempt: a.Attempt, Remote: a.Remote, Units: 1, Copies: 1}
	}
	if r := d.Recall; r != nil {
		drive.Recall, drive.Adopt = &Recall{Cluster: r.Cluster, Attempt: r.Attempt, Job: r.Job, Epoch: d.Epoch}, false
	}
	if j := d.job; j != nil && !d.parked() {
		w := j.work()
		w.Attempt, w.Stopping, w.Start = d.Attempt, j.Stopping != notStopping || d.Withdrawn, int(j.attempt().From)
		w.Intended, w.Sent, w.PagesOut, w.Remote = int(d.Intended), int(d.Sent), int(d.Pages), d.Remote
		w.Withdrawn, w.Holding, w.Moving = d.Withdrawn && j.Stopping == notStopping, j.Stopping == stopHold, j.Stopping == stopMove
		w.Returnable = s.returnable(d)
		w.Watcher, w.RemoteLast, w.Room = d.watcher(), int(d.RemoteLast), int(d.Room)
		if b := d.Batch; b != nil {
			w.Batch = &Batch{Counter: d.Counter, Labels: int(b.Labels), BootID: b.BootId}
			if followed := d.Due == d.Counter+1 && b.Labels == 1; followed || d.Intended > d.Base+1 {
				w.Batch.Due = d.Counter + uint64(d.Intended-d.Base)
			}
		}
		w.Omit, w.CountsLabels = j.omitted(), s.version >= PaperVersion && j.countsLabels()
		w.LastLabel = w.CountsLabels && j.piecesLeftInUnit() == 1
		w.WindowEnd = int(j.pieces().windowEnd(j.Printed))
		w.CanPlan, w.Foreign = j.canPlan(d), j.foreignTo(d)
		drive.Others = (len(d.printer.devicesFor(j)) > 1 || !d.mayGet(j) || j.printer.host() != d.printer) && d.reserved == nil
		w.Watched, w.Torn = s.version >= PaperVersion && !w.Check, d.Torn
		w.TornBytes, w.TornFormat, w.Rested = int64(d.TornBytes), d.TornFormat, int(d.Rested)
		w.KeepsTorn, w.LabelBytes = s.version >= OwnerVersion, int64(j.attempt().LabelBytes)
		w.Reprints = s.reprintsUnattended(j)
		w.Expires = s.beginBy(d)
		w.CutsGroups, w.ClearsBackground = j.mayCutGroups(), d.Background && len(d.Ahead) == 0
		drive.Work, drive.MayLack = w, int64(d.tornBytes(s.version))
	}
	return drive
}

func (j *job) work() *Work {
	w := &Work{
		Job: j.Id, Units: int(j.Units), Copies: int(j.Copies), Printed: int(j.Printed), Start: int(j.Start), Pages: int(j.Pages),
		Name: j.Name, User: j.User, Format: j.Format, Options: byName(j.Options), Bytes: int64(j.Bytes), Document: extentsOf(j.Document),
		Edition: j.Edition, Selects: j.Selects, Warnings: WarningsOf(j.Warnings), Further: j.PartOf != 0, Check: j.isCheck(),
	}
	copy(w.SHA256[:], j.Sha256)
	if j.Planned {
		s := SheetsOf(&j.Job)
		w.Sheets, w.Layout = &s, j.Layout
	}
	return w
}

func byName(options []*queuepb.Option) map[string]string {
	if len(options) == 0 {
		return nil
	}
	names := make(map[string]string, len(options))
	for _, o := range options {
		names[o.GetName()] = o.GetValue()
	}
	return names
}
