package stream

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"printq/internal/device/ql"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/setting"
)

const (
	// maxWholeUnit is the size up to which a unit is kept in memory and written in one piece. See tcp_window.go for the
	// reason.
	maxWholeUnit = 256 << 10
	// maxFraming is more than the size of the PJL around a unit.
	maxFraming = 1 << 10
	// chunkSize is how much of a larger unit is read at once.
	chunkSize = 64 << 10
	// lastChunkSize is the size of the last chunk, into which a monitor may insert a query.
	lastChunkSize = 4 << 10
)

// sendUnit writes a unit. It returns nil when the system has all of it.
func (s *sending) sendUnit(number int, piece device.Piece) error {
	s.ending, s.at, s.paced = s.newEnding(), s.newPosition(), ql.Scanner{}
	s.exposure.beganAfterEOF, s.printsBefore, s.severalPrints = s.readError() != nil, s.prints(), false
	if err := s.sendZeros(number); err != nil {
		return err
	}
	send := s.sendWhole
	if piece.Size > maxWholeUnit {
		send = s.sendChunks
	}
	if err := send(number, piece); err != nil {
		return err
	}
	s.begun = max(s.begun, number) // also for an empty unit
	if err := s.awaitRawLabels(); err != nil {
		return err
	}
	s.ends = append(s.ends, s.written)
	if err := s.monitor.afterUnit(s, number); err != nil {
		return err
	}
	return cmp.Or(s.limitBacklog(), s.check())
}

// sendWhole writes a unit in one piece. If the unit cannot be read, or is no longer wanted, nothing of it is sent.
func (s *sending) sendWhole(number int, piece device.Piece) error {
	body, err := io.ReadAll(io.LimitReader(piece.Body, maxWholeUnit+1))
	if err != nil {
		return documentError{err}
	}
	if size := int64(len(body)); size != piece.Size {
		return wrongSize(number, size, piece.Size)
	}
	if err := s.d.checkText(s.w.Job.Format, body); err != nil && !setting.Raw(s.w.Job.Options) {
		return documentError{err}
	}
	if err := s.admitRawLabels(number, body); err != nil {
		return err
	}
	if err := s.follow(number, body, 0); err != nil {
		return err
	}
	if err := s.awaitWindow(len(body) + maxFraming); err != nil {
		return err
	}
	if err := s.awaitThaw(); err != nil {
		return err
	}
	s.progress.blanks.add(s.w.Job, number, body)
	header, used := s.header(number, body)
	return s.writeLast(number, header, body[used:])
}

// writeLast writes the last part of a unit, which may be all of it, together with the trailer.
func (s *sending) writeLast(number int, header, body []byte) error {
	data := s.monitor.withQuery(number, slices.Concat(header, s.track(body), s.trailer(number)), true)
	s.partial = true
	end := s.written - s.inserted + int64(len(data))
	err := s.writeData(number, data, true)
	s.partial = s.written-s.inserted < end // an error may come after the last byte
	if err != nil && s.begun == s.w.From {
		s.job.end = nil // the printer has not entered the language, and would print this as text
	}
	return err
}

// sendChunks writes a large unit as it is read.
func (s *sending) sendChunks(number int, piece device.Piece) error {
	if s.w.Job.Units == 1 {
		s.limitBuffer()
	}
	body := bufio.NewReaderSize(piece.Body, chunkSize)
	head, _ := body.Peek(chunkSize) // Read returns the error again
	if err := s.admitRawLabels(number, head); err != nil {
		return err
	}
	if err := s.awaitThaw(); err != nil {
		return err
	}
	header, used := s.header(number, head)
	if err := s.follow(number, head[:used], piece.Size); err != nil {
		return err
	}
	_, _ = body.Discard(used) // they are in the buffer
	if err := s.writeCommands(s.monitor.withQuery(number, header, false)); err != nil {
		return err
	}
	s.progress.blanks.add(s.w.Job, number, nil)
	size, buffer := int64(used), make([]byte, chunkSize)
	s.partial = true
	_, paged := s.at.(inPages)
	s.morePages = paged && s.atPort
	wanted := size // how much was written before a stop
	front := io.LimitReader(body, piece.Size-size-lastChunkSize)
	for {
		n, err := front.Read(buffer)
		if n > 0 {
			size += int64(n)
			if err := s.follow(number, buffer[:n], piece.Size-size); err != nil {
				return err
			}
			chunk := s.track(buffer[:n])
			s.severalPrints = s.prints() > s.printsBefore // more data follows
			if err := s.writeData(number, s.monitor.withQuery(number, chunk, false), false); err != nil {
				return err
			}
			if !s.stopping() {
				wanted = size
			} else if s.w.Job.Units == 1 && !s.finishesForHold() && !s.expectsBoundary(size-wanted) {
				return s.monitor.stopInside(s)
			}
		}
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return documentError{fmt.Errorf("read unit %d: %w", number, err)}
		}
	}
	s.morePages = false
	return s.sendLastChunk(number, body, size, piece.Size)
}

