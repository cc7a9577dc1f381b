package encode

import (
	"bufio"
	"fmt"
	"image"
	"io"
	"maps"
	"slices"

	"printq/printer/document"
	known "printq/printer/language"
)

// A Setup says how the pages of a document are printed.
type Setup struct {
	Format string // the language: one of Formats
	DPI    int    // of the pictures and the printer
	Color  bool   // the pictures are in RGB, not in gray
	// Width and Height are those of the sheet, in hundredths of a millimeter.
	Width, Height int
	// Media is the name of the sheet (PWG 5101.1), if it has one.
	Media string
	// Mixed says that the sheets of a document differ in size, so that each has to name its own.
	Mixed bool `json:",omitempty"`
	// Sides, Source and Type are the values of IPP's sides, media-source and media-type. Empty: as the printer is set.
	Sides, Source, Type string
	// Quality is IPP's print-quality, or 0.
	Quality int
	// Pages is the number of pictures, or 0 if it is not known.
	Pages int
	// Back says how the printer wants pictures for the back of a sheet: normal, flipped, rotated or manual-tumble, as in
	// IPP's pwg-raster-document-sheet-back. Only the raster formats need it.
	Back string
	// Cut cuts the paper after the last page, if it comes from a roll.
	Cut bool
	// Darkness is IPP's print-darkness, from -100 to 100, and Speed its print-speed, in hundredths of a millimeter per second.
	// Only label printers have them. 0: as the printer is set.
	Darkness, Speed int `json:",omitempty"`
	// Plain sends each page of PostScript or PCL XL as one image with all its shades, and PCL 5 without delta rows. That takes many
	// more bytes, but asks less of a printer's firmware. In a raster format, all text keeps its gray edges.
	Plain bool `json:",omitempty"`
	// JPEG lets PostScript and PCL XL carry JPEG images. PCL XL then needs class 2.0.
	JPEG bool `json:",omitempty"`
	// Stored has a PCL XL printer store each page before it paints it, so that a page that is cut off is blank or whole. That needs
	// class 2.0. A page of more than 4 MiB is not stored, and neither is one with Plain.
	Stored bool `json:",omitempty"`
	// Columns sends the images of ESC/POS in column format (ESC *), for printers that lack the raster format (GS v 0).
	Columns bool `json:",omitempty"`
	// QL names the model and the roll of a Brother QL, as its device reports them. Empty: 62 mm tape.
	QL string `json:",omitempty"`
	// FrameOnly says that other encoders write the pages. PostScript then does not state their number.
	FrameOnly bool
}

// IPP's values of sides.
const (
	oneSided  = "one-sided"
	longEdge  = "two-sided-long-edge"
	shortEdge = "two-sided-short-edge"
)

func (s Setup) twoSided() bool { return s.Sides == longEdge || s.Sides == shortEdge }

// A language writes the parts of a document. The buffer keeps the first error of writing to it.
type language interface {
	header() []byte
	page(w *bufio.Writer, p *picture, back bool)
	footer() []byte
}

var languages = map[string]struct {
	create       func(Setup) (language, error)
	createLister func(Setup) (lister, error) // replaces create if the language takes display lists
	color        bool                        // it knows RGB
	cuts         bool                        // it can cut paper from a roll
}{
	document.PWG:        {create: newPWG, color: true},
	document.URF:        {create: newApple, color: true},
	document.PCLXL:      {createLister: newPCLXL, color: true},
	document.PostScript: {createLister: newPostScript, color: true},
	document.PCL:        {create: newPCL},
	known.QL:            {create: newQL},
	document.ZPL:        {create: newZPL},
	document.EPL:        {create: newEPL, cuts: true},
	document.TSPL:       {create: newTSPL, cuts: true},
	document.ESCPOS:     {create: newESCPOS, cuts: true},
	known.Star:          {create: newStar, cuts: true},
	known.StarPRNT:      {create: newStarPRNT, cuts: true},
}

// Formats returns the media types of all languages.
func Formats() []string { return slices.Sorted(maps.Keys(languages)) }

// Color reports whether a format knows colors. The others print black only: shades of gray become dots.
func Color(format string) bool { return languages[format].color }

// An Encoder writes the pages of one document.
type Encoder struct {
	setup    Setup
	language language
	lister   lister // the same, or nil if it takes no display lists
}

// New returns an Encoder. Its error says what the language cannot do.
func New(s Setup) (*Encoder, error) {
	l, ok := languages[s.Format]
	switch {
	case !ok:
		return nil, fmt.Errorf("pages cannot be written as %q", s.Format)
	case s.Color && !l.color:
		return nil, fmt.Errorf("%s is written in black only", s.Format)
	case s.Cut && !l.cuts:
		return nil, fmt.Errorf("%s has no command to cut paper", s.Format)
	}
	if s.DPI < 1 || s.Width < 1 || s.Height < 1 {
		return nil, fmt.Errorf("a sheet of %d by %d at %d dpi cannot be printed", s.Width, s.Height, s.DPI)
	}
	e := &Encoder{setup: s}
	var err error
	if l.createLister != nil {
		e.lister, err = l.createLister(s)
		e.language = e.lister
	} else {
		e.language, err = l.create(s)
	}
	if err != nil {
		return nil, err
	}
	return e, nil
}

// Header returns what precedes the first page.
func (e *Encoder) Header() []byte { return e.language.header() }

// Footer returns what follows the last page.
func (e *Encoder) Footer() []byte { return e.language.footer() }

// pageBuffer is how much of a page is written at a time.
const pageBuffer = 64 << 10

// Page writes the picture of a whole sheet: an *image.Gray or, if Setup.Color is set, an opaque *image.RGBA. back says that the
// picture belongs on the back of the sheet.
func (e *Encoder) Page(w io.Writer, i image.Image, back bool) error {
	p, err := newPicture(i, e.setup)
	if err != nil {
		return err
	}
	b := bufio.NewWriterSize(w, pageBuffer)
	e.language.page(b, p, back)
	return b.Flush()
}
