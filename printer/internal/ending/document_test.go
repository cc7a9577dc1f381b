package ending

import (
	"io"
	"strings"
	"testing"

	"printq/printer/codec/escpos"
	"printq/printer/document"
)

func TestOpenCommandsAreEnded(t *testing.T) {
	for _, c := range []struct{ format, doc, end string }{
		{document.ZPL, "^XA^FDa^FS^XZ", ""},
		{document.ZPL, "^XA^FDa^FS^PQ5", "~JX\r\n"},
		{document.ESCPOS, "a\n\x1dV\x00\x1bp\x00", "\x00\x00"},
		{document.OctetStream, "^XA^FDa^FS^PQ5", "~JX\r\n"},
		{document.OctetStream, "\x1b@a\n\x1dv0\x00\x01\x00\x02\x00x", "\x00\n" + escpos.Cut},
		{document.OctetStream, strings.Repeat("\x01\xff", 5000), ""},
		{document.Text, "^XA", ""},
	} {
		r, size, err := Document(strings.NewReader(c.doc), int64(len(c.doc)), c.format)
		if got, _ := io.ReadAll(r); err != nil || string(got) != c.doc+c.end || size != int64(len(got)) {
			t.Errorf("%q became %q of %d bytes, %v", c.doc, got, size, err)
		}
	}
}
