package send_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
)

// wantMotion sends a unit that never ends. Only step may count as motion, however often the printer answers.
func wantMotion(t *testing.T, d *Device, w device.Window, step func()) {
	var motions atomic.Int64
	ctx, cancel := context.WithCancel(device.CountMotion(t.Context(), &motions))
	go func() {
		defer cancel()
		time.Sleep(time.Minute)
		motions.Store(0)
		time.Sleep(time.Minute)
		still := motions.Swap(0)
		step()
		if time.Sleep(10 * time.Second); still != 0 || motions.Load() == 0 {
			t.Errorf("%d motions while it stood, and %d when it moved", still, motions.Load())
		}
	}()
	d.Send(ctx, w)
	<-ctx.Done()
}

func TestLabelsOfABatchAreMotion(t *testing.T) {
	left := 500
	p := &FakeLabelPrinter{OnAsk: func(p *FakeLabelPrinter) { p.Status.Labels = p.Labels * left }}
	WithLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
		wantMotion(t, d, Window(job, 0, 1, Label), func() { p.Set(func() { left-- }) })
	})
}

func TestPagesOfAUnitAreMotion(t *testing.T) {
	p, job := &FakePrinter{Status: Ready}, TextJob(1)
	job.Pages = 100
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		p.Show(Printing)
		wantMotion(t, d, Window(job, 0, 1, Page), func() {
			p.Mu.Lock()
			defer p.Mu.Unlock()
			p.Count++
		})
	})
}
