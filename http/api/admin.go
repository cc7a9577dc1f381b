package api

import "time"

// A Printer is a printer with its settings, devices and queue.
type Printer struct {
	Name string `json:"name"`
	// Device is the first of Devices.
	Device  string   `json:"device"`
	Devices []string `json:"devices"`
	Route
	// InDoubt, Pool, TTL, Keep, Retention, Durability, Offers and Defaults are as in PrinterSettings. A TTL of "0s" means none.
	InDoubt    string            `json:"in_doubt"`
	Pool       string            `json:"pool"`
	TTL        string            `json:"ttl"`
	Keep       string            `json:"keep"`
	Retention  string            `json:"retention"`
	Durability string            `json:"durability"`
	Offers     map[string]string `json:"offers,omitempty"`
	Defaults   map[string]string `json:"defaults,omitempty"`
	// HoldForRelease is as in PrinterSettings. It is empty if the printer does not hold jobs by a setting of its own.
	HoldForRelease string `json:"hold_for_release,omitempty"`
	// Enforce and MaxCopies are as in PrinterSettings. They are empty if the printer has no such setting of its own.
	Enforce   string `json:"enforce,omitempty"`
	MaxCopies uint32 `json:"max_copies,omitempty"`
	// ReprintBy is as in PrinterSettings. It is empty for the default, owners.
	ReprintBy string `json:"reprint_by,omitempty"`
	// Choices are the values of the job options sides and media that people can choose from, the default first. They come from
	// Offers or from the devices. Lists of printers leave them out.
	Choices map[string][]string `json:"choices,omitempty"`
	Paused  bool                `json:"paused"`
	// Accepting says whether the printer accepts new jobs.
	Accepting bool `json:"accepting"`
	// Default marks the printer for clients that do not name one.
	Default  bool   `json:"default,omitempty"`
	Info     string `json:"info,omitempty"`
	Location string `json:"location,omitempty"`
	// OperatorMessage is as in Description.
	OperatorMessage string `json:"operator_message,omitempty"`
	// State is idle, processing or stopped. A printer is stopped while it is paused or none of its devices can print.
	State string `json:"state"`
	// Unchecked says that State is idle only because no device has answered or failed yet.
	Unchecked bool   `json:"unchecked,omitempty"`
	Reason    string `json:"reason,omitempty"`
	// The numbers of jobs that have not ended, by state.
	Pending    int `json:"pending"`
	Held       int `json:"held"`
	Processing int `json:"processing"`
	Stopped    int `json:"stopped"`
	// LastJob is the newest ended job that was sent to the printer or printed there, for as long as that job is retained.
	LastJob *LastJob `json:"last_job,omitempty"`
	// NeedsPerson are the alarms about those of the jobs that only a person can make move.
	NeedsPerson []Need `json:"needs_person,omitempty"`
	// NeedsAttention is set if any of its jobs cannot print, even because of a pause, and if a device has reported a fault. It is not
	// set for an idle printer that is paused or switched off.
	NeedsAttention bool `json:"needs_attention,omitempty"`
	// LowSupplies are those of its own devices, so an alias has none.
	LowSupplies []LowSupply `json:"low_supplies,omitempty"`
	// Warnings name settings that may not do what was meant. Lists of printers leave them out.
	Warnings []Warning `json:"warnings,omitempty"`
	// Networks are those whose clients may print without an access token, such as 10.1.0.0/16.
	Networks []string `json:"networks,omitempty"`
	// PlainNetworks are those of Networks whose clients may use IPP without TLS.
	PlainNetworks []string `json:"plain_networks,omitempty"`
	// Status describes the devices in the order of Devices, followed by those that are being removed.
	Status []Device `json:"status"`
	// ETag is the value for If-Match, with its quotes. It depends only on the settings, Info, Location and the networks.
	ETag string `json:"etag"`
	// Created and Changed are the indexes of the log entries that created the printer and last changed its settings.
	Created uint64 `json:"created"`
	Changed uint64 `json:"changed"`
}

