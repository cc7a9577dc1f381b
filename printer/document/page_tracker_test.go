package document

import "testing"

func TestPageEndSkipsImages(t *testing.T) {
	const page = "\x1bE\x1b*b3W\f\f\ftext\f"
	for sent := range len(page) {
		var tracker PageTracker
		tracker.Advance([]byte(page[:sent]))
		if got := tracker.PageEnd([]byte(page[sent : len(page)-1])); got != 0 {
			t.Errorf("after %d bytes, an unfinished page ends at %d", sent, got)
		}
		if got, want := tracker.PageEnd([]byte(page[sent:]+page)), len(page)-sent; got != want {
			t.Errorf("after %d bytes, the page ends at %d, want %d", sent, got, want)
		}
	}
}

func TestPageEndIgnoresPCLXL(t *testing.T) {
	var tracker PageTracker
	tracker.Advance([]byte("\x1b%-12345X@PJL ENTER LANGUAGE=PCLXL\n) HP-PCL XL;2;0\n"))
	if got := tracker.PageEnd([]byte("\xc0\f")); got != 0 {
		t.Errorf("a page ends at %d", got)
	}
}
