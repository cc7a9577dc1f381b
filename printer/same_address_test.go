package printer

import (
	"context"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/queue/queuepb"
)

type atOneAddress struct{ *stream.Device }

func (d atOneAddress) Open(ctx context.Context, o device.Opening) (device.State, error) {
	s, err := d.Device.Open(ctx, o)
	s.Address = "one"
	return s, err
}

func TestSecondNameWaitsForAJobInDoubt(t *testing.T) {
	x := new(route)
	driveWith(t, 0, func(_ *fakeLog, o *Options) {
		o.Open = func(uri string) (device.Device, error) {
			return atOneAddress{stream.New(uri, x.dial, withPJL)}, nil
		}
	}, func(l *fakeLog, _ []*fakeDevice) {
		x.zebraRig = l.plugIn(emulator.Options{})
		defer x.zebra.Close()
		x.fact(&queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{
			Name: "p", Settings: &queuepb.PrinterSettings{Devices: []string{routeURI}, InDoubt: "wait"},
		}}})
		x.printer("q", spareURI)
		x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.PCL, Pages: 3, Units: 1, Copies: 1}, "\x1bEa\fb\f")
		time.Sleep(2 * time.Minute)
		x.submitDocument(&queuepb.Submit{Printer: "q", Format: document.Text, Pages: 1, Units: 1, Copies: 1}, "c\f")
		for range 2 {
			time.Sleep(time.Minute)
			x.atMost(2)
			x.lead()
		}
		time.Sleep(time.Minute)
		x.cancelJob(false)
		if time.Sleep(5 * time.Second); x.atMost(3) < 3 {
			t.Errorf("the second name still waits: %s", x.shown())
		}
	})
}
