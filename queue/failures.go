package queue

import (
	"cmp"
	"strings"
)

// failures maps the code of a failed attempt (Done.failure) to an explanation. The codes come from the driver, the devices and the
// renderer. A job that is held because of a failure has the code as its reason.
var failures = map[string]string{
	"character-unknown":     "page %s has a character for which there is no font, %s: open the document in a program that shows it, save it as a PDF with embedded fonts, and use that",
	"document-damaged":      "the document is damaged: open it in another program, save it as a new PDF, and use that; with the option raw, a printer that reads PDF gets it unchecked",
	"document-format-error": "the printer does not take the document's format, or finds the document broken: move the job to a printer that reads it, or send it in a format that this one reads",
	"document-form":         "the PDF is a form that only Adobe Reader can show: open it there, print it to a new PDF, and use that",
	"document-locked":       "the PDF is locked with a password: save a copy without the password, and use that; with the option raw, a printer that reads PDF gets it unchecked",
	"document-unknown":      "only PDF, JPEG, PNG, GIF, text and most TIFF documents can be rendered: save it as a PDF, and use that",
	"no-such-page":          "the document has no such page",
	"options-unsupported":   "the printer does not know the paper source or another option of the job: submit the document again without it",
	"sides-unsupported":     "the printer cannot print on both sides as the job asks: submit the document again one-sided, or move the job to another printer",
	"number-up-unsupported": "the printer cannot put that many pages on a side, and takes no pages that printq renders: submit the document again without number-up",
	"page-too-large":        "the page is too large or too complicated to be rendered: save it with a lower resolution, and use that",
	"text-too-long":         "a text may have at most 32 MiB and 100,000 pages: split it into several jobs",
	"page-too-slow":         "the page takes too long to render: try it smaller",
	"renderer-broken":       "the program that renders pages has failed: try again",
	"language-unknown":      "the printer does not say what it is: name its kind with printq printer edit NAME --kind KIND",
	"layout-changed":        "its first pages were printed by another version of printq, which would break the others elsewhere",
	"booklet-unsupported":   "it is a booklet, and printq cannot render for this printer: move it to another one, or submit the document again without booklet",
	"sheets-need-rendering": "it continues in the middle of pages that were rendered for another printer, and printq cannot render for this one: move it to a printer with a known language, or print it from the first page",
	"canceled-at-device":    "somebody canceled it at the printer",
	"aborted-by-device":     "the printer gave it up",
	reasonClosed:            "the device ended the attempt, and the cause was not recorded",
	reasonNoPrinter:         "the printer that it was being moved to has been removed",
}

// permanentFailures lists the failures that are caused by the document or its options. Releasing such a job would only get it held again.
var permanentFailures = []string{
	"character-unknown", "document-damaged", "document-form", "document-locked", "document-unknown", "no-such-page", "page-too-large", "text-too-long",
	"options-unsupported", "sides-unsupported", "number-up-unsupported", "booklet-unsupported", "sheets-need-rendering",
}

// startOverFailures lists the failures after which a job cannot continue where it stopped, but can start over.
var startOverFailures = []string{"layout-changed", "sheets-need-rendering"}

// Failure returns the explanation for the failure code of an attempt. values fills in its details, such as a page number.
func Failure(code string, values ...string) string {
	if text, known := failures[code]; known {
		return fill(text, values)
	}
	_, text := misprintOf(code)
	return cmp.Or(text, code)
}

// FailureOf explains why a held job could not be printed, or why a printer check ended early. It is empty for all other jobs.
func FailureOf(j *Job) string {
	if reasonOf(JobState(j.State), j.Reason).need != NeedFailed {
		return checkFailure(j)
	}
	return explainFailure(j)
}

// explainFailure is [Failure] for a held job. If the job's options select no page, the explanation names those options.
func explainFailure(j *Job) string {
	if heldAsMisprint(j) {
		return explainMisprint(j)
	}
	text := Failure(j.Reason, j.ReasonValues...)
	var selecting []string
	for _, name := range []string{optionPageRanges, optionPageSet} {
		if value := OptionValue(j.Options, name); value != "" && j.Reason == "no-such-page" {
			selecting = append(selecting, name+"="+value)
		}
	}
	if selecting == nil {
		return text
	}
	return text + " (" + strings.Join(selecting, " with ") + " selects none): submit it again with other pages"
}
