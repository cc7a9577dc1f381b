package fpdf

// maxClipped is how many objects Masks looks at.
const maxClipped = 10_000

// Masks estimates how many times the area of the loaded page PDFium fills to clip its paths. It makes a mask for each clipping path that
// is no rectangle, as large as that path's bounds but no larger than the part that it renders. Browsers cut the gaps of an underline
// with one path around the whole page for each descender.
func (d *Document) Masks() (pages float64) {
	const rectangleSegments = 5
	page, seen, last := d.clip(nil), 0, handle(0)
	d.walk(pathObject, func(o object) {
		if seen++; seen > maxClipped {
			return
		}
		clip := d.call("FPDFPageObj_GetClipPath", o.handle)
		paths := d.count("FPDFClipPath_CountPaths", clip)
		if paths == 0 {
			return
		}
		// Objects that follow each other with the same clip share its paths, and its masks.
		shared := d.call("FPDFClipPath_GetPathSegment", clip, paths-1, 0)
		for path := range paths {
			if shared != last && d.count("FPDFClipPath_CountPathSegments", clip, path) > rectangleSegments {
				b := d.around(clip, path, o.toPage).intersect(page)
				pages += max(b.width(), 0) * max(b.height(), 0) / (page.width() * page.height())
			}
		}
		last = shared
	})
	return pages
}
