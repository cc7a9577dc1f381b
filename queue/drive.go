package queue

import (
	"maps"
	"slices"
	"time"

	"printq/queue/queuepb"
)

// A Drive tells the driver of a device what to do, as of the last applied entry.
//
// This type should not grow: a new field or version flag must replace an old one.
type Drive struct {
	Device uint64
	// URI is that by which the device is driven. Given is the one in the printer's settings, and Detection, which may be nil, relates
	// the two. Given is empty as long as the cluster version does not allow detections.
	URI, Given string
	Detection  *Detection
	Printer    string
	Cluster    string
	// Token is the fencing token of the current claim. It is zero if the device is not claimed in this term.
	Token Token
	// Resumed reports that the log has recorded the device's answer to the current claim.
	Resumed bool
	// Identity and Epoch are the values from the device's last accepted answer. Adopt is set after "printq printer adopt": the next
	// answer is accepted even if it has a new identity or cluster.
	Identity, Epoch string
	Adopt           bool
	// Learned is what an earlier claim found out about the device (queuepb.Resume.Learned).
	Learned string
	// Address is the IP address and port, or the file, to which the device's name last resolved. It is empty if unknown.
	Address string
	// Unfinished is the job that has reserved the device or begun to print on it, or 0. Its pages must stay together (R11).
	Unfinished uint64
	// Renew is the epoch that the device must end after "printq printer adopt", because the log has lost what the device printed (R10).
	Renew string
	// Recall is set after a restore, until the device has reported what it printed for the old cluster. "printq printer adopt" takes
	// effect only after that report, because it makes a fenced device forget its mark.
	Recall *Recall
	// Closing is an attempt that the driver must close at the device before it prints anything else, or 0.
	Closing uint64
	// CalledOff reports that an attempt was ended by force, but the printer may still be printing the attempt's labels, or a
	// print agent may still be sending one of its units.
	CalledOff bool
	// Abandoned is an attempt that the driver must cancel at a whole-job device before it prints anything else, or nil.
	// Its Document is not set.
	Abandoned *Work
	// Traits are facts about the printer that show only while it prints.
	Traits Traits
	// Cleared reports that labels have vanished from the printer after they were sent. KeepsCleared reports that the log would
	// record such a loss, because units are in flight.
	Cleared, KeepsCleared bool
	// TornBytes is the maximum number of image bytes that the printer still expects from an interrupted attempt.
	TornBytes int64
	// MayLack is the number of bytes that the printer could expect if the current attempt were interrupted.
	MayLack int64
	// About is the device's last description of itself.
	About string
	// Reason is the IPP printer-state-reasons keyword that the device last reported, or the reason why the device is stopped.
	// Detail explains Reason.
	Reason, Detail string
	// Stopped reports that the device prints nothing until somebody runs "printq printer adopt". A device is stopped if it answers with
	// an unexpected identity or cluster, if the log has lost what it printed (R10), or after a restore.
	Stopped bool
	// OutOfOrder reports that the device lost its claim because it could not print, and has not answered a claim since (R17).
	OutOfOrder bool
	// AwaitsRestart reports that the device has reported RestartNeeded, and that nobody has confirmed a restart or changed its URI since.
	AwaitsRestart bool
	// Stalled reports that the log has recorded that the device's job makes no progress (R26).
	Stalled bool
	// Removed reports that the device is no longer configured and must not be used.
	Removed bool
	// Class is known once the device has answered.
	Class Class
	// Confirms reports that, according to the device's answer, the printer confirms each unit.
	Confirms bool
	// Others reports that another device could take a job that this device cannot begin: either the printer has more devices,
	// or the job's route has changed to another printer. Others is false while a job prints on a reserved device.
	Others bool
	// Condition is what polling has found at the idle device, or nil.
	Condition *Condition
	// Wanted reports that a job is waiting for the device, and that the device is unclaimed or does not answer its claim.
	Wanted bool
	// Work is the job that is assigned to the device, or nil.
	Work *Work

	ahead *[]*Work // a pointer keeps Drive comparable
}

