package harness

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// A Document is what a client sends, and the pages that must come out of it.
type Document struct {
	Printer, Name string
	// Each document has a new key, so that repeated requests print it once.
	Key    string
	Copies int
	Data   Body
	Pages  []Body
	// Set once it was acknowledged.
	Job   uint64
	acked time.Time
}

// TextOf returns a document of unique pages, each ended by a form feed.
func TextOf(printer, name string, pages, copies int) *Document {
	d := &Document{Printer: printer, Name: name, Key: rand.Text(), Copies: copies}
	var all []byte
	for page := range pages {
		var b bytes.Buffer
		fmt.Fprintf(&b, "%s (%s), page %d of %d\n\n", name, d.Key, page+1, pages)
		for line := range 5 + page%30 {
			fmt.Fprintf(&b, "%3d  %s\n", line, strings.Repeat(string(rune('a'+(page+line)%26)), 10+(page*7+line*3)%60))
		}
		b.WriteByte('\f')
		d.Pages = append(d.Pages, InMemory(b.Bytes()))
		all = append(all, b.Bytes()...)
	}
	d.Data = InMemory(all)
	return d
}

// Label returns a document of one page with size bytes.
func Label(printer string, n, size int) *Document {
	d := &Document{Printer: printer, Name: fmt.Sprintf("label %d", n), Key: rand.Text(), Copies: 1}
	text := fmt.Sprintf("%s %s\n", d.Name, d.Key)
	d.Data = InMemory([]byte(text + strings.Repeat(".", max(0, size-len(text)-1)) + "\n"))
	d.Pages = []Body{d.Data}
	return d
}

// PDFLike returns a document that begins like a PDF and cannot be split into pages. Printing it uses up a renderer.
func PDFLike(printer, name string, size int64, seed uint64) *Document {
	data := Noise("%PDF-1.7\n", size, seed)
	return &Document{Printer: printer, Name: name, Key: rand.Text(), Copies: 1, Data: data, Pages: []Body{data}}
}

// Opaque returns a document that has no pages to count, and so needs no renderer.
func Opaque(printer, name string, size int64, seed uint64) *Document {
	data := Noise("%!PS\n", size, seed)
	return &Document{Printer: printer, Name: name, Key: rand.Text(), Copies: 1, Data: data, Pages: []Body{data}}
}

// Assorted returns a mixture of documents: mostly labels, some letters with several pages and copies, and now and then
// one that is too large for one log entry.
func Assorted(printer string) func(n int) *Document {
	return func(n int) *Document {
		switch {
		case n == 49:
			return PDFLike(printer, "damaged picture", 300<<10, 1)
		case n%50 == 49:
			return Opaque(printer, fmt.Sprintf("picture %d", n), 300<<10, uint64(n))
		case n%5 == 4:
			return TextOf(printer, fmt.Sprintf("letter %d", n), 1+n%9, 1+n%2)
		}
		return Label(printer, n, 200+n%800)
	}
}

// Request returns the plainest request that submits the document.
func (d *Document) Request() *Request {
	q := url.Values{"name": {d.Name}}
	if d.Copies != 1 {
		q.Set("copies", strconv.Itoa(d.Copies))
	}
	return &Request{
		Method: http.MethodPost, Path: JobsPath(d.Printer), Query: q, Key: d.Key,
		ContentType: "application/octet-stream", Body: d.Data,
	}
}

// JobsPath returns the path to which a printer's jobs are submitted.
func JobsPath(printer string) string { return "/v1/printers/" + url.PathEscape(printer) + "/jobs" }
