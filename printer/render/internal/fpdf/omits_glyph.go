package fpdf

// A fontCode names a glyph by the address of its font's dictionary, which lasts as long as the document.
type fontCode struct{ font, code handle }

// damagedGlyphs reports whether a glyph of a Type 3 font has a damaged image. Bitmap glyphs bypass the page's cache, and PDFium drops
// their data when it first renders them, so they must be checked before that.
func (d *Document) damagedGlyphs(font handle) bool {
	dictionary := d.dictionary(d.peek(font + fontDictionaryAt))
	if dictionary.get("Subtype").spelling() != "Type3" {
		return false
	}
	return d.anyNode(d.peek(font+glyphsAt), maxDepth, func(code, glyph handle) bool {
		form, key := d.peek(glyph), fontCode{dictionary.at, code}
		if form == 0 || byte(d.peek(glyph+coloredAt)) != 0 || d.intactGlyphs[key] {
			return false
		}
		d.poke(d.out, form+d.peek(d.peek(form)-baseBefore)) // the API lists a form's objects if it is passed as an annotation's
		o := object{handle: d.call("FPDFAnnot_GetObject", d.out, 0)}
		d.intactGlyphs[key] = d.kindOf(o.handle) != imageObject || !d.damaged(o) && !d.undecodable(o.handle)
		return !d.intactGlyphs[key]
	})
}

// undecodable decodes an image in the same way as PDFium does for a bitmap glyph.
func (d *Document) undecodable(o handle) bool {
	if image := d.imageStream(o); image.get("Width").number()*image.get("Height").number() == 0 { // a space
		return false
	}
	bitmap := d.call("FPDFImageObj_GetBitmap", o)
	d.call("FPDFBitmap_Destroy", bitmap)
	return bitmap == 0
}
