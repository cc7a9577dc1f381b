package cli

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
)

// A Bar shows progress on a terminal. Elsewhere it does nothing.
type Bar struct {
	w     io.Writer // nil: not a terminal
	label string
	total int64

	mu    sync.Mutex // guards all below
	shown time.Time
	drawn bool
}

// barAfter is how long something must take before it gets a bar.
const barAfter = 300 * time.Millisecond

func (a *App) NewBar(label string, total int64) *Bar {
	b := &Bar{label: label, total: total, shown: time.Now().Add(barAfter)}
	if a.Terminal {
		b.w = a.Stderr
	}
	return b
}

func (b *Bar) Set(now int64, note string) {
	const width, every = 30, 100 * time.Millisecond
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.w == nil || b.total <= 0 || time.Until(b.shown) > 0 {
		return
	}
	b.shown, b.drawn = time.Now().Add(every), true
	share := min(1, float64(now)/float64(b.total))
	full := int(share * width)
	fmt.Fprintf(b.w, "\r\x1b[K%s [%s%s] %3.0f%% %s", Printable(b.label), strings.Repeat("=", full), strings.Repeat(" ", width-full), 100*share, Printable(note))
}

// Clear makes room for a line of text. The next Set draws the bar again.
func (b *Bar) Clear() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.drawn {
		fmt.Fprint(b.w, "\r\x1b[K")
	}
}

func (b *Bar) Done() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.drawn {
		fmt.Fprint(b.w, "\r\x1b[K")
	}
	b.w = nil
}

// Reader returns r, and shows how much of it was read.
func (b *Bar) Reader(r io.Reader) io.ReadCloser { return io.NopCloser(&barReader{b, r, 0}) }

type barReader struct {
	bar *Bar
	r   io.Reader
	n   int64
}

func (r *barReader) Read(p []byte) (int, error) {
	n, err := r.r.Read(p)
	r.n += int64(n)
	r.bar.Set(r.n, "")
	return n, err
}
