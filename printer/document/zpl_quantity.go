package document

import (
	"bytes"
	"io"
	"strconv"
	"strings"
)

// A Quantity is the number of labels that a ZPL format prints.
type Quantity struct {
	// Labels is the first parameter of ^PQ, which includes replicates, or else 1.
	Labels int
	// Recalls means that the format uses a stored one (^XF), which the printer may lack, or which may have a ^PQ of its own.
	// It is not set if the same data has stored that format without a quantity.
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
		l.own.note(l.zplScanner, name)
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
		q.Recalls = q.Recalls && !l.recallsOwn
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

// group returns the second parameter of the current ^PQ, and the place of its digits. That is the number of labels after which the printer
// cuts or pauses; 0: none.
func (z *zplScanner) group() (labels int, at Section) {
	_, rest, _ := bytes.Cut(z.command[3:], []byte{z.comma})
	number := bytes.TrimLeft(rest, "+ \t\r\n")
	digits := len(number) - len(bytes.TrimLeft(number, "0123456789"))
	if digits > 0 {
		labels, _ = strconv.Atoi(string(number[:digits])) // the largest int if it overflows
	}
	return labels, Section{z.from + int64(len(z.command)-len(number)), int64(digits)}
}

// A format is sent twice to finish an interrupted group before the whole groups. It is sent only once, which may move its cuts, if it:
//
//   - deletes or cancels something, recalls a stored format, changes a prefix, or exceeds maxRepeated with its downloads;
//   - first sets something such as ^LH, ^CF, ^CI or ^BY after a field that may depend on it; or
//   - prints on an image that a format has left without printing (^IS).

// maxRepeated is how much of a unit is kept in memory so that its format can be sent twice.
const maxRepeated = 8 << 20

// A batch is a format with a quantity.
type batch struct {
	from, to            int64
	quantity, group     int
	quantityAt, groupAt Section
	once                bool   // sending it twice would change or discard labels, or it is too large
	reopen              string // replaces its ^XA when it is sent again
	serials             []serial
}

// after returns how many labels remain once the given number has printed, and how many of those belong to the interrupted group.
func (b batch) after(labels int) (left, open int) {
	if b.group > 0 && labels%b.group > 0 {
		open = b.group - labels%b.group
	}
	return b.quantity - labels, open
}

// ShiftsCuts reports whether the cuts or pauses of a ZPL unit move when [Omit] removes the given number of labels.
func ShiftsCuts(unit io.Reader, labels int) (bool, error) {
	b, err := firstBatch(unit)
	left, open := b.after(labels)
	return b.once && 0 < open && open < left, err
}

// inherited follows the settings that the fields of a format take from before that format.
type inherited struct {
	own     map[string]bool // the format has set it (true), or a field has used it first (false)
	changed bool            // the format changes such a setting, so it would draw another image the second time
	hasFont bool            // the current field has ^A
}

func (s *inherited) note(command string) {
	var uses []string
	switch command {
	case "BY", "CF", "CI", "CW", "FW", "LH", "LR", "LS", "MU", "PA":
		own, seen := s.own[command]
		s.own[command], s.changed = true, s.changed || seen && !own
	case "FD", "FV", "SN":
		uses = []string{"CI", "CW", "FW", "LH", "LR", "LS", "MU", "PA"}
		if !s.hasFont {
			uses = append(uses, "CF")
		}
		s.hasFont = false
	case "FS":
		s.hasFont = false
	case "GB", "GC", "GD", "GE", "GF", "IM", "XG":
		uses = []string{"LH", "LR", "LS", "MU"}
	default:
		s.hasFont = s.hasFont || strings.HasPrefix(command, "A")
		if strings.HasPrefix(command, "B") { // a bar code
			uses = []string{"BY"}
		}
	}
	for _, name := range uses {
		if !s.own[name] {
			s.own[name] = false
		}
	}
}

// omitFromZPL returns the edits that lower the quantity of the first format that prints, or nil if it has too few labels.
func omitFromZPL(unit io.Reader, labels, last int) ([]edit, error) {
	head, err := io.ReadAll(io.LimitReader(unit, maxRepeated))
	if err != nil {
		return nil, err
	}
	b, err := firstBatch(io.MultiReader(bytes.NewReader(head), unit))
	b.quantity = min(b.quantity, last)
	if err != nil || labels >= b.quantity {
		return nil, err
	}
	left, open := b.after(labels)
	if open == 0 || open > left || b.once && open < left {
		return b.printing(labels, left), nil
	}
	finish := append(b.printing(labels, open), edit{b.groupAt, strconv.Itoa(open)})
	if open == left {
		return finish, nil
	}
	// A printer counts groups from the start of a format, so the remaining groups need a format of their own.
	reopen := edit{Section{Len: b.from + int64(len("^XA"))}, b.reopen}
	_, again := edited(bytes.NewReader(head[:b.to]), b.to, append(b.printing(labels+open, left-open), reopen))
	rest, err := io.ReadAll(again)
	return append(finish, edit{Section{Off: b.to}, string(rest)}), err
}

// printing returns the edits with which the batch prints n labels, beginning after the given number of labels.
func (b batch) printing(after, n int) []edit {
	edits := []edit{{b.quantityAt, strconv.Itoa(n)}}
	for _, s := range b.serials {
		edits = append(edits, s.after(after))
	}
	return edits
}

// firstBatch returns the first format of a unit that prints.
func firstBatch(unit io.Reader) (first batch, err error) {
	var b batch
	l, changes := newLabelScanner(), 0
	settings := inherited{own: map[string]bool{}}
	l.observe = func(name string, parameters []byte) {
		settings.note(name)
		l.note(name, parameters)
		switch name {
		case "XA":
			b, changes = batch{from: l.from, once: l.kept}, l.changes
			settings = inherited{own: map[string]bool{}}
		case "SN":
			b.serials = l.serials.fields
		case "PQ":
			b.group, b.groupAt = l.group()
		case "EF", "EG", "ID", "JA", "JP", "JR":
			b.once = true
		case "XF": // the stored format may change settings that its own fields use
			b.once = true
		}
	}
	l.printed = func() {
		if l.count == 0 {
			b.to = l.at
			b.quantity = l.quantity
			b.quantityAt = l.quantityAt
			b.once = b.once || settings.changed || l.changes != changes || b.to > maxRepeated
			b.reopen = l.spell("^XA")
			if l.keeps { // reversed fields would erase themselves in the kept image
				b.reopen = l.spell(clearBackground + "^XA^MCN")
			}
			if b.groupAt.Off < b.quantityAt.Off+b.quantityAt.Len { // a digit serves as the comma
				b.group = 0
			}
			first = b
		}
	}
	_, err = io.Copy(&QuantityScanner{l}, unit)
	return first, err
}
