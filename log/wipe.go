package log

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
)

// A span is the byte range [from, to) of a file.
type span struct{ from, to int64 }

// between yields the parts of the range whole that none of the spans covers, in pieces of at most scanBuffer bytes. It sorts spans in
// place.
func between(spans []span, whole span) iter.Seq[span] {
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	return func(yield func(span) bool) {
		at := whole.from
		for _, next := range append(slices.Clip(spans), span{whole.to, whole.to}) {
			for end := min(next.from, whole.to); at < end; at = min(at+scanBuffer, end) {
				if !yield(span{at, min(at+scanBuffer, end)}) {
					return
				}
			}
			at = max(at, next.to)
		}
	}
}

// spans returns where the retained bytes of a record lie in its file, with the record's header.
func (k kept) spans() []span {
	if k.whole {
		return []span{{k.at.from, k.at.to}}
	}
	data := k.at.from + recordHeaderSize
	spans := []span{{k.at.from, data}}
	for _, p := range k.parts {
		spans = append(spans, span{data + int64(p.Offset), data + p.end()})
	}
	return spans
}

// examine divides the retained records of a file into two groups. mixed has the records that also hold released bytes, and so must be
// copied. keep has the file ranges of the other records, which must not be overwritten.
func (l *Log) examine(ctx context.Context, s *segment, head func([]byte) int) (keep []span, mixed []kept, err error) {
	r := reader{log: l}
	for _, k := range l.keptOf([]*segment{s}) {
		if err := ctx.Err(); err != nil {
			return nil, nil, err
		}
		size, released, err := k.examine(head)
		if err == nil && released {
			_, err = r.read(s, k.at)
		}
		_, damaged := errors.AsType[*DamageError](err)
		switch {
		case damaged: // a damaged record cannot be copied, so keep its header and retained parts, and erase the rest in place
			keep = append(keep, k.spans()...)
		case err != nil:
			return nil, nil, err
		case released:
			mixed = append(mixed, k)
		default: // also keep the next batch or record header, which is not worth a write to erase
			keep = append(keep, span{k.at.from, k.at.from + size + recordHeaderSize})
		}
	}
	return keep, mixed, nil
}

// examine returns the size of the record, and whether it has nonzero bytes outside its head and its retained parts. The size is valid
// only if there are no such bytes.
func (k kept) examine(head func([]byte) int) (size int64, released bool, err error) {
	// This read cannot pass the end of the file, because a sealed file has more than headPrefix bytes after its last record.
	var b [recordHeaderSize + headPrefix]byte
	if _, err := k.seg.readAt(b[:], k.at.from); err != nil {
		return 0, false, k.seg.readError(err, k.at)
	}
	h := decodeRecordHeader(b[:])
	if err := k.seg.expect(h, k.at); err != nil {
		return 0, false, err
	}
	data := k.at.from + recordHeaderSize
	prefix := b[recordHeaderSize:][:min(headPrefix, h.bytes)]
	for gap := range between(k.spans(), span{data + int64(head(prefix)), data + int64(h.bytes)}) {
		if blank, err := k.seg.blank(gap); err != nil || !blank {
			return 0, true, err
		}
	}
	return recordSize(int(h.bytes)), false, nil
}

// blank reports whether a span holds only zeros.
func (s *segment) blank(at span) (bool, error) {
	p := make([]byte, at.to-at.from)
	if _, err := s.readAt(p, at.from); err != nil {
		return false, fmt.Errorf("read %s: %w", s.name, err)
	}
	return bytes.Count(p, []byte{0}) == len(p), nil
}

// wipe overwrites the records of a sealed file with zeros, except for the spans to keep. The caller holds Log.work.
func (s *segment) wipe(ctx context.Context, keep []span) error {
	for gap := range between(keep, span{fileHeaderSize + batchHeaderSize, s.end}) {
		blank, err := s.blank(gap)
		if err = cmp.Or(err, ctx.Err()); err == nil && !blank {
			err = writeAt(s.file, make([]byte, gap.to-gap.from), gap.from)
		}
		if err != nil {
			return err
		}
	}
	return s.file.Sync() // sync even if nothing was written: an earlier process may have ended before its sync
}