// A Need is an alarm about the jobs of one printer that need a person for the same cause.
type Need struct {
	// Cause is in-doubt, failed, restored, possible-duplicate, cannot-stop, printer-stopped, no-device or blocked. More may be added.
	Cause string `json:"cause"`
	// Jobs is the number of the jobs, and Job is the first of them.
	Jobs int    `json:"jobs"`
	Job  uint64 `json:"job"`
	// Why says what that job waits for, and what to do.
	Why string `json:"why"`
}

// A Device is one device of a printer.
type Device struct {
	ID  uint64 `json:"id"`
	URI string `json:"uri"`
	// EffectiveURI is URI together with the options that printq has detected. It is missing if there are none.
	EffectiveURI string `json:"effective_uri,omitempty"`
	// Site is the site that the URI names with site=NAME.
	Site string `json:"site,omitempty"`
	// Token is the term and index of the leader's claim on the device, or [0,0] if there is none.
	Token [2]uint64 `json:"token"`
	// Resumed says that the device has answered the claim.
	Resumed bool `json:"resumed"`
	// Identity and Epoch are what the device answered when it was first claimed.
	Identity string `json:"identity,omitempty"`
	Epoch    string `json:"epoch,omitempty"`
	// Job and Attempt are what the device is printing, and Printed is how many units of the job are printed.
	Job     uint64 `json:"job,omitempty"`
	Attempt uint64 `json:"attempt,omitempty"`
	Printed uint32 `json:"printed,omitempty"`
	// Following are the jobs that the device gets before Job is out, in the order of their paper.
	Following []uint64 `json:"following,omitempty"`
	// Recovering says that after a change of the leader, the device has not yet reported how much of the job is
	// printed.
	Recovering bool `json:"recovering,omitempty"`
	// Class is fenced, counted, whole-job or blind, and Promise explains what that guarantees. Both are empty until the
	// device has first answered.
	Class   string `json:"class,omitempty"`
	Promise string `json:"promise,omitempty"`
	// PromiseKeyword names the promise. From the strongest: exact, counted, whole-job, confirmed, relayed, watched, sent.
	PromiseKeyword string `json:"promise_keyword,omitempty"`
	// Unchecked says that the device has neither answered nor failed yet.
	Unchecked bool `json:"unchecked,omitempty"`
	// About is the device's description of itself.
	About string `json:"about,omitempty"`
	// Model is its make and model, if it has told them.
	Model string `json:"model,omitempty"`
	// Formats are the document formats that the device supports. It is empty if the device does not say.
	Formats []string `json:"formats,omitempty"`
	// Announced is the number of units that may have been sent to the device. Those after Printed may or may not be
	// printed.
	Announced uint32 `json:"announced,omitempty"`
	// Remote is the device's own id for the job.
	Remote string `json:"remote,omitempty"`
	// Reason is a keyword and Detail a sentence that say why the device cannot print.
	Reason string `json:"reason,omitempty"`
	Detail string `json:"detail,omitempty"`
	// Stopped says that the device is not the one that it was, or has printed for a log that is gone. It prints nothing
	// until the printer is adopted.
	Stopped bool `json:"stopped,omitempty"`
	// AwaitsRestart is the number of the device's request to be turned off and on. A Resume confirms the restart.
	AwaitsRestart uint64 `json:"awaits_restart,omitempty"`
	// WaitsFor is the held job that the device is reserved for.
	WaitsFor uint64 `json:"waits_for,omitempty"`
	// Condition is what polling has found. It is nil if the device has not been polled.
	Condition *Condition `json:"condition,omitempty"`
	// LastCheck is the result of printq printer check. It is nil if this kind of device cannot be checked.
	LastCheck *LastCheck `json:"last_check,omitempty"`
}

// Printers lists all printers by name.
type Printers struct {
	Printers []Printer `json:"printers"`
}

