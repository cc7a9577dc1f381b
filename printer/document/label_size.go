package document

import (
	"bytes"
	"strconv"
)

// Dots are the width and the length that a label gives itself, in the dots of the printer for which it was made; 0: not stated.
type Dots struct{ Width, Length int }

// labelSize returns the size of the first label of a document that begins with head, and that s has read.
func labelSize(format string, s scanner, head []byte) Dots {
	switch format {
	case ZPL:
		return s.(*labelScanner).size.first
	case EPL:
		return eplSize(head)
	}
	return Dots{}
}

// zplSize follows the commands that set the size of a label.
type zplSize struct {
	set, first Dots // first is what was set when the first label with a size printed
	scaled     bool // its numbers are not the printer's dots
	continuous bool // the document says that its labels have no fixed length
	// origin is that of the current field, and reach the greatest one of the fields with data.
	origin, reach Dots
}

func (z *zplSize) note(name string, parameters []byte) {
	switch name {
	case "PW":
		z.set.Width = leadingNumber(parameters)
	case "LL":
		z.set.Length = leadingNumber(parameters)
	case "FO", "FT":
		x, y, _ := bytes.Cut(parameters, []byte(","))
		z.origin = Dots{leadingNumber(x), leadingNumber(y)}
	case "FS":
		z.origin = Dots{}
	case "FD", "FV":
		if z.continuous {
			z.origin.Length = 0
		}
		if !z.scaled && len(bytes.TrimSpace(parameters)) > 0 {
			z.reach = Dots{max(z.reach.Width, z.origin.Width), max(z.reach.Length, z.origin.Length)}
		}
	case "MN":
		z.continuous = bytes.HasPrefix(parameters, []byte("N")) || bytes.HasPrefix(parameters, []byte("V"))
	case "MU": // ^MUunit,from dpi,to dpi
		unit, conversion, _ := bytes.Cut(bytes.TrimSpace(parameters), []byte(","))
		from, to, _ := bytes.Cut(conversion, []byte(","))
		z.scaled = z.scaled || bytes.ContainsAny(unit, "IiMm") || !bytes.Equal(from, to)
	case "JM": // half the density
		z.scaled = z.scaled || bytes.ContainsAny(parameters, "Bb")
	}
}

func (z *zplSize) print() {
	if z.first == (Dots{}) && !z.scaled {
		z.first = z.set
	}
}

// eplSize returns the size that a label in EPL sets at its beginning. TSPL needs none: it has sizes in inches or millimeters.
func eplSize(head []byte) (size Dots) {
	for line := range bytes.Lines(head[:min(len(head), SniffLen)]) {
		switch {
		case hasPrefix(line, "q"):
			size.Width = leadingNumber(line[1:])
		case hasPrefix(line, "Q"):
			size.Length = leadingNumber(line[1:])
		case hasPrefix(line, "GW"), hasPrefix(line, "GM"), hasPrefix(line, "P"): // binary data, or the next label
			return size
		}
	}
	return size
}

// leadingNumber returns the number with which p begins, or 0 if there is none that a printer would take.
func leadingNumber(p []byte) int {
	p = bytes.TrimLeft(p, " ")
	n, err := strconv.ParseUint(string(p[:len(p)-len(bytes.TrimLeft(p, "0123456789"))]), 10, 16)
	if err != nil {
		return 0
	}
	return int(n)
}
