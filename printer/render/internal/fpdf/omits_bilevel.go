package fpdf

import (
	"bytes"
	"cmp"
	"image"

	"printq/printer/internal/fax"
)

// lacksFaxRows reports whether a CCITT fax image ends early, or has an error from which a decoder cannot recover.
func (d *Document) lacksFaxRows(o object) bool {
	const defaultColumns, maxSide = 1728, 65535
	parameters, height := d.lastParameters(o.handle), d.imageStream(o.handle).get("Height").number()
	columns, rows := cmp.Or(parameters.get("Columns").number(), defaultColumns), cmp.Or(parameters.get("Rows").number(), height)
	if columns < 1 || columns > maxSide { // PDFium has no decoder for it
		return true
	}
	size := image.Pt(int(columns), int(min(rows, height)))
	packed := fax.Format{Coding: fax.Group3, Group4EOL: parameters.mayBeTrue("EndOfLine")}
	if k := parameters.get("K").number(); k < 0 {
		packed.Coding = fax.Group4
	} else if k > 0 {
		packed.Coding = fax.Group3TwoD
	}
	declared := packed
	declared.Aligned = parameters.mayBeTrue("EncodedByteAlign")
	return d.checkData(o.handle, func(data []byte) bool { // PDFium ignores an alignment that the data does not have
		return declared.Corrupt(data, size) && packed.Corrupt(data, size)
	})
}

// lacksSegments reports whether a JBIG2 image, or the data that it shares with other images, is truncated.
func (d *Document) lacksSegments(o object) bool {
	truncated := func(b []byte) bool { return len(b) == 0 || endsInSegment(b) }
	globals := d.lastParameters(o.handle).get("JBIG2Globals")
	return d.checkData(o.handle, truncated) || d.checkStream(o, globals, func(o object) bool { return d.checkDecoded(o.handle, endsInSegment) })
}

// endsInSegment reports whether JBIG2 data ends in the middle of a segment (ITU-T T.88, section 7.2).
func endsInSegment(data []byte) bool {
	const endOfPage, endOfFile, unknownLength = 49, 51, 1<<32 - 1
	r := segmentReader{rest: data}
	for len(bytes.TrimLeft(r.rest, "\x00\r\n ")) > 0 {
		switch kind, length := r.header(); {
		case kind == endOfPage, kind == endOfFile:
			return false
		case length == unknownLength:
			r.skipRegion()
		default:
			r.take(length)
		}
	}
	return r.short
}

// A segmentReader reads JBIG2 segments.
type segmentReader struct {
	rest  []byte
	short bool // a read went past the end
}

func (r *segmentReader) take(n uint64) (b []byte) {
	if n > uint64(len(r.rest)) {
		r.rest, r.short = nil, true
		return nil
	}
	b, r.rest = r.rest[:n], r.rest[n:]
	return b
}

func (r *segmentReader) number(size uint64) (n uint64) {
	for _, b := range r.take(size) {
		n = n<<8 | uint64(b)
	}
	return n
}

// header returns the type of the next segment, and the length of its data.
func (r *segmentReader) header() (kind, length uint64) {
	const longCount, longPage = 7, 0x40
	number, flags, count := r.number(4), r.number(1), r.number(1)
	references := count >> 5
	if references == longCount {
		references = count&31<<24 | r.number(3)
		r.take(references/8 + 1) // retention flags
	}
	switch {
	case number <= 1<<8:
		r.take(references)
	case number <= 1<<16:
		r.take(2 * references)
	default:
		r.take(4 * references)
	}
	if r.take(1); flags&longPage != 0 { // the page number
		r.take(3)
	}
	return flags & 63, r.number(4)
}

// skipRegion passes over a generic region of unknown length, which ends with a marker and a row count.
func (r *segmentReader) skipRegion() {
	const informationSize, mmr = 17, 1
	marker := "\xff\xac"
	if r.take(informationSize); r.number(1)&mmr != 0 {
		marker = "\x00\x00"
	}
	_, r.rest, _ = bytes.Cut(r.rest, []byte(marker))
	r.take(4)
}
