package document

import (
	"io"
	"strings"
)

// A Section is a range of Len bytes of a document, from offset Off.
type Section struct{ Off, Len int64 }

// A Span is one unit of a document: Len bytes from offset Off. A device gets Prefix, the first Head bytes of the
// document, the unit's own bytes, and Tail, in this order.
type Span struct {
	Prefix   string
	Head     int64
	Off, Len int64
	Tail     Section
}

// Size returns the number of bytes that a device gets for the unit.
func (s Span) Size() int64 { return int64(len(s.Prefix)) + s.Head + s.Len + s.Tail.Len }

// Reader returns a reader of what a device gets for the unit.
func (s Span) Reader(document io.ReaderAt) io.Reader {
	section := io.NewSectionReader(document, s.Off, s.Len)
	if s.Size() == s.Len {
		return section
	}
	return io.MultiReader(strings.NewReader(s.Prefix), io.NewSectionReader(document, 0, s.Head), section,
		io.NewSectionReader(document, s.Tail.Off, s.Tail.Len))
}

// splitBlock is how many bytes Split reads at a time, which also bounds the spans that it holds.
const splitBlock = 16 << 10

// A Splitter returns the units of a document one by one.
type Splitter struct {
	document  io.ReaderAt
	size, off int64
	tail      Section // of every unit
	scan      scanner // nil if the whole document is one unit
	ready     []Span
	next      int
	ended     bool
}

// Split cuts the [Payload] of a document into units, the number that [Read] has counted under the given edition. If that is 1 or
// less, the document stays whole. A [Counter] counts under edition 0.
func Split(edition uint32, format string, units int, document io.ReaderAt, size int64) *Splitter {
	s := &Splitter{document: document, size: size}
	switch {
	case units > 1:
		s.scan = newScanner(edition, format)
	case edition > 0 && size > 0 && Canonical(format) == Text:
		s.scan = &singleText{textScanner{trims: true}}
	default:
		s.ready, s.ended = []Span{{Len: size}}, true
	}
	return s
}

// Next returns the next unit, or io.EOF after the last one. Any other error comes from reading the document.
func (s *Splitter) Next() (Span, error) {
	for s.next == len(s.ready) {
		if s.ended {
			return Span{}, io.EOF
		}
		if err := s.fill(); err != nil {
			return Span{}, err
		}
	}
	span := s.ready[s.next]
	s.next++
	return span, nil
}

func (s *Splitter) fill() (err error) {
	s.ready, s.next = s.ready[:0], 0
	add := func(u Span) {
		u.Tail = s.tail
		s.ready = append(s.ready, u)
	}
	if _, ok := s.scan.(*dscScanner); ok && s.off == 0 {
		if s.tail, err = trailerOf(s.document, s.size); err != nil {
			return err
		}
	}
	block := make([]byte, min(splitBlock, s.size-s.off))
	if len(block) == 0 {
		s.ended = true
		if u, ok := s.scan.rest(); ok {
			add(u)
		}
		return nil
	}
	n, err := s.document.ReadAt(block, s.off)
	if n < len(block) {
		if err == nil || err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
		return err
	}
	s.off += int64(n)
	s.scan.write(block, add)
	return nil
}
