package printer

import (
	"io"
	"strings"
	"testing"

	"printq/printer/document"
	"printq/queue"
)

func TestRawTextOfEachEdition(t *testing.T) {
	for edition, want := range []string{"a\n\f", "a\n\f", "a\n"} {
		text := borrowed{io.NewSectionReader(strings.NewReader("a\n"), 0, 2)}
		r := documentReader{document: text}
		op := &Operation{Work: &queue.Work{Edition: uint32(edition), Format: document.Text, Units: 1, Copies: 1}, rawText: true}
		piece, err := r.part(op, 1, true)
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := io.ReadAll(piece.Body); string(got) != want || piece.Size != int64(len(want)) {
			t.Errorf("edition %d: got %q of size %d, want %q", edition, got, piece.Size, want)
		}
	}
}
