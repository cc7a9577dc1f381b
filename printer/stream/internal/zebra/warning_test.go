package zebra_test

import (
	"errors"
	"net"
	"slices"
	"testing"
	"time"

	"printq/printer/codec/zpl"
	"printq/printer/device"
	"printq/printer/stream/internal/send"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/zebra"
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

// A label that waits to be taken is out. It stops the printer only when it has held up the next job for long.
func TestWaitingLabelIsNormalAtFirst(t *testing.T) {
	for wait, want := range map[time.Duration]string{3 * time.Second: "", time.Minute: queue.LabelWaiting, time.Hour: send.LabelWaits} {
		p := new(FakeLabelPrinter)
		WithLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
			taken := time.Now().Add(wait)
			w := Window(job, 0, 1, func(n int) (device.Piece, error) {
				p.Set(func() { p.Status.Waiting = true })
				time.AfterFunc(wait, func() { p.Set(func() { p.Status.Waiting = false }) })
				return Label(n)
			})
			w.Waits = func(reason, _ string) { t.Errorf("the label's own job waits: %s", reason) }
			WantOut(t, d, w)
			reason := ""
			for time.Now().Before(taken) && reason != send.LabelWaits {
				_, err := d.Ready(t.Context(), job)
				if trouble, ok := errors.AsType[*device.Trouble](err); ok {
					reason = trouble.Reason
				}
			}
			if reason != want {
				t.Errorf("a label waits for %v: the next job waits for %q, want %q", wait, reason, want)
			}
			time.Sleep(wait)
		})
	}
}
