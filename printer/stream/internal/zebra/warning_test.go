package zebra_test

import (
	"net"
	"slices"
	"testing"
	"time"

	"printq/printer/device"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/zebra"
	"printq/printer/zpl"
	"printq/queue"
)

func TestColdHeadIsAWarning(t *testing.T) {
	p := &FakeLabelPrinter{Status: zpl.Status{TooCold: true}}
	WithLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
		w, said := Window(job, 0, 1, Label), ""
		w.Waits = func(reason, detail string) { said = reason + ": " + detail }
		if WantOut(t, d, w); said != "other-warning: the printer reports: print head is too cold" {
			t.Errorf("the job says %q", said)
		}
		conn, _ := p.Dial(t.Context())
		var c queue.Condition
		if err := zebra.Poll(d.Printer, conn.(net.Conn), &c); err != nil || !slices.Equal(c.Reasons, []string{"other-warning"}) {
			t.Errorf("a poll finds %v, %v", c.Reasons, err)
		}
	})
}

// The printer ignores ~HS while it is empty, and has labels again when ~HQES arrives.
func TestRefillBetweenTwoQueries(t *testing.T) {
	p := &FakeLabelPrinter{Errors: "0 00000000 00000000"}
	WithLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
		p.Set(func() { p.Silent = true })
		time.AfterFunc(time.Second, func() { p.Set(func() { p.Silent = false }) })
		if _, err := d.Ready(t.Context(), job); err != nil {
			t.Fatal(err)
		}
		WantOut(t, d, Window(job, 0, 1, Label))
	})
}

func TestWaitingLabelIsNormalAtFirst(t *testing.T) {
	for wait, stops := range map[time.Duration]bool{10 * time.Second: false, time.Minute: true} {
		p := new(FakeLabelPrinter)
		present := func() {
			p.Set(func() { p.Status.Waiting = true })
			time.AfterFunc(wait, func() { p.Set(func() { p.Status.Waiting = false }) })
		}
		WithLabelPrinter(t, p, 3, func(t *testing.T, d *Device, job device.Job) {
			for n := range 3 {
				w, stopped := Window(job, n, n+1, func(n int) (device.Piece, error) { present(); return Label(n) }), false
				w.Waits = func(reason, _ string) { stopped = stopped || reason == "output-area-full" }
				if WantOut(t, d, w); stopped != stops {
					t.Errorf("label %d waits for %v: stopped is %v", n+1, wait, stopped)
				}
			}
			present()
			defer d.Printer.Abort()
			if _, err := d.Ready(t.Context(), job); (err != nil) != stops {
				t.Errorf("a label waits for %v before a job: %v", wait, err)
			}
		})
	}
}