// PrinterSettings is the body of PUT /v1/printers/{printer}. Missing fields take their defaults, except for InDoubt and
// HoldForRelease.
type PrinterSettings struct {
	// One of Device, Devices (for a pool) and AliasOf is required, unless HoldForRelease is set.
	Device  string   `json:"device,omitempty"`
	Devices []string `json:"devices,omitempty"`
	// AliasOf makes the printer a further name for the devices of another one, with its own defaults, rights and other
	// settings.
	AliasOf string `json:"alias_of,omitempty"`
	// InDoubt is what happens to units that may or may not have been printed: ask a person while other jobs wait (wait)
	// or go on (hold), reprint them or skip them. A new printer's default is wait; one that has hold or wait keeps it.
	InDoubt string `json:"in_doubt,omitempty"`
	// Pool selects the device for the next job: balanced (default) takes the one that has been idle for longest,
	// ordered the first that is idle, and standby uses a device only while all before it are out of order.
	Pool string `json:"pool,omitempty"`
	// TTL is how long a job may wait to be started. Default: forever.
	TTL string `json:"ttl,omitempty"`
	// HoldForRelease holds jobs until they are released at a printer, and cancels them if that does not happen within this
	// time. With "0", they print at once, which is a new printer's default. If it is empty, the printer keeps its setting.
	HoldForRelease string `json:"hold_for_release,omitempty"`
	// Keep is how long documents are kept after their jobs have ended, for reprints; "none" is stored as 1ns. Default, also
	// for 0: 1h.
	Keep string `json:"keep,omitempty"`
	// Retention is how long jobs are kept after they have ended. Their documents go with them. Default: 24h, or Keep if
	// that is longer.
	Retention string `json:"retention,omitempty"`
	// Durability says which members must have a job before its client is told that it is accepted: a majority (default),
	// also one in each zone (zones), or all. If that takes longer than 5 seconds, the answer names those that are missing.
	Durability string `json:"durability,omitempty"`
	// Offers says what the devices support, if they do not say so themselves. The keys are names in JobOptions, and the
	// values are separated by commas, the default first. Clients see these offers and choose among them; the device is
	// responsible for carrying out the choice.
	Offers map[string]string `json:"offers,omitempty"`
	// Defaults are options for jobs that do not set them.
	Defaults map[string]string `json:"defaults,omitempty"`
	// Enforce is offers if jobs may have only the offered values of each offered option, or none (default). MaxCopies is the
	// most copies that a job may have; 0: no limit.
	Enforce   string `json:"enforce,omitempty"`
	MaxCopies uint32 `json:"max_copies,omitempty"`
	// ReprintBy is operators if the printer's operators may reprint its jobs there, or owners (default).
	ReprintBy string `json:"reprint_by,omitempty"`
	Cause
}

// A Resume is the body of POST /v1/printers/{printer}/resume.
type Resume struct {
	// Restarted confirms that a person has restarted the device with this AwaitsRestart. The request then does not end a pause.
	Restarted uint64 `json:"restarted,omitempty"`
	Cause
}

// A Description is the body of POST /v1/printers/{printer}/describe. Missing fields are left unchanged.
type Description struct {
	Info     *string `json:"info,omitempty"`
	Location *string `json:"location,omitempty"`
	// OperatorMessage is for the printer's users, such as whom to call. It is IPP's printer-message-from-operator.
	OperatorMessage *string `json:"operator_message,omitempty"`
	Cause
}

// A Cause records in the log for whom an action is requested, and why. Every action accepts it. Nothing of it is verified:
// the log says beside it who was signed in.
type Cause struct {
	For string `json:"for,omitempty"`
	Why string `json:"why,omitempty"`
}

// Cancel is the body of POST /v1/jobs/{id}/cancel.
type Cancel struct {
	// Only cancels this document, and not the others that were sent with it ([Job.Parts]).
	Only bool `json:"only,omitempty"`
	Stop
}

// Stop is the body of POST /v1/jobs/{id}/hold.
type Stop struct {
	// Force stops the job without waiting for its device, as in [Move].
	Force bool `json:"force,omitempty"`
	Cause
}

// Move is the body of POST /v1/jobs/{id}/move.
type Move struct {
	Printer string `json:"printer"`
	// Force moves the job without waiting for its device, which may be dead. What the device may have printed is in
	// doubt, and the job prints again from where it was last continued.
	Force bool `json:"force,omitempty"`
	// Rest lets a forced move continue like any other.
	Rest bool `json:"rest,omitempty"`
	// StartOver prints the job from its beginning. Without it, the job continues after what is out, or is held in doubt.
	StartOver bool `json:"start_over,omitempty"`
	// Ask holds a partly printed job in doubt if its old printer confirms nothing, so that a person can say how much came out.
	// Without it, the job continues with a warning.
	Ask bool `json:"ask,omitempty"`
	Cause
}

