// Package tspl asks a label printer that speaks TSPL for its state (TSC, TSPL/TSPL2 Programming Manual, <ESC>!S).
package tspl

import (
	"bufio"
	"io"
)

// AskStatus is answered on arrival, even while the printer has stopped. Firmware before 6.29 does not know it.
const AskStatus = "\x1b!S"

// CancelAll makes the printer drop what it has not printed. Old firmware does not know it.
const CancelAll = "\x1b!."

// A Status is the state of a label printer.
type Status struct {
	HeadOpen, NoPaper, NoRibbon, Jammed bool
	Fault                               bool // any error, including the above
	Paused                              bool
	Waiting                             bool // for somebody to take a label or to press the key
	Busy                                bool
	PaperLow, RibbonLow                 bool
}

func parse(message, warning, fault, media byte) Status {
	return Status{
		HeadOpen: media&0x20 != 0, NoPaper: media&0x01 != 0, NoRibbon: media&0x04 != 0, Jammed: media&0x0a != 0 || fault&0x08 != 0,
		Fault:  message == 'E' || (fault|media)&0x3f != 0,
		Paused: message == '`', Waiting: message == 'K' || message == 'L',
		Busy:     message == 'B' || message == 'C' || message == 'F' || message == 'P' || message == 'W',
		PaperLow: warning&0x01 != 0, RibbonLow: warning&0x02 != 0,
	}
}

// Stopped reports whether the printer does not print until somebody attends to it.
func (s Status) Stopped() bool { return s.Fault || s.Paused || s.Waiting }

// Reason returns the printer-state-reasons keyword (RFC 8011 §5.4.12), or "" if all is well.
func (s Status) Reason() string {
	reason, _ := s.describe()
	return reason
}

// String describes the state in a few words.
func (s Status) String() string {
	_, words := s.describe()
	return words
}

func (s Status) describe() (reason, words string) {
	switch {
	case s.HeadOpen:
		return "cover-open", "print head is open"
	case s.NoPaper:
		return "media-empty", "out of labels"
	case s.NoRibbon:
		return "marker-supply-empty", "out of ribbon"
	case s.Jammed:
		return "media-jam", "labels, ribbon or cutter are jammed"
	case s.Fault:
		return "other", "an error, such as a hot print head or too little memory"
	case s.Waiting:
		return "output-area-full", "waiting for a label to be taken, or for its key"
	case s.Paused:
		return "paused", "paused"
	case s.PaperLow:
		return "media-low-warning", "labels are near their end"
	case s.RibbonLow:
		return "marker-supply-low-warning", "ribbon is near its end"
	}
	return "", "ready"
}

// A Reader reads the answers to AskStatus, and skips everything else.
type Reader struct{ r *bufio.Reader }

// NewReader returns a Reader that reads ahead in r.
func NewReader(r io.Reader) *Reader { return &Reader{bufio.NewReader(r)} }

// Next returns the next status: STX, four bytes from 0x40 to 0x7F, and ETX. Its only errors are those of reading.
func (r *Reader) Next() (Status, error) {
	const stx, etx, xon, xoff, size = 0x02, 0x03, 0x11, 0x13, 5
	var frame []byte // from STX on
	for {
		b, err := r.r.ReadByte()
		switch {
		case err != nil:
			return Status{}, err
		case b == xon, b == xoff:
		case b == stx:
			frame = append(frame[:0], b)
		case b == etx && len(frame) == size:
			return parse(frame[1], frame[2], frame[3], frame[4]), nil
		case b&0xc0 == 0x40 && len(frame) > 0 && len(frame) < size:
			frame = append(frame, b)
		default:
			frame = frame[:0]
		}
	}
}
