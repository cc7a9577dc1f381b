package http

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/printer"
	"printq/queue/queuepb"
)

func TestPatchDeviceSettings(t *testing.T) {
	const zebra, other = "socket://a?status=zpl&count=on&media=4x6in&dpi=300", "tray:/other"
	n := nodetest.New()
	s := newServer(t, n)
	for _, c := range []struct{ device, settings, want string }{
		{zebra, `"address":"b","media":"101,6 × 50\u00a0mm","dpi":null`, "socket://b?status=zpl&count=on&media=101.6x50mm"},
		{zebra, `"language":"zebra"`, zebra},
		{zebra, `"language":"EPL2"`, "socket://a?media=4x6in&dpi=300&speaks=epl"},
		{zebra, `"language":"zpl"`, "socket://a?media=4x6in&dpi=300&speaks=zpl&poll=off"},
		{zebra, `"language":"ps","dpi":"600 dpi"`, "socket://a?speaks=ps&dpi=600dpi"},
		{"socket://a?speaks=zpl&poll=off&unit=job", `"language":"zebra"`, "socket://a?status=zpl"},
		{zebra, `"language":""`, "socket://a?media=4x6in&dpi=300"},
		{"socket://a?speaks=escpos&dpi=203", `"language":"epson"`, "socket://a?dpi=203&status=escpos"},
		{"socket://a?status=escpos", `"language":"ESC/POS"`, "socket://a?status=escpos"},
		{"socket://a?speaks=PCL6,ps,pdf&pjl=on", `"language":"ps"`, "socket://a?speaks=ps,pclxl,pdf&pjl=on"},
		{"socket://a?pjl=on&media=Letter", `"language":"pcl"`, "socket://a?pjl=on&media=Letter&speaks=pcl"},
		{"lpd://a/q?pjl=oneway&speaks=ps&media=A4", `"language":"zebra"`, "lpd://a/q?speaks=zpl"},
		{"file:/dev/ttyS0?baud=9600", `"language":"escpos"`, "file:/dev/ttyS0?baud=9600&speaks=escpos&dpi=180"},
	} {
		n.SetPrinter("p", &queuepb.PrinterSettings{Devices: []string{other, c.device}})
		w := ask(s, "PATCH", "/v1/printers/p", fmt.Sprintf(`{"device_settings":{%q:{%s}}}`, c.device, c.settings))
		if w.Code != 200 || !slices.Equal(decodeAs[api.Printer](t, w).Devices, []string{other, c.want}) {
			t.Errorf("%s with %s: got %s, want %s", c.device, c.settings, w.Body, c.want)
		}
		if _, err := printer.Open(c.want); err != nil { // which does not connect
			t.Error(err)
		}
	}
	n.SetPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a", other}})
	for settings, cause := range map[string]string{
		`"socket://b":{}`: "has no device", `"socket://a":{"size":""}`: "no setting", `"socket://a":{"language":"greek"}`: "language must be",
		`"socket://a":{"address":"b"},"tray:/other":{"dpi":"300"}`: "only for socket:",
	} {
		if w := ask(s, "PATCH", "/v1/printers/p", `{"device_settings":{`+settings+`}}`); w.Code != 400 || !strings.Contains(w.Body.String(), cause) {
			t.Errorf("%s: %d %s", settings, w.Code, w.Body)
		}
	}
	if p, _ := n.Printer("p"); p.Printer.Settings.Devices[0] != "socket://a" {
		t.Errorf("a refused patch has changed the devices to %s", p.Printer.Settings.Devices)
	}
}
