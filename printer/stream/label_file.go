package stream

import (
	"bytes"

	"printq/internal/wait"
	"printq/printer/document"
)

// On a serial line, a printer that restarts looks like one whose memory is full: it takes no data and answers no query.
// So printq sends a TSPL file one label at a time, as it does with the pages of a job. The memory then never fills up with
// later labels, and the signs of a restart in label_port.go apply to every label.

// A labelFile finds the boundaries between the labels of a unit.
type labelFile struct {
	tracker *document.LabelTracker // follows the unit up to the label that is being sent
	prints  int                    // the print commands whose labels have printed
}

// next consumes data up to the start of the next label. It reports whether a label ends there.
// A print command inside an image or a program does not end a label.
func (f *labelFile) next(data []byte) (n int, found bool) {
	const lineEnds = "\r\n"
	for n < len(data) {
		rest := data[n:]
		if prints, certain := f.tracker.Prints(); certain && prints > f.prints && rest[0] != '\r' && rest[0] != '\n' {
			f.prints = prints
			return n, true
		}
		if end := bytes.IndexAny(rest, lineEnds); end >= 0 {
			rest = rest[:end+1]
		}
		_, _ = f.tracker.Write(rest) // it never fails
		n += len(rest)
	}
	return n, false
}

// newLabelFile returns nil if the labels of a unit are sent without waiting.
func (s *sending) newLabelFile() *labelFile {
	j := &s.w.Job
	if !s.hidesRestarts() || !s.dropsLabels() || s.tracker == nil || j.Units != 1 || !j.KeepsTorn || s.d.window() != 1 {
		return nil
	}
	return &labelFile{tracker: document.NewLabelTracker(j.Format)}
}

func (basics) writePart(s *sending, number int, data []byte, _ bool) error {
	return s.writeBlocking(number, data)
}

func (p *stateWatcher) writePart(s *sending, number int, data []byte, last bool) error {
	if p.file == nil {
		return s.writeBlocking(number, data)
	}
	for {
		n, found := p.file.next(data)
		if !found || last && p.file.prints == s.prints()-s.printsBefore { // only settings follow the last label
			_, _ = p.file.tracker.Write(data[n:]) // it never fails
			if last {
				p.file.tracker.Close()
			}
			return s.writeBlocking(number, data)
		}
		if err := s.writeBlocking(number, data[:n]); err != nil {
			return err
		}
		if err := p.awaitLabel(s); err != nil {
			return err
		}
		if s.stopping() && wait.Closed(s.w.Discard) {
			at := s.at
			s.at = nil
			return at.stop(s, number, nil)
		}
		data = data[n:]
	}
}

// awaitLabel waits until the printer has printed the label or batch that was just written.
func (p *stateWatcher) awaitLabel(s *sending) error {
	at, written := s.at, s.written
	s.at = nil // the queries are not part of the unit
	defer func() { s.at, s.inserted = at, s.inserted+s.written-written }()
	p.file.tracker.Close() // updates its totals
	query := p.ask()
	p.idle = idleness{}
	if err := s.writeCommands(query); err != nil {
		return err
	}
	err := s.pollUntil(func() bool {
		if x := &s.portWatch; !x.labelArrived && !s.unsent() {
			x.labelArrived = true
			s.progress.advance()
		}
		return p.rested(s) && !p.lost
	})
	if err == nil {
		s.portWatch = portWatch{woke: s.portWatch.woke}
		p.beginLabels()
	}
	return err
}