// Priority is the body of POST /v1/jobs/{id}/priority.
type Priority struct {
	Priority uint32 `json:"priority"`
	Cause
}

// Reprint is the body of POST /v1/jobs/{id}/reprint. From, FromLabel, Labels and Pages exclude each other. Without them,
// the new job prints what the old job was to print.
type Reprint struct {
	// From is the first unit to print: a page, a sheet, or a ZPL format with all its labels. Default: 1.
	From uint32 `json:"from,omitempty"`
	// FromLabel is the first label to print, as the job's Progress counts them.
	FromLabel uint32 `json:"from_label,omitempty"`
	// Labels is one label or a range, as the job's Progress counts them: "17", "17-19" or "8-".
	Labels string `json:"labels,omitempty"`
	// Pages is one page or a range of the document, written like Labels. The pages print once, whatever the job's copies.
	Pages string `json:"pages,omitempty"`
	// Priority is 1 to 100. Default: that of the old job.
	Priority uint32 `json:"priority,omitempty"`
	// Printer is the printer for the new job. Default: that of the old one.
	Printer string `json:"printer,omitempty"`
	Cause
}

// Resolve is the body of POST /v1/jobs/{id}/resolve. Exactly one of CameOut, Printed, ReprintFrom and Done must be set. Units
// are counted over all copies, from 1.
type Resolve struct {
	// CameOut is how many came out complete, in the unit of the job's Progress and over all copies. The rest is printed.
	CameOut *uint32 `json:"came_out,omitempty"`
	// Partial is required if CameOut ends inside a batch that prints only as a whole ([Indivisible]). "reprint" prints the whole
	// batch again, and "skip" leaves out its missing labels.
	Partial string `json:"partial,omitempty"`
	// Printed is the number of units that are printed.
	Printed *uint32 `json:"printed,omitempty"`
	// ReprintFrom is the first unit to print again.
	ReprintFrom *uint32 `json:"reprint_from,omitempty"`
	// Done says that everything is printed. If part of the job was never sent, it cancels the job instead.
	Done bool `json:"done,omitempty"`
	// Doubt is the ID of the doubt that is answered. If the job has another one by now, or none, the status is 409.
	Doubt uint64 `json:"doubt,omitempty"`
	Cause
}

// StepAside is the body of POST /v1/jobs/{id}/step-aside.
type StepAside struct {
	// Doubt is as in Resolve.
	Doubt uint64 `json:"doubt,omitempty"`
	Cause
}

// Transfer is the body of POST /v1/leader/transfer.
type Transfer struct {
	// To is the member that should lead, or 0 for the one that is most up to date.
	To uint64 `json:"to"`
}

// Pin is the body of POST /v1/leader/pin.
type Pin struct {
	// Lasts is for how long the members keep their roles, at most 24h. 0s ends it.
	Lasts string `json:"lasts"`
	Cause
}

