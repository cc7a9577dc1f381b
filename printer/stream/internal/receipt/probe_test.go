package receipt_test

import (
	"strings"
	"testing"
	"time"

	. "printq/printer/stream/internal/streamtest"
)

// The printer still has receipts of a canceled job. It answers the GS r in each before it reads the probe.
func TestStaleReceiptAnswersDoNotDecideTheProbe(t *testing.T) {
	for _, pace := range []time.Duration{time.Second, 2500 * time.Millisecond, 4 * time.Second} {
		p := &FakeReceiptPrinter{Busy: true}
		WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
			p.Running.Go(func() {
				for left := 12; left >= 0; left-- {
					time.Sleep(pace)
					p.Set(func() { p.Answers <- "\x00"; p.Busy = left > 0 })
				}
			})
			for begun := time.Now(); time.Since(begun) < 14*pace; time.Sleep(time.Second) {
				if _, err := d.Ready(t.Context(), ReceiptJob(1)); err != nil && (pace < d.Printer.Probe || strings.Contains(err.Error(), "does not confirm")) {
					t.Fatalf("a receipt every %v: %v", pace, err)
				}
			}
			w, _ := Receipts(t, d, 1, TeaReceipt)
			WantOut(t, d, w)
		})
	}
}

func TestReceiptProbeIsRepeated(t *testing.T) {
	p := &FakeReceiptPrinter{Old: true}
	WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
		for i, pause := range []time.Duration{15 * time.Second, time.Minute, 4 * time.Minute, 16 * time.Minute, time.Hour, time.Hour} {
			for range 2 {
				if _, err := d.Ready(t.Context(), ReceiptJob(1)); err == nil || len(p.Ids) != 2*(i+1) {
					t.Fatalf("round %d: %d queries, %v", i, len(p.Ids), err)
				}
				time.Sleep(pause / 2)
			}
		}
	})
}
