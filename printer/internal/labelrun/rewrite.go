package labelrun

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"printq/internal/texts"
	"printq/printer/document"
)

const (
	// maxShape is more than the length of any format that is rewritten.
	maxShape = 1 << 10
	// maxParts limits the memory for a rewritten document. A label takes about ten parts.
	maxParts = 1 << 18
	// A document that would grow by more than 1/maxGrowth keeps its graphics.
	maxGrowth = 4

	// graphicName matches a graphic in the printer's RAM, which is the default drive, and captures the name without drive and extension.
	graphicName = `(?:R:)?([-\w]{1,16})(?:\.GRF)?`
	// clearImage is the only ^MC that leaves no background for the next label (Zebra, ZPL II Programming Guide, ^MC).
	clearImage = "^MCY"
	// settingCommands matches the commands of a driver's header. They all stay in force for the next format.
	settingCommands = `(?:(?:\^(?:CI|JM|JU|JZ|LH|LL|LR|LS|LT|MD|MM|MN|MT|PA|PM|PO|PR|PW)|~(?:JS|SD|TA))[-0-9A-Z,.]{1,20}|\^SZ2|\^MCY)*`
)

var (
	// tags matches the tags that Seagull's drivers write for BarTender. They are not ZPL.
	tags         = texts.LazyRegexp(`^(?:\s|<xpml><[^<>]*></xpml>)*$`)
	headerFormat = texts.LazyRegexp(`^\^XA` + settingCommands + `\^XZ$`)
	bitmapFormat = texts.LazyRegexp(`^\^XA` + settingCommands + `(?:\^PQ[0-9, NY]+)?\^FO0,0\^XG[^^]+\^FS(?:\^PQ[0-9, NY]+)?\^XZ$`)
	deleteFormat = texts.LazyRegexp(`^\^XA(?:\^ID[^^]+(?:\^FS)?)+\^XZ$`)
	recall       = texts.LazyRegexp(`^\^XG` + graphicName + `(?:,1){0,2}$`) // without magnification
	deletion     = texts.LazyRegexp(`^\^ID` + graphicName + `$`)

	// objectCommands can read, list or delete a stored graphic.
	objectCommands = []string{"~DG", "^EG", "^HG", "^HW", "^HY", "^ID", "^IM", "^TO", "^WD", "^XG"}
)

// Rewrite returns a document with the same units and the same printed result, in which a driver's label is one self-contained format:
//
//   - A header of settings, as ZebraDesigner and BarTender write it, is merged with the label after it. A graphic that is
//     downloaded between the two comes first.
//   - If the document stores, draws once and deletes each graphic that it uses, the graphics become fields of their labels.
//   - LPrint's status query is removed.
//
// It returns nil if there is nothing to change, or if the document does anything that could depend on its original form.
// The result reads from doc.
//
// blank says that the printer keeps no background (^MCN). Otherwise, a header with ^MCY must stay a format of its own, because a printer
// clears its image only after a format.
func Rewrite(doc *io.SectionReader, blank bool) (*io.SectionReader, error) {
	r := &rewriter{blank: blank, inlines: true, bitmaps: map[string]*bitmap{}}
	out, err := r.rewrite(doc)
	if out == nil && err == nil && r.usesObjects { // the headers can still be merged
		return (&rewriter{blank: blank}).rewrite(doc)
	}
	return out, err
}

func (r *rewriter) rewrite(doc *io.SectionReader) (*io.SectionReader, error) {
	ok := true
	singles := true
	quantities := document.NewQuantityScanner(func(q document.Quantity) {
		r.prints = true
		r.labels++
		singles = singles && q == document.Quantity{Labels: 1}
	})
	err := eachCommand(io.NewSectionReader(doc, 0, doc.Size()), func(c command) bool {
		_, _ = quantities.Write(c.text) // it never fails
		ok = singles && !c.obscures() && r.take(c) && r.parts < maxParts
		return ok
	})
	if errors.Is(err, bufio.ErrTooLong) {
		return nil, nil
	}
	if unfinished := len(r.bitmaps) > 0 || r.shape != nil; err != nil || !ok || unfinished || r.labels == 0 || r.edits == nil {
		return nil, err
	}
	if out := patch(doc, r.edits); out.Size() <= doc.Size()+doc.Size()/maxGrowth+maxShape {
		return out, nil
	}
	return nil, nil // each band of a very wide graphic repeats a row
}

