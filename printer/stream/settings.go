package stream

import (
	"bytes"
	"slices"

	"printq/printer/device"
	"printq/printer/document"
)

// settings returns the commands in a document's own language that go before and after a unit, for the job's options.
func (s *sending) settings(number int) (before, after []byte) {
	j := s.w.Job
	if j.Frame != nil { // rendered pages contain them
		return nil, nil
	}
	before, after = s.d.printer().Around(j.Format, j.Options)
	if joined(j) && !s.job.framed && !s.d.o.RawLines && slices.Contains(s.d.formats(), document.PCL) { // pjlJob.begin does it otherwise
		before = append(before, lineFeedEndsLine...)
	}
	if joined(j) { // between two pages of a text, they would begin a new sheet
		begins := number == s.w.From+1 && (s.job.framed || !s.job.settingsSent)
		if !begins && (number-1)%j.Units != 0 {
			before = nil
		}
		if s.job.framed || number%j.Units != 0 { // PJL resets the printer by itself
			after = nil
		}
	}
	return before, after
}

// settingsAt returns where the settings go in a unit that begins with head. PJL or a control-D in front of PostScript would
// undo them, and a driver's preamble must come first.
func settingsAt(j device.Job, head []byte) int {
	if document.Canonical(j.Format) == document.PostScript && len(head) > 0 && (head[0] <= ' ' || document.HasPreamble(j.Edition, head)) {
		return max(0, bytes.Index(head, []byte("%!")))
	}
	return 0
}
