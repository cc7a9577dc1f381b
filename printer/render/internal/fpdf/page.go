package fpdf

import (
	"cmp"
	"errors"
	"image"
	"math"
)

// ErrPage says that a page is damaged. Any other error means that PDFium is out of memory or has aborted.
var ErrPage = errors.New("the page cannot be read")

var errMemory = errors.New("PDFium is out of memory")

// A Document is an open PDF with at most one loaded page.
type Document struct {
	*library
	document, page handle
	*notes         // of the page
	byPage         map[int]*notes
	form, formInfo handle // PDFium's form environment; 0 until a page has a field
	fonts          map[handle]*font
	glyphs         *glyphCache  // nil until text is stamped
	stamps         []glyphStamp // of the page, from the bottom to the top
	stamped        []handle     // the texts that they replace
	lastJPEG       decodedJPEG
	bare           bool // Render leaves out the annotations

	listed       []value         // the images of the page that List has decoded, bypassing PDFium's cache
	intact       map[handle]bool // the images whose data has been checked, by object number
	intactGlyphs map[fontCode]bool
	used         map[scoped]bool // the resources that omitsContent has checked

	// Unscannable names a barcode or MICR font that had to be replaced, on one of the pages so far.
	Unscannable string
	// Unsmoothed makes Render give each dot the shade of one pixel of an image, even if the PDF asks for interpolation.
	Unsmoothed bool
}

// notes are what is known of a page when it is loaded again.
type notes struct {
	missing   rune // the first letter that no font has
	gapless   bool // it need not be searched for those again
	annotated bool // changes to annotations last, unlike those to its content
	compact   bool // no path has to be shortened
	painted   bool // it has a pattern, a soft mask or an image with a named color space
	flawed    bool // a line lost its border style, a stamp has no appearance, or a path or a grid stays distorted
	unchecked bool // a check stopped at a limit

	plainBlack bool // correctBlack has nothing to do
	noScan     bool // its content is not a single image
}

// Load loads a page, numbered from 1, without changes to its content that were made before.
func (d *Document) Load(number int) error {
	page := d.call("FPDF_LoadPage", d.document, handle(number-1))
	d.call("FPDF_ClosePage", d.page) // only now, so that the fonts of both are not parsed again
	d.byPage[number] = cmp.Or(d.byPage[number], &notes{})
	d.page = page
	d.notes = d.byPage[number]
	d.fonts = map[handle]*font{}
	d.stamps = d.stamps[:0]
	d.listed, d.stamped = nil, nil
	if page == 0 {
		return cmp.Or(d.err, ErrPage)
	}
	return nil
}

// UserUnit returns that entry of the loaded page, or 0.
func (d *Document) UserUnit() float64 {
	return d.formDictionary(d.page + contentAt).get("UserUnit").number()
}

// Close releases the page and the form.
func (d *Document) Close() {
	d.glyphs.close()
	d.call("FPDF_ClosePage", d.page)
	d.call("FPDFDOC_ExitFormFillEnvironment", d.form)
	d.call("free", d.formInfo)
	d.call("free", d.out)
}

// newScratch returns a document with an empty, square page. The caller discards it.
func (l *library) newScratch(side float64) *Document {
	document := l.call("FPDF_CreateNewDocument")
	copy(l.stack[:], []uint64{uint64(document), 0, math.Float64bits(side), math.Float64bits(side)})
	return &Document{library: l, document: document, page: l.run("FPDFPage_New")}
}

func (d *Document) discard() {
	d.call("FPDF_ClosePage", d.page)
	d.call("FPDF_CloseDocument", d.document)
}

// Complete adds to the page what Render would leave out. It returns the first letter that no font has, or 0. The document must
// not be saved afterwards.
func (d *Document) Complete() (missing rune, err error) {
	d.correctBlack()
	d.supplyLetters()
	d.shortenPaths()
	if !d.annotated {
		d.annotated, d.noScan = true, d.onlyImage() == 0
		d.fillFields()
		d.showAnnotations()
	}
	return d.missing, d.err
}

// lacks notes a letter that no font has, unless it is 0.
func (d *Document) lacks(letter rune) {
	d.missing = cmp.Or(d.missing, letter)
}

// Constants of fpdfview.h.
const (
	bitmapGray, bitmapBGRA = 1, 4
	transparent, white     = 0, 0xffffffff

	renderAnnotations = 0x01
	renderAsRGBA      = 0x10
	renderForPrinting = 0x800
	renderUnsmoothed  = 0x2000
)

// A Bitmap is a rendered part of a page in PDFium's memory.
type Bitmap struct {
	library *library
	bitmap  handle
	size    image.Point
	gray    bool
}

// Render renders a part of the page, which as a whole has that size in pixels. The caller frees the bitmap.
func (d *Document) Render(size image.Point, part image.Rectangle, gray bool) (Bitmap, error) {
	if !gray && d.call("FPDFPage_HasTransparency", d.page) != 0 {
		return d.renderOn(transparent, size, part, gray) // the paper takes no part in blending
	}
	return d.renderOn(white, size, part, gray)
}

func (d *Document) renderOn(paper handle, size image.Point, part image.Rectangle, gray bool) (Bitmap, error) {
	var format, flags handle = bitmapGray, renderAnnotations | renderForPrinting
	if d.bare {
		flags &^= renderAnnotations
	}
	if d.Unsmoothed {
		flags |= renderUnsmoothed
	}
	if !gray {
		format, flags = bitmapBGRA, flags|renderAsRGBA
	}
	width, height := handle(part.Dx()), handle(part.Dy())
	bitmap := d.call("FPDFBitmap_CreateEx", width, height, format, 0, 0)
	if bitmap == 0 {
		return Bitmap{}, errMemory
	}
	d.call("FPDFBitmap_FillRect", bitmap, 0, 0, width, height, paper)
	d.call("FPDF_RenderPageBitmap", bitmap, d.page, handle(-part.Min.X), handle(-part.Min.Y), handle(size.X), handle(size.Y), 0, flags)
	b := Bitmap{d.library, bitmap, part.Size(), gray}
	if len(d.stamps) > 0 && d.err == nil {
		picture := b.Image()
		for i := range d.stamps {
			if s := &d.stamps[i]; s.at.Overlaps(part) {
				s.paint(picture, part)
			}
		}
	}
	return b, d.err
}

// Image returns an image.Gray or an image.RGBA, which is valid until PDFium is called again.
func (b Bitmap) Image() image.Image { return b.Lines(0, b.size.Y) }

// Lines is like Image for n lines from top on.
func (b Bitmap) Lines(top, n int) image.Image {
	l, bounds := b.library, image.Rect(0, 0, b.size.X, n)
	stride := l.call("FPDFBitmap_GetStride", b.bitmap)
	pixels := l.bytes(l.call("FPDFBitmap_GetBuffer", b.bitmap)+stride*handle(top), stride*handle(n))
	if b.gray {
		return &image.Gray{Pix: pixels, Stride: int(stride), Rect: bounds}
	}
	return &image.RGBA{Pix: pixels, Stride: int(stride), Rect: bounds}
}

// Free releases the pixels.
func (b Bitmap) Free() { b.library.call("FPDFBitmap_Destroy", b.bitmap) }
