package fpdf

import (
	"image"
	"math"
)

// hideLayered hides the annotations whose layer does not print. PDFium would render them.
func (d *Document) hideLayered() {
	for _, a := range d.annotations() {
		if d.call("FPDFAnnot_HasKey", a, d.key("OC")) != 0 && !d.layerPrints(a) {
			d.call("FPDFAnnot_SetFlags", a, hidden)
		}
	}
}

// layerPrints reports whether an annotation's layer prints. PDFium decides that only for the content of a page, so the page is
// covered with white, then with black in that layer, and one dot of it is rendered.
func (d *Document) layerPrints(a handle) bool {
	const size = 1000 // of the page, in dots
	defer d.uncover(d.cover(0xff))
	black := d.cover(0)
	defer d.uncover(black)
	defer d.putInLayerOf(a, black)()
	dot := Bitmap{d.library, d.call("FPDFBitmap_CreateEx", 1, 1, bitmapGray, 0, 0), image.Pt(1, 1), true}
	defer dot.Free()
	d.call("FPDFBitmap_FillRect", dot.bitmap, 0, 0, 1, 1, 0xff000000) // if nothing is rendered, the annotation prints
	d.call("FPDF_RenderPageBitmap", dot.bitmap, d.page, 0, 0, size, size, 0, renderForPrinting)
	return byte(d.peek(d.call("FPDFBitmap_GetBuffer", dot.bitmap))) < 0x80
}

// cover paints over the whole page.
func (d *Document) cover(gray handle) handle {
	const far, winding = 20_000, 2
	corner, side := math.Float32bits(-far), math.Float32bits(2*far)
	o := d.call("FPDFPageObj_CreateNewRect", corner, corner, side, side)
	d.call("FPDFPageObj_SetFillColor", o, gray, gray, gray, 0xff)
	d.call("FPDFPath_SetDrawMode", o, winding, 0)
	d.call("FPDFPage_InsertObject", d.page, o)
	return o
}

func (d *Document) uncover(o handle) {
	d.call("FPDFPage_RemoveObject", d.page, o)
	d.call("FPDFPageObj_Destroy", o)
}
