package printer

import (
	"context"
	"io"
	"testing"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
	"printq/queue"
)

// A tearingDevice fails inside its first unit.
type tearingDevice struct {
	plainDevice
	size chan int64
}

func (d *tearingDevice) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	piece, err := w.Next(ctx)
	if err != nil {
		return device.Sent{}, err
	}
	size, _ := io.Copy(io.Discard, piece.Body)
	d.size <- size
	return device.Sent{Unclear: true}, device.ErrUnclear
}

func TestPaddingFitsTheRenderedLabel(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	for _, height := range []int{2500, 50000} { // 43 KiB and 854 KiB
		d := &tearingDevice{plainDevice{state: blind()}, make(chan int64, 1)}
		d.state.Formats = []string{document.TSPL}
		d.state.Drawing.Setup = encode.Setup{Format: document.TSPL, DPI: 300, Width: 10000, Height: height}
		l := print(t, d, Options{Renderer: r, Dir: t.TempDir()})
		l.submitNew(queue.LayersEdition, document.PDF, rendertest.Coded(1), 1, 1, "print-scaling=fit")
		size := <-d.size
		l.awaitJob(1, "held in-doubt 0")
		l.mu.Lock()
		if got := l.state.Device(1).TornBytes; got != uint64(size) {
			t.Errorf("got %d bytes of padding for a label of %d", got, size)
		}
		l.mu.Unlock()
	}
}
