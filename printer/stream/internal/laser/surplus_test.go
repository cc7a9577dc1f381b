package laser_test

import (
	"fmt"
	"strings"
	"testing"

	"printq/printer/device"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
)

// A printer that does not understand rendered pages prints their data as text. Real text may wrap.
func TestSurplusOfRenderedPages(t *testing.T) {
	for _, c := range []struct {
		rendered       bool
		units, reports int
		onlySent       bool
	}{{true, 4, 4, false}, {true, 4, 5, false}, {true, 4, 12, true}, {true, 1, 12, true}, {false, 4, 12, false}} {
		p, job := &FakePrinter{Status: Ready, Ends: fmt.Sprint("END\r\nPAGES=", c.reports)}, TextJob(c.units)
		if c.rendered {
			job.Frame = &device.Frame{}
		}
		WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
			next := func(int) (device.Piece, error) { return Piece(strings.Repeat("a\f\n", c.reports/c.units)), nil }
			if sent, err := d.Send(t.Context(), Window(job, 0, c.units, next)); err != nil || sent.Out != c.units || sent.NoPaper != c.onlySent {
				t.Errorf("%+v: %+v, %v", c, sent, err)
			}
		})
	}
}
