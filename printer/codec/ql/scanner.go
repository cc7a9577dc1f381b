package ql

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"time"
)

// ErrNotSplit means that a unit has several labels.
var ErrNotSplit = errors.New("its labels were not counted for a Brother QL when it was submitted: submit it again to this printer")

// Begins reports whether data begins like a document for a QL.
func Begins(data []byte) bool {
	var s Scanner
	s.Scan(data[:min(len(data), 4<<10)])
	return s.Named
}

// A Scanner follows the commands of a document. It stops at one that it does not know.
type Scanner struct {
	// Loaded is set by the caller. Needed is the first other roll that a label asks for, or zero.
	Loaded, Needed Roll
	// Unknown is set by the caller to a command that the Scanner must not know, as an earlier release did not.
	Unknown string
	Labels  int
	// Named reports that ESC i z has named a roll, which no other language does.
	Named bool
	// PrintTime estimates how long a slow model takes for the labels so far.
	PrintTime time.Duration
	// Err says why the Scanner has stopped.
	Err error

	asked   Roll   // by the last ESC i z
	open    bool   // a label has begun, and lacks its print command
	inRows  bool   // that label has rows
	page    Page   // that label, or the next one
	off     int64  // of the current command
	command []byte // so far
	skip    int    // bytes of a row or of a job ID
}

// These make up Scanner.PrintTime. They amount to 85 mm/s in black, and 21 mm/s in two colors, where each row is sent twice.
const cutTime, rowTime, colorRowTime = time.Second, time.Millisecond, 2 * time.Millisecond

// RowDensity is a command of Brother's driver for the QL-700, which also puts the density of each row into the row's first argument.
// No manual has it (joffs/ql-unidrv, driver/src/ql_raster.cpp).
const RowDensity = "\x1biJ"

// lengths has the length of each command by its beginning. The data of a row or of a job ID is not included.
var lengths = map[string]int{
	"\x00": 1, "\x0c": 1, "\x1a": 1, "Z": 1, "M": 2, "g": 3, "w": 3, "\x1b": 2, "\x1b@": 2, "\x1bi": 3, "\x1biS": 3, "\x1biz": 13, "\x1bid": 5,
	"\x1bia": 4, "\x1bi!": 4, "\x1biM": 4, "\x1biA": 4, "\x1biK": 4, "\x1biU": 4, "\x1biUJ": 6, "\x1biUw": 132,
	"\x1biD": 4, "\x1biR": 4, "\x1biB": 5, RowDensity: 4,
}

// Scan takes the next bytes, and returns the labels that end in them.
func (s *Scanner) Scan(data []byte) (pages []Page) {
	for len(data) > s.skip && s.Err == nil {
		s.command = append(s.command, data[s.skip])
		data = data[s.skip+1:]
		s.skip = 0
		name := s.command[:1]
		for len(name) < len(s.command) && bytes.HasPrefix([]byte("\x1biU"), name) {
			name = s.command[:len(name)+1]
		}
		switch length := lengths[string(name)]; {
		case length == 0, string(name) == s.Unknown:
			s.Err = fmt.Errorf("it has an unknown Brother raster command (% X) at byte %d", name, s.off)
		case length == len(s.command):
			pages = s.obey(string(name), pages)
			s.off, s.command = s.off+int64(len(s.command)+s.skip), s.command[:0]
		}
	}
	s.skip = max(0, s.skip-len(data))
	return pages
}

// Finish returns an error unless the bytes so far are one or more whole labels.
func (s *Scanner) Finish() error {
	switch {
	case s.Err != nil:
		return s.Err
	case s.open || len(s.command) > 0 || s.skip > 0:
		return fmt.Errorf("it ends inside label %d", s.Labels+1)
	case s.Labels == 0:
		return errors.New("it has no label")
	}
	return nil
}

// obey processes the current command. If that ends a label, it appends the label to pages.
func (s *Scanner) obey(name string, pages []Page) []Page {
	if name == "\x1biz" {
		s.ask(s.command[len(name):])
	}
	switch prints, mode := name == "\x0c" || name == "\x1a", s.page.named(name); {
	case name == "\x00", name == "\x1biz" && s.inRows: // the ptouch driver repeats it in a very long label
	case name == "g", name == "w", name == "Z":
		s.row(name)
	case prints && s.inRows:
		return append(pages, s.endLabel(name[0] == printLast))
	case s.inRows && name != "\x1biM", prints && s.open: // LPrint asks for the cut after the rows
		s.Err = fmt.Errorf("label %d is incomplete at byte %d", s.Labels+1, s.off)
	case name == "\x1b@":
		s.page, s.asked = Page{}, Roll{}
	case name == "\x1biUJ":
		s.skip = int(binary.BigEndian.Uint16(s.command[len(name):]))
	case mode != nil:
		*mode = string(s.command)
	}
	return pages
}

// ask takes the arguments of ESC i z.
func (s *Scanner) ask(args []byte) {
	s.asked = s.Loaded
	s.Named = true
	s.open = true
	if args[0]&checkWidth != 0 {
		s.asked.Width = int(args[2])
	}
	if kind := args[0]&checkKind != 0; kind && args[1] == tape {
		s.asked.Length = 0
	} else if args[0]&checkLength != 0 || kind && s.Loaded.Length == 0 {
		s.asked.Length = int(args[3])
	}
}

func (s *Scanner) row(name string) {
	if !s.inRows {
		s.page.Off = s.off
		s.open = true
		s.inRows = true
	}
	asked := cmp.Or(s.asked, s.Loaded)
	if name != "Z" { // a blank row has neither dots nor a color
		s.skip, asked.Red = int(s.command[2]), name == "w"
	} else if s.page.expanded != "" {
		asked.Red = argument(s.page.expanded, 0)&twoColors != 0
	}
	if asked.Red {
		s.PrintTime += colorRowTime
	} else {
		s.PrintTime += rowTime
	}
	if asked != s.Loaded && (asked.Red != s.Loaded.Red || asked.size() != s.Loaded.size()) {
		s.Needed = cmp.Or(s.Needed, asked)
	}
}

func (s *Scanner) endLabel(last bool) Page {
	s.Labels++
	s.open = false
	s.inRows = false
	s.PrintTime += cutTime
	if s.page.Last {
		s.page.Number = 0
	}
	s.page.Len = s.off - s.page.Off
	s.page.Number++
	s.page.Last = last
	return s.page
}
