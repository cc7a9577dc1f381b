package laser_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"printq/printer/device"
	"printq/printer/stream"
	"printq/printer/stream/internal/laser"
	. "printq/printer/stream/internal/streamtest"
)

// These waits count as progress, so no alarm would tell of one that never ends.
func TestUncountedWaitsEnd(t *testing.T) {
	for name, await := range map[string]func(context.Context, *Device) error{
		"last page": func(ctx context.Context, d *Device) error {
			_, err := d.Send(ctx, Window(TextJob(2), 1, 2, Page))
			return err
		},
		"hold": func(ctx context.Context, d *Device) error {
			_, err := d.Open(ctx, device.Opening{InFlight: true})
			return err
		},
	} {
		p := &FakePrinter{Status: Ready, NoCounter: true}
		WithPrinter(t, p, stream.Options{}, TextJob(2), func(t *testing.T, d *Device) {
			ctx, cancel := context.WithTimeout(t.Context(), 2*laser.EarlierPagesTime)
			defer cancel()
			p.Show(Printing)
			_, err := d.Send(ctx, Window(TextJob(2), 0, 1, Page))
			if err = errors.Join(err, await(ctx, d)); err != nil || d.Printer.Driver.(*laser.Driver).Risk().Warns() {
				t.Errorf("%s at a printer that stays busy: %v, %+v", name, err, d.Printer.Driver.(*laser.Driver).Risk())
			}
		})
	}
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*laser.EarlierPagesTime)
		defer cancel()
		d := NewDevice("socket://printer", func(context.Context) (stream.Conn, error) { return nil, device.ErrUsed }, stream.Options{})
		d.Printer.Driver.(*laser.Driver).SetBlocking()
		if _, err := d.Open(ctx, device.Opening{InFlight: true}); !errors.Is(err, device.ErrUsed) || ctx.Err() != nil {
			t.Errorf("a printer that serves no new connection: %v, %v", err, ctx.Err())
		}
	})
}
