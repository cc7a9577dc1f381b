package ipp

import (
	"fmt"
	"slices"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/queue/queuepb"
)

// lpstatNames is what lpstat -p requests of all printers, even if it shows only one.
var lpstatNames = []string{
	"printer-name", "printer-state", "printer-state-message", "printer-state-reasons", "printer-state-change-time", "printer-type", "printer-info",
	"printer-location", "printer-make-and-model", "printer-uri-supported", "requesting-user-name-allowed", "requesting-user-name-denied",
}

// mixedFleet returns a handler with printers of several kinds. Nothing connects to their devices.
func mixedFleet(t testing.TB, printers int) *Handler {
	n := newNode()
	for i := range printers {
		speaks := []string{"zpl", "ps", "pclxl", "escpos"}[i%4]
		n.SetPrinter(fmt.Sprint("p", i), &queuepb.PrinterSettings{Devices: []string{fmt.Sprintf("socket://p%d.invalid?speaks=%s", i, speaks)}})
	}
	return handler(t, n)
}

func listPrinters(t testing.TB, h *Handler, names ...string) *goipp.Message {
	return ask(t, h, goipp.OpCupsGetPrinters, "", keywords("requested-attributes", names...))
}

func TestLpstatSkipsCapabilities(t *testing.T) {
	h := mixedFleet(t, 8)
	// No printer has the last attribute, but only its capabilities can tell.
	withUnknown := append(slices.Clone(lpstatNames), "x-unknown")
	short, long := listPrinters(t, h, lpstatNames...), listPrinters(t, h, withUnknown...)
	if len(short.Groups) < 8 || !short.Groups.Similar(long.Groups) {
		t.Errorf("got %v, want %v", short.Groups, long.Groups)
	}
	few := testing.AllocsPerRun(1, func() { listPrinters(t, h, lpstatNames...) })
	many := testing.AllocsPerRun(1, func() { listPrinters(t, h, withUnknown...) })
	if few > many/2 {
		t.Errorf("the list takes %v allocations, and %v with all capabilities", few, many)
	}
}

func TestPrinterTypeFollowsChanges(t *testing.T) {
	const color, duplex = 0x08, 0x10
	n := newNode()
	h := handler(t, n)
	for _, c := range []struct {
		device string
		offers []*queuepb.Option
		want   int
	}{
		{"tray:/office", nil, color | duplex},
		{"tray:/office", []*queuepb.Option{{Name: "sides", Value: "one-sided"}}, color},
		{"socket://a.invalid?speaks=zpl", nil, 0},
		{"tray:/office", nil, color | duplex},
	} {
		n.SetPrinter("office", &queuepb.PrinterSettings{Devices: []string{c.device}, Offers: c.offers})
		got := find(listPrinters(t, h, "printer-type").Printer, "printer-type").Values[0].V.(goipp.Integer)
		if int(got)&(color|duplex) != c.want {
			t.Errorf("%s with %v has the type %#x, want the bits %#x", c.device, c.offers, int(got), c.want)
		}
	}
}

// BenchmarkLpstat lists 1,100 printers as lpstat -p does, and with an attribute that needs all their capabilities.
func BenchmarkLpstat(b *testing.B) {
	h := mixedFleet(b, 1100)
	for name, last := range map[string]string{"lpstat": "printer-name", "capabilities": "x-unknown"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				listPrinters(b, h, append(slices.Clone(lpstatNames), last)...)
			}
		})
	}
}
