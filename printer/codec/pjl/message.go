package pjl

import (
	"strconv"
	"strings"
)

// Echo returns the text of an ECHO command that the printer has answered.
func (m Message) Echo() (string, bool) { return strings.CutPrefix(m.Head, "ECHO ") }

// Unknown reports whether the printer does not know the category that it was asked for.
func (m Message) Unknown() bool {
	return len(m.Lines) > 0 && strings.Trim(m.Lines[0], `"`) == "?"
}

// ID returns the printer's model from an answer to INFO ID.
func (m Message) ID() (string, bool) {
	if m.Head != "INFO ID" || len(m.Lines) == 0 || m.Unknown() {
		return "", false
	}
	return strings.Trim(m.Lines[0], `"`), true
}

// PageCount returns the number of pages that the printer has ever printed, from an answer to INFO PAGECOUNT. Some
// models write "PAGECOUNT=" before the number.
func (m Message) PageCount() (uint64, bool) {
	if m.Head != "INFO PAGECOUNT" || len(m.Lines) == 0 {
		return 0, false
	}
	text := m.Lines[0]
	if _, value, ok := strings.Cut(text, "="); ok {
		text = value
	}
	n, err := strconv.ParseUint(strings.Trim(text, " \t\""), 10, 64)
	return n, err == nil
}

// Languages returns the printer's languages, such as PCL and POSTSCRIPT, from an answer to INFO CONFIG. The line before them has
// their number, which is wrong on some models. So the list ends with the next feature, which has a number or a value.
func (m Message) Languages() (languages []string) {
	if m.Head != "INFO CONFIG" {
		return nil
	}
	inList := false
	for _, line := range m.Lines {
		if strings.ContainsAny(line, "[=") {
			inList = strings.HasPrefix(strings.TrimSpace(line), "LANGUAGES")
		} else if inList {
			languages = append(languages, strings.ToUpper(strings.TrimSpace(line)))
		}
	}
	return languages
}

// Page returns how many pages of the job are out, from an unsolicited page status.
func (m Message) Page() (int, bool) {
	if m.Head != "USTATUS PAGE" || len(m.Lines) == 0 {
		return 0, false
	}
	n, err := strconv.Atoi(m.Lines[0])
	return n, err == nil && n >= 0
}

// A JobEvent is what happened to a job.
type JobEvent int

// The events of an unsolicited job status.
const (
	JobStarted JobEvent = iota
	JobEnded            // the printer is done with the pages before the EOJ command, but may have dropped some
	JobCanceled
)

// Job returns an unsolicited job status and the name of the job, which is empty if the printer does not report it. An
// END whose RESULT is not OK is JobCanceled (chapter 5, "Job Cancellation").
func (m Message) Job() (event JobEvent, name string, ok bool) {
	if m.Head != "USTATUS JOB" || len(m.Lines) == 0 {
		return 0, "", false
	}
	switch strings.ToUpper(m.Lines[0]) {
	case "START":
	case "END":
		event = JobEnded
		if m.value("RESULT") != "" && !m.JobSucceeded() {
			event = JobCanceled
		}
	case "CANCELED", "CANCELLED":
		event = JobCanceled
	default:
		return 0, "", false
	}
	return event, m.value("NAME"), true
}

// JobSucceeded reports whether a job status says that the job's last page has reached the output bin. Printers say so
// only after SET JOBID = ON, and many never do.
func (m Message) JobSucceeded() bool { return strings.EqualFold(m.value("RESULT"), "OK") }

// JobPages returns how many pages were printed, from the status at the end of a job. Each side of a duplex sheet is a
// page. Pages that were skipped in non-printing mode do not count.
func (m Message) JobPages() (int, bool) {
	n, err := strconv.ParseUint(m.value("PAGES"), 10, 24)
	if err != nil {
		return 0, false
	}
	return int(n), true
}

// value returns the value of a line NAME=value, without quotes.
func (m Message) value(name string) string {
	for _, line := range m.Lines {
		if key, value, ok := strings.Cut(line, "="); ok && strings.EqualFold(strings.TrimSpace(key), name) {
			return strings.Trim(strings.TrimSpace(value), `"'`)
		}
	}
	return ""
}

// Status returns the printer's state from an answer to INFO STATUS or an unsolicited device status.
func (m Message) Status() (Status, bool) {
	switch m.Head {
	case "INFO STATUS", "USTATUS DEVICE", "USTATUS TIMED":
	default:
		return Status{}, false
	}
	code, err := strconv.Atoi(m.value("CODE"))
	return Status{
		Code: code, Display: m.value("DISPLAY"), Offline: strings.EqualFold(m.value("ONLINE"), "FALSE"),
	}, err == nil && code > 0
}
