package preview

import (
	"image"

	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/render/encode"
	"printq/printer/render/failure"
)

// This file describes approximate pictures of documents in the language of a label or receipt printer.
//
// A sketch helps people to recognize a label. It is never sent to a printer, and a job prints whether or not it has one.

// The kinds of sketches, which are also the values of api.HeaderApproximate.
const (
	Drawing = "drawing"
	text    = "text"
)

// SketchKind returns the kind of sketch that a format has, or "" if it has none.
func SketchKind(format string) string {
	switch {
	case format == document.ZPL:
		return Drawing
	case language.Of(format).Roll() && format != language.QL: // which has no text
		return text
	}
	return ""
}

// SketchNote tells people how the sketch of a format differs from the paper.
func SketchNote(format string) string {
	if SketchKind(format) == text {
		return "this is an approximation: it shows only the text, without layout, barcodes or images"
	}
	return "this is an approximation: the printer draws the label itself, so fonts and spacing may differ"
}

// A SketchRequest asks for the sketch of one label or receipt.
type SketchRequest struct {
	Format  string
	Edition uint32
	// Unit is a unit of a ZPL document, numbered from 1. 0 stands for the whole document.
	Unit int
	// Piece is a label or receipt of that unit, numbered from 1. Each label of a quantity counts.
	Piece int
	Media Media
	// Fit is the largest width and height in pixels; 0: no limit. A sketch is never enlarged.
	Fit image.Point
}

// Media is the size in dots of a label that does not set its own, and the printer's resolution. 0 means unknown.
type Media struct{ Width, Height, DPI int }

// MediaOf returns the media of a printer. The default roll counts as unknown, so that it does not cut off a wider label.
func MediaOf(s encode.Setup) Media {
	switch {
	case s.Format != document.ZPL:
		return Media{}
	case s.Width == language.Of(s.Format).Width && s.Height == 0:
		return Media{DPI: s.DPI}
	}
	return Media{language.Dots(s.Width, s.DPI), language.Dots(s.Height, s.DPI), s.DPI}
}

// A Sketch is a sketch.
type Sketch struct {
	PNG []byte
	// Width and Height are those of a Drawing's label, in hundredths of a millimeter.
	Width, Height int
	// Pieces is the number of labels or receipts in the document of a text; 0: not known.
	Pieces int
}

// An SketchError says why there is no sketch. It replaces the code's own sentence, which is about a job that cannot print.
type SketchError struct{ Code failure.Code }

func (e SketchError) Unwrap() error { return e.Code }

func (e SketchError) Error() string {
	cause := "the renderer failed"
	switch e.Code {
	case failure.NoPage:
		return "the document has no such label or receipt"
	case failure.Damaged:
		return "a bitmap in the label is damaged, so the label may print wrongly"
	case failure.TooLarge, failure.TooSlow:
		cause = "the label or receipt is too large or too complex to draw"
	}
	return cause + "; this affects only the picture, and does not keep the job from printing"
}
