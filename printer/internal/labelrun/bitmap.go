package labelrun

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"printq/internal/texts"
	"printq/printer/codec/zpl"
)

const (
	// maxField is the most bytes that a graphic field may have before compression (Zebra, ZPL II Programming Guide, ^GF).
	maxField = 99_999
	// maxInflated limits the time and memory for z64Bands in one document. It is enough for 270 labels of 4 by 6 inches at 203 dpi.
	maxInflated = 32 << 20
)

var (
	// download matches the parameters of ~DG: the name, the size, and the bytes in a row.
	download = texts.LazyRegexp(`^~DG` + graphicName + `,0*([1-9]\d{0,7}),0*([1-9]\d{0,3}),\s*`)
	// base64Data matches the data of a graphic in Zebra's encodings B64 and Z64, and its checksum.
	base64Data = texts.LazyRegexp(`^:[BZ]64:[0-9A-Za-z+/=\r\n]+:[0-9A-Fa-f]{4}$`)
)

// A bitmap is a graphic that a document has stored with ~DG.
type bitmap struct {
	name   string
	size   int    // in bytes, without compression
	fields []part // replace the ^XG that draws it
	drawn  bool
}

// readBitmap converts a ~DG command to graphic fields, which use the same encodings. A large bitmap is cut into bands.
// It returns nil if the command is malformed.
func (r *rewriter) readBitmap(c command) *bitmap {
	text := withoutTags(c.text)
	m := download().FindSubmatch(text[:min(len(text), maxHead)])
	if m == nil {
		return nil
	}
	size, _ := strconv.Atoi(string(m[2]))
	width, _ := strconv.Atoi(string(m[3]))
	data := text[len(m[0]):]
	from := c.at + int64(len(m[0]))
	b := &bitmap{name: string(m[1]), size: size}
	switch {
	case size%width != 0:
	case !base64Data().Match(data):
		b.fields = hexBands(data, from, size/width, width)
	case size <= maxField:
		b.fields = []part{bandStart(0, size/width, width), {from: from, size: int64(len(data))}}
	case r.inflated+size <= maxInflated:
		r.inflated += size
		b.fields = z64Bands(zpl.DecodeZ64(data, size), width)
	}
	if b.fields == nil {
		return nil
	}
	return b
}

// hexBands returns the fields for hexadecimal data at the given offset of the document, or nil unless the data has exactly that many rows.
func hexBands(data []byte, from int64, rows, width int) (fields []part) {
	at := 0
	perBand := maxField / width
	var spelled part // the last row that does not just repeat the one before it
	for y := range rows {
		n := rowLength(data[at:], 2*width)
		if n == 0 || y == 0 && data[at] == ':' {
			return nil
		}
		n = len(data[at:]) - len(bytes.TrimLeft(data[at+n:], "\r\n"))
		if data[at] != ':' {
			spelled = part{from: from + int64(at), size: int64(n)}
		}
		at += n
		if y%perBand == 0 { // a band cannot begin with a repetition
			fields = append(fields, bandStart(y, min(perBand, rows-y), width), spelled, part{from: from + int64(at)})
		} else {
			fields[len(fields)-1].size += int64(n)
		}
	}
	if at < len(data) {
		return nil
	}
	return fields
}

// z64Bands returns compressed fields for the rows of a bitmap.
func z64Bands(dots []byte, width int) (fields []part) {
	top := 0
	for band := range slices.Chunk(dots, maxField/width*width) {
		var text strings.Builder
		zpl.EncodeZ64(&text, func(w io.Writer) { _, _ = w.Write(band) })
		fields = append(fields, bandStart(top, len(band)/width, width), part{text: text.String(), size: int64(text.Len())})
		top += len(band) / width
	}
	return fields
}

func bandStart(top, rows, width int) part {
	text := fmt.Sprintf("^GFA,%d,%[1]d,%d,", rows*width, width)
	if top > 0 { // an earlier job may have changed the unit of length
		text = fmt.Sprintf("^FS^MUd^FO0,%d%s", top, text)
	}
	return part{text: text, size: int64(len(text))}
}

// rowLength returns how many bytes encode the first row of so many hexadecimal digits, or 0 if the data is not a whole row.
func rowLength(data []byte, digits int) int {
	repeat := 0
	for i, b := range data {
		switch {
		case b == ':' && i == 0, (b == ',' || b == '!') && repeat == 0:
			return i + 1
		case b == '\r', b == '\n':
		case 'G' <= b && b <= 'Y':
			repeat += int(b - 'F')
		case 'g' <= b && b <= 'z':
			repeat += 20 * int(b-'f')
		case strings.IndexByte("0123456789ABCDEFabcdef", b) >= 0 && repeat <= digits:
			if digits, repeat = digits-max(repeat, 1), 0; digits == 0 {
				return i + 1
			}
		default:
			return 0
		}
	}
	return 0
}
