package document

import "testing"

func TestSkipPrintable(t *testing.T) {
	const text = " ~ ~~  ~ plain text"
	for at := range len(text) {
		for b := range 256 {
			head := []byte(text)
			head[at] = byte(b)
			for from := range len(text) + 3 {
				want := max(from, len(text))
				if from <= at && (b < ' ' || b > '~') {
					want = at
				}
				if got := skipPrintable(head, from); got != want {
					t.Fatalf("%q from %d: got %d, want %d", head, from, got, want)
				}
			}
		}
	}
}
