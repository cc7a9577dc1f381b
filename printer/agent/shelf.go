package agent

import (
	"errors"
	"os"
	"slices"
	"sync"
	"time"
)

const (
	// minPart is the size in bytes below which resuming saves nothing.
	minPart = 1 << 10
	// maxParts is how many parts a head keeps. Their units have at most maxUnit bytes together.
	maxParts = 64
	// keepTime is how long a part is kept that nobody sends or asks for.
	keepTime = 10 * time.Minute
)

var errTaken = errors.New("the page was called off, or another request sends it")

// A shelf keeps the received bytes of unprinted units, so that their transfer can resume. Nothing prints from it without a new request.
type shelf struct {
	mu    sync.Mutex // guards parts, and their files and sizes; locked after Server.mu
	parts []*part    // the oldest first
}

// A part is the beginning of a unit, or all of it. Whoever removes it from the shelf owns its file.
type part struct {
	shelf  *shelf
	unit   Unit
	file   *os.File
	size   int64
	expiry *time.Timer
}

// mayBe reports whether a part is worth comparing with the unit's bytes.
func (u Unit) mayBe(p *part) bool {
	return p.unit.Job == u.Job && p.unit.Copy == u.Copy && p.unit.Page == u.Page && p.unit.Size == u.Size
}

func (s *shelf) put(u Unit, f *os.File, size int64) *part {
	s.mu.Lock()
	defer s.mu.Unlock()
	count, bytes := 1, u.Size
	s.erase(u.mayBe)
	s.erase(func(p *part) bool { // the oldest are needed first
		count, bytes = count+1, bytes+p.unit.Size
		return count > maxParts || bytes > maxUnit
	})
	p := &part{shelf: s, unit: u, file: f, size: size}
	p.expiry = time.AfterFunc(keepTime, func() {
		if s.remove(p) {
			discard(f)
		}
	})
	s.parts = append(s.parts, p)
	return p
}

// Write appends to a part for as long as it is on the shelf.
func (p *part) Write(b []byte) (int, error) {
	p.shelf.mu.Lock()
	defer p.shelf.mu.Unlock()
	if !slices.Contains(p.shelf.parts, p) {
		return 0, errTaken
	}
	p.expiry.Reset(keepTime)
	n, err := p.file.WriteAt(b, p.size)
	p.size += int64(n)
	return n, err
}

// has returns the size of a unit's part, or 0.
func (s *shelf) has(u Unit) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.IndexFunc(s.parts, u.mayBe); i >= 0 {
		return s.parts[i].size
	}
	return 0
}

// take removes a unit's part, and returns its file or nil.
func (s *shelf) take(u Unit) *os.File { return s.takeIf(u.mayBe) }

// remove reports whether a part was still there.
func (s *shelf) remove(p *part) bool { return s.takeIf(func(q *part) bool { return p == q }) != nil }

func (s *shelf) takeIf(is func(*part) bool) *os.File {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.parts, is)
	if i < 0 {
		return nil
	}
	p := s.parts[i]
	p.expiry.Stop()
	s.parts = slices.Delete(s.parts, i, i+1)
	return p.file
}

// clear erases the parts of an attempt and of those before it.
func (s *shelf) clear(attempt uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.erase(func(p *part) bool { return p.unit.Attempt <= attempt })
}

// erase erases some parts. The caller holds mu.
func (s *shelf) erase(is func(*part) bool) {
	s.parts = slices.DeleteFunc(s.parts, func(p *part) bool {
		if !is(p) {
			return false
		}
		p.expiry.Stop()
		discard(p.file)
		return true
	})
}
