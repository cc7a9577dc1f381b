// Package api defines the JSON types of printq's HTTP API, for servers and clients.
//
// Times are in RFC 3339 format and UTC. Durations are strings in Go's format, such as "30s" or "24h". Ids, indexes,
// pages and seqs are JSON numbers. Clients must ignore fields that they do not know, because new ones may be added.
// Fields are never removed.
package api

import "time"

// HTTP headers. Every response has the first three.
const (
	// HeaderIndex and HeaderTerm name the log entry up to which the response reflects the log.
	HeaderIndex = "Printq-Index"
	HeaderTerm  = "Printq-Term"
	// HeaderMember is the id of the member that answered.
	HeaderMember = "Printq-Member"
	// HeaderRepeated is "true" if the same request was carried out before, under the same key.
	HeaderRepeated = "Printq-Repeated"
	// HeaderKey is the request header that makes a submit or an action safe to repeat.
	HeaderKey = "Idempotency-Key"
	// HeaderKeptSince, in the response to a search of the log, is the time of the oldest line if older ones have been deleted.
	HeaderKeptSince = "Printq-Kept-Since"
)

// Media types of responses, besides application/json.
const (
	TypeProblem = "application/problem+json"
	TypeNDJSON  = "application/x-ndjson"
	TypeSSE     = "text/event-stream"
)

