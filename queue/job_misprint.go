package queue

import (
	"slices"
	"strings"

	"printq/queue/queuepb"
)

// A misprint is a warning that says that the paper would be useless or misleading. The driver ends an attempt that has one, with the
// warning's code as its failure, and the job is held. Releasing that job accepts its misprints, and it then prints with the warnings.

// The codes of the warnings that are misprints.
const (
	MisprintTooSmall = "content-too-small"
	MisprintTooFine  = "content-barcode-too-fine"
	MisprintFont     = "content-font-replaced"
	MisprintPicture  = "content-picture-missing"
	MisprintOffPaper = "content-off-paper"
	MisprintCharset  = "content-invalid-characters"
	MisprintOffLabel = "document-off-label"
	MisprintCover    = "document-portfolio"
	MisprintSerials  = "document-serials-repeated"

	// misprintRanges is a misprint only for the option page-ranges.
	misprintRanges = "option-unsupported"
	// misprintGuessed is on the stored jobs that began to print in a guessed character set.
	misprintGuessed = "content-charset-guessed"
)

type misprint struct{ code, text string }

// misprints explains each kind of misprint. A held job has the message of its warning instead, which gives the details.
// Job.Accepted has a bit for each, so their order is stored.
var misprints = []misprint{
	{MisprintTooSmall, "a page would be too small to read: print it on larger paper"},
	{MisprintTooFine, "a barcode would be too fine to scan: print it larger, or at a higher resolution"},
	{MisprintFont, "the font of a barcode is missing: embed it in the PDF"},
	{MisprintPicture, "a picture is damaged: save the document again"},
	{MisprintOffPaper, "the PDF forbids scaling, and a part of it would be cut off: submit it again with print-scaling=fit, or use larger paper"},
	{MisprintCharset, "the text is not valid in its character set: submit it again with charset"},
	{MisprintOffLabel, "a field lies outside the label: make the label for this size, or correct the printer's paper size"},
	{MisprintCover, "only the cover of the PDF portfolio would print: send each of its files as a job"},
	{misprintRanges, "the printer would ignore page-ranges: submit the document as a PDF"},
	{misprintGuessed, "the text began to print in a guessed character set: submit it again with charset"},
	{MisprintSerials, "each copy would repeat the same serial numbers: submit one copy, and set the quantity in the document, as with ^PQ"},
}

// misprintOf returns the bit and the explanation for a code, which are zero if it is no misprint.
func misprintOf(code string) (bit uint32, text string) {
	if i := slices.IndexFunc(misprints, func(m misprint) bool { return m.code == code }); i >= 0 {
		return 1 << i, misprints[i].text
	}
	return 0, ""
}

// bit returns 0 unless the warning is a misprint.
func (w Warning) bit() uint32 {
	if w.Code == misprintRanges && w.Option != optionPageRanges {
		return 0
	}
	bit, _ := misprintOf(w.Code)
	return bit
}

// Misprint returns the first of the warnings that holds the job, if there is one. A job from before TextEdition was accepted to print
// with its warnings, and is held only for its character set.
func (w *Work) Misprint(warnings []Warning) (Warning, bool) {
	for _, x := range warnings {
		applies := w.Edition >= TextEdition || x.Code == MisprintCharset || x.Code == misprintGuessed
		if applies && x.bit()&^w.Accepted != 0 {
			return x, true
		}
	}
	return Warning{}, false
}

// heldAsMisprint reports whether a job is held because of a misprint.
func heldAsMisprint(j *Job) bool {
	bit, _ := misprintOf(j.Reason)
	return JobState(j.State) == Held && bit != 0
}

// explainMisprint returns the messages of all misprints, because a release accepts them all.
func explainMisprint(j *Job) string {
	var messages []string
	for _, w := range WarningsOf(j.Warnings) {
		if w.bit()&^j.Accepted != 0 {
			messages = append(messages, w.Message)
		}
	}
	if messages == nil {
		return Failure(j.Reason)
	}
	return strings.Join(messages, "; also, ")
}

// acceptMisprints is called when a held job is released.
func (t *transition) acceptMisprints(j *job) {
	if t.version < defaultsVersion || !heldAsMisprint(&j.Job) {
		return
	}
	for _, w := range WarningsOf(j.Warnings) {
		j.Accepted |= w.bit()
	}
	if j.Printed == 0 { // the printer may have other paper by now, and the driver finds those that remain
		j.dropMisprints(func(code string) bool { return strings.HasPrefix(code, "content-") })
	}
}

// forgetMisprints is called when a job gets other options or another printer. The driver then judges it anew.
func (t *transition) forgetMisprints(j *job, moved bool) {
	if t.version < defaultsVersion || j.Printed > 0 {
		return
	}
	j.Accepted = 0
	j.dropMisprints(func(code string) bool {
		return strings.HasPrefix(code, "content-") || code == misprintRanges || moved && code == MisprintOffLabel
	})
}

// judgeSerials is called when a job with serial numbers gets another number of copies.
func (j *job) judgeSerials() {
	j.dropMisprints(func(code string) bool { return code == MisprintSerials })
	if j.Copies > 1 {
		repeated := &queuepb.Warning{Option: "copies", Code: MisprintSerials, Message: Failure(MisprintSerials)}
		j.Warnings = append(j.Warnings[:min(len(j.Warnings), MaxWarnings-1)], repeated)
	}
}

func (j *job) dropMisprints(match func(code string) bool) {
	j.Warnings = slices.DeleteFunc(slices.Clone(j.Warnings), func(w *queuepb.Warning) bool {
		return match(w.Code) && Warning{Option: w.Option, Code: w.Code}.bit() != 0
	})
}

// misprintsChanged reports whether forgetMisprints has removed the misprints of a held job.
func (j *job) misprintsChanged() bool {
	return !slices.ContainsFunc(WarningsOf(j.Warnings), func(w Warning) bool { return w.bit()&^j.Accepted != 0 })
}
