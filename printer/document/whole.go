package document

// whole is the scanner of a format whose pages cannot stand alone: it finds no units, and only counts pages.
type whole struct{ count pageCounter }

type pageCounter interface {
	write(p []byte)
	pages() int
	// run returns the labels or receipts of the document. It is zero if there are none, or if they are not known.
	run() Run
}

func (w *whole) write(p []byte, _ func(Span)) { w.count.write(p) }
func (w *whole) rest() (Span, bool)           { return Span{}, false }
func (w *whole) pages() int                   { return w.count.pages() }
func (w *whole) broken() bool                 { return false }

// fixed is the number of pages of every document in a format; 0: not known.
type fixed int

func (fixed) write([]byte) {}
func (n fixed) pages() int { return int(n) }
func (fixed) run() Run     { return Run{} }
