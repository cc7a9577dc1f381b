package setting

import (
	"bytes"

	"printq/internal/texts"
	"printq/printer/codec/zpl"
)

// A State says whether a printer is still working on earlier labels. It answers Query.Text only after those.
type State int

const (
	Unknown State = iota // the printer has not answered, or its answer is incomplete
	Idle
	Busy      // the printer is printing, or has stopped
	MaybeBusy // the printer has not stopped, but does not say whether it is printing
)

func zplState(said []byte) State {
	for answers := zpl.NewReader(bytes.NewReader(said)); ; {
		switch s, err := answers.Next(); {
		case err != nil:
			return Unknown
		case s.ErrorsOnly && !s.Stopped(): // the answer to ~HS may follow
		case s.Idle():
			return Idle
		default:
			return Busy
		}
	}
}

var (
	// eplCodes matches any answer to ^ee, which is a line of two-digit codes. A printer can report no error both while idle and while printing.
	eplCodes = texts.LazyRegexp(`(?m)^\d\d[,\r\n]`)
	// eplStop matches the codes for no paper or ribbon (07), an open print head (11) and a pause (12).
	eplStop = texts.LazyRegexp(`(?m)^(?:\d\d,)*(?:07|11|12)[,\r\n]`)
	// eplText matches letters, which occur only in the answer to UQ.
	eplText = texts.LazyRegexp(`[A-Za-z]{2}`)
)

func eplState(said []byte) State {
	switch {
	case eplStop().Match(said):
		return Busy
	case eplText().Match(said): // the printer has begun to answer UQ
		return Idle
	case eplCodes().Match(said):
		return MaybeBusy
	}
	return Unknown
}

// tsplState reads the byte that answers <ESC>!?. Its six low bits mean that the printer has stopped or is printing.
func tsplState(said []byte) State {
	switch {
	case len(said) != 1:
		return Unknown
	case said[0]&0x3f != 0:
		return Busy
	}
	return Idle
}
