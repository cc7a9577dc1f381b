// Package baseline prepares JPEG files for the firmware of printers. It accepts only the most common kind (ITU T.81): the baseline
// process, in gray or YCbCr, with one scan. Every code of that scan is checked, and the header is written anew.
// The package also decodes such files in gray, and detects unusable tables in more kinds of JPEG.
package baseline

import (
	"bytes"
	"encoding/binary"
	"image"
	"slices"

	"printq/printer/render/internal/display"
)

// maxBytes is the size of the largest file, and maxSide its largest width and height.
const maxBytes, maxSide = 24 << 20, 16_384

// Markers, from table B.1.
const (
	sof0, sof2, dht, rst0, sos, dqt, dri = 0xc0, 0xc2, 0xc4, 0xd0, 0xda, 0xdb, 0xdd
	app0, app14, app15, com              = 0xe0, 0xee, 0xef, 0xfe

	soi, eoi = "\xff\xd8", "\xff\xd9"
)

// A header holds the frame and the tables that precede the compressed data.
type header struct {
	size       image.Point
	components []component
	quantizers [4][]byte
	tables     [2 * acClass]*table // by class and number
	interval   int                 // minimum coded units between restart markers; 0: there are none
	rgb        bool
}

type component struct {
	id, quantizer, dc, ac byte
	across, down          int // blocks in a minimum coded unit
}

// Clean returns a copy of a JPEG without metadata and trailing bytes, or nil if it is unusual, damaged, or has another number of
// components. Unless color is set, the copy has only the luminance, which loses no quality.
func Clean(file []byte, components int, color bool) *display.Image {
	var h header
	scan, whole := h.readOrdinary(file, components)
	if !whole {
		return nil
	}
	if color || components == 1 {
		whole = h.walk(scan, nil)
	} else {
		scan, whole = h.dropColor(scan)
	}
	if !whole {
		return nil
	}
	return &display.Image{Size: h.size, Depth: len(h.components), JPEG: true, Data: slices.Concat(h.write(), scan, []byte(eoi))}
}

// readOrdinary fills the header and returns the only scan, unless the file is unusual or has another number of components.
func (h *header) readOrdinary(file []byte, components int) (scan []byte, ok bool) {
	scan, ok = h.read(file)
	scan, _, ended := bytes.Cut(scan, []byte(eoi))
	return scan, ok && ended && len(file) <= maxBytes && len(h.components) == components && (!h.rgb || components == 1)
}

func word(b []byte) int { return int(binary.BigEndian.Uint16(b)) }

// read fills the header, and returns the rest of the file.
func (h *header) read(file []byte) (scan []byte, ok bool) {
	file, ok = bytes.CutPrefix(file, []byte(soi))
	for ok && len(file) >= 4 && file[0] == 0xff {
		marker, end := file[1], 2+word(file[2:])
		if end < 4 || end > len(file) {
			break
		}
		body := file[4:end]
		file = file[end:]
		switch {
		case marker == sof0:
			ok = h.components == nil && h.readFrame(body)
		case marker == dqt:
			ok = h.readQuantizers(body)
		case marker == dht:
			ok = h.readTables(body)
		case marker == dri && len(body) == 2:
			h.interval = word(body)
		case marker == app14 && len(body) >= 12 && string(body[:5]) == "Adobe":
			h.rgb = h.rgb || body[11] != 1
		case marker == sos:
			return file, h.readScan(body)
		default:
			ok = app0 <= marker && marker <= app15 || marker == com
		}
	}
	return nil, false
}

func (h *header) readFrame(b []byte) bool {
	if len(b) < 9 || b[5] != 1 && b[5] != 3 || b[0] != 8 || len(b) != 6+3*int(b[5]) {
		return false
	}
	h.size, h.rgb = image.Pt(word(b[3:]), word(b[1:])), h.rgb || b[6] == 'R'
	samplings := []byte{0x11, 0x21, 0x22} // 4:4:4, 4:2:2 and 4:2:0
	for c := range slices.Chunk(b[6:], 3) {
		if !slices.Contains(samplings, c[1]) || c[2] > 3 {
			return false
		}
		h.components = append(h.components, component{id: c[0], quantizer: c[2], across: int(c[1] >> 4), down: int(c[1] & 15)})
		samplings = samplings[:1]
	}
	if c := &h.components[0]; len(h.components) == 1 { // a single component is never interleaved
		c.across, c.down = 1, 1
	}
	return min(h.size.X, h.size.Y) > 0 && max(h.size.X, h.size.Y) <= maxSide
}

func (h *header) readQuantizers(b []byte) bool {
	for q := range slices.Chunk(b, 65) {
		if len(q) < 65 || q[0] > 3 || slices.Contains(q[1:], 0) {
			return false
		}
		h.quantizers[q[0]] = q
	}
	return true
}

func (h *header) readTables(b []byte) bool {
	for len(b) > 0 {
		t := newTable(b)
		if t == nil || b[0]&^acClass > 1 || h.tables[b[0]] != nil {
			return false
		}
		h.tables[b[0]], b = t, b[len(t.definition):]
	}
	return true
}

// allCoefficients ends the header of a sequential scan.
const allCoefficients = "\x00\x3f\x00"

// readScan reports whether a scan has all components in their order, and whether their tables are defined.
func (h *header) readScan(b []byte) bool {
	n := len(h.components)
	if n == 0 || len(b) != 4+2*n || int(b[0]) != n || !bytes.HasSuffix(b, []byte(allCoefficients)) {
		return false
	}
	for i := range h.components {
		c := &h.components[i]
		id, tables := b[1+2*i], b[2+2*i]
		c.dc, c.ac = tables>>4, tables&15|acClass
		if id != c.id || h.tables[c.dc] == nil || h.tables[c.ac] == nil || h.quantizers[c.quantizer] == nil {
			return false
		}
	}
	return true
}

// write returns a JFIF header with the tables that are in use.
func (h *header) write() []byte {
	out := []byte(soi)
	segment := func(marker byte, body []byte) {
		out = append(binary.BigEndian.AppendUint16(append(out, 0xff, marker), uint16(2+len(body))), body...)
	}
	segment(app0, []byte("JFIF\x00\x01\x01\x00\x00\x01\x00\x01\x00\x00"))
	n := byte(len(h.components))
	frame, scan := []byte{8, byte(h.size.Y >> 8), byte(h.size.Y), byte(h.size.X >> 8), byte(h.size.X), n}, []byte{n}
	var quantizers, tables []byte
	for i, c := range h.components {
		frame, scan = append(frame, byte(i+1), byte(c.across<<4|c.down), c.quantizer), append(scan, byte(i+1), c.dc<<4|c.ac&15)
		quantizers, tables = append(quantizers, c.quantizer), append(tables, c.dc, c.ac)
	}
	slices.Sort(quantizers)
	for _, q := range slices.Compact(quantizers) {
		segment(dqt, h.quantizers[q])
	}
	segment(sof0, frame)
	slices.Sort(tables)
	for _, t := range slices.Compact(tables) {
		segment(dht, h.tables[t].definition)
	}
	if h.interval > 0 {
		segment(dri, []byte{byte(h.interval >> 8), byte(h.interval)})
	}
	segment(sos, append(scan, allCoefficients...))
	return out
}