// Work describes a job that is assigned to a device. Progress is counted in units. A unit is what the device receives at
// once: a page if the document can be split into pages, and otherwise a whole copy.
//
// This type should not grow: a new field or version flag must replace an old one.
type Work struct {
	Job     uint64
	Attempt uint64
	// Units is the number of units in one copy. The attempt is complete when Printed reaches Units*Copies.
	Units, Copies int
	// Printed is the number of units that have printed, over all copies. Like the copy and page of a mark, Printed counts
	// from the beginning of the job, not of the attempt.
	Printed int
	// Start is the number of units before the attempt's first unit. An attempt can begin in the middle of a job, for example
	// after an operator has resolved a doubt.
	Start int
	// Omit is the number of labels that the attempt skips in its first unit, because those labels have already printed.
	Omit int
	// Keep is the number of labels after which the last unit of a copy ends, including those in Omit. 0 means all its labels.
	Keep int
	// CountsLabels reports that the log knows how many labels each unit prints, and accepts progress within a unit.
	CountsLabels bool
	// LastLabel reports that CountsLabels is set, and that exactly one label of the next unit is not yet recorded as printed.
	LastLabel bool
	// WindowEnd is the last unit that may be sent in the same window as the next unit, or 0 for no limit. The limit exists because a
	// unit prints nothing if the printer lacks its stored format, and labels of other formats in the same window would hide that
	// failure.
	WindowEnd int
	// Pages is the number of pages in one copy, or 0 if unknown.
	Pages int
	// Sheets is set if each unit is a sheet. Layout then says how a text was divided into pages (queuepb.Plan).
	// CanPlan reports that the log would accept a Plan command for the job.
	Sheets  *Sheets
	Layout  string
	CanPlan bool
	// Edition is the version of the rules by which the document was counted. If Selects is set, Units and Pages include only
	// the pages that the option page-ranges selects.
	Edition  uint32
	Selects  bool
	Warnings []Warning
	// Accepted has a bit for each kind of misprint in spite of which a person has released the job.
	Accepted uint32
	// Foreign reports that the job was redirected, and that this device may not support all formats of the job's usual devices.
	Foreign bool
	// Further reports that this is the second or a later document of a job (R19).
	Further bool
	// Rested is the value that Printed had when a laser printer without a page counter was last seen to finish all its pages.
	// It is 0 if that has not happened in this attempt.
	Rested int
	// Reprints reports that in_doubt=reprint would continue the job after the last page that a printer without a page counter has reported.
	// The driver must then record the reported pages in queuepb.Printed.Reported.
	Reprints bool
	// Torn reports that an earlier attempt may have left part of a receipt on the roll, or part of a page or label in the printer.
	Torn bool
	// TornBytes, if Torn is set, is the maximum number of bytes that the printer may still expect for an image of the interrupted
	// attempt. It does not cover the images in a receipt that printq has rendered.
	TornBytes int64
	// LabelBytes is the recorded size of the largest EPL or TSPL label that was rendered in this attempt.
	LabelBytes int64
	// TornFormat, if Torn is set, is the media type of the document that may have been cut off. It is empty if none is recorded.
	TornFormat string
	// Check reports that the job has no document, and only occupies the device for a printer check (R22).
	Check bool
	// Stopping asks the driver to close the attempt at the device and to propose Done with stopped set (R9).
	Stopping bool
	// Withdrawn, if Stopping is set, reports that printq itself stops the attempt: nobody has canceled, held or moved the job. Whatever
	// has begun to print should finish.
	Withdrawn bool
	// CutsGroups reports that a ZPL format of the job may cut or pause after groups of labels.
	CutsGroups bool
	// ClearsBackground reports that the printer may have a background (^MCN) that this job's labels must not get. It applies only
	// if the printer receives the job as ZPL.
	ClearsBackground bool
	// MadeForDPI is the resolution of the printer to which labels in its own language were submitted, or 0.
	MadeForDPI int
	// Returnable reports that the driver may propose Yield to withdraw the attempt from a fenced device that is unreachable (R17).
	Returnable bool
	// Holding, if Stopping is set, reports that the job will be held, and will later continue after the units that have printed.
	Holding bool
	// Moving, if Stopping is set, reports that the job will move to another printer.
	Moving bool
	// Expires is the deadline for the device to begin the attempt (R28). It is zero if there is no deadline.
	Expires time.Time
	// PulseBy is the deadline for opening the cash drawer that the option cash-drawer names (R38). It is zero if no drawer may open.
	PulseBy time.Time
	// OwnPulseBy is the deadline for the pulses in the document. It is zero if there is no deadline.
	OwnPulseBy time.Time
	// NoOwnPulse rules those pulses out, because the job is a reprint, prints again after a doubt, or was redirected.
	NoOwnPulse bool

	// These fields apply to a device without fencing. Intended counts the units that the log has announced, and Sent the units
	// that the device has received completely, both over all copies. PagesOut counts the printed pages of the unit after
	// Printed. Remote is the device's own ID for the job.
	Intended, Sent, PagesOut int
	Remote                   string
	// Room is the number of jobs that the device accepts at once, as recorded from queuepb.Printed.Room (R36).
	Room int
	// RemoteLast is the last unit in the device's job (Remote), if that job contains only one of several copies. It is 0 if that job
	// contains all remaining units.
	RemoteLast int
	// Watcher is the term of the leader that sent the units in flight, provided that its connection did not break. Otherwise it is 0.
	// Only a device with a counter has one. A new leader sets Unwatched to the time since it last heard from the leader of that term, or
	// to 0 if that time is unknown (R20).
	Watcher   uint64
	Unwatched time.Duration
	// Batch is set if the last unit was announced to a device that counts labels or receipts.
	Batch *Batch

	Name     string
	User     string
	Format   string
	Options  map[string]string
	Bytes    int64
	SHA256   [32]byte
	Document []Extent
}

