package stream

import (
	"cmp"
	"os"
	"slices"
	"time"

	"printq/internal/device/dialect"
	"printq/internal/device/language"
	"printq/internal/device/winpath"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/motion"
	"printq/printer/pjl"
	"printq/printer/zpl"
	"printq/queue"
)

// A port has no connection whose end resets the printer. After an attempt was cut off, the printer would read the next job as the
// rest of an image, and print both on one sheet. A label printer may do that on the network too.

const (
	pclReset      = "\x1bE" // it also ejects a page that has begun
	postScriptEOF = "\x04"

	maxPCLPayload = 32767
	maxZPLPayload = 64 << 20 // ~DY can download a whole font
)

func (d *Device) isPort(conn Conn) bool {
	f, ok := conn.(*file)
	return ok && !f.plain && !f.fifo && f.Name() != os.DevNull || d.sharesPort()
}

func (d *Device) isUSB(conn Conn) bool {
	f, ok := conn.(*file)
	return ok && f.isUSB() || d.sharesPort() && winpath.IsUSB(d.port.path)
}

// checkReset returns an error if only a person can clear the rest of an earlier job from the printer.
func (d *Device) checkReset(c *connection, j device.Job) error {
	if !d.needsReset(c, j) || len(d.speaks) > 0 || j.TornFormat == "" || j.TornFormat == language.QL { // a driver resets a QL itself
		return nil
	}
	if _, reset := d.portReset(c, j); reset != "" {
		return nil
	}
	return &device.Trouble{Reason: queue.RestartNeeded, Detail: "a part of an interrupted job may still be in the printer"}
}

// needsReset reports whether a sheet or label may be torn. A printer that has answered in PJL or ZPL is already outside of the old job.
func (d *Device) needsReset(c *connection, j device.Job) bool {
	keepsPart := c.atPort || d.socket && d.tornLabel(j)
	return j.Torn && keepsPart && d.receiptFormat(j.Format) == "" && !c.answers() && !d.o.HostStatus
}

// tornLabel reports whether the last job may have ended inside a label in ZPL, EPL or TSPL.
func (d *Device) tornLabel(j device.Job) bool {
	isLabel := func(format string) bool { return format == language.ZPL || language.Of(format).Clear != "" }
	return j.TornBytes > 0 && (isLabel(j.TornFormat) || slices.ContainsFunc(d.formats(), isLabel))
}

// sendZeros completes a torn image, and waits until the zeros are sent. That can take minutes, so it does not count
// as the start of the unit: the job can still be canceled or expire.
func (s *sending) sendZeros(number int) error {
	if !s.atPort && !s.d.socket {
		return nil
	}
	forReceipt, _ := s.endTornReceipt(number)
	forPage, _ := s.endTornPage(number)
	zeros := make([]byte, max(forReceipt, forPage))
	s.progress.resetBegan = time.Now()
	defer func(size int) {
		if size > 0 {
			s.portWatch.padding = timing{int64(size), time.Since(s.progress.resetBegan)}
		}
		s.blocked, s.progress.resetBegan = false, time.Time{}
	}(len(zeros))
	for s.blocked = len(zeros) > 0; s.blocked; s.blocked = len(zeros) > 0 || s.unsent() {
		var n int
		var err error
		if len(zeros) == 0 {
			err = wait.Sleep(s.ctx, writeSlice/2)
		} else if n, err = s.write(zeros); n > 0 {
			zeros = zeros[n:]
			s.progress.advance()
			motion.Prepare(s.ctx)
		}
		if err = cmp.Or(err, s.check()); err != nil || s.stopping() {
			return cmp.Or(err, errStopped)
		}
	}
	return nil
}

// endTornPage is like endTornReceipt for sheets and labels.
func (s *sending) endTornPage(number int) (zeros int64, reset string) {
	j := s.w.Job
	if number != j.Start+1 || !s.d.needsReset(s.connection, j) {
		return 0, ""
	}
	zeros, reset = s.d.portReset(s.connection, j)
	if betweenUnits := j.TornBytes == 0; betweenUnits {
		zeros = 0
	}
	return zeros, reset
}

// portReset returns how many zeros complete any binary data, and the commands that then end the old job. That job may have been
// rendered in any of the printer's languages. If they are not known, it was sent in its own format.
func (d *Device) portReset(c *connection, j device.Job) (zeros int64, reset string) {
	formats, torn := d.formats(), j.TornBytes
	if formats == nil {
		formats = []string{document.Canonical(cmp.Or(j.TornFormat, j.Format))}
	}
	reads := func(format string) bool { return slices.Contains(formats, format) }
	switch {
	case reads(language.PCLXL):
		return dialect.Padding(max(torn, maxWholeUnit)), pjl.UEL
	case c.job.framed, reads(language.PCL) && reads(language.PostScript):
		return maxPCLPayload, pjl.UEL
	case reads(language.PCL): // a driver's document may have switched to another language
		return maxPCLPayload, pclReset + pjl.UEL
	case reads(language.PostScript) && !reads(document.Canonical(j.Format)): // the printer has a second language
		return 0, pjl.UEL
	case reads(language.PostScript):
		return 0, postScriptEOF
	case torn == 0: // a whole label or page of text leaves nothing open
		return 0, ""
	case dialect.Receipts[j.TornFormat] != nil:
		return dialect.Padding(torn), dialect.Receipts[j.TornFormat].CutOff
	case reads(document.Text):
		return min(torn, maxPCLPayload), "\f"
	case reads(language.ZPL):
		zeros, reset = min(torn, maxZPLPayload), zpl.CancelPartial
	}
	for _, format := range formats {
		if line := language.Of(format).Clear; line != "" {
			zeros, reset = dialect.Padding(torn), reset+"\r\n"+line+"\r\n"
		}
	}
	return zeros, reset
}
