package fpdf

import (
	"slices"
	"strings"
)

var (
	// navigationKeys are the entries of the catalog that describe all pages, and do not affect printing.
	navigationKeys = []string{"Dests", "MarkInfo", "Outlines", "PageLabels", "StructTreeRoot", "Threads"}
	// categories are the entries of a resource dictionary that map names to resources (ISO 32000-1 §7.8.3).
	categories = []string{"ColorSpace", "ExtGState", "Font", "Pattern", "Properties", "Shading", "XObject"}
	// dataKeys lead to data that cannot use a resource.
	dataKeys = []string{"CIDSet", "CIDToGIDMap", "EF", "FontFile", "FontFile2", "FontFile3", "Metadata", "PieceInfo", "Thumb", "ToUnicode"}
)

// Prune removes the structure tree, the bookmarks, and the fields and resources that no page uses. PDFium then does not save them.
//
// PDF readers differ in where they look for a resource, and in how they parse malformed content. So a resource is kept if its name
// occurs anywhere in what is kept. If a stream cannot be read, all resources are kept.
func (d *Document) Prune() error {
	p := pruner{contentCheck: contentCheck{Document: d}, seen: map[visit]bool{}, names: map[string]bool{}, unused: map[string][]resource{}}
	p.catalog = d.dictionary(d.peek(d.document + catalogAt))
	p.reader.handle = d.call("FPDFPageObj_NewImageObj", d.document)
	defer d.call("FPDFPageObj_Destroy", p.reader.handle)
	p.mark, p.pages = d.call("FPDFPageObj_AddMark", p.reader.handle, d.key("P")), p.catalog.node("Pages")
	if p.mark == 0 || p.pages == 0 {
		return d.err
	}
	for _, key := range navigationKeys {
		p.remove(p.catalog, key)
	}
	p.remove(p.catalog.get("Names"), "Dests")
	d.pruneFields(p.catalog)
	if p.findUnused() {
		p.removeUnused()
	}
	return d.err
}

// A pruner visits all objects that the catalog leads to, but a resource only once its name has occurred.
type pruner struct {
	contentCheck
	catalog     value
	pages, mark handle // the catalog's entry that resolve borrows, and the content mark that remove borrows
	number      handle // the first word of every number; 0: not known yet

	pending []visit
	seen    map[visit]bool
	streams []value               // those that have yet to be searched for names
	names   map[string]bool       // the stems of the names that have occurred
	unused  map[string][]resource // by the stem of the name
	hasText bool                  // a printer may typeset a field or an annotation itself, with any font or color
}

// A visit is an object with its role: "Resources", one of the categories, or "" for any other.
type visit struct {
	object handle
	role   string
}

// A resource is an entry in the dictionary of a category.
type resource struct {
	in             value
	category, name string
	object         handle
}

// findUnused reports whether it could read everything that may use a resource.
func (p *pruner) findUnused() bool {
	scanner := nameScanner{found: p.keep}
	for p.add(p.catalog.at, ""); p.err == nil; {
		switch {
		case len(p.pending) > 0:
			if !p.visit(pop(&p.pending)) {
				return false
			}
		case len(p.streams) > 0 && len(p.unused) > 0:
			v := pop(&p.streams)
			// Some readers take F and DP for Filter and DecodeParms, and continue a name in the page's next stream.
			if v.has("F") || v.has("DP") || !p.readStream(v, &scanner) || scanner.inName {
				return false
			}
		default:
			return true
		}
	}
	return false
}

func pop[T any](stack *[]T) T {
	last := (*stack)[len(*stack)-1]
	*stack = (*stack)[:len(*stack)-1]
	return last
}

func (p *pruner) add(object handle, role string) {
	if p.peek(object) != p.number { // fonts have thousands of numbers
		p.pending = append(p.pending, visit{object, role})
	}
}