// A Cluster is the cluster as the answering member sees it.
type Cluster struct {
	Cluster string `json:"cluster"`
	// ID is the id of the answering member.
	ID uint64 `json:"id"`
	// Leader is 0 if no leader is known.
	Leader  uint64 `json:"leader"`
	Term    uint64 `json:"term"`
	Applied uint64 `json:"applied"`
	Commit  uint64 `json:"commit"`
	// OthersLeader is the member that leads the others while the answering one is cut off and knows no leader.
	OthersLeader uint64 `json:"others_leader,omitempty"`
	// Starting says that the answering member has only just started, so its connections to the others may still be missing.
	Starting bool `json:"starting,omitempty"`
	// Version is the version of the cluster's rules, and Software that of the answering member's program.
	Version uint32 `json:"version"`
	// VersionHeld says that the version is not raised, although the members' programs may know a newer one.
	VersionHeld bool     `json:"version_held,omitempty"`
	Software    string   `json:"software,omitempty"`
	Members     []Member `json:"members"`
	// NextVersion is set during an upgrade: it is the newest cluster version that some member knows. VersionWaitsFor are then the
	// members that do not know it, or are not connected.
	NextVersion     uint32   `json:"next_version,omitempty"`
	VersionWaitsFor []uint64 `json:"version_waits_for,omitempty"`
	// Tolerates is how many more members may fail before nothing is accepted and nothing prints. If it is negative, so many
	// have to come back. Members count only as far as they can exchange messages with each other.
	Tolerates int `json:"tolerates"`
	// BrokenLinks are the directions in which messages between running members do not arrive.
	BrokenLinks []Link `json:"broken_links,omitempty"`
	// Pinned is until when the members keep their roles, if somebody asked for it.
	Pinned time.Time `json:"pinned,omitzero"`
	// Backup is when the newest stored backup was begun.
	Backup time.Time `json:"backup,omitzero"`
	// OldestWaiting is when the oldest pending or stopped job was submitted, or released at a printer.
	OldestWaiting time.Time `json:"oldest_waiting,omitzero"`
	// Invitations are for members that have not joined yet.
	Invitations []Invitation `json:"invitations,omitempty"`
	// Seq and Chain are the seq and the hash of the last log line.
	Seq   uint64 `json:"seq"`
	Chain string `json:"chain"`
	// Log holds the settings of the job log.
	Log LogSettings `json:"log,omitzero"`
	// Alarms are the problems of the answering member.
	Alarms []string `json:"alarms,omitempty"`
	// KeyReach is how long idempotency keys of ended jobs are kept, if that is less than it should be.
	KeyReach string `json:"key_reach,omitempty"`
}

// A Member is a member of the cluster.
type Member struct {
	ID   uint64 `json:"id"`
	HTTP string `json:"http"`
	Peer string `json:"peer"`
	// Zone is the place that the member may fail with, as its --zone says.
	Zone string `json:"zone,omitempty"`
	// Voter says that the member counts for a majority. A new one does not until it has caught up.
	Voter bool `json:"voter"`
	// Spare says that the member does not vote until one that votes has been silent for ten minutes.
	Spare bool `json:"spare,omitempty"`
	// Leaving says that the member is being removed. It must not be switched off yet.
	Leaving bool `json:"leaving,omitempty"`
	// Replaces is the member whose place this one takes once it has caught up.
	Replaces  uint64 `json:"replaces,omitempty"`
	Connected bool   `json:"connected"`
	// Running says that the member is known to run, even if it is not connected to the answering one.
	Running bool `json:"running,omitempty"`
	// CutOff says that the member runs, but cannot exchange messages with the leader.
	CutOff bool `json:"cut_off,omitempty"`
	// Silent says that the member has stopped sending without closing its connection: it hangs, or has lost power or its network.
	Silent bool `json:"silent,omitempty"`
	// Unfit says that an alarm calls the member unfit to lead.
	Unfit bool `json:"unfit,omitempty"`
	// Behind says that the member is so far behind the leader that it is not ready, and does not count toward fault tolerance.
	Behind bool `json:"behind,omitempty"`
	// Lag is the number of log entries that the member is behind the leader, or -1 if that is not known.
	Lag int64 `json:"lag"`
	// Software is the version of the member's program, and KnowsVersion the newest cluster version that it knows. Both are what
	// it told the answering member last.
	Software     string `json:"software,omitempty"`
	KnowsVersion uint32 `json:"knows_version,omitempty"`
}

// A Link is the way of one member's messages to another.
type Link struct {
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
}

// Health is the body of /livez and /readyz.
type Health struct {
	// Status is "ok", "not ready", or "degraded" if all members refuse some or all documents but all else works.
	Status  string    `json:"status"`
	Reasons []string  `json:"reasons,omitempty"`
	Member  uint64    `json:"member"`
	Version string    `json:"version,omitempty"`
	Time    time.Time `json:"time"`
}

// A LastJob is the summary of a job that has ended. Its fields are as in Job.
type LastJob struct {
	ID    uint64    `json:"id"`
	State string    `json:"state"`
	Ended time.Time `json:"ended"`
}
