package queue

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"printq/queue/queuepb"
)

// What people count (Progress.Unit).
const (
	unitLabel   = "label"
	unitReceipt = "receipt"
	unitPage    = "page"
	unitSheet   = "sheet"
	unitCopy    = "copy"
	unitFormat  = "format" // a ZPL format, which makes an unknown number of labels
)

// maxIndivisible limits Progress.Indivisible.
const maxIndivisible = 64

// Progress says how much of a job has printed, in pieces that a person can count. The numbers cover all copies, and exclude the pieces
// in LeftOut.
type Progress struct {
	// Unit is label, receipt, page, sheet, copy or format.
	Unit       string
	Out, Total uint32
	// LeftOut is how many of the document's pieces the job does not print, because somebody has asked for that.
	LeftOut uint32
	// Uncertain is how many of the pieces in Out may be missing, because they were in doubt and in_doubt=skip did not reprint them.
	Uncertain uint32
	// AtLeast and AtMost are the lower and upper bound of the number of printed pieces, if the job has a doubt.
	AtLeast, AtMost uint32
	// GaveUpAfter is the number of tries after which in_doubt=reprint stopped retrying, or 0 if it has not stopped.
	GaveUpAfter uint32
	// Indivisible lists the batches in doubt that can only be printed whole, up to maxIndivisible.
	Indivisible []Indivisible
	// Earlier lists the pieces that were in doubt before the job's latest doubt. They may also be missing or printed twice.
	Earlier []Range
}

// An Indivisible is a unit that cannot be continued in the middle. Code is the cause, which [Sentence] puts into words.
type Indivisible struct {
	First, Last uint32
	Code        string
}

// ProgressOf returns the progress of a job.
func ProgressOf(j *Job) Progress {
	p := piecesOf(j)
	g := Progress{Unit: unitOf(j), Out: countedOf(j, p.position(j.Printed, j.PrintedPiece)), Total: countedOf(j, p.in(j.Units*j.Copies)), LeftOut: j.LeftOut}
	g.Uncertain = min(j.Uncertain, g.Out)
	d := j.InDoubt
	if d == nil {
		return g
	}
	least, most := boundsOfDoubt(j)
	if doubtsProgress(j) {
		least = min(least, p.position(j.Start, j.StartPiece))
	}
	g.AtLeast = countedOf(j, least)
	g.AtMost = countedOf(j, most)
	g.Earlier = earlierOf(j)
	if d.Tries >= maxTries {
		g.GaveUpAfter = d.Tries
	}
	for first, q := range p.indivisible(least-p.after(least).part, most) {
		if g.Indivisible = append(g.Indivisible, Indivisible{countedOf(j, first), countedOf(j, first-1+q.Pieces), q.Obstacle}); len(g.Indivisible) == maxIndivisible {
			break
		}
	}
	return g
}

// boundsOfDoubt returns the least and the most pieces that may have printed, according to Job.InDoubt.
func boundsOfDoubt(j *Job) (least, most uint32) {
	p, d := piecesOf(j), j.InDoubt
	return p.position((d.Copy-1)*j.Units+d.From-1, d.AfterPiece), cmp.Or(d.LastPiece, p.in(cmp.Or(d.Last, j.Units*j.Copies)))
}

// doubtsProgress reports whether the doubt of a held or canceled job also covers the units that were recorded as printed since
// Job.Start. Either Doubt.IncludesSent says so, or it is inferred from a forced stop or a warning of lost pages.
// Nothing is inferred for a job with quantities, because the bounds of its doubt are already in the log. The result is always false
// after in_doubt=skip has skipped pieces, because a count below the recorded progress would be refused.
func doubtsProgress(j *Job) bool {
	forced := strings.HasSuffix(j.InDoubt.GetWhy(), "-by-force") && j.Output == outputSent && j.Stock == "" && !isLabelFormat(j.Format, j.Edition)
	inferred := piecesOf(j).runs == nil && (forced || slices.ContainsFunc(j.Warnings, warnsOfLoss))
	return (j.Reason == reasonInDoubt || JobState(j.State) == Canceled) && j.Uncertain == 0 && (j.InDoubt.GetIncludesSent() || inferred)
}

// UnitWith returns the number of the unit that contains a piece. Pieces are counted as in [Progress], and both numbers start at 1.
func UnitWith(j *Job, piece uint32) uint32 { return piecesOf(j).after(piece-1+j.LeftOut).units + 1 }

// PieceInUnit returns the number of a piece within the unit that [UnitWith] returns, from 1.
func PieceInUnit(j *Job, piece uint32) uint32 { return piecesOf(j).after(piece-1+j.LeftOut).part + 1 }

func unitOf(j *Job) string {
	switch known := piecesOf(j).runs != nil; {
	case known && isReceiptFormat(j.Format, Version): // Version is safe: a job has quantities only in a language that its cluster knows
		return unitReceipt
	case known:
		return unitLabel
	case j.RecallsBatch:
		return unitFormat
	case inCopies(j):
		return unitCopy
	case isLabelFormat(j.Format, j.Edition) && !j.Planned && j.Pages != j.Units:
		return unitFormat
	case isLabelFormat(j.Format, j.Edition), j.Stock == unitLabel:
		return unitLabel
	case j.Stock == unitReceipt && j.Units == 1: // a receipt of several pages is not cut between them, so it counts in pages
		return unitReceipt
	case inSheets(j):
		return unitSheet
	}
	return unitPage
}

