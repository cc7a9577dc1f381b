package ipp

import (
	"io"
	"strings"
	"testing"

	"printq/printer/document"
)

func TestOpenCommandsAreEnded(t *testing.T) {
	for _, c := range []struct{ format, doc, end string }{
		{document.ZPL, "^XA^FDa^FS^XZ", ""},
		{document.ZPL, "^XA^FDa^FS^PQ5", "~JX\r\n"},
		{document.ESCPOS, "a\n\x1dV\x00\x1bp\x00", "\x00\x00"},
		{document.Text, "^XA", ""},
	} {
		b := &documentBody{Reader: strings.NewReader(c.doc), size: int64(len(c.doc))}
		err := b.endCommands(c.format)
		if got, _ := io.ReadAll(b.Reader); err != nil || string(got) != c.doc+c.end || b.size != int64(len(got)) {
			t.Errorf("%q became %q of %d bytes, %v", c.doc, got, b.size, err)
		}
	}
}
