package demo

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"printq/http/api"
	"printq/printer/document"
)

// A source is a document to submit.
type source struct {
	name   string
	copies int
	data   []byte
	key    string   // idempotency key
	pages  [][]byte // nil: not known until the server has detected the format
}

func text(name string, copies int, data string) *source {
	return &source{name: name, copies: copies, data: []byte(data), key: rand.Text(), pages: splitText([]byte(data))}
}

// photo returns random data that looks like a JPEG. It cannot be split, so it prints as one unit.
func photo(name string, size int) *source {
	data := make([]byte, size)
	rand.Read(data)
	copy(data, "\xff\xd8\xff")
	return &source{name: name, copies: 1, data: data, key: rand.Text(), pages: [][]byte{data}}
}

// splitText splits text into pages, each with the form feed that ends it. It does not use printq's own code, which it helps
// to check.
func splitText(data []byte) [][]byte {
	parts := bytes.SplitAfter(data, []byte("\f"))
	if n := len(parts); n > 1 && len(parts[n-1]) == 0 {
		parts = parts[:n-1]
	}
	return parts
}

// longDocument returns the document that prints when the leader is killed.
func longDocument() *source { return text("annual report", 1, report("annual report", 200)) }

// documents returns documents of many sizes.
func documents() []*source {
	list := []*source{photo("portrait.jpg", 300<<10), photo("poster.jpg", 4<<20), photo("stamp.jpg", 700)}
	for i := range 10 {
		list = append(list, text(fmt.Sprintf("letter %d", i+1), 1+i%2, report(fmt.Sprintf("letter %d", i+1), 1+i)))
	}
	for i := range 25 {
		list = append(list, label(i+1))
	}
	return list
}

func label(n int) *source {
	return text(fmt.Sprintf("label %d", n), 1, fmt.Sprintf("LABEL %d\nprintq, this side up\n%s\n", n, rand.Text()))
}

func report(title string, pages int) string {
	var b strings.Builder
	for page := range pages {
		fmt.Fprintf(&b, "%s, page %d of %d\n\n", title, page+1, pages)
		for line := range 20 + page%30 {
			fmt.Fprintf(&b, "%3d  %s\n", line, strings.Repeat(string(rune('a'+(page+line)%26)), 10+(page*7+line*3)%60))
		}
		b.WriteByte('\f')
	}
	return b.String()
}

// readFiles reads the files that the user named.
func readFiles(files []string) ([]*source, error) {
	var list []*source
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		list = append(list, &source{name: filepath.Base(file), copies: 1, data: data, key: rand.Text()})
	}
	return list, nil
}

// document returns the pages that must come out of a source, now that it is a job.
func (s *source) document(job *api.Job) (Document, error) {
	d := Document{Job: job.ID, Name: s.name, Copies: s.copies, Pages: s.pages}
	switch {
	case d.Pages != nil:
	case job.Units <= 1:
		d.Pages = [][]byte{s.data}
	case job.Format == document.Text:
		d.Pages = splitText(s.data)
	default: // for other formats, rely on printq's own code
		split := document.Split(0, job.Format, int(job.Units), bytes.NewReader(s.data), int64(len(s.data)))
		for span, err := split.Next(); err != io.EOF; span, err = split.Next() {
			if err != nil {
				return d, err
			}
			page, err := io.ReadAll(span.Reader(bytes.NewReader(s.data)))
			if err != nil {
				return d, err
			}
			d.Pages = append(d.Pages, page)
		}
	}
	return d, nil
}
