package ql

import (
	"encoding/binary"
	"image"
	"strings"
	"time"
)

// StartTime is how long a QL may look idle before it begins a label that it has received.
const StartTime = 30 * time.Second

var (
	// Padding completes a row that a broken connection has cut off. Elsewhere the printer skips it.
	Padding = strings.Repeat("\x00", 400)
	// Reset drops an incomplete label. It also cancels whole labels that are not printed yet.
	Reset = Padding + "\x1b@"
)

// Label returns the commands that print and cut one label of a size in dots. black is called for each dot of the printable area.
// Rows are not compressed, because the QL-700 and QL-800 lack that.
func (p Printer) Label(label image.Point, black func(x, y int) bool) []byte {
	area := p.Roll.Area(label)
	rows := area.Dy()
	if p.Roll.Length == 0 {
		rows = max(rows, p.model().minRows)
	}
	size, shift := p.head()
	data := p.header(rows)
	row := make([]byte, size)
	first := shift + p.Roll.size().offset
	for y := area.Min.Y; y < area.Min.Y+rows; y++ {
		for i := range area.Dx() { // a row begins at the right edge
			if y < area.Max.Y && black(area.Max.X-1-i, y) {
				row[(first+i)/8] |= 0x80 >> ((first + i) % 8)
			}
		}
		if p.Roll.Red {
			data = append(append(data, 'w', 1, byte(size)), row...)
			data = append(append(data, 'w', 2, byte(size)), make([]byte, size)...)
		} else {
			data = append(append(data, 'g', 0, byte(size)), row...)
		}
		clear(row)
	}
	return append(data, printLast) // after a form feed, the printer would report the label before it is finished
}

const (
	printLast    = 0x1a
	tape, dieCut = 0x0a, 0x0b
	// The printer compares these parts of ESC i z with its roll.
	checkKind, checkWidth, checkLength = 0x02, 0x04, 0x08
	autoCut                            = 0x40       // in ESC i M
	cutAtEnd, twoColors                = 0x08, 0x01 // in ESC i K
	uncompressed                       = "M\x00"
)

func (p Printer) header(rows int) []byte {
	const preferQuality = 0x40
	var kind, feed, mode byte = dieCut, 0, cutAtEnd
	if p.Roll.Length == 0 {
		kind, feed = tape, FeedRows
	} else if p.Roll.size().length == 12 && p.Model != "QL-650TD" && p.Model != "QL-1050" && p.Model != "QL-1060N" {
		feed = FeedRows // as Brother's drivers do for the smallest round label (joffs/ql-unidrv, driver/src/ql_raster.cpp)
	}
	if p.Roll.Red {
		mode |= twoColors
	}
	data := append([]byte(p.model().setup+"\x1biz"), preferQuality|checkKind|checkWidth|checkLength, kind, byte(p.Roll.Width), byte(p.Roll.Length))
	data = append(binary.LittleEndian.AppendUint32(data, uint32(rows)), 0, 0)
	if p.hasCutter() {
		data = append(data, cutCommands(autoCut, 1, mode)...)
	}
	data = append(data, 0x1b, 'i', 'd', feed, 0)
	if p.model().compresses { // the previous label may have been compressed
		data = append(data, uncompressed...)
	}
	return data
}

func cutCommands(various, every, expanded byte) []byte {
	return []byte{0x1b, 'i', 'M', various, 0x1b, 'i', 'A', every, 0x1b, 'i', 'K', expanded}
}
