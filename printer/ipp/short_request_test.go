package ipp

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/OpenPrinting/goipp"
)

func TestShortDocumentLeavesWithItsAttributes(t *testing.T) {
	c, err := newFake(t).start().printer("").connect()
	if err != nil {
		t.Fatal(err)
	}
	for _, end := range []error{io.EOF, io.ErrUnexpectedEOF} {
		d := &documentBody{Reader: io.MultiReader(iotest.OneByteReader(strings.NewReader("page")), iotest.ErrReader(end)), size: 4}
		r, _, err := c.newHTTPRequest(t.Context(), request{op: goipp.OpSendDocument}, d)
		if err != nil || d.sent.Load() != 0 {
			t.Fatalf("%d bytes count as sent without a connection: %v", d.sent.Load(), err)
		}
		if n, err := r.Body.Read(make([]byte, 32<<10)); int64(n) != r.ContentLength || !errors.Is(err, end) {
			t.Errorf("the first read has %d of %d bytes and %v, want %v", n, r.ContentLength, err, end)
		}
	}
}
