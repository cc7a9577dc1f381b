package escpos

import (
	"bytes"
	"testing"
)

var documents = []struct {
	text     string
	receipts int
	rest     string
	unknown  bool
}{
	{text: AskStatus + Reset + "\x1bp\x0022 \n" + Cut},
	{text: "\x10\x14\x08\x01\x03\x14\x01\x06\x02\x08"},
	{text: "a\n" + Cut + Cut + "b\n\x1bic\n", receipts: 3},
	{text: "\x1dv0\x00\x05\x00\x01\x00" + Cut + "a" + Cut, receipts: 1},
	{text: "\x1d(k\x04\x001P0a"},
	{text: "\x1d(k\x03\x001Q0" + Cut + "\x1d(L\x02\x0002", receipts: 2},
	{text: "a\n" + Cut + "\x1bp\x00", receipts: 1, rest: "\x00\x00"},
	{text: "a\n\x1dVA", receipts: 1, rest: "\x00"},
	{text: "\x1dv0\x00\x02\x00\x02\x00a", receipts: 1, rest: "\x00\x00\x00\n" + Cut},
	{text: "a\n\x1dk\x04123", receipts: 1, rest: "\x00\n" + Cut},
	{text: "\x1b=", rest: "\x01"},
	{text: "a\n" + Cut + "\x1b=\x02\f\x1bQATOTAL 4.50", receipts: 1},
	{text: "\x1b=\x02TOTAL\x1b\x1b=\x01a\n" + Cut, receipts: 1},
	{text: "\x1b=\x02TOTAL"},
	{text: "\x1b\x1d", unknown: true},
	{text: "\x1d^\x02\x00\x00", unknown: true},
}

func TestScanner(t *testing.T) {
	for _, c := range documents {
		var s Scanner
		s.Write([]byte(c.text))
		receipts, known := s.Receipts(), s.Known()
		if rest, _ := s.Finish(); receipts != c.receipts || known == c.unknown || string(rest) != c.rest {
			t.Errorf("%q: %d receipts, known %v, rest %q", c.text, receipts, known, rest)
		}
	}
}

// The result does not depend on how a document is divided into writes.
func FuzzScanner(f *testing.F) {
	for _, c := range documents {
		f.Add([]byte(c.text))
	}
	f.Fuzz(func(t *testing.T, p []byte) {
		var whole, single Scanner
		whole.Write(p)
		for i := range p {
			single.Write(p[i : i+1])
		}
		if whole.Receipts() != single.Receipts() || whole.Known() != single.Known() || whole.Missing() != single.Missing() || !bytes.Equal(whole.pending, single.pending) {
			t.Errorf("at once %+v, byte by byte %+v", whole, single)
		}
	})
}

func TestLastLineIsEnded(t *testing.T) {
	for doc, want := range map[string]string{"a\nTotal 12": "\n", "a\x1bE\x00": "\n", "a\n ": "", "a\x1bd\x03": "", "a" + Cut: ""} {
		var s Scanner
		_, _ = s.Write([]byte(doc))
		if rest, torn := s.Finish(); string(rest) != want || torn {
			t.Errorf("%q is followed by %q, torn %v", doc, rest, torn)
		}
	}
}
