package stream

import (
	"bytes"
	"regexp"
	"time"

	"printq/internal/wait"
	"printq/printer/document"
	"printq/printer/internal/risk"
)

// On a serial line, a printer that restarts looks like one whose memory is full: it takes no data and answers no query.
// So printq sends TSPL one label at a time. For each label, it:
//
//  1. sends the label without its print command, and checks the transfer (see label_timing.go);
//  2. sends the print command, and waits until the printer is idle again.
//
// The memory then never fills up with later labels, and the signs of a restart in label_port.go apply to every label.

// A labelStage says what printq is waiting for while it sends one label at a time.
type labelStage int

const (
	sendingLabel     labelStage = iota
	checkingTransfer            // the label was written without its print command
	labelArrived                // the printer has a whole label that is not the last of its unit
)

// A labelFile finds the boundaries between the labels of a unit.
type labelFile struct {
	tracker *document.LabelTracker // follows the unit up to the label that is being sent
	prints  int                    // the print commands before that label

	busySince     time.Time
	printing      timing // of that label or batch; its size is 0 unless awaitLabel is waiting for it
	printedBefore timing // of the previous one
	unsure        bool   // a label has counted as printed although the printer stopped right after it
}

var printCommand = regexp.MustCompile(`(?i)PRINT [\d ,]+[\r\n]$`)

// next consumes the n bytes of data that belong to the current label, and reports whether another label may follow them.
// command is the offset of the label's print command, or -1. A print command inside an image or a program does not count.
func (f *labelFile) next(data []byte) (n, command int, ended bool) {
	command = -1
	for n < len(data) {
		line := data[n:]
		if f.hasPrint() && line[0] != '\r' && line[0] != '\n' {
			f.prints++
			return n, command, true
		}
		if end := bytes.IndexAny(line, "\r\n"); end >= 0 {
			line = line[:end+1]
		}
		if _, _ = f.tracker.Write(line); f.hasPrint() { // Write never fails
			if at := printCommand.FindIndex(line); at != nil {
				command = n + at[0]
			}
		}
		n += len(line)
	}
	return n, command, false
}

// hasPrint reports whether the current label's print command has been consumed.
func (f *labelFile) hasPrint() bool {
	prints, certain := f.tracker.Prints()
	return certain && prints > f.prints
}

// sendsOneByOne reports whether a stateWatcher sends the labels of a file one at a time on this connection.
func (d *Device) sendsOneByOne(c *connection) bool {
	return c.hidesRestarts() && d.o.cancelCommand() != "" && d.window() == 1
}

// newLabelFile returns nil if labels are sent without waiting.
func (s *sending) newLabelFile() *labelFile {
	if !s.d.sendsOneByOne(s.connection) || s.tracker == nil || !s.w.Job.KeepsTorn || s.w.To > s.w.From+1 {
		return nil
	}
	return &labelFile{tracker: document.NewLabelTracker(s.w.Job.Format)}
}

func (basics) writePart(s *sending, number int, data []byte, _ bool) error {
	return s.writeBlocking(number, data)
}

func (p *stateWatcher) writePart(s *sending, number int, data []byte, last bool) error {
	if p.file == nil {
		return s.writeBlocking(number, data)
	}
	for {
		n, command, ended := p.file.next(data)
		if ended && last && p.file.prints == s.prints()-s.printsBefore { // only settings follow the last label
			_, _ = p.file.tracker.Write(data[n:]) // it never fails
			n, ended = len(data), false
		}
		if err := p.writeLabel(s, number, data[:n], command); err != nil {
			return err
		}
		if ended || last {
			p.file.tracker.Close() // updates its totals
		}
		if !ended {
			return nil
		}
		if err := s.interrupt(number, p.awaitLabel); err != nil {
			return err
		}
		data = data[n:]
	}
}

// writeLabel writes data, and checks the transfer before the print command at the given offset, unless that is -1.
func (p *stateWatcher) writeLabel(s *sending, number int, data []byte, command int) error {
	if command >= 0 {
		if err := s.writeBlocking(number, data[:command]); err != nil {
			return err
		}
		if err := s.interrupt(number, p.checkTransfer); err != nil {
			return err
		}
		rest := bytes.TrimLeft(data[command+bytes.IndexAny(data[command:], "\r\n"):], "\r\n")
		if err := p.writePrint(s, number, data[command:len(data)-len(rest)]); err != nil {
			return err
		}
		data = rest
	}
	return s.writeBlocking(number, data)
}

// writePrint writes a print command right behind a second query, and checks that the answer comes at once.
// Otherwise the printer may have restarted since checkTransfer, and then prints a blank label.
func (p *stateWatcher) writePrint(s *sending, number int, command []byte) error {
	x, query := &s.portWatch, append(p.ask(), "\r\n"...) // the line end keeps the trackers in step
	asked := x.pauses.elapsed
	s.inserted += int64(len(query))
	if err := s.writeBlocking(number, append(query, command...)); err != nil {
		return err
	}
	if err := s.interrupt(number, p.awaitAnswer); err != nil {
		return err
	}
	if p.printSent = max(x.pauses.elapsed, 1); x.pauses.elapsed-asked >= restartTime {
		p.lost, p.wiped = true, true
	}
	return nil
}

// interrupt calls ask between two commands of a unit. If a file of labels is no longer wanted afterwards, the file ends there.
func (s *sending) interrupt(number int, ask func(*sending) error) error {
	at, written := s.at, s.written
	s.at = nil // the queries are not part of the unit
	err := ask(s)
	s.inserted += s.written - written
	if err == nil && s.sendsLabelFile() && s.stopping() && wait.Closed(s.w.Discard) {
		return at.stop(s, number, nil)
	}
	s.at = at
	return err
}

// askAnew sends a query, and forgets that earlier answers were idle.
func (p *stateWatcher) askAnew(s *sending) error {
	query := p.ask()
	p.idle = idleness{}
	return s.writeCommands(query)
}

// awaitLabel waits until the printer has printed the label or batch that was just written.
func (p *stateWatcher) awaitLabel(s *sending) error {
	f := p.file
	f.printing.size, _ = p.sentLabels()
	if err := p.askAnew(s); err != nil {
		return err
	}
	err := s.pollUntil(func() bool {
		if x := &s.portWatch; x.stage != labelArrived && !s.unsent() {
			x.stage = labelArrived
			s.progress.advance()
		}
		return p.rested(s) && !p.lost
	})
	if err != nil {
		return err
	}
	if f.unsure {
		s.risk = risk.Unwatched
	}
	if s.risk == risk.None {
		s.part = int(f.tracker.LineLabels)
	}
	f.printedBefore, f.printing, s.portWatch = f.printing, timing{}, portWatch{woke: s.portWatch.woke}
	p.beginLabels()
	return nil
}