// visit adds the children of an object, and reports whether it has found all of them.
func (p *pruner) visit(next visit) bool {
	v := p.catalog.resolve("Pages", p.pages, next.object)
	next.object = v.at
	if p.seen[next] {
		return true
	}
	p.seen[next] = true
	switch v.kind {
	case numberEntry:
		p.number = p.peek(v.at)
	case nameEntry:
		p.keep(stem(v.spelling()))
	case arrayEntry:
		for i := range handle(v.length()) {
			p.add(p.peek(p.peek(v.at+valueAt)+4*i), "")
		}
	case streamEntry:
		if isProfile := v.kindAt("N") == numberEntry && !v.has("BBox"); !isProfile && v.get("Subtype").spelling() != "Image" {
			p.streams = append(p.streams, v)
		}
		return p.visitEntries(v, "")
	case dictionaryEntry:
		return p.visitEntries(v, next.role)
	}
	return v.kind != referenceEntry
}

func (p *pruner) visitEntries(v value, role string) bool {
	subtype := v.get("Subtype").spelling()
	typed := subtype != "" || v.get("Type").kind == nameEntry // so its keys are not the names of glyphs or states
	if v.node("DA") != 0 || subtype == "Widget" || subtype == "FreeText" {
		p.keepForText()
	}
	if v.get("S").spelling() == "GoTo" {
		p.remove(v, "SD") // a link into the structure tree
	}
	return !p.anyNode(p.peek(v.entries()+rootAt), maxDepth, func(at, object handle) bool {
		var key string
		if at != 0 {
			key = string(p.bytes(at+lettersAt, p.peek(at+lengthAt)))
		}
		switch {
		case slices.Contains(categories, role):
			p.offer(resource{v, role, key, object})
		case key == "Resources", role == "Resources" && slices.Contains(categories, key):
			p.add(object, key)
		case key == "DR": // the default resources of a form, which are often those of all pages
			p.keepForText()
			p.add(object, "Resources")
		case !typed || !slices.Contains(dataKeys, key):
			p.add(object, "")
		}
		return false
	})
}

// offer adds a resource if it may be in use, and otherwise sets it aside.
func (p *pruner) offer(r resource) {
	name := stem(r.name)
	implicit := strings.HasPrefix(name, "Default") || strings.HasPrefix(name, "Device") // color spaces (ISO 32000-1 §8.6.5.6)
	if p.names[name] || implicit || p.hasText && r.category != "XObject" {
		p.add(r.object, "")
	} else {
		p.unused[name] = append(p.unused[name], r)
	}
}

// keep adds the resources whose names have this stem.
func (p *pruner) keep(stem string) {
	p.names[stem] = true
	for _, r := range p.unused[stem] {
		p.add(r.object, "")
	}
	delete(p.unused, stem)
}

func (p *pruner) keepForText() {
	if p.hasText {
		return
	}
	unused := p.unused
	p.hasText, p.unused = true, map[string][]resource{}
	for _, resources := range unused {
		for _, r := range resources {
			p.offer(r)
		}
	}
}

// removeUnused skips a dictionary that is also used for something else.
func (p *pruner) removeUnused() {
	roles := map[handle]int{}
	for v := range p.seen {
		roles[v.object]++
	}
	for _, resources := range p.unused {
		for _, r := range resources {
			if roles[r.in.at] == 1 {
				p.remove(r.in, r.name)
			}
		}
	}
}

// remove deletes an entry. The API does that only for the parameters of a content mark, so the dictionary briefly takes their place.
func (p *pruner) remove(from value, key string) {
	if from.node(key) == 0 || strings.Contains(key, "\x00") {
		return
	}
	kind, parameters := p.mark+markAt, p.mark+parametersAt
	p.poke(kind, directProperty)
	p.poke(parameters, from.entries())
	p.call("FPDFPageObjMark_RemoveParam", p.reader.handle, p.mark, p.key(key))
	p.poke(kind, 0)
	p.poke(parameters, 0)
}