// The methods of a rewriter return false if the document has to stay as it is.
type rewriter struct {
	edits   []edit
	parts   int // see maxParts
	labels  int
	blank   bool
	inlines bool // graphics become fields. Otherwise they stay stored

	// The current format:
	start   command
	shape   []byte // the heads of its commands; nil: no format is open
	prints  bool
	banded  bool // it draws a bitmap in several bands
	deletes bool // it deletes a bitmap

	header      headerSpan         // the latest one
	bitmaps     map[string]*bitmap // are stored, and not yet deleted
	usesObjects bool               // the document has one of the objectCommands
	inflated    int                // see maxInflated
}

func (r *rewriter) replace(from, to int64, with ...part) {
	r.edits = append(r.edits, edit{from, to, with})
	r.parts += 1 + len(with)
}

// withoutTags returns the text of a command without the white space and tags that follow it.
func withoutTags(text []byte) []byte {
	if i := bytes.IndexByte(text, '<'); i >= 0 && tags().Match(text[i:]) {
		text = text[:i]
	}
	return bytes.TrimSpace(text)
}

// A headerSpan locates a format of settings.
type headerSpan struct {
	commands part  // all but its ^XZ
	end      int64 // behind its ^XZ
	labelAt  int64 // where a label must begin to be merged with it
}

func (r *rewriter) take(c command) bool {
	if r.inlines && slices.Contains(objectCommands, c.name) {
		r.usesObjects = true
		if !r.inline(c) {
			return false
		}
	}
	switch c.name {
	case "^CN", "^DF", "^IL", "^IS", "^MU": // these depend on where a format begins or ends, or change the unit of length
		return false
	case "^MC":
		if !r.blank || c.head != clearImage {
			return false
		}
	case "^XZ":
		if string(withoutTags(c.text)) == c.name {
			c.head = c.name
		}
	case "~HQ", "~HS":
		r.replace(c.at, c.end())
		return r.shape == nil && (c.head == "~HQES" || c.head == "~HS")
	case "~DG":
		if r.header.labelAt == c.at {
			r.header.labelAt = c.end()
		}
		return r.shape == nil && c.effect() == stores && (r.inlines || r.labels == 0)
	case "^XA":
		if r.shape != nil {
			return false
		}
		r.start = c
		r.shape = []byte{}
		r.prints = false
		r.banded = false
		r.deletes = false
	}
	if r.shape != nil && len(r.shape) < maxShape {
		r.shape = append(r.shape, c.head...)
	}
	if (c.name == "^XA" || c.name == "^XZ") && !strings.EqualFold(string(c.text[:3]), c.name) { // a line break inside the name
		return false
	}
	effect := c.effect()
	return (effect == inOrder || effect == sets) && (c.name != "^XZ" || r.endFormat(c))
}

// inline handles one of the objectCommands. It returns false unless the command is the next step in the life of a temporary graphic.
// A graphic that is drawn twice stays stored, so that the document does not grow.
func (r *rewriter) inline(c command) bool {
	if c.name == "~DG" {
		b := r.readBitmap(c)
		if b == nil || r.bitmaps[b.name] != nil {
			return false
		}
		r.bitmaps[b.name] = b
		r.parts += len(b.fields)
		r.replace(c.at, c.end())
		return true
	}
	if b := r.named(recall, c); b != nil && !b.drawn {
		b.drawn = true
		r.banded = r.banded || b.size > maxField
		r.replace(c.at, c.end(), b.fields...)
		return true
	}
	if b := r.named(deletion, c); b != nil && b.drawn {
		delete(r.bitmaps, b.name)
		r.deletes = true
		return true
	}
	return false
}

// named returns the stored bitmap that a command names, or nil unless the command is inside a format and matches the pattern.
func (r *rewriter) named(pattern texts.Regexp, c command) *bitmap {
	if m := pattern().FindStringSubmatch(c.head); m != nil && r.shape != nil {
		return r.bitmaps[m[1]]
	}
	return nil
}

func (r *rewriter) endFormat(end command) bool {
	shape := string(r.shape)
	h := r.header
	r.shape = nil
	switch {
	case shape == "":
		return false
	case r.deletes:
		r.replace(r.start.at, end.end())
		return !r.prints && deleteFormat().MatchString(shape)
	case r.banded && !bitmapFormat().MatchString(shape): // the bands have fixed positions, and would not share a ^FR
		return false
	case r.prints && h.end > 0 && h.labelAt == r.start.at && r.start.head == "^XA":
		r.replace(h.commands.from, h.end)
		r.replace(r.start.at, r.start.end(), h.commands)
	case (strings.Contains(shape, "~") || strings.Contains(shape, "^SZ2")) && headerFormat().MatchString(shape):
		r.header = headerSpan{part{from: r.start.at, size: end.at - r.start.at}, end.end(), end.end()}
	}
	return true
}
