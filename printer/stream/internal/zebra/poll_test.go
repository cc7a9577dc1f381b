package zebra_test

import (
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/zebra"
	"printq/queue"
)

func TestPollOfSilentLabelPrinter(t *testing.T) {
	const none, cutter = "0 00000000 00000000", "1 00000000 00000008"
	for _, c := range []struct {
		hostStatus   bool
		errors, want string
	}{
		{true, cutter, "zpl other"},
		{false, cutter, "zpl other"},
		{true, none, "zpl timed-out"},
		{false, none, "connect"},
		{true, "", "connect timed-out"},
		{false, "", "connect"},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := &FakeLabelPrinter{Silent: true, Errors: c.errors}
			conn, _ := p.Dial(t.Context())
			defer conn.Close()
			found := &queue.Condition{Source: device.ByConnect}
			err := zebra.Poll(NewDevice("socket://labels", nil, stream.Options{HostStatus: c.hostStatus}).Printer, conn.(net.Conn), found)
			if got := strings.Join(append([]string{found.Source}, found.Reasons...), " "); err != nil || got != c.want {
				t.Errorf("%+v: %q, %v", c, got, err)
			}
		})
	}
}

// A printer with a dead dot reports an error for good, and prints.
func TestLastingErrorDoesNotHideARefill(t *testing.T) {
	p := &FakeLabelPrinter{Errors: "1 00000000 00000040"}
	WithLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
		p.Set(func() { p.Silent = true })
		time.AfterFunc(time.Minute, func() { p.Set(func() { p.Silent = false }) })
		stop := make(chan struct{})
		defer time.AfterFunc(2*time.Minute, func() { close(stop) }).Stop()
		var reasons []string
		w := Window(job, 0, 1, Label)
		w.Stop, w.Waits = stop, func(reason, _ string) { reasons = append(reasons, reason) }
		if sent, err := d.Send(t.Context(), w); err != nil || sent.Out != 1 || strings.Join(reasons, ",") != "other," {
			t.Errorf("%+v, %v, after %q", sent, err, reasons)
		}
	})
}
