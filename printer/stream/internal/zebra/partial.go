package zebra

import (
	"time"

	"printq/printer/codec/zpl"
	"printq/printer/device"
	"printq/printer/stream/internal/send"
)

// A partialFormat is the beginning of a label whose connection broke. The next label would merge with it.
type partialFormat struct {
	since     time.Time // when the format was first reported, or when it was discarded; zero: there is none
	discarded bool
}

// clear processes the printer's latest answer, and discards an unfinished format that has stayed for partialTime. It returns an error
// if the format is still there after another partialTime.
func (p *partialFormat) clear(status zpl.Status, printer string, write func([]byte) error) error {
	switch {
	case !status.Partial:
		*p = partialFormat{}
	case p.since.IsZero():
		p.since = time.Now()
	case time.Since(p.since) < partialTime:
	case !p.discarded:
		*p = partialFormat{since: time.Now(), discarded: true}
		return write([]byte(zpl.CancelPartial))
	default:
		return &device.Trouble{Reason: "other", Detail: printer + " has an unfinished label that ~JX does not discard: turn the printer off and on"}
	}
	return nil
}

// checkPartial discards the format and returns an error if a document has left the printer inside a format, although the label tracker
// saw no open format.
func (l *labelPrinter) checkPartial(s *send.Window) error {
	status := l.status
	status.Partial = status.Partial && !hasLabels(status) && !status.Stopped()
	if l.unanswered() {
		return nil
	}
	if err := l.partial.clear(status, l.d.Name, s.WriteCommands); err != nil || !l.partial.discarded {
		return err
	}
	return device.Lost("the document ends inside a label format, which did not print")
}
