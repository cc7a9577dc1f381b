package fpdf

import (
	"bytes"
	"cmp"
	"compress/lzw"
	"errors"
	"io"
	"slices"

	tifflzw "golang.org/x/image/tiff/lzw"
)

const (
	maxUses  = 200_000 // of different resources in a content stream
	maxForms = 40      // levels of content streams and resources that use each other
)

// A contentCheck reads content streams again, because PDFium's parser keeps no trace of what it skips.
type contentCheck struct {
	*Document
	reader   object // the API reads a stream only through an image object
	onPage   value  // the resources of the page
	depth    int
	shadings []value // those that have yet to be loaded
}

// A scoped is a resource with the address of the resource dictionary that it depends on.
type scoped struct{ at, resources handle }

// omitsContent reports whether a content stream is missing or damaged, or paints with something that PDFium cannot load.
// A resource is checked only on the first page that uses it, so the caller must remember the result for the whole document.
func (d *Document) omitsContent() bool {
	c := contentCheck{Document: d, onPage: d.dictionary(d.peek(d.page + contentAt + resourcesAt))}
	c.reader.handle = d.call("FPDFPageObj_NewImageObj", d.document)
	defer d.call("FPDFPageObj_Destroy", c.reader.handle)
	for _, a := range d.annotations() {
		if v := d.appearanceStream(a); v.kind == streamEntry && c.form(v, c.onPage) {
			return true
		}
	}
	page := d.formDictionary(d.page + contentAt)
	contents := page.get("Contents")
	var streams []value
	for i := range contents.length() {
		streams = append(streams, d.element(contents, handle(i)))
	}
	if page.has("Contents") && contents.kind != arrayEntry {
		streams = append(streams, contents)
	}
	return c.content(c.onPage, streams...) || !d.loadsShadings(c.shadings)
}

func (d *Document) appearanceStream(a handle) value {
	annotation := d.dictionary(d.peek(a + dictionaryAt))
	normal := annotation.get("AP").get("N")
	if normal.kind == dictionaryEntry {
		return normal.get(annotation.get("AS").spelling())
	}
	return normal
}

// content returns true for damage: one of the streams is incomplete, uses a missing or damaged resource,
// or exceeds maxForms or maxUses.
func (c *contentCheck) content(resources value, streams ...value) bool {
	s := useScanner{uses: map[use]bool{}, components: func(space string) float64 {
		return max(familyComponents(space), c.componentCount(c.find(resources, use{"ColorSpace", space})))
	}}
	for _, v := range streams {
		if v.kind != nullEntry && !c.readStream(v, &s) {
			return true
		}
		_, _ = s.Write([]byte{' '}) // ends the last token, and cannot fail
	}
	c.depth++
	defer func() { c.depth-- }()
	if c.depth > maxForms || len(s.uses) > maxUses {
		return true
	}
	for u := range s.uses {
		if c.resource(u.category, c.find(resources, u), resources) {
			return true
		}
	}
	return false
}

func (c *contentCheck) find(resources value, u use) value {
	all := resources.get(u.category)
	if all.entries() == 0 {
		all = c.onPage.get(u.category)
	}
	return all.get(u.name)
}

// resource returns true for damage: the resource v, or something that v uses, is missing or damaged. It only adds a shading
// to c.shadings, which omitsContent loads later.
func (c *contentCheck) resource(category string, v, resources value) bool {
	switch {
	case category == "XObject":
		kind := v.get("Subtype").spelling()
		return v.kind != streamEntry || c.damagedEntry(v, "ColorSpace") || kind != "Image" && (kind != "Form" || c.form(v, resources))
	case c.damaged(v):
		return true
	case category == "ColorSpace":
		return false
	case category == "ExtGState":
		return v.get("SMask").kind == dictionaryEntry && c.form(v.get("SMask").get("G"), c.onPage)
	case category == "Font":
		return v.kind != dictionaryEntry || c.glyphProcedures(v, resources)
	case category == "Pattern" && v.get("PatternType").number() == 2:
		return c.resource("Shading", v.get("Shading"), resources)
	case category == "Pattern":
		return v.get("PatternType").number() != 1 || c.form(v, c.dictionary(0))
	case v.entries() == 0:
		return true
	case c.firstUse(v, 0):
		c.shadings = append(c.shadings, v)
	}
	return false
}

