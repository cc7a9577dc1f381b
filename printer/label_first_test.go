package printer

import (
	"context"
	"io"
	"sync"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

// An endlessDocument keeps the renderer that reads it until the context ends.
type endlessDocument struct {
	ctx  context.Context
	read chan struct{}
}

func (d endlessDocument) ReadAt([]byte, int64) (int, error) {
	close(d.read)
	<-d.ctx.Done()
	return 0, d.ctx.Err()
}

// A labelDevice takes labels without looking at them.
type labelDevice struct{ plainDevice }

func (d *labelDevice) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	piece, err := w.Next(ctx)
	if err == nil {
		_, err = io.Copy(io.Discard, piece.Body)
	}
	if err != nil {
		return device.Sent{Whole: w.From, Out: w.From}, err
	}
	return device.Sent{Whole: w.To, Out: w.To}, nil
}

// A wristband is counted, rendered and printed while another document has every renderer.
func TestLabelWhileRenderersAreBusy(t *testing.T) {
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1, PageTimeout: time.Hour})
	endless := endlessDocument{t.Context(), make(chan struct{})}
	var busy sync.WaitGroup
	t.Cleanup(busy.Wait)
	busy.Go(func() { _, _ = r.Document(endless, 1000).Pages(t.Context()) })
	<-endless.read

	state := blind()
	state.Formats = []string{document.ZPL}
	state.Drawing = device.Drawing{Setup: encode.Setup{Format: document.ZPL, DPI: 203, Width: 2500, Height: 27900}}
	l := print(t, &labelDevice{plainDevice{state: state}}, Options{Renderer: r, Dir: t.TempDir()})
	l.submitPDF(rendertest.Coded(1), 1)
	l.awaitUnits(1, 1)
}
