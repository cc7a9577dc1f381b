package laser_test

import (
	"errors"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
)

// The fake counts a sheet as soon as it has its data, as a counter at the input tray does.
func TestCounterDoesNotConfirmAJammedSheet(t *testing.T) {
	for name, c := range map[string]struct {
		status           string
		sheets, reported int
	}{
		"second of three":      {Printing, 3, 1},
		"ready while printing": {Ready, 3, 1},
		"only a counter":       {Printing, 3, 0},
		"single, as at a site": {Printing, 1, 0},
	} {
		p, job := &FakePrinter{Status: Ready, Pages: true, Silent: c.reported + 1}, TextJob(c.sheets)
		WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
			p.Show(c.status)
			time.AfterFunc(8*time.Second, func() { p.Show(Jammed) })
			time.AfterFunc(2*time.Minute, func() { p.Show(Ready) })
			sent, err := d.Send(t.Context(), Window(job, 0, c.sheets, Page))
			if !errors.As(err, new(device.Lost)) || sent.Out != c.reported || !sent.Unclear {
				t.Errorf("%s: %+v, %v", name, sent, err)
			}
		})
	}
}

func TestCounterIsWithheldAfterAJam(t *testing.T) {
	p := &FakePrinter{Status: Ready}
	WithPrinter(t, p, stream.Options{}, TextJob(3), func(t *testing.T, d *Device) {
		p.Show(Jammed)
		time.AfterFunc(2*time.Second, func() { p.Show(Ready) })
		if state, err := d.Open(t.Context(), device.Opening{InFlight: true}); err != nil || state.Counts {
			t.Errorf("counts: %v, %v", state.Counts, err)
		}
	})
}
