package stream

import (
	"cmp"
	"slices"

	"printq/internal/device/dialect"
	"printq/internal/device/language"
	"printq/internal/wait"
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

// sendZeros completes a torn image at a port, and waits until the port has sent the zeros. That can take minutes, so it does not count
// as the start of the unit: the job can still be canceled or expire.
func (s *sending) sendZeros(number int) error {
	if !s.atPort() {
		return nil
	}
	zeros, _ := s.endTornReceipt(number)
	if zeros == nil {
		zeros, _ = s.endTornPage(number)
	}
	defer func() { s.blocked = false }()
	for s.blocked = len(zeros) > 0; s.blocked; s.blocked = len(zeros) > 0 || s.unsent() {
		var n int
		var err error
		if len(zeros) == 0 {
			err = wait.Sleep(s.ctx, writeSlice/2)
		} else if n, err = s.write(zeros); n > 0 {
			zeros = zeros[n:]
			s.progress.advance()
		}
		if err = cmp.Or(err, s.check()); err != nil || s.stopping() {
			return cmp.Or(err, errStopped)
		}
	}
	return nil
}

// endTornPage is like endTornReceipt for sheets and labels. A printer that has answered in PJL or ZPL is already outside of the old job.
func (s *sending) endTornPage(number int) (zeros []byte, reset string) {
	j := s.w.Job
	if !j.Torn || number != j.Start+1 || !s.atPort() || s.receiptFormat() != "" || s.answers() || s.d.o.HostStatus {
		return nil, ""
	}
	zeros, reset = s.portReset()
	if j.TornBytes == 0 { // the attempt ended between two units
		zeros = nil
	}
	return zeros, reset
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