// A Job is a print job.
type Job struct {
	ID      uint64 `json:"id"`
	Printer string `json:"printer"`
	// PrintsAt is the printer at whose device the job comes out, or came out, if Printer is an alias or redirected.
	PrintsAt string `json:"prints_at,omitempty"`
	// State is pending, held, processing, stopped, completed, canceled or aborted.
	State string `json:"state"`
	// Reason is a keyword such as in-doubt that says why the job is held, stopped or aborted. It may be empty.
	Reason string `json:"reason,omitempty"`
	// Waits says in a sentence what the job is waiting for. It is empty after the job's end, and while pages come out.
	Waits string `json:"waits,omitempty"`
	// WaitCause is the same as a keyword, and WaitSummary in a few words. Remedies are keywords for what Waits proposes.
	// docs/reference/job-states.md lists the keywords, and more may be added.
	WaitCause   string   `json:"wait_cause,omitempty"`
	WaitSummary string   `json:"wait_summary,omitempty"`
	Remedies    []string `json:"remedies,omitempty"`
	// NextStep is the part of Waits that says what to do first. It is empty if there is nothing to do but wait.
	NextStep string `json:"next_step,omitempty"`
	// NeedsPerson is set if only a person can make the job move, to the Cause of one of its printer's alarms (see [Need]). It is empty
	// for a job that somebody has held, or whose printer somebody has paused.
	NeedsPerson string `json:"needs_person,omitempty"`
	// NeedsAttention is set if NeedsPerson is, and also if the job waits for a paused printer, an absent site or the members' clocks.
	NeedsAttention bool `json:"needs_attention,omitempty"`
	// Failure says in a sentence why a held job could not be printed. It is empty if the job is held for another reason.
	Failure string `json:"failure,omitempty"`
	Name    string `json:"name"`
	// Key is the idempotency key that the submitter chose. It is empty if printq generated the key, and for callers who may not
	// see the name.
	Key string `json:"key,omitempty"`
	// User is for whom the job was submitted, in its submitter's words.
	User string `json:"user"`
	// Owner is who submitted the job, as verified. It is empty if the submitter did not say who it is. Callers who may
	// not know whose a job is see it without name, user, owner and hash.
	Owner string `json:"owner,omitempty"`
	// OwnerName is set if Owner is the id of a person from a directory.
	OwnerName string `json:"owner_name,omitempty"`
	// OwnerLogin is that person's user name today. It tells apart people with the same name.
	OwnerLogin string `json:"owner_login,omitempty"`
	Format     string `json:"format"`
	Bytes      uint64 `json:"bytes"`
	// SHA256 is in lower-case hexadecimal. It is empty until the document has arrived.
	SHA256 string `json:"sha256"`
	// Pages is the number of pages of one copy, or 0 if it is not known.
	Pages uint32 `json:"pages"`
	// Units is the number of units of one copy. A unit is a page if the format allows single pages to be printed, or a
	// sheet of paper with PerSheet pages, else the whole document.
	Units    uint32 `json:"units"`
	PerSheet uint32 `json:"per_sheet,omitempty"`
	// Reordered says that the units are not in the order of pages and copies, as in a booklet or in uncollated copies. Where a
	// unit is named by its copy and page, as in a Doubt, it is number (copy-1)*Units+page in the order of printing.
	Reordered bool `json:"reordered,omitempty"`
	// Printed counts the units that are printed, over all copies.
	Printed  uint32 `json:"printed"`
	Copies   uint32 `json:"copies"`
	Priority uint32 `json:"priority"`
	// Progress counts what has printed in sheets, labels or receipts. It is missing if the job has no document, or is from the log.
	Progress *Progress `json:"progress,omitempty"`
	// Output is confirmed if the printer has confirmed all printed units, and sent if any counts as printed without that. It is
	// empty if nothing is printed, while the job prints, and if it is not known.
	Output string `json:"output,omitempty"`
	// Start is the number of units that a release or a move does not print again, such as those of an earlier answer.
	Start uint32 `json:"start,omitempty"`
	// Of is the job that this one reprints.
	Of uint64 `json:"of,omitempty"`
	// OfKey is the Key of the original job, also in a reprint of a reprint. A search by that key finds this job, too.
	OfKey string `json:"of_key,omitempty"`
	// AsOperator marks a reprint by an operator who may not read the document. Such a job cannot be moved.
	AsOperator bool `json:"as_operator,omitempty"`
	// Parts are the jobs that print the further documents of this one, in order, and PartOf is the first job of each of them.
	// An action on one of them reaches all.
	Parts  []uint64 `json:"parts,omitempty"`
	PartOf uint64   `json:"part_of,omitempty"`
	// ChecksDevice is set if the job has no document, and holds the device with this id while a person checks it.
	ChecksDevice uint64 `json:"checks_device,omitempty"`
	// DuplicateOf is an equal job whose client may not have received the answer, and so may have submitted this one as
	// a repetition. This job is held until a person decides.
	DuplicateOf uint64    `json:"duplicate_of,omitempty"`
	Submitted   Submitted `json:"submitted"`
	// TTL is how long the job may wait to be started. If it is empty, the printer's setting applies.
	TTL string `json:"ttl,omitempty"`
	// HoldUntil is set while the job is held until that time. Then it prints by itself.
	HoldUntil time.Time `json:"hold_until,omitzero"`
	// ReleaseBy is set while the job waits for its owner to release it at a printer. It ends unprinted at that time. Released is
	// set instead once it was released there.
	ReleaseBy time.Time `json:"release_by,omitzero"`
	Released  time.Time `json:"released,omitzero"`
	// Options are the job's options, by the names in JobOptions. They include those of the sender that had nothing to do.
	Options map[string]string `json:"options,omitempty"`
	// Warnings say how the job may differ from what its sender expects. More may be added until the job ends.
	Warnings []Warning `json:"warnings,omitempty"`
	// InDoubt is the part of the job that may or may not have been printed. The job is held until a person resolves it,
	// unless the printer's setting in_doubt lets it continue; then these units may be missing or printed twice.
	InDoubt  *Doubt    `json:"in_doubt,omitempty"`
	Attempts []Attempt `json:"attempts"`
	// Reserved is the id of the device that has the job's first pages, and prints no other job until this one has ended or
	// steps aside. WaitsFor is the job that keeps this one from printing in that way.
	Reserved uint64 `json:"reserved,omitempty"`
	WaitsFor uint64 `json:"waits_for,omitempty"`
	// Inside lists up to 32 jobs whose pages lie between this job's or, while it is in doubt, on top of them. MoreInside
	// says that there are more.
	Inside     []uint64 `json:"inside,omitempty"`
	MoreInside bool     `json:"more_inside,omitempty"`
	// Restored is set while the job is held with the reason restored.
	Restored *Restored `json:"restored,omitempty"`
	// Stopping is what happens once the device has stopped printing the job: cancel, hold or move (to the printer
	// MoveTo).
	Stopping string `json:"stopping,omitempty"`
	MoveTo   string `json:"move_to,omitempty"`
	// Began is when the first attempt began.
	Began time.Time `json:"began,omitzero"`
	Ended time.Time `json:"ended,omitzero"`
	// DocumentGone says that the document is no longer kept. It cannot be fetched or printed again.
	DocumentGone bool `json:"document_gone,omitempty"`
	// FromLog says that the job's record was deleted, and this is what the log knows. Units, Printed, Changed, the
	// index and term of the submit, the hash, the attempts and all options but job-account-id are then empty.
	FromLog bool `json:"from_log,omitempty"`
	// MissingMembers is set in the answer to a request that was carried out: these members do not have it yet, although
	// the durability asks for them. They get it when they are back.
	MissingMembers []uint64 `json:"missing_members,omitempty"`
	// Changed is the index of the log entry that last changed the job. A long poll from there waits for the next
	// change.
	Changed uint64 `json:"changed"`
}

