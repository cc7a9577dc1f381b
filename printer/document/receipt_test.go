package document

import (
	"io"
	"strings"
	"testing"
)

func TestReceiptThatEndsInsideAnImage(t *testing.T) {
	const image = "\x1b@\x1dv0\x00\x01\x00\x02\x00\xff"
	for receipt, want := range map[string]bool{image: true, image + "\xff": false} {
		_, found, err := Read(strings.NewReader(receipt), Hints{Edition: piecesEdition, Speaks: []string{ESCPOS}}, io.ReadAll)
		if err != nil || found.Unfinished != want {
			t.Errorf("%q: unfinished %v, %v", receipt, found.Unfinished, err)
		}
	}
}