// inSheets reports whether a job's units are sheets whose numbers differ from the page numbers, as in two-sided printing.
func inSheets(j *Job) bool {
	s := SheetsOf(j)
	return s.Reordered() || j.Planned && (s.PerSide*s.Sides > 1 || !s.All())
}

// inCopies reports whether a job's units are whole documents.
func inCopies(j *Job) bool { return !j.Planned && j.Units == 1 && j.Pages != 1 }

// stock returns what the device prints on (Job.Stock): labels, receipts, or "" for sheets or unknown media.
func (d *device) stock(version uint32) string {
	switch {
	case d.printsLabels(Edition(version)):
		return unitLabel
	case slices.ContainsFunc(d.Formats, func(f string) bool { return isReceiptFormat(f, version) }):
		return unitReceipt
	}
	return ""
}

// Units returns the plural of the unit, as people read it.
func (g Progress) Units() string {
	switch g.Unit {
	case unitCopy:
		return "copies"
	case unitFormat:
		return "label formats"
	}
	return g.Unit + "s"
}

// InDoubt names the pieces in doubt, such as "labels 2 to 20 of 20".
func (g Progress) InDoubt() string {
	switch {
	case g.AtMost > g.AtLeast+1:
		return fmt.Sprintf("%s %d to %d of %d", g.Units(), g.AtLeast+1, g.AtMost, g.Total)
	case g.Unit == unitFormat:
		return fmt.Sprintf("label format %d of %d", g.AtMost, g.Total)
	}
	return fmt.Sprintf("%s %d of %d", g.Unit, g.AtMost, g.Total)
}

// beganAnew reports whether one of the attempts started the job over after an earlier attempt had already printed something.
func (j *job) beganAnew(attempts []*queuepb.Attempt) bool {
	var reached uint32
	for _, a := range attempts {
		from, to := j.span(a)
		if j.counted(from) == 0 && reached > from {
			return true
		}
		reached = max(reached, to)
	}
	return false
}

// question returns the text that tells a person what to count, and which command resolves the job. The command names the current
// doubt, so it cannot resolve a later doubt by mistake.
func (j *job) question(whose string) string {
	g := ProgressOf(&j.Job)
	if g.Unit == unitCopy && g.Total == 1 {
		serials := ""
		if j.Numbered {
			serials = " with the same serial numbers, so throw its labels away"
		}
		return "check whether all of " + whose + " output is there, including every copy that the application or driver asked for, then run " +
			j.resolveCommand() + " (1 if nothing is missing; otherwise 0, which prints all of it again" + serials + ")"
	}
	var b strings.Builder
	fmt.Fprintf(&b, "count %s complete %s", whose, g.Units())
	switch {
	case g.Unit == unitFormat:
		b.WriteString(" (^XA to ^XZ; one that lacks a label prints again, so throw its labels away)")
	case g.Unit == unitCopy:
		b.WriteString(" of the whole document (if the application or driver put several copies into the file, only a full set counts, as one)")
	case j.Copies > 1:
		b.WriteString(" over all copies")
	}
	paper := slices.DeleteFunc(slices.Clone(j.Attempts), func(a *queuepb.Attempt) bool { return !leftPaper(a) })
	if slices.ContainsFunc(paper, func(a *queuepb.Attempt) bool { return a.Device != paper[0].Device }) {
		b.WriteString(" from every printer that had it")
	}
	if g.Total > 2 && g.Uncertain == 0 {
		b.WriteString(" up to the first missing one")
	}
	if len(paper) > 1 {
		b.WriteString(", in the job's order and without surplus ones")
	}
	if j.beganAnew(paper) {
		b.WriteString(" (it has started over: count only what came out since it last did)")
	}
	if g.Uncertain > 0 {
		fmt.Fprintf(&b, ", taking the first %d as there, since in_doubt=skip has passed over %d of them", g.Out, g.Uncertain)
	}
	b.WriteString(", then run " + j.resolveCommand())
	if g.Out > 0 && !doubtsProgress(&j.Job) {
		fmt.Fprintf(&b, " (expect at least %d)", g.Out)
	}
	if len(g.Indivisible) > 0 {
		b.WriteString(g.Indivisible[0].advice(g.Units()))
	}
	return b.String()
}

func (j *job) resolveCommand() string {
	command := fmt.Sprintf(runResolve, j.Id)
	if j.inDoubt() && j.InDoubt.Id != 0 {
		command += fmt.Sprintf(" --doubt %d", j.InDoubt.Id)
	}
	return command + " --came-out N"
}

func (x Indivisible) advice(units string) string {
	if x.First == x.Last {
		return "; if the format that is stored in the printer makes several labels each time, count complete sets of them"
	}
	return fmt.Sprintf("; %s %d to %d print only together, because %s: if only some are there, add --partial reprint to print them all again, "+
		"or --partial skip to leave out the missing ones", units, x.First, x.Last, Sentence(x.Code, nil))
}
