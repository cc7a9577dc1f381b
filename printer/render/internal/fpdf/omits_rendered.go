package fpdf

import "slices"

// RenderedDamage reports whether an image that was rendered or listed since Load could not be decoded, or has damaged data.
//
// PDFium skips an image without an error. But the page's cache has an entry for each image that it has tried to decode, including
// those in annotations, patterns and soft masks. After a failure, the entry has no bitmap.
func (d *Document) RenderedDamage() bool {
	o := object{handle: d.call("FPDFPageObj_NewImageObj", d.document)} // the API reads a stream only through an image object
	defer d.call("FPDFPageObj_Destroy", o.handle)
	damaged := func(image value) bool { return d.checkWithMask(o, image, d.damaged) }
	failed := func(stream, entry handle) bool {
		image := value{d.library, stream, streamEntry}
		lostMask := maskOf(image).kind == streamEntry && d.peek(entry+cachedMaskAt) == 0
		return d.peek(entry+cachedBitmapAt) == 0 || lostMask || damaged(image)
	}
	root := d.peek(d.peek(d.page+imageCacheAt) + cacheRootAt)
	return d.anyNode(root, maxDepth, failed) || slices.ContainsFunc(d.listed, damaged) || d.err != nil
}

// anyNode reports whether a search tree has a matching node, or is deeper than depth.
func (l *library) anyNode(node handle, depth int, match func(key, entry handle) bool) bool {
	if node == 0 {
		return false
	}
	return depth == 0 || match(l.peek(node+keyAt), l.peek(node+entryAt)) ||
		l.anyNode(l.peek(node), depth-1, match) || l.anyNode(l.peek(node+4), depth-1, match)
}
