package stream

import (
	"slices"

	"printq/internal/device/dialect"
	"printq/internal/device/language"
	"printq/printer/document"
	"printq/printer/pjl"
	"printq/printer/zpl"
)

// A port has no connection whose end resets the printer. After an attempt was cut off, the printer would read the next job as the
// rest of an image, and print both on one sheet.

const (
	pclReset      = "\x1bE" // it also ejects a page that has begun
	postScriptEOF = "\x04"

	maxPCLPayload = 32767
	maxZPLPayload = 64 << 20 // ~DY can download a whole font
)

// atPort reports whether the connection is to a USB, serial or parallel port.
func (s *sending) atPort() bool {
	f, ok := s.conn.(*file)
	return ok && !f.plain && !f.fifo || s.d.sharesPort()
}

// resetPort is like cutTorn for sheets and labels. A printer that has answered in PJL or ZPL is already outside of the old job.
func (s *sending) resetPort(number int) []byte {
	j := s.w.Job
	if !j.Torn || number != j.Start+1 || !s.atPort() || s.receiptFormat() != "" || s.answers() || s.d.o.HostStatus {
		return nil
	}
	zeros, reset := s.portReset()
	if j.TornBytes == 0 { // the attempt ended between two units
		zeros = nil
	}
	return append(zeros, reset...)
}

// portReset returns the zeros that complete any binary data, and the commands that then end the old job. That job may have been in any
// of the printer's languages. If they are not known, only the language of the new job is safe to send.
func (s *sending) portReset() (zeros []byte, reset string) {
	formats, torn := s.d.formats(), s.w.Job.TornBytes
	if formats == nil {
		formats = []string{document.Canonical(s.w.Job.Format)}
	}
	reads := func(format string) bool { return slices.Contains(formats, format) }
	switch {
	case reads(language.PCLXL):
		return dialect.Padding(max(torn, maxWholeUnit)), pjl.UEL
	case s.job.framed, reads(language.PCL) && reads(language.PostScript):
		return make([]byte, maxPCLPayload), pjl.UEL
	case reads(language.PCL):
		return make([]byte, maxPCLPayload), pclReset
	case reads(language.PostScript):
		return nil, postScriptEOF
	case torn == 0: // a whole label or page of text leaves nothing open
		return nil, ""
	case reads(document.Text):
		return make([]byte, min(torn, maxPCLPayload)), "\f"
	case reads(language.ZPL):
		zeros, reset = make([]byte, min(torn, maxZPLPayload)), zpl.CancelPartial
	}
	for _, format := range formats {
		if line := language.Of(format).Clear; line != "" {
			zeros, reset = dialect.Padding(torn), reset+"\r\n"+line+"\r\n"
		}
	}
	return zeros, reset
}