// A Batch describes a unit that was announced to a printer that counts labels or receipts.
type Batch struct {
	// Counter is the printer's label count before the unit. Labels is how much the unit adds to the count, or 0 if unknown.
	Counter uint64
	Labels  int
	// BootID is a string that the printer stores until it restarts. It is empty if the printer cannot store a string.
	BootID string
	// Receipts reports that the printer is a receipt printer (R39). Counter and Labels then describe its counter of cuts or
	// confirmations, and the other fields are not set.
	Receipts bool
	// Due is the label count after all announced labels have printed. It is set only if several labels were announced as
	// separate units or jobs. A count does not show which label is missing, so the driver reports the count only if it matches
	// the labels that the printer has received.
	Due uint64
	// WantsHandover reports that the log would record that leadership is handed over as planned while these labels print
	// (queuepb.Report.Handover).
	WantsHandover bool
	// Repeats reports that leadership was handed over while these labels printed, and that a fault may have interrupted some of them.
	// The printer reprints such labels, and may count them twice. The driver then ignores any excess in the count, and the jobs count
	// as only sent.
	Repeats bool
}

// Drives returns the Drive of every device, sorted by device ID.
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
		Device: id, URI: d.drivenURI(), Printer: d.printer.Name, Cluster: s.cluster, Token: d.token(), Resumed: d.Resumed,
		Identity: d.Identity, Epoch: d.Epoch, Adopt: d.Adopt, Renew: d.Renew, Learned: d.Learned, Closing: d.Closing,
		Reason: d.Reason, Detail: d.explanation(), Stopped: d.Stopped, Class: d.class(), Others: len(d.printer.devices) > 1,
	}
	drive.Condition, drive.OutOfOrder = d.Condition, d.OutOfOrder && d.Recall == nil && !d.Adopt
	drive.Wanted, drive.Confirms = d.wanted(), Feedback(d.Feedback) == Confirms
	if s.version >= defaultsVersion {
		drive.Given, drive.Detection = d.Uri, d.Detection
	}
	drive.Stalled = d.Stalled
	drive.CalledOff = d.CalledOff
	drive.AwaitsRestart = d.AwaitsRestart != 0
	drive.Traits = Traits(d.Traits)
	drive.KeepsCleared = d.hasUnitsInFlight()
	drive.Cleared = d.Cleared && drive.KeepsCleared
	drive.About = d.About
	drive.Address = d.Address
	drive.Unfinished = d.unfinished()
	drive.ahead, drive.TornBytes = s.worksAhead(d), int64(d.TornBytes)
	if len(d.Abandoned) > 0 {
		a := d.Abandoned[0]
		drive.Abandoned = &Work{Job: a.Job, Attempt: a.Attempt, Remote: a.Remote, Units: 1, Copies: 1}
	}
	if r := d.Recall; r != nil {
		drive.Recall, drive.Adopt = &Recall{Cluster: r.Cluster, Attempt: r.Attempt, Job: r.Job, Epoch: d.Epoch}, false
	}
	if j := d.job; j != nil && !d.parked() {
		w := j.work()
		w.Attempt = d.Attempt
		w.Stopping = j.Stopping != notStopping || d.Withdrawn
		w.Start = int(j.attempt().From)
		w.Intended = int(d.Intended)
		w.Sent = int(d.Sent)
		w.PagesOut = int(d.Pages)
		w.Remote = d.Remote
		w.Withdrawn = d.Withdrawn && j.Stopping == notStopping
		w.Holding = j.Stopping == stopHold
		w.Moving = j.Stopping == stopMove
		w.Returnable = s.returnable(d)
		w.Watcher = d.watcher()
		w.RemoteLast = int(d.RemoteLast)
		w.Room = int(d.Room)
		if b := d.Batch; b != nil {
			w.Batch = s.batchOf(d, d.Counter, b)
			if followed := d.Due == d.Counter+1 && b.Labels == 1; followed || d.Intended > d.Base+1 {
				w.Batch.Due = d.Counter + uint64(d.Intended-d.Base)
			}
		}
		w.Omit, w.CountsLabels = j.omitted(), j.countsLabels()
		w.LastLabel = w.CountsLabels && j.piecesLeftInUnit() == 1
		w.WindowEnd = int(j.pieces().windowEnd(j.Printed))
		w.CanPlan, w.Foreign = j.canPlan(d), j.foreignTo(d)
		drive.Others = (len(d.printer.devicesFor(j)) > 1 || !d.mayGet(j) || j.printer.host() != d.printer) && d.reserved() == nil
		w.Torn = d.Torn
		w.TornBytes = int64(d.TornBytes)
		w.TornFormat = d.TornFormat
		w.Rested = int(d.Rested)
		w.LabelBytes = int64(j.attempt().LabelBytes)
		w.Reprints = s.reprintsUnattended(j)
		w.Expires = s.beginBy(d)
		s.allowPulse(d, w)
		w.CutsGroups, w.ClearsBackground = j.mayCutGroups(), d.clearsBackground()
		w.MadeForDPI = int(j.MadeForDpi)
		drive.Work, drive.MayLack = w, int64(d.tornBytes(s.version))
	}
	return drive
}

func (j *job) work() *Work {
	w := &Work{
		Job: j.Id, Units: int(j.Units), Copies: int(j.Copies), Printed: int(j.Printed), Start: int(j.Start), Pages: int(j.Pages),
		Name: j.Name, User: j.User, Format: j.Format, Options: byName(j.Options), Bytes: int64(j.Bytes), Document: extentsOf(j.Document),
		Edition: j.Edition, Selects: j.Selects, Warnings: WarningsOf(j.Warnings), Accepted: j.Accepted, Further: j.PartOf != 0, Check: j.isCheck(),
		Keep: int(j.LastPieces),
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
