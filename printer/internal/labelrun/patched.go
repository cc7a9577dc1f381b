package labelrun

import (
	"io"
	"sort"
	"strings"
)

// A part is a text, or else a section of the original document.
type part struct {
	text       string
	from, size int64
	at         int64 // offset in the result
}

// A patched is a document with replacements. It keeps only the replacements in memory.
type patched struct {
	source io.ReaderAt
	parts  []part
	copied int64 // the source is processed up to here
	size   int64
}

// replace replaces a section of the source. Calls must be in the order of the document.
func (d *patched) replace(from, to int64, with ...part) {
	for _, p := range append([]part{{from: d.copied, size: from - d.copied}}, with...) {
		p.at = d.size
		if p.size > 0 {
			d.parts, d.size = append(d.parts, p), d.size+p.size
		}
	}
	d.copied = to
}

func (d *patched) ReadAt(buffer []byte, off int64) (n int, err error) {
	first := sort.Search(len(d.parts), func(i int) bool { return d.parts[i].at+d.parts[i].size > off })
	for _, p := range d.parts[first:] {
		source, skip := d.source, off+int64(n)-p.at
		if p.text != "" {
			source = strings.NewReader(p.text)
		}
		want := int(min(p.size-skip, int64(len(buffer)-n)))
		got, err := source.ReadAt(buffer[n:n+want], p.from+skip)
		n += got
		if got < want {
			return n, err
		} else if n == len(buffer) {
			return n, nil
		}
	}
	return n, io.EOF
}
