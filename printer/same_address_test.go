package printer

import (
	"context"
	"slices"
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

// A device that sends each job before the previous one has printed must let its printer run empty for a device that waits.
func TestRunOfJobsLetsASecondNameIn(t *testing.T) {
	for _, name := range []string{"count", "laser"} {
		x, model := new(route), contractPrinters[name]
		x.options = model.options
		driveWith(t, 0, func(_ *fakeLog, o *Options) {
			o.Open = func(uri string) (device.Device, error) {
				return atOneAddress{stream.New(uri, x.dial, model.options)}, nil
			}
		}, func(l *fakeLog, _ []*fakeDevice) {
			x.zebraRig = l.plugIn(model.model)
			defer x.zebra.Close()
			x.printer("p", routeURI)
			x.printer("q", spareURI)
			time.Sleep(time.Minute)
			x.delay.Store(int64(100 * time.Millisecond))
			for n := 1; n <= 40; n++ {
				x.submitSheets(n, n, 0)
			}
			x.awaitSheets(5)
			x.lastAhead()
			format, data := document.Text, "sheet41\f"
			if model.options.HostStatus {
				format, data = document.ZPL, "^XA^FDsheet41^FS^XZ"
			}
			x.submitDocument(&queuepb.Submit{Printer: "q", Format: format, Pages: 1, Units: 1, Copies: 1}, data)
			time.Sleep(10 * time.Minute)
			if got := x.sheets(); len(got) != 41 || slices.Index(got, 41) > 25 {
				t.Errorf("%s: got the sheets %v: %s", name, got, x.shown())
			}
		})
	}
}
