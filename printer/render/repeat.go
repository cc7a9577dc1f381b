package render

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"

	"printq/internal/texts"
	"printq/printer/render/failure"
)

// PDFium can repeat a page only by copying all that it refers to, and the copy of a layer is never off. So a document with
// layers gets a new page tree, as an incremental update (ISO 32000-1 §7.5.6) of what PDFium has saved. Only PDFium reads that
// update: of two equal keys in a dictionary, it takes the last.

// maxTreeDepth limits the page tree.
const maxTreeDepth = 32

var (
	rootEntry  = texts.LazyRegexp(`/Root (\d+) 0 R`)
	pagesEntry = texts.LazyRegexp(`(?s).*/Pages (\d+) 0 R`) // the last one: keys are sorted, and Names may have one, too
	kidsEntry  = texts.LazyRegexp(`/Kids(?:\[[^\]]*\]| (\d+) 0 R)`)
	offEntry   = texts.LazyRegexp(`/OFF\[? \d+ 0 R`)
	reference  = texts.LazyRegexp(`(\d+) 0 R`)
)

// repeatWithLayers returns a document of the pages with these indexes, or nil if copies of them will do. It fails if a layer is
// off, and the document is too large or its page tree is damaged.
func (d *pdf) repeatWithLayers(indexes []int) (repeated *pdf, err error) {
	var f layerFinder
	if err = d.save(d.document, &f); err != nil || !f.layers {
		return nil, err
	}
	err = failure.TooLarge
	if !f.tooLarge {
		repeated, err = d.withNewTree(readSaved(f.saved.Bytes()), indexes)
	}
	if !f.off {
		return repeated, nil
	}
	return repeated, err
}

// A layerFinder looks for layers in a saved PDF of any size, and keeps one that is not too large.
type layerFinder struct {
	saved                 limitedBuffer
	recent                []byte
	layers, off, tooLarge bool
}

func (f *layerFinder) Write(p []byte) (int, error) {
	const overlap = 32 // more than a match
	f.recent = append(append(f.recent[:0], f.recent[max(0, len(f.recent)-overlap):]...), p...)
	f.layers = f.layers || bytes.Contains(f.recent, []byte("/OCProperties"))
	f.off = f.off || bytes.Contains(f.recent, []byte("State/OFF")) || offEntry().Match(f.recent)
	if _, err := f.saved.Write(p); err != nil {
		f.tooLarge = true
	}
	return len(p), nil
}

func (d *pdf) withNewTree(s *savedPDF, indexes []int) (*pdf, error) {
	tree := referenceIn(s.take(s.root), pagesEntry)
	paths := s.paths(tree, nil)
	if len(paths) != slices.Max(indexes)+1 {
		return nil, failure.Damaged
	}
	var kids []byte
	for _, i := range indexes {
		kids = fmt.Appendf(kids, "%d 0 R ", s.size)
		s.addPath(tree, paths[i])
		if len(s.data) > 2*partSize {
			return nil, failure.TooLarge
		}
	}
	s.put(tree, fmt.Sprintf("<</Type/Pages/Count %d/Kids[%s]>>", len(indexes), kids))
	repeated, err := openPDF(d.pdfium, bytes.NewReader(s.updated()))
	if err == nil && repeated.pages != len(indexes) {
		repeated.close()
		return nil, failure.Damaged
	}
	return repeated, err
}

// A savedPDF is a file as PDFium writes it: with one cross-reference table, and without object streams.
type savedPDF struct {
	data       []byte
	offsets    map[int]int // by object number
	table      int         // its offset
	root, size int         // as in the trailer
	update     []byte      // the table of the objects that were put
}

func readSaved(data []byte) *savedPDF {
	s := &savedPDF{data: data, offsets: map[int]int{}, table: bytes.LastIndex(data, []byte("\nxref")) + 1}
	table, trailer, _ := bytes.Cut(data[s.table:], []byte("trailer"))
	for line := range bytes.Lines(table) {
		switch fields := bytes.Fields(line); len(fields) {
		case 2:
			s.size, _ = strconv.Atoi(string(fields[0]))
		case 3:
			s.offsets[s.size], _ = strconv.Atoi(string(fields[0]))
			s.size++
		}
	}
	s.root = referenceIn(trailer, rootEntry)
	return s
}

// referenceIn returns the object number that a pattern finds, or 0.
func referenceIn(text []byte, pattern texts.Regexp) (number int) {
	if m := pattern().FindSubmatch(text); m != nil {
		number, _ = strconv.Atoi(string(m[1]))
	}
	return number
}

// take returns an object, or nil. It returns each only once, so that a loop in the tree ends.
func (s *savedPDF) take(number int) []byte {
	at := s.offsets[number]
	if at <= 0 || at >= s.table {
		return nil
	}
	delete(s.offsets, number)
	_, object, _ := bytes.Cut(s.data[at:], []byte("obj"))
	object, _, _ = bytes.Cut(object, []byte("\nendobj"))
	return bytes.TrimSpace(object)
}

// paths returns for each page below a node the dictionaries from the root to the page, without their kids and their ends.
func (s *savedPDF) paths(number int, above [][]byte) (paths [][][]byte) {
	node, ok := bytes.CutSuffix(s.take(number), []byte(">>"))
	if !ok || len(above) > maxTreeDepth {
		return nil
	}
	path, kids := append(slices.Clip(above), kidsEntry().ReplaceAll(node, nil)), kidsEntry().Find(node)
	if kids == nil {
		return [][][]byte{path}
	}
	if array := referenceIn(kids, kidsEntry); array != 0 {
		kids = s.take(array)
	}
	for _, kid := range reference().FindAll(kids, -1) {
		paths = append(paths, s.paths(referenceIn(kid, reference), path)...)
	}
	return paths
}

// addPath adds a page with ancestors of its own, from which it inherits what it did before.
func (s *savedPDF) addPath(parent int, path [][]byte) {
	for i, node := range path {
		number, kid := s.size, ""
		s.size++
		if i+1 < len(path) {
			kid = fmt.Sprintf("/Count 1/Kids[%d 0 R]", s.size)
		}
		s.put(number, fmt.Sprintf("%s/Parent %d 0 R%s>>", node, parent, kid))
		parent = number
	}
}

func (s *savedPDF) put(number int, object string) {
	s.update = fmt.Appendf(s.update, "%d 1\n%010d 00000 n \n", number, len(s.data))
	s.data = fmt.Appendf(s.data, "%d 0 obj\n%s\nendobj\n", number, object)
}

func (s *savedPDF) updated() []byte {
	return fmt.Appendf(s.data, "xref\n%strailer\n<</Root %d 0 R/Size %d/Prev %d>>\nstartxref\n%d\n%%%%EOF\n", s.update, s.root, s.size, s.table, len(s.data))
}