// Progress is how much of a job has come out, over all copies.
type Progress struct {
	// Unit is what is counted: label, receipt, page, sheet, copy (of the whole document), or format (a ZPL format whose number of
	// labels is not known).
	Unit  string `json:"unit"`
	Out   uint32 `json:"out"`
	Total uint32 `json:"total"`
	// LeftOut is how many the job does not print because an answer has skipped them, or because it is a reprint from a later
	// page. No other count includes them.
	LeftOut uint32 `json:"left_out,omitempty"`
	// Copies is how many copies print, wholly or in part. It is set only if a reprint leaves out some of the job's Copies.
	Copies uint32 `json:"copies,omitempty"`
	// Uncertain is how many of Out may be missing, because in_doubt=skip has passed over them.
	Uncertain uint32 `json:"uncertain,omitempty"`
}

// A Warning says that a job may not come out as its sender expects.
type Warning struct {
	// Option is the job option that is not carried out, or the one that would help.
	Option string `json:"option,omitempty"`
	// Code is the kind of warning as a keyword, and Message says it in a sentence.
	Code    string `json:"code"`
	Message string `json:"message"`
}

// Ended reports whether a job state is final.
func Ended(state string) bool {
	return state == "completed" || state == "canceled" || state == "aborted"
}

// Submitted names the log entry that created a job.
type Submitted struct {
	Index uint64    `json:"index"`
	Term  uint64    `json:"term"`
	Time  time.Time `json:"time"`
}

// A Doubt is a range of units that may or may not have been printed.
type Doubt struct {
	// The units From to To of copy Copy.
	Copy uint32 `json:"copy"`
	From uint32 `json:"from"`
	To   uint32 `json:"to"`
	// Last is the last unit in doubt, counted over all copies.
	Last uint32 `json:"last,omitempty"`
	// Why says how the doubt arose, and Code is the same as a keyword.
	Why  string `json:"why,omitempty"`
	Code string `json:"code,omitempty"`
	// ID tells the doubts of a job apart.
	ID uint64 `json:"id,omitempty"`
	// GaveUpAfter is the number of tries after which in_doubt=reprint has given up; 0: it has not.
	GaveUpAfter uint32 `json:"gave_up_after,omitempty"`
	// EndsHold says that the doubt arose while the job was being put on hold, and that resolving it also releases the job.
	EndsHold bool `json:"ends_hold,omitempty"`
	// Unit is that of the job's Progress. AtLeast so many of them came out, and AtMost so many, over all copies.
	Unit    string `json:"unit,omitempty"`
	AtLeast uint32 `json:"at_least"`
	AtMost  uint32 `json:"at_most"`
	// Indivisible lists the first 64 batches in doubt that cannot be continued in the middle. It is nil if there are none, and a
	// pointer so that a Doubt stays comparable.
	Indivisible *[]Indivisible `json:"indivisible,omitempty"`
	// Together lists the jobs of one sheet that were in the printer at once, with this one, in the order of their paper. Those that
	// are held with the same list still need an answer, and any of them may be missing. It is nil if the job was alone.
	Together *[]uint64 `json:"together,omitempty"`
	// Earlier lists what was in doubt before this doubt, if the job continued without an answer. That may also be missing or printed
	// twice. There are at most 16 ranges, in ascending order: beyond that, the closest ones are joined. It is nil if there are none.
	Earlier *[]Range `json:"earlier,omitempty"`
}

// A Range is a part of a job in the unit of its Progress, numbered from 1 over all copies.
type Range struct {
	First uint32 `json:"first"`
	Last  uint32 `json:"last"`
}

// An Indivisible is a batch of labels or receipts that prints only as a whole. A count from First up to Last-1 needs
// Resolve.Partial.
type Indivisible struct {
	First uint32 `json:"first"`
	Last  uint32 `json:"last"`
	// Code is serial-numbers, rfid, stored-format or one-document. Why says it in words.
	Code string `json:"code"`
	Why  string `json:"why"`
}