// sendLastChunk writes the rest of a large unit, of which sent bytes were written.
func (s *sending) sendLastChunk(number int, body io.Reader, sent, size int64) error {
	chunk, err := io.ReadAll(io.LimitReader(body, chunkSize))
	if err != nil {
		return documentError{fmt.Errorf("read unit %d: %w", number, err)}
	}
	if got := sent + int64(len(chunk)); got != size {
		return wrongSize(number, got, size)
	}
	if err := s.follow(number, chunk, 0); err != nil {
		return err
	}
	return s.writeLast(number, nil, chunk)
}

func wrongSize(number int, got, want int64) error {
	return documentError{fmt.Errorf("read unit %d: got %d bytes, want %d: %w", number, got, want, io.ErrUnexpectedEOF)}
}

// header returns the PJL and the settings before a unit, whose data begins with head. They include the first used bytes of it.
func (s *sending) header(number int, head []byte) (header []byte, used int) {
	before, _ := s.settings(number)
	if len(before) > 0 {
		used, s.job.settingsSent = settingsAt(s.w.Job, head), true
	} else {
		before, used = s.monitor.beforeUnit(head)
	}
	rawLines := s.d.o.RawLines || setting.Raw(s.w.Job.Options)
	_, reset := s.endTornPage(number)
	lead := slices.Concat([]byte(reset), s.monitor.preamble(), s.resetQL(number), s.cutTorn(number))
	return slices.Concat(lead, s.job.begin(s.w, number, head, rawLines, s.answers()), head[:used], s.track(before), s.beginLabel()), used
}

// trailer returns the commands after a unit. After the last of a window they make the printer eject the page without waiting
// for more data.
func (s *sending) trailer(number int) []byte {
	_, after := s.settings(number)
	after = slices.Concat(s.fill(), s.endLabel(number), s.track(after), s.monitor.postamble())
	if !s.endsWindow(number) {
		return after
	}
	return append(after, s.job.eject(number == s.w.Job.Total() || jobPerUnit(s.w.Job))...)
}

func (s *sending) writeData(number int, p []byte, last bool) error {
	s.severalPrints = s.severalPrints || s.prints()-s.printsBefore > 1
	s.guardDelivery()
	return s.monitor.writePart(s, number, p, last)
}

func (s *sending) writeCommands(p []byte) error { return s.writeBlocking(0, p) }

// writeBlocking writes all of p, however long the printer takes. number is the unit that p belongs to, or 0 for commands.
func (s *sending) writeBlocking(number int, p []byte) error {
	defer func() { s.blocked = false }()
	for len(p) > 0 {
		if number > 0 {
			if err := s.awaitGate(); err != nil {
				return err
			}
			if s.begun == number && s.endsEarly() {
				return s.writeToBoundary(number, p)
			}
			if s.blocked && s.begun == s.w.From && s.abandoned() { // the printer has not taken a byte of the window
				return errStopped
			}
		}
		n, err := s.writePaced(number, p)
		if n > 0 {
			if number > 0 {
				s.begun = number
				s.progress.advance()
				s.findFirstLabel(p[:n])
			}
			if s.at != nil {
				s.at.advance(p[:n])
			}
			p = p[n:]
		}
		s.blocked = len(p) > 0
		if err != nil {
			return err
		}
		if err := s.check(); err != nil {
			return err
		}
	}
	return nil
}

// single reports whether each unit needs a connection of its own: nothing tells the printer where the unit ends.
func (j *pjlJob) single(job device.Job) bool {
	return !j.framed && job.Frame == nil && job.Total() > 1 && document.Canonical(job.Format) == document.PDF
}

// continued returns the Next of a window for a printer that is not told where a unit ends. To such a printer, all the
// data of a connection is one document, so the units after the first must continue it.
func (j *pjlJob) continued(w *device.Window) func(context.Context) (device.Piece, error) {
	next, number := w.Next, w.From
	if j.framed || w.Job.PagesPerUnit() != 1 && w.Job.Frame == nil {
		return next
	}
	return func(ctx context.Context) (device.Piece, error) {
		piece, err := next(ctx)
		if err != nil {
			return piece, err
		}
		first := !j.dataSent
		j.dataSent = true
		left := w.Job.Total() - number
		number++
		if frame := w.Job.Frame; frame != nil {
			return piece.Within(frame, first, left == 1), nil
		}
		piece.Size, piece.Body, err = document.Continued(w.Job.Format, first, left, piece.Size, piece.Body)
		return piece, err
	}
}
