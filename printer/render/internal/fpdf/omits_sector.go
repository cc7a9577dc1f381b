package fpdf

import (
	"bytes"
	"encoding/binary"
	"strings"
)

// sectorSize is the smallest number of bytes that a failing disk replaces with zeros.
const sectorSize = 512

// A zeroRun finds a sector of zeros in data that arrives byte by byte.
type zeroRun struct {
	length     int // of the current run
	found      bool
	interrupts bool // more than white space follows, so the zeros are not padding
}

func (z *zeroRun) read(b byte) {
	z.length++
	if b != 0 {
		z.length = 0
	}
	z.found = z.found || z.length >= sectorSize
	z.interrupts = z.interrupts || z.found && b > ' '
}

func hasZeroSector(data []byte) bool { return bytes.Contains(data, make([]byte, sectorSize)) }

// hasGap reports whether data has a sector of zeros that is not padding at its end.
func hasGap(data []byte) bool { return hasZeroSector(bytes.TrimRight(data, "\x00\t\n\r ")) }

// lostSector reports whether an unencoded stream has a sector of zeros where its format allows none. key is the entry that holds it.
func lostSector(key string, v value) bool {
	if filter := v.get("Filter"); filter.kind == nameEntry || filter.length() > 0 {
		return false
	}
	if strings.HasPrefix(key, "FontFile") {
		return fontLostSector(v.rawData())
	}
	isText := key == "Encoding" || key == "UseCMap" || v.get("FunctionType").number() == 4
	return isText && hasGap(v.rawData())
}

// fontLostSector detects the format of a font from its data, because PDFs often declare the wrong one.
func fontLostSector(font []byte) bool {
	if !hasZeroSector(font) {
		return false
	}
	switch tag := string(font[:4]); {
	case tag == "\x00\x01\x00\x00", tag == "true", tag == "OTTO":
		return hasZeroedTable(font, 0)
	case tag == "ttcf":
		return hasZeroedTable(font, bigEndian(font, 12, 4))
	case tag[0] == 1:
		start, end := cffSelector(font)
		return hasZeroSector(font[:start]) || hasGap(font[end:])
	}
	if end := bytes.LastIndex(font, []byte("cleartomark")); end >= 0 { // the padding of a Type 1 font precedes this word
		font = font[:end]
	}
	return hasGap(font)
}

// hasZeroedTable reports whether a sector of zeros overlaps the directory of a TrueType or OpenType font, or a table with a wrong
// checksum. Intact fonts often have either zeros or wrong checksums.
func hasZeroedTable(font []byte, directory int) bool {
	const headerSize, recordSize = 12, 16
	unread := len(font) // limits the work if tables overlap
	tables := bigEndian(font, directory+4, 2)
	for i := range tables {
		var r struct {
			Tag                 [4]byte
			Sum, Offset, Length uint32
		}
		_, err := binary.Decode(font[min(len(font), directory+headerSize+i*recordSize):], binary.BigEndian, &r)
		if err != nil || unread < 0 || int64(r.Offset)+int64(r.Length) > int64(len(font)) {
			return false
		}
		start, end := int(r.Offset), int(r.Offset+r.Length)
		unread -= end - start
		hasSum := r.Sum != 0 && string(r.Tag[:]) != "head" // head is changed after its sum is computed
		wrong := r.Tag == [4]byte{} || hasSum && tableSum(font[start:end]) != r.Sum
		if start == 0 { // the record itself may be lost
			end = directory + headerSize + tables*recordSize
		}
		if wrong && hasZeroSector(font[max(0, start-sectorSize+1):min(len(font), end+sectorSize-1)]) {
			return true
		}
	}
	return tables == 0
}

// tableSum adds up a font table as big-endian 32-bit words.
func tableSum(table []byte) (sum uint32) {
	for i, b := range table {
		sum += uint32(b) << (24 - i%4*8)
	}
	return sum
}