func (c *contentCheck) firstUse(v value, resources handle) bool {
	seen := c.used[scoped{v.at, resources}]
	c.used[scoped{v.at, resources}] = true
	return !seen
}

func (v value) resources(inherited value) value {
	return v.dictionary(cmp.Or(v.get("Resources").entries(), inherited.at))
}

// form returns true for damage in the content stream v, as content does. It returns false without a check if v was already
// checked with the same resources.
func (c *contentCheck) form(v, inherited value) bool {
	resources := v.resources(inherited)
	return c.firstUse(v, resources.at) && c.content(resources, v)
}

// glyphProcedures checks the glyphs that a Type 3 font defines.
func (c *contentCheck) glyphProcedures(font, inherited value) bool {
	all := font.get("CharProcs")
	return all.kind == dictionaryEntry && c.firstUse(font, 0) && c.anyNode(c.peek(all.at+rootAt), maxDepth, func(_, glyph handle) bool {
		return c.form(font.resolve("CharProcs", font.node("CharProcs"), glyph), font.resources(inherited))
	})
}

// readStream writes the decoded content of v to the writer. It returns true for success: v is a complete stream, and was written.
func (c *contentCheck) readStream(v value, to io.Writer) bool {
	return c.checkStream(c.reader, v, func(object) bool { return c.decodes(v, to) })
}

// decodes writes the decoded content of v, which must be the current stream of c.reader, to the writer. It returns true for
// success: the content is complete, and was written.
func (c *contentCheck) decodes(v value, to io.Writer) bool {
	o := c.reader.handle
	filter, _ := c.lastFilter(o)
	fails := func(data []byte) bool {
		_, err := to.Write(data)
		return err != nil
	}
	if filter == "" || filter == "Crypt" || len(bytes.TrimSpace(v.rawData())) == 0 {
		return !fails(v.rawData())
	}
	parameters := c.lastParameters(o)
	if filter == "FlateDecode" && parameters.get("Predictor").number() <= 1 { // the usual case takes one pass, and no copy
		return !c.checkData(o, func(data []byte) bool { return !inflate(to, data, 0) })
	}
	early := !parameters.has("EarlyChange") || parameters.get("EarlyChange").number() != 0
	return !c.checkData(o, func(data []byte) bool { return !hasEnd(filter, data, early) }) && !c.checkDecoded(o, fails)
}

// hasEnd reports whether encoded data reaches its end marker. early is the parameter EarlyChange of LZW.
func hasEnd(filter string, data []byte, early bool) bool {
	switch filter {
	case "FlateDecode", "Fl":
		return inflate(io.Discard, data, 0)
	case "LZWDecode", "LZW":
		r := lzw.NewReader(bytes.NewReader(data), lzw.MSB, 8)
		if early {
			r = tifflzw.NewReader(bytes.NewReader(data), tifflzw.MSB, 8)
		}
		_, err := io.CopyN(io.Discard, r, maxCopy)
		return errors.Is(err, io.EOF)
	case "ASCII85Decode", "A85":
		end := slices.IndexFunc(data, func(b byte) bool { return b == 0 || b > 'u' && b != 'z' })
		return end >= 0 && data[end] == '~'
	case "ASCIIHexDecode", "AHx":
		return bytes.Contains(data, []byte(">"))
	case "RunLengthDecode", "RL":
		return bytes.HasSuffix(bytes.TrimRight(data, "\r\n"), []byte{0x80})
	}
	return false
}
