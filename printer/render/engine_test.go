package render_test

import (
	"strings"
	"testing"

	"printq/printer/document"
	"printq/printer/render/rendertest"
)

func TestFormat(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	pdf := string(rendertest.PDF("", "", ""))
	for _, c := range []struct {
		name, format, data string
		pages              int
	}{
		{"a text that mentions PDF", "", "file 7 does not begin with %PDF-1.4\n\f2 3 objects", 2},
		{"junk before a PDF", "", "Content-Type: application/pdf\r\n\r\n" + pdf, 3},
		{"much junk before a PDF", document.PDF, strings.Repeat("Warning: undefined index\n", 200) + pdf, 3},
		{"a text that begins like a PDF", "text/plain; charset=utf-8", "%PDF-1.4 is missing\n\fin file 7", 2},
		{"a text that begins like a GIF", document.Text, "GIF89a is a format", 1},
		{"an unspecific format", document.OctetStream, pdf, 3},
	} {
		d := open(r, []byte(c.data))
		d.Format = c.format
		if n, err := d.Pages(t.Context()); n != c.pages || err != nil {
			t.Errorf("%s: %d pages, %v", c.name, n, err)
		}
	}
}
