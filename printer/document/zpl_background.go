package document

import (
	"fmt"
	"slices"
	"strings"
)

// After ^MCN, a printer keeps the image of each label as the background of the next one, until ^MCY. Only variable fields (^FV)
// are erased (ZPL II Programming Guide, ^MC and ^FV).
//
// A document prints only as a whole, and refuses page-ranges, if a label that serves as a background has serial numbers, clock fields,
// RFID commands or a stored format. The same applies if the document stores or deletes an object, or changes a prefix, between a
// background and a label that uses it.

// layersEdition is the first edition since piecesEdition in which such labels are separate units.
const layersEdition = 5

// inheritEdition is the first edition that records how a document treats the background of other jobs.
const inheritEdition = 7

const clearBackground = "^XA^MCY^XZ\n"

// BackgroundUse says how a ZPL document treats the background that a printer keeps between jobs.
type BackgroundUse struct {
	// Keeps means that the document ends with ^MCN in force. Clears means that its last ^MC is ^MCY.
	Keeps, Clears bool
	// Tolerates means that an earlier job's background does no harm: the document clears it before its first label, relies on it
	// (^FV), or prints nothing. A label with ^MCY still prints on the background, which is cleared afterward.
	Tolerates bool
}

// layers is what a labelScanner knows about backgrounds.
type layers struct {
	keeps   bool // ^MCN is in force
	kept    bool // a format has left its image for the next one
	layered bool // a label has used such an image

	clears    bool // ^MCY is in force
	tolerates bool // see BackgroundUse

	// unrepeatable means that the commands since the image began could not be sent again as part of one format.
	unrepeatable bool
	changesThen  int  // zplScanner.changes when the image began
	needsEarlier bool // the current format prints on an unrepeatable image
	inseparable  bool // a label has done so
}

// noteLayer takes a command.
func (l *labelScanner) noteLayer(name string) {
	switch name {
	case "XA":
		if !l.kept {
			l.unrepeatable, l.changesThen = false, l.changes
		}
		l.needsEarlier = l.unrepeatable || l.changes != l.changesThen
	case "FV":
		l.tolerates = l.tolerates || l.count == 0
	case "DB", "DE", "DF", "DG", "DS", "DT", "DU", "DY", "EF", "EG", "FC", "FN", "ID", "IS", "TO":
		l.unrepeatable = true
	}
}

// endLayer takes the end of a format.
func (l *labelScanner) endLayer(prints bool) {
	if prints && l.kept {
		l.layered, l.inseparable = true, l.inseparable || l.needsEarlier
	}
	l.unrepeatable = l.unrepeatable || l.obstacle != ""
	l.kept = l.keeps && (l.kept || l.draws)
	if l.clears && !prints && l.count == 0 {
		l.tolerates = true
	}
}

// A background is the commands that draw the image under a label.
type background struct {
	from     int64 // the offset of the format that began the image
	to       int64 // the offset behind the label's own ^XA
	syntax   zplSyntax
	commands []drawCommand
}

// A drawCommand is a command of the document, or the end of a field.
type drawCommand struct {
	from, to  int64
	setting   bool
	endsField bool
}

// draw opens a format and writes the background into it.
func (b *background) draw(out *parts) error {
	if len(b.commands) > maxEffects {
		return fmt.Errorf("%w: the background (^MCN) of a label has more than %d commands; split the document", ErrUnreadable, maxEffects)
	}
	out.text(b.syntax.spell("^XA^MCN"))
	end := b.syntax.spell("^FS")
	for _, c := range b.commands {
		if c.endsField {
			out.text(end)
		} else {
			out.section(c.from, c.to)
		}
	}
	return nil
}

// A backgroundScanner finds the backgrounds of a document's labels.
type backgroundScanner struct {
	*labelScanner
	under *background // of the latest label; nil: it has none, or none that can be drawn again

	image    background // all that is drawn so far
	before   int        // how many of its commands precede the current format
	field    int        // and the current field
	variable bool       // the current field is not kept
	hasData  bool       // the current field is complete, except for its ^FS
}

func newBackgroundScanner() *backgroundScanner {
	s := &backgroundScanner{labelScanner: newLabelScanner()}
	s.observe = func(name string, parameters []byte) {
		s.note(name, parameters)
		s.collect(name)
	}
	s.begins = func() {
		if c := s.image.commands; len(c) > 0 && c[len(c)-1].to == 0 {
			c[len(c)-1].to = s.from
		}
	}
	return s
}

func (s *backgroundScanner) Write(p []byte) (int, error) {
	s.zplScanner.write(p, func(Span) {
		s.endField()
		drawable := s.kept && !s.needsEarlier
		if !s.endFormat() {
			return
		}
		s.under = nil
		if drawable {
			s.under = new(s.image)
			s.under.commands = s.image.commands[:s.before]
		}
	})
	return len(p), nil
}

// collect keeps the current command if it draws or sets something. Quantities and actions are left out.
func (s *backgroundScanner) collect(name string) {
	switch {
	case s.command[0] == s.tilde:
		if name == "SD" || name == "TA" || name == "JS" {
			s.add(drawCommand{from: s.from, setting: true})
		}
	case !s.inFormat, name == "FX":
	case name == "XA":
		if !s.kept {
			s.image = background{from: s.from, syntax: s.zplSyntax}
		}
		s.image.to = s.from + int64(len("^XA"))
		s.before = len(s.image.commands)
		s.field = len(s.image.commands)
	case isSetting(name):
		s.add(drawCommand{from: s.from, setting: true})
	case name == "FS":
		s.endField()
	case strings.Contains("ABFG", name[:1]), name == "XG", name == "IM", name == "IL", name == "TB":
		if s.hasData && (name == "FO" || name == "FT") {
			s.endField()
		}
		s.variable = s.variable || name == "FV"
		s.hasData = s.hasData || strings.Contains("FD FV GB GC GD GE GF XG IM IL", name)
		s.add(drawCommand{from: s.from})
	}
}

func (s *backgroundScanner) add(c drawCommand) {
	if len(s.image.commands) <= maxEffects {
		s.image.commands = append(s.image.commands, c)
	}
}

// endField ends the current field. Of a variable or empty one, only the settings stay.
func (s *backgroundScanner) endField() {
	if all := s.image.commands; s.hasData && !s.variable {
		s.add(drawCommand{endsField: true})
	} else if len(all) <= maxEffects {
		settings := slices.DeleteFunc(all[s.field:], func(c drawCommand) bool { return !c.setting })
		s.image.commands = all[:s.field+len(settings)]
	}
	s.field = len(s.image.commands)
	s.variable = false
	s.hasData = false
}
