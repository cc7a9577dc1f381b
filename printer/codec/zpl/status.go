// Package zpl reads the state of label printers that know Zebra's ZPL II: the answer to the command ~HS ("ZPL II
// Programming Guide", Host Status Return). A printer without labels or ribbon, or whose head is open or too hot, may
// ignore ~HS. The answer to ~HQES (Host Query) then says why.
//
// The answer to ~HS is three lines, each between STX and ETX. It does not say which ~HS it belongs to, so the
// caller has to count. The [Reader] skips what it does not understand, and keeps at most [maxLine] bytes.
package zpl

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
)

// HostStatus is the command that asks for a Status. It must not be sent inside a label format.
const HostStatus = "~HS\r\n"

// ErrorStatus is the command that asks for a Status with ErrorsOnly. Older printers ignore it.
const ErrorStatus = "~HQES\r\n"

// Identify asks for the model, the firmware and the resolution. It is answered only in ZPL mode.
const Identify = "~HI\r\n"

// identity matches that answer up to its dots per millimeter. The letter tells it from an answer to ~HS.
var identity = regexp.MustCompile(`^[^,]*, *[A-Za-z][^,]*, *(\d+)`)

// Resolution returns the dpi in an answer to Identify, and 0 for any other line.
func Resolution(line string) int {
	if m := identity.FindStringSubmatch(line); m != nil {
		return map[string]int{"6": 152, "8": 203, "12": 300, "24": 600}[m[1]]
	}
	return 0
}

// CancelPartial is the command that discards a format which has begun and is not complete. Complete ones still print.
const CancelPartial = "~JX\r\n"

// maxLine is the most bytes between STX and ETX, with repeated spaces counted once. Answers have up to about 90.
const maxLine = 128

// A Status is the state of a label printer.
type Status struct {
	NoLabels, Paused, HeadOpen, NoRibbon, TooCold, TooHot bool
	// Partial says that a format has begun and is not complete; Full that the receive buffer is full.
	Partial, Full bool
	// Waiting says that a label must be taken away before the next is printed (peel-off mode).
	Waiting bool
	// PeelOff says that the printer is in peel-off mode, with or without a liner.
	PeelOff bool
	// Formats is the number of formats in the receive buffer; Labels that of labels left in the batch that prints.
	Formats, Labels int
	// ErrorsOnly marks an answer to ~HQES, which is never idle. It tells NoLabels, NoRibbon, HeadOpen and TooHot, and
	// without any of those one of Jammed, Paused and Fault.
	ErrorsOnly bool
	// Jammed says that a label is stuck. Fault is any other error, such as one of the cutter. With some of these, such as a
	// dead dot in the print head, the printer may still print.
	Jammed, Fault bool
	// DPI is the resolution, if an answer to Identify has come before this one.
	DPI int
}

// Idle reports whether the printer has nothing left to print.
func (s Status) Idle() bool {
	return !s.ErrorsOnly && !s.Stopped() && !s.Partial && s.Formats == 0 && s.Labels == 0
}

// Stopped reports whether nothing is printed until a person intervenes.
func (s Status) Stopped() bool { return s.Reason() != "" && s.Reason() != coldWarning }

// coldWarning is the reason for TooCold. The printer goes on, and printing warms its head.
const coldWarning = "other-warning"

// Reason returns the state as a printer-state-reasons keyword (RFC 8011 §5.4.12, PWG 5100.9), or the empty string.
func (s Status) Reason() string {
	switch {
	case s.HeadOpen:
		return "cover-open"
	case s.NoLabels:
		return "media-empty"
	case s.NoRibbon:
		return "marker-supply-empty"
	case s.Jammed:
		return "media-jam"
	case s.TooHot || s.Fault:
		return "other"
	case s.Waiting:
		return "output-area-full"
	case s.Paused: // late, because each of the above also pauses the printer
		return "paused"
	case s.TooCold:
		return coldWarning
	}
	return ""
}

// String describes the state in a few words.
func (s Status) String() string {
	switch {
	case s.HeadOpen:
		return "print head is open"
	case s.NoLabels:
		return "no labels"
	case s.NoRibbon:
		return "no ribbon"
	case s.Reason() == coldWarning:
		return "print head is too cold"
	case s.TooHot:
		return "print head is too hot"
	case s.Jammed:
		return "a label is jammed"
	case s.Fault:
		return "an error, such as a fault of the cutter or the print head: look at its display or lights"
	case s.Waiting:
		return "take away the printed label"
	case s.Paused:
		return "paused"
	}
	return fmt.Sprintf("%d formats and %d labels left to print", s.Formats, s.Labels)
}

