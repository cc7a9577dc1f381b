package stream

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/internal/motion"
)

// wantMotion sends a unit that never ends. Only step may count as motion, however often the printer answers.
func wantMotion(t *testing.T, d *Device, w device.Window, step func()) {
	var motions atomic.Int64
	ctx, cancel := context.WithCancel(motion.Count(t.Context(), &motions))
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
	p := &fakeLabelPrinter{onAsk: func(p *fakeLabelPrinter) { p.status.Labels = p.labels * left }}
	withLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
		wantMotion(t, d, window(job, 0, 1, label), func() { p.set(func() { left-- }) })
	})
}

func TestPagesOfAUnitAreMotion(t *testing.T) {
	p, job := &fakePrinter{status: ready}, textJob(1)
	job.Pages = 100
	withPrinter(t, p, Options{}, job, func(t *testing.T, d *Device) {
		p.show(printing)
		wantMotion(t, d, window(job, 0, 1, page), func() {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.count++
		})
	})
}
