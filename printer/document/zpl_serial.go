package document

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"printq/internal/texts"
)

// serialEdition is the first edition in which a batch with decimal serial numbers can be continued.
const serialEdition = 8

const (
	// maxSerials is how many ^SN fields of a format can be continued.
	maxSerials = 256
	// maxSerial is the largest number that ^SN counts to. It has 12 digits (ZPL II Programming Guide).
	maxSerial = 999_999_999_999
)

// serialValue matches a start value of ^SN, and finds its last number. A hexadecimal escape (^FH) could hide digits.
var serialValue = texts.LazyRegexp(`^(?:[^_\\\r\n]*[^_\\\r\n\d])?(\d{1,12})[^_\\\d]*$`)

// A serial is the counting part of a ^SN field.
type serial struct {
	digits      Section
	start, step int64
}

// after returns the edit that starts the field at the number which follows so many labels.
func (s serial) after(labels int) edit {
	return edit{s.digits, fmt.Sprintf("%0*d", int(s.digits.Len), s.start+s.step*int64(labels))}
}

// serials holds the ^SN fields of the current format.
type serials struct {
	fields []serial
	opaque bool // the labels also differ in a way that no edit can continue
}

// note takes the scanner's current command.
func (s *serials) note(z *zplScanner, name string) {
	switch name {
	case "SN": // ^SNstart,step,zeros
		p := append(z.parameters(), "")
		value, _, _ := bytes.Cut(z.command[3:], []byte{z.comma})
		at := serialValue().FindSubmatchIndex(value)
		step, err := strconv.ParseInt(cmp.Or(p[1], "1"), 10, 32)
		if at == nil || err != nil || len(z.command) == zplMaxParameters || len(s.fields) == maxSerials {
			s.opaque = true
			return
		}
		start, _ := strconv.ParseInt(string(value[at[2]:at[3]]), 10, 64) // it has at most 12 digits
		s.fields = append(s.fields, serial{Section{z.from + int64(3+at[2]), int64(at[3] - at[2])}, start, step})
	case "PQ": // ^PQquantity,group,replicates
		replicates := strings.TrimLeft(append(z.parameters(), "", "")[2], "0")
		s.opaque = s.opaque || replicates != "" && replicates != "1"
	default:
		s.opaque = s.opaque || obstacleOf(name) != ""
	}
}

// continuable reports whether the numbers of a batch of so many labels can be continued at any label.
func (s *serials) continuable(labels int) bool {
	return !s.opaque && !slices.ContainsFunc(s.fields, func(f serial) bool {
		last := f.start + f.step*int64(labels-1)
		return last < 0 || last > maxSerial
	})
}
