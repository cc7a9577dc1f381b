// Package zpldraw draws a label of a ZPL document, so that a person can recognize it.
//
// The picture is approximate and must never be sent to a printer. Bitmaps are exact and barcodes scan, but text is set in other
// fonts than a printer's. Unknown commands are skipped. A field that cannot be drawn becomes a labeled placeholder.
//
// Commands and their defaults follow Zebra's ZPL II Programming Guide. These commands are drawn:
//
//	size, position   ^PW ^LL ^MU ^FO ^FT ^FW ^LH ^LS ^PM
//	text             ^A ^CF ^CW ^FD ^FV ^FB ^TB ^FPV ^GS ^CI ^FH
//	shapes           ^GB ^GC ^GD ^GE ^FR ^LR
//	bitmaps          ^GF ^XG ^IM ~DG, and ~DY with GRF or PNG
//	stored formats   ^DF ^XF ^FN ^IS ^IL ^ID ^MC
//	serial numbers   ^SN ^SF ^PQ
//	barcodes         ^BC ^B3 ^B2 ^BE ^B8 ^BU ^B9 ^BQ ^BX ^B7
//
// Justified blocks are aligned left, and the national characters of ^CI1 to ^CI12 are not replaced. A field that uses the printer's
// clock (^FC) shows its pattern. These rules agree with zpl-renderer-js 3.4.0, but were not confirmed in Zebra's guide:
//
//   - ^FW overrides an earlier ^A of the same field.
//   - The minus sign of a position is ignored.
//   - A QR code begins below its ^FO by the bar height of ^BY, and ends seven modules above its ^FT.
//   - Code 128 data with letters gets no UCC check digit.
package zpldraw

import (
	"cmp"
	"errors"
	"fmt"
	"image"
	"io"

	"printq/printer/document"
)

var (
	// ErrNoLabel means that the document has no label with that number.
	ErrNoLabel = errors.New("the document has no such label")
	// ErrTooLarge means that the picture would take too much memory or time.
	ErrTooLarge = errors.New("the label is too large to draw")
	// ErrDamaged means that a bitmap of the label cannot be decoded.
	ErrDamaged = errors.New("the label has a damaged bitmap")
)

const (
	maxDots     = 32 << 20 // of a label or a bitmap
	maxBytes    = 32 << 20 // of a command, of a label's fields, and of everything that a document has stored
	maxFields   = 10_000   // of a label
	maxObjects  = 4096     // stored formats and graphics
	maxRecalled = 1 << 24  // steps of recalling and deleting stored objects, up to the requested label
	maxWork     = 1 << 29  // of drawing one label; filling a dot costs 1

	// ZPL's own limits:
	maxLength    = 32000 // dots
	maxFieldData = 3072  // bytes
)

// Media is what a printer uses for a label that does not set its own size with ^PW and ^LL.
type Media struct {
	// Width and Height are in dots. Zero means 4 and 6 inches, or up to twice as much if the fields need it.
	Width, Height int
	// DPI is the printer's resolution. Zero means 203.
	DPI int
}

// Draw returns one physical label in black and white, with a pixel for each dot. Labels are numbered from 1 like the pages of a job,
// so each copy of ^PQ counts. Draw stops reading after that label. The picture is upright even if the label leaves the printer upside
// down (^POI).
//
// An error is [ErrNoLabel], [ErrTooLarge], [ErrDamaged] or the reader's.
func Draw(doc io.Reader, label int, media Media) (*image.Gray, error) {
	media.DPI = clamp(cmp.Or(media.DPI, 203), 50, 2400)
	p := newPrinter(media)
	commands := newReader(doc)
	printed := 0
	// The scanner that counts a job's pages decides which formats print, so the numbers cannot disagree.
	counter := document.NewQuantityScanner(func(q document.Quantity) { printed += q.Labels })
	for label > 0 {
		c, err := commands.next()
		if err == io.EOF {
			break
		} else if err != nil {
			return nil, err
		}
		p.execute(c)
		if err := p.checkLimits(); err != nil {
			return nil, err
		}
		before := printed
		_, _ = counter.Write(commands.raw)
		if printed >= label {
			return p.draw(label - before - 1)
		}
	}
	return nil, fmt.Errorf("%w: label %d", ErrNoLabel, label)
}

// draw draws a copy of the current format. The first has the index 0.
func (p *printer) draw(index int) (*image.Gray, error) {
	c, err := newCanvas(p.media)
	if err != nil {
		return nil, err
	}
	for _, f := range p.printedFields(index / max(p.replicates, 1)) {
		s := c.shapeOf(f)
		c.place(f, s)
		if c.err != nil {
			return nil, c.err
		}
		// Drivers send a whole page as one bitmap, and do not state its length.
		wholePage := len(p.fields) == 1 && f.graphic.name != "" && s.width >= c.size.X
		if wholePage && p.media.Height == 0 {
			c.size.Y = clamp(c.origin.Y+s.height, 1, c.ink.Rect.Dy())
		}
	}
	return c.picture(p.mirrored), nil
}

func clamp(n, low, high int) int { return max(low, min(n, high)) }
