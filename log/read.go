package log

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"sort"

	"go.etcd.io/raft/v3/raftpb"
)

// place is the location of an entry's record, according to the file's index.
type place struct {
	index, term uint64
	from, to    int64 // file offsets that enclose the record; it may end before to
}

// inSegments looks an entry up in the segments, not the carries. The caller holds mu.
func (l *Log) inSegments(index uint64) (place, *segment, bool) {
	n := sort.Search(len(l.segments), func(i int) bool { return l.segments[i].start > index })
	if n == 0 {
		return place{}, nil, false
	}
	s := l.segments[n-1]
	at, ok := s.lookup(index)
	return at, s, ok
}

func (s *segment) lookup(index uint64) (place, bool) {
	n, term, ok := s.table.find(index)
	if !ok {
		return place{}, false
	}
	from, to := s.table.extent(n, s.end)
	return place{index, term, from, to}, true
}

// locate finds the file that holds an entry, which may be a carry or a segment. It searches the newest carry first, because a carry
// supersedes the files that it was copied from. The caller holds mu.
func (l *Log) locate(index uint64) (place, *segment, bool) {
	if index <= l.base.Index {
		for i := len(l.carries) - 1; i >= 0; i-- {
			if at, ok := l.carries[i].lookup(index); ok {
				return at, l.carries[i], true
			}
		}
	}
	return l.inSegments(index)
}

// readable is like locate, but finds only entries that callers may read: those that are above the base or retained. It locks mu
// itself.
func (l *Log) readable(index uint64) (place, *segment, error) {
	return l.readablePart(index, 0, 0)
}

// readablePart is like readable. For an entry at or below the base, it also requires that the byte range [from, to) is retained,
// unless that range is empty.
func (l *Log) readablePart(index uint64, from, to int64) (place, *segment, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if errors.Is(l.failed, ErrClosed) {
		return place{}, nil, ErrClosed
	}
	at, s, ok := l.locate(index)
	if ok && index <= l.base.Index {
		r, retained := s.refs[index]
		ok = retained && (from == to || r.covers(from, to))
	}
	if !ok {
		return place{}, nil, fmt.Errorf("entry %d: %w", index, ErrNotFound)
	}
	return at, s, nil
}

// ReadEntry returns an entry that is above the base or retained. When it reads from disk, it verifies the entry's CRC, and returns a
// *DamageError on a mismatch. If only parts of the entry are retained, the rest may have been erased.
func (l *Log) ReadEntry(index uint64) (*raftpb.Entry, error) {
	r := reader{log: l}
	return r.next(index)
}

// ReadAt reads from an entry's Data, as io.ReaderAt does. Recent entries come from the cache. From disk, ReadAt reads only the
// requested bytes, so it cannot verify the CRC; use ReadEntry for that. At or below the base, the bytes must lie within the range of a
// single call of Retain or RetainPart, or ReadAt returns ErrNotFound.
func (l *Log) ReadAt(index uint64, p []byte, off int64) (int, error) {
	if off < 0 {
		return 0, fmt.Errorf("entry %d: offset %d is negative", index, off)
	}
	if e := l.cached(index); e != nil {
		return readData(e, p, off)
	}
	for {
		at, s, err := l.readablePart(index, off, off+int64(len(p)))
		if err != nil {
			return 0, err
		}
		n, err := s.readData(at, p, off)
		if !errors.Is(err, errGone) && l.stillIn(s, index, off, off+int64(len(p))) {
			return n, err
		}
	}
}

// stillIn reports whether s still holds the bytes that were just read from it. If they were moved or released in the meantime, Erase
// may have zeroed them before the read.
func (l *Log) stillIn(s *segment, index uint64, from, to int64) bool {
	_, now, _ := l.readablePart(index, from, to)
	return now == s
}

