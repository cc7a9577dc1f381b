package winport

import (
	"errors"
	"strings"
	"testing"

	"printq/internal/winpath"
)

func TestUSBNames(t *testing.T) {
	const model, id = "/usb/04B8-0E15", `USB\VID_04B8&PID_0E15`
	first := usbPrinter{path: "first", id: id + `\x1`, location: "USB(1)"}
	second := usbPrinter{path: "second", id: id + `\X.2`, location: "USB(2)"}
	nameless := usbPrinter{id: id + `\5&2A0B&0&3`, location: "USB(3)"}
	function := usbPrinter{id: id + `&MI_01\6&1&0&0001`, parentID: id + `\X4`}
	fax := usbPrinter{id: id + `&MI_03\6&1&0&0003`, parentID: id + `\X4`}
	zebra := usbPrinter{id: `USB\VID_0A5F&PID_0164\X1`}
	for _, c := range []struct {
		plugged []usbPrinter
		listed  []string
		others  map[string]error
	}{
		{nil, nil, map[string]error{model: errUnplugged}},
		{[]usbPrinter{first, zebra}, []string{model + "/X1", "/usb/0A5F-0164/X1"}, map[string]error{model: nil, first.bySocket(): nil, model + "/X-2": errUnplugged}},
		{[]usbPrinter{first, second}, []string{model + "/X1", model + "/X-2"}, map[string]error{model: errAmbiguous}},
		{[]usbPrinter{nameless}, []string{nameless.bySocket()}, map[string]error{model: nil, first.bySocket(): errUnplugged}},
		{[]usbPrinter{first, nameless}, []string{first.bySocket(), nameless.bySocket()}, map[string]error{model: errAmbiguous, model + "/X1": errAmbiguous}},
		{[]usbPrinter{function, fax}, []string{model + "/X4-01", model + "/X4-03"}, map[string]error{model: errAmbiguous}},
	} {
		ports := usbPorts(c.plugged)
		for i, want := range c.listed {
			got, err := findUSB(c.plugged, winpath.OfURI(strings.ToLower(ports[i].URI)))
			if ports[i].URI != "file:"+want || got != c.plugged[i] {
				t.Errorf("want %s, got %s, which leads to %+v, %v", want, ports[i].URI, got, err)
			}
		}
		for name, want := range c.others {
			if _, err := findUSB(c.plugged, name); !errors.Is(err, want) {
				t.Errorf("%s among %q: got %v, want %v", name, c.listed, err, want)
			}
		}
	}
}
