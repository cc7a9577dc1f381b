//go:build printq_nofence || printq_repeats

package member

import (
	"context"
	"io"
	"strings"
	"sync/atomic"

	"printq/printer"
	"printq/printer/device"
	"printq/printer/tray"
	"printq/printer/uri"
)

// deviceOpener opens trays that get some requests twice, as a network may deliver them. With the tag printq_repeats the
// tray has its fence, and the repeats do no harm. With printq_nofence it has none, which breaks rule R8, and the demo has
// to notice.
func deviceOpener(printer.Opener) func(uri string) (device.Device, error) { return openDevice }

func openDevice(deviceURI string) (device.Device, error) {
	dir := strings.TrimPrefix(uri.Base(deviceURI), "tray:")
	if unfenced {
		return &repeating{Fenced: tray.NewUnfenced(dir, tray.Options{})}, nil
	}
	return &repeating{Fenced: tray.New(dir, tray.Options{})}, nil
}

// A repeating device gets some requests twice.
type repeating struct {
	device.Fenced
	units atomic.Int64
}

// Print repeats every fortieth unit.
func (d *repeating) Print(ctx context.Context, u device.Unit) error {
	err := d.Fenced.Print(ctx, u)
	if err != nil || d.units.Add(1)%40 != 0 {
		return err
	}
	if s, ok := u.Body.(io.Seeker); ok {
		if _, err := s.Seek(0, io.SeekStart); err != nil {
			return err
		}
	}
	return d.Fenced.Print(ctx, u)
}