// LabelFields are the texts of a ZPL label, barcodes included, in the order of its source.
type LabelFields struct {
	Fields []string `json:"fields"`
	// Rotation is by how many degrees clockwise the first text is rotated: 0, 90, 180 or 270.
	Rotation int `json:"rotation,omitempty"`
}

// An Attempt is one try to print a job on a device.
type Attempt struct {
	// Token is the term and index of the claim under which the attempt last continued.
	Token [2]uint64 `json:"token"`
	// Number is the index of the log entry that started the attempt.
	Number uint64 `json:"number"`
	Device uint64 `json:"device"`
	From   uint32 `json:"from"`
	// Printed counts the units that are printed, over all copies.
	Printed uint32 `json:"printed"`
	// Outcome is empty until the attempt has ended.
	Outcome string `json:"outcome"`
	// Remote is the device's own id for the job.
	Remote string `json:"remote,omitempty"`
}

// JobOptions are the names of the options that a submit can set. Most are IPP job template attributes (RFC 8011 §5.2,
// PWG 5100.2, PWG 5100.13). An option that is not carried out is refused, or named in the job's Warnings.
//
// The list repeats the table of options, so that clients need none of the server's packages. A test compares them.
var JobOptions = []string{
	"carriage-control", "cash-drawer", "charset", "columns", "cpi", "crop", "cut", "finishings", "imposition-template", "job-account-id",
	"job-sheets", "lpi", "media", "media-source", "media-type", "multiple-document-handling", "number-up", "orientation-requested", "output-bin",
	"page-delivery", "page-ranges", "page-set", "position", "presentation-direction-number-up", "print-color-mode",
	"print-content-optimize", "print-darkness", "print-quality", "print-rendering-intent", "print-scaling", "print-speed",
	"printer-resolution", "raw", "sides", "text-only",
}

// Jobs is one page of a list of jobs, newest first.
type Jobs struct {
	Jobs []Job `json:"jobs"`
	// Cursor is the parameter that selects the next page. It is empty on the last one.
	Cursor string `json:"cursor,omitempty"`
	// KnownSince is set with history=true: the log knows every job that has ended since then. It is zero if the cluster's version
	// does not record that yet.
	KnownSince time.Time `json:"known_since,omitzero"`
}

// A BatchItem is the result for one document of a batch, or one job of an [Action]. Job is set if Status is 201 or 200,
// and Problem otherwise.
type BatchItem struct {
	// ID is the job that an Action was for. The Job of a reprint is the new one. Job is left out if there are more than 10,000 results.
	ID      uint64   `json:"id,omitempty"`
	Status  int      `json:"status"`
	Job     *Job     `json:"job,omitempty"`
	Problem *Problem `json:"problem,omitempty"`
}

// A LogLine has the fields that all lines of the job log have in common. The hash covers the original bytes of a line,
// not the encoding of a LogLine.
type LogLine struct {
	Seq     uint64    `json:"seq"`
	Index   uint64    `json:"index"`
	Term    uint64    `json:"term"`
	Time    time.Time `json:"time"`
	Type    string    `json:"type"`
	Printer string    `json:"printer,omitempty"`
	Job     uint64    `json:"job,omitempty"`
	// After is, in a line of type LineRestored, the seq of the line before it.
	After uint64 `json:"after,omitempty"`
	Hash  string `json:"hash"`
}

// LineRestored is the type of the line that a restore writes. Only there do seqs have a gap.
const LineRestored = "restored"

// Follows reports whether the line comes right after the one with the given seq.
func (l *LogLine) Follows(seq uint64) bool {
	if l.Type == LineRestored {
		return l.After == seq && l.Seq > seq
	}
	return l.Seq == seq+1
}

// A Bookmark appears in an NDJSON log stream that has been silent for a while, and at its end. The client has received
// all lines up to Bookmark that match its filters, and can continue with ?from=Bookmark+1.
type Bookmark struct {
	Bookmark uint64 `json:"bookmark"`
	// Hash is the hash of line Bookmark, for ?hash=. It is empty if the member does not have that line yet.
	Hash string `json:"hash,omitempty"`
}

// An Older is the last line of a log that is read newest first, if it stops before the oldest line. More lines may match: continue
// with ?before=Before.
type Older struct {
	Before uint64 `json:"before"`
}

// A TailEnd is the last line of an NDJSON log stream that the server cannot continue.
type TailEnd struct {
	Problem Problem `json:"problem"`
}
