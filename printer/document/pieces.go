package document

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"

	"printq/printer/codec/escpos"
)

// A Run is consecutive units that each make the same number of pieces. A piece is what a person counts: a label or a receipt.
type Run struct {
	Units, Pieces uint32
	// Obstacle is a keyword that says why such a unit cannot be continued in the middle. It is empty if [Omit] can do that.
	Obstacle string
}

// The values of Run.Obstacle.
const (
	serialNumbers = "serial-numbers"
	rfid          = "rfid"
	storedFormat  = "stored-format"
	oneDocument   = "one-document"
)

// piecesEdition is the first edition that counts pieces.
const piecesEdition = 4

// maxRuns is the most runs that the record of a job holds.
const maxRuns = 4096

// runs collects the pieces of a document, unit by unit. It stops when there are too many.
type runs struct {
	before []Run
	last   Run
}

func (r *runs) add(pieces int, obstacle string) {
	if pieces == 1 && obstacle != storedFormat { // there is no middle
		obstacle = ""
	}
	if r.last.Pieces != uint32(pieces) || r.last.Obstacle != obstacle {
		if r.last.Units > 0 && len(r.before) < maxRuns {
			r.before = append(r.before, r.last)
		}
		r.last = Run{Pieces: uint32(pieces), Obstacle: obstacle}
	}
	r.last.Units++
}

// runsOf returns Found.Runs for a document that s has read.
func runsOf(info Info, s scanner) []Run {
	switch s := s.(type) {
	case *labelScanner:
		switch r := s.runs; {
		case info.Pages == 0, info.Pages == math.MaxInt32:
		case s.openEnded && info.Pages != info.Units: // a count of labels would not say where it stands
		case info.Units == 1 && (len(r.before) > 0 || r.last.Units > 1): // its formats cannot be split
			return []Run{{1, info.Pages, oneDocument}}
		case len(r.before) == 0 && r.last.Pieces == 1 && r.last.Obstacle == "":
		case len(r.before) < maxRuns:
			return append(r.before, r.last)
		}
	case *qlScanner:
		if info.Pages > info.Units {
			return []Run{{1, info.Pages, oneDocument}}
		}
	case *whole:
		if r := s.count.run(); r.Pieces > 0 {
			return []Run{r}
		}
	}
	return nil
}

// isNumbered returns Found.Numbered for a document that s has read.
func isNumbered(s scanner) bool {
	switch s := s.(type) {
	case *labelScanner:
		return s.numbered
	case *whole:
		c, ok := s.count.(*lineCounter)
		return ok && c.numbered
	}
	return false
}

// A receiptCounter counts the receipts of a document.
type receiptCounter struct{ escpos.Follower }

func (c *receiptCounter) write(p []byte) { _, _ = c.Write(p) }
func (c *receiptCounter) pages() int     { return 0 }

func (c *receiptCounter) run() Run {
	var r runs
	if c.Known() {
		r.add(c.Receipts(), oneDocument)
	}
	return r.last
}

// An edit replaces a section by a text.
type edit struct {
	Section
	text string
}

// Omit returns a unit in ZPL, EPL or TSPL without its first labels, and without those after label number last, unless that is 0.
// Only quantities, serial numbers and print commands change, so the printer still gets all settings and downloads.
// A ZPL format is sent twice if that keeps its cuts in place.
// open returns the unit, and is called twice.
func Omit(format string, labels, last int, open func() (int64, io.Reader, error)) (size int64, rest io.Reader, err error) {
	_, unit, err := open()
	if err != nil {
		return 0, nil, err
	}
	find := omitFromZPL
	if format = Canonical(format); format != ZPL {
		find = newLineCounter(format).omit
	}
	edits, err := find(unit, labels, cmp.Or(last, math.MaxInt32))
	if err != nil {
		return 0, nil, err
	} else if edits == nil {
		return 0, nil, fmt.Errorf("%w: it cannot be continued after label %d", ErrUnreadable, labels)
	}
	if size, unit, err = open(); err != nil {
		return 0, nil, err
	}
	size, rest = edited(unit, size, edits)
	return size, rest, nil
}

// edited returns a unit of that size with the edits, which must not overlap, and its new size.
func edited(unit io.Reader, size int64, edits []edit) (int64, io.Reader) {
	slices.SortFunc(edits, func(a, b edit) int { return cmp.Compare(a.Off, b.Off) })
	var parts []io.Reader
	var at int64
	for _, e := range edits {
		parts = append(parts, io.LimitReader(unit, e.Off-at), discarder{unit, e.Len}, bytes.NewBufferString(e.text))
		at, size = e.Off+e.Len, size-e.Len+int64(len(e.text))
	}
	return size, io.MultiReader(append(parts, unit)...)
}

// A discarder drops n bytes of a reader, and yields none.
type discarder struct {
	r io.Reader
	n int64
}

func (d discarder) Read([]byte) (int, error) {
	if _, err := io.CopyN(io.Discard, d.r, d.n); err != nil {
		return 0, err
	}
	return 0, io.EOF
}