func readData(e *raftpb.Entry, p []byte, off int64) (int, error) {
	data := e.GetData()
	n := copy(p, data[min(off, int64(len(data))):])
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

func (s *segment) readData(at place, p []byte, off int64) (int, error) {
	var head [recordHeaderSize]byte
	if _, err := s.readAt(head[:], at.from); err != nil {
		return 0, s.readError(err, at)
	}
	h := decodeRecordHeader(head[:])
	if err := s.expect(h, at); err != nil {
		return 0, err
	}
	rest := int64(h.bytes) - off
	if rest <= 0 {
		return 0, io.EOF
	}
	n, err := s.readAt(p[:min(int64(len(p)), rest)], at.from+recordHeaderSize+off)
	if err != nil && n < len(p) && int64(n) < rest {
		return n, s.readError(err, at)
	}
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

// expect checks that a record's header matches what the index says about that place.
func (s *segment) expect(h recordHeader, at place) error {
	if h.kind != recordEntry || h.index != at.index || h.term != at.term || at.from+recordSize(int(h.bytes)) > at.to {
		return s.damage(at.from, fmt.Sprintf("record is not entry %d of term %d", at.index, at.term))
	}
	return nil
}

func (s *segment) readError(err error, at place) error {
	switch {
	case errors.Is(err, errGone):
		return err
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		return s.damage(at.from, "file ends within a record")
	}
	return fmt.Errorf("read entry %d in %s: %w", at.index, s.name, err)
}

// reader reads entries. It keeps its position in the file, so it is fastest when the entries are read in order.
type reader struct {
	log   *Log
	ahead int64 // bytes to read ahead; 0: just the record
	seg   *segment
	pos   int64
	buf   *bufio.Reader
}

const readBuffer = 64 << 10

// next returns an entry, from the cache or from its file.
func (r *reader) next(index uint64) (*raftpb.Entry, error) {
	if e := r.log.cached(index); e != nil {
		return e, nil
	}
	for {
		at, s, err := r.log.readable(index)
		if err != nil {
			return nil, err
		}
		e, err := r.read(s, at)
		if err == nil || !errors.Is(err, errGone) && r.log.stillIn(s, index, 0, 0) {
			return e, err
		}
	}
}

func (l *Log) cached(index uint64) *raftpb.Entry {
	l.mu.RLock()
	defer l.mu.RUnlock()
	e := l.cache.get(index)
	l.counts.lookup(e != nil)
	return e
}

func (r *reader) read(s *segment, at place) (*raftpb.Entry, error) {
	if err := r.seek(s, at); err != nil {
		return nil, s.readError(err, at)
	}
	var head [recordHeaderSize]byte
	if _, err := io.ReadFull(r.buf, head[:]); err != nil {
		return nil, s.readError(err, at)
	}
	h := decodeRecordHeader(head[:])
	if err := s.expect(h, at); err != nil {
		return nil, err
	}
	data := make([]byte, h.bytes)
	if _, err := io.ReadFull(r.buf, data); err != nil {
		return nil, s.readError(err, at)
	}
	r.pos = at.from + recordHeaderSize + int64(h.bytes)
	if UpdateChecksum(headerCRC(head[:], s.seed), data) != h.crc {
		return nil, s.damage(at.from, fmt.Sprintf("entry %d does not check", at.index))
	}
	return h.entry(data), nil
}

// seek positions the reader at a record. It keeps its buffer if the record is a short way ahead in the same file.
func (r *reader) seek(s *segment, at place) error {
	if r.seg == s && at.from >= r.pos && at.from-r.pos <= readBuffer {
		n, err := r.buf.Discard(int(at.from - r.pos))
		r.pos += int64(n)
		return err
	}
	r.seg, r.pos = s, at.from
	size := max(r.ahead, min(readBuffer, at.to-at.from))
	r.buf = bufio.NewReaderSize(io.NewSectionReader(s, at.from, maxOffset), int(size))
	return nil
}

// entry builds an entry and the values of its pointer fields in a single allocation.
func (h recordHeader) entry(data []byte) *raftpb.Entry {
	e := &struct {
		raftpb.Entry
		index, term uint64
		typ         raftpb.EntryType
	}{index: h.index, term: h.term, typ: raftpb.EntryType(h.typ)}
	e.Index, e.Term = &e.index, &e.term
	if h.flags&flagType != 0 {
		e.Type = &e.typ
	}
	if h.flags&flagData != 0 {
		e.Data = data
	}
	return &e.Entry
}
