package document

import (
	"io"
	"strconv"
)

// A Quantity is the number of labels that a ZPL format prints.
type Quantity struct {
	// Labels is the first parameter of ^PQ, which includes replicates, or else 1.
	Labels int
	// Recalls means that the format uses a stored one (^XF). That may have a ^PQ of its own, so there may be more labels.
	Recalls bool
	// Unknown, with Recalls, means that such a format was stored earlier in the same data.
	Unknown bool
	// NoReprint means that the printer was told not to repeat a label after an error (^JZN).
	NoReprint bool
}

// A QuantityScanner finds the formats that print in the ZPL that is written to it. From edition 1 on, each is a unit.
type QuantityScanner struct{ scan *labelScanner }

// NewQuantityScanner returns a QuantityScanner that calls found at the end of each format that prints.
func NewQuantityScanner(found func(Quantity)) *QuantityScanner {
	l := newLabelScanner()
	var q Quantity
	l.observe = func(name string, parameters []byte) {
		l.note(name, parameters)
		switch {
		case name == "XA":
			q.Recalls = false
		case name == "XF":
			q.Recalls = true
		case name == "JZ":
			q.NoReprint = noReprint(q.NoReprint, parameters)
		}
	}
	l.printed = func() {
		q.Labels, q.Unknown = l.quantity, q.Recalls && l.unsure
		found(q)
	}
	return &QuantityScanner{l}
}

// noReprint returns the setting after a ^JZ. A printer ignores the command unless it says Y or N.
func noReprint(before bool, parameters []byte) bool {
	if len(parameters) == 0 {
		return before
	}
	return upper(parameters[0]) == 'N' || before && upper(parameters[0]) != 'Y'
}

// Write never fails.
func (s *QuantityScanner) Write(p []byte) (int, error) {
	s.scan.write(p, func(Span) {})
	return len(p), nil
}

// omitFromZPL returns the edit that lowers the quantity of the first format that prints, or nil if it has too few labels.
func omitFromZPL(unit io.Reader, labels int) (edits []edit, err error) {
	l := newLabelScanner()
	l.printed = func() {
		if l.count == 0 && labels < l.quantity {
			edits = []edit{{l.quantityAt, strconv.Itoa(l.quantity - labels)}}
		}
	}
	_, err = io.Copy(&QuantityScanner{l}, unit)
	return edits, err
}
