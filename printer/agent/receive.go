package agent

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"printq/printer/device"
)

// resumeHeader has the number of bytes that a unit's request leaves out, and their SHA-256 in hex. If the number is 0 and the head has a part
// of the unit, it answers with Problem.Has.
const resumeHeader = "Printq-Resume"

// errOfferAgain makes the driver repeat a request at once.
var errOfferAgain = device.Underway{Err: &device.Trouble{Reason: "connecting-to-device", Detail: "the page has to be sent again"}}

// A hasError is the number of bytes that the head has of a unit.
type hasError int64

func (n hasError) Error() string { return fmt.Sprintf("%d bytes of the page have arrived", int64(n)) }
func (hasError) Unwrap() error   { return errOfferAgain }

// sumOf returns the SHA-256 of the next n bytes. The watchdog measures progress in reads, so the buffer is small: skipping bytes must
// count for at least as much as sending them.
func sumOf(r io.Reader, n int64) (string, error) {
	h := sha256.New()
	got, err := io.CopyBuffer(h, io.LimitReader(r, n), make([]byte, 2<<10))
	if err == nil && got < n {
		err = io.ErrUnexpectedEOF
	}
	return hex.EncodeToString(h.Sum(nil)), err
}

// receive stores a unit's bytes in a file and prints it.
func (s *Server) receive(r *http.Request) error {
	var u Unit
	if err := read(strings.NewReader(r.Header.Get("Printq-Unit")), &u); err != nil {
		return err
	}
	if u.Size < 0 || u.Size > maxUnit || u.PerCopy < 1 || u.Copy < 1 || u.Page < 1 || u.Page > u.PerCopy {
		return fmt.Errorf("bad unit: %d bytes, copy %d, page %d of %d", u.Size, u.Copy, u.Page, u.PerCopy)
	}
	if err := u.checkRun(); err != nil {
		return err
	}
	s.hear(u)
	switch t, done, err := s.decided(u, s.uriOf(r)); { // without reading its bytes
	case t != nil:
		return s.await(r.Context(), t, u)
	case done, err != nil:
		return err
	}
	deadline := readingIn(r.Header, deadlineHeader)
	if s.stopwatch.until(deadline) <= 0 {
		return device.ErrExpired
	}
	s.notePulse(u, r.Header)
	r = r.WithContext(r.Context()) // a copy: net/http looks at the body of its own
	r.Body = heardBody{r.Body, func() { s.hear(u) }}
	f, err := s.spool(r, u)
	if err != nil {
		return err
	}
	return s.print(r.Context(), u, deadline, f)
}

// decided returns the task that prints a unit already, or reports whether it is out, or returns why it is refused.
func (s *Server) decided(u Unit, uri string) (t *task, done bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.task.takes(u) || s.task.precedes(u) {
		return nil, false, nil
	} else if s.task.concerns(u) {
		return s.task, false, nil
	}
	f := s.store.record.fence()
	if err := s.checkClaim(&f, u.Token, u.Epoch); err != nil {
		return nil, false, err
	}
	if uri != s.uri {
		return nil, false, fmt.Errorf("%w: the printer was opened with other options", device.ErrRefused)
	}
	if t := s.last; t != nil && t.unit == u && t.saidToWork && t.dropped == nil || s.followsDropped(u) { // it has ended between two requests
		return t, false, nil
	}
	verdict, err := f.Print(u.page())
	return nil, verdict == device.Repeats, err
}

// spool stores a unit's bytes in a file. The caller passes that to discard or setAside.
func (s *Server) spool(r *http.Request, u Unit) (*os.File, error) {
	f, from, err := s.beginning(r, u)
	if err != nil {
		return nil, err
	}
	p := s.shelf.put(u, f, from) // already, since a request on a silent line outlasts the next one
	n, err := io.Copy(io.MultiWriter(p, useNoter{s}), io.LimitReader(r.Body, u.Size-from+1))
	if !s.shelf.remove(p) {
		return nil, &device.Trouble{Reason: "connecting-to-device", Detail: errTaken.Error()}
	}
	switch {
	case errors.As(err, new(*fs.PathError)):
		discard(f)
		return nil, &device.Trouble{Reason: "spool-area-full", Detail: err.Error()}
	case err != nil:
		s.mu.Lock()
		defer s.mu.Unlock()
		s.setAside(u, f)
	case from+n != u.Size:
		discard(f)
		err = fmt.Errorf("unit is %d bytes, not %d", from+n, u.Size)
	default:
		return f, nil
	}
	return nil, &device.Trouble{Reason: "connecting-to-device", Detail: err.Error()}
}

// beginning returns a file with exactly the bytes that a request leaves out. Another leader may render the same unit differently.
func (s *Server) beginning(r *http.Request, u Unit) (f *os.File, from int64, err error) {
	var sum string
	fields, _ := fmt.Sscan(r.Header.Get(resumeHeader), &from, &sum)
	if has := s.shelf.has(u); fields > 0 && from == 0 && has >= minPart {
		return nil, 0, hasError(has)
	}
	f = s.shelf.take(u)
	s.shelf.clear(max(u.Attempt, 1) - 1)
	if from > 0 && f != nil {
		if own, err := sumOf(io.NewSectionReader(f, 0, from), from); err == nil && own == sum && f.Truncate(from) == nil {
			return f, from, nil
		}
	}
	discard(f)
	if from != 0 {
		return nil, 0, errOfferAgain
	}
	path := filepath.Join(s.options.Dir, "unit-"+rand.Text())
	if f, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL|eraseOnClose, 0o600); err != nil {
		return nil, 0, &device.Trouble{Reason: "spool-area-full", Detail: err.Error()}
	}
	return f, 0, nil
}

// setAside takes the file of a unit that has not printed, and that the driver may offer again. The caller holds mu.
func (s *Server) setAside(u Unit, f *os.File) {
	m := s.store.record.Mark
	due := u.Attempt > m.Attempt || u.Attempt == m.Attempt && !m.Closed && cmp.Or(u.Copy-m.Copy, u.Page-m.Page) > 0
	if info, err := f.Stat(); err == nil && info.Size() >= minPart && due && s.ctx.Err() == nil {
		s.shelf.put(u, f, info.Size())
	} else {
		discard(f)
	}
}

func discard(f *os.File) {
	if f != nil {
		_ = f.Close()
		_ = os.Remove(f.Name())
	}
}