// A Reader reads answers to ~HS and ~HQES.
type Reader struct {
	from *bufio.Reader
	// Answered is set once an answer to Identify or ErrorStatus has been read. Only a ZPL printer sends these answers.
	Answered atomic.Bool
}

// NewReader returns a Reader of what a printer sends.
func NewReader(from io.Reader) *Reader { return &Reader{from: bufio.NewReaderSize(from, maxLine)} }

const (
	stx, etx = 2, 3
	// The number of fields of the first and the second line, which tells them apart. The third is not used.
	fields1, fields2 = 12, 11
	// printMode is the field of the second line that may be a letter, such as K for kiosk.
	printMode = 5
	// Two of its values.
	peelOff, linerlessPeel = 1, 6
)

// Next returns the next status. Its error is that of the underlying reader.
func (r *Reader) Next() (Status, error) {
	dpi := 0
	for previous := []int(nil); ; {
		text, err := r.line()
		if err != nil {
			return Status{}, err
		}
		if s, ok := errorStatus(text); ok {
			r.Answered.Store(true)
			return s, nil
		}
		line := numbers(text)
		if len(previous) == fields1 && len(line) == fields2 {
			s := newStatus(previous, line)
			s.DPI = dpi
			return s, nil
		}
		if line == nil && identity.MatchString(text) {
			dpi = cmp.Or(Resolution(text), dpi)
			r.Answered.Store(true)
		}
		previous = line
	}
}

// line returns the next text between STX and ETX.
func (r *Reader) line() (string, error) {
	var text []byte
	for inside := false; ; {
		b, err := r.from.ReadByte()
		switch {
		case err != nil:
			return "", err
		case b == stx:
			inside, text = true, text[:0]
		case inside && b == etx:
			return string(text), nil
		case inside && b == ' ' && len(text) > 0 && text[len(text)-1] == ' ':
		case inside && len(text) < maxLine:
			text = append(text, b)
		default:
			inside = false
		}
	}
}

// numbers returns the fields of a line, or none if it is not valid.
func numbers(text string) (parsed []int) {
	fields := strings.Split(text, ",")
	for i, field := range fields {
		n, err := strconv.Atoi(strings.TrimSpace(field))
		if (err != nil || n < 0) && (len(fields) != fields2 || i != printMode) {
			return nil
		}
		parsed = append(parsed, n)
	}
	return parsed
}

// newStatus decodes the first two lines. In the guide their fields have the letters a to l and m to w.
func newStatus(one, two []int) Status {
	return Status{
		NoLabels: one[1] == 1, Paused: one[2] == 1, Formats: one[4], Full: one[5] == 1, Partial: one[7] == 1,
		TooCold: one[10] == 1, TooHot: one[11] == 1,
		HeadOpen: two[2] == 1, NoRibbon: two[3] == 1, Waiting: two[7] == 1, Labels: two[8],
		PeelOff: two[printMode] == peelOff || two[printMode] == linerlessPeel,
	}
}

// Bits of the last field of errors. LPrint's lprint-zpl.c names more of them.
const (
	mediaOut    = 0x1
	ribbonOut   = 0x2
	headOpen    = 0x4
	headTooHot  = 0x10
	paperJam    = 0x1000
	errorPaused = 0x10000
)

// errorStatus decodes an answer to ~HQES, which has a line such as "ERRORS: 1 00000000 00000005". The first field says whether
// there is any error.
func errorStatus(text string) (Status, bool) {
	_, line, _ := strings.Cut(text, "ERRORS:")
	fields := strings.Fields(line)
	if len(fields) < 3 {
		return Status{}, false
	}
	bits, err := strconv.ParseUint(fields[2], 16, 32)
	s := Status{ErrorsOnly: true, NoLabels: bits&mediaOut != 0, NoRibbon: bits&ribbonOut != 0, HeadOpen: bits&headOpen != 0, TooHot: bits&headTooHot != 0}
	switch {
	case s.Stopped():
	case bits&paperJam != 0:
		s.Jammed = true
	case bits == errorPaused:
		s.Paused = true
	default:
		s.Fault = fields[0] != "0" || bits != 0
	}
	return s, err == nil
}
