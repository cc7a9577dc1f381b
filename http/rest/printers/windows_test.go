package printers

import (
	"context"
	"strings"
	"testing"

	"printq/http/sitehub"
)

func TestWarningsAtWindowsSites(t *testing.T) {
	onWindows := Tunnels(func(context.Context) (map[string]sitehub.Connection, error) {
		return map[string]sitehub.Connection{"till": {System: "windows"}, "pi": {System: "linux"}}, nil
	}).windowsSites(t.Context())
	for device, want := range map[string]string{
		"socket://p?site=till&speaks=zpl":          "windows-only-sent",
		"socket://p?site=till&status=zpl":          "",
		"socket://p?site=till&pjl=on":              "windows-doubt",
		"ipp://p/ipp/print?site=till":              "",
		"socket://p?site=pi&speaks=zpl":            "",
		"file:/dev/usb/lp0?site=pi":                "",
		"file:/COM3":                               "",
		"file:COM3?site=absent":                    "windows-only-sent",
		"file:/COM3?site=till&status=escpos":       "power-on-notice",
		"file:/usb/04b8-0202?site=till":            "windows-usb windows-only-sent",
		"file:/usb/04b8-0202?site=till&status=zpl": "windows-usb",
	} {
		var codes []string
		for _, w := range windowsWarnings([]string{device}, onWindows) {
			codes = append(codes, w.Code)
		}
		if got := strings.Join(codes, " "); got != want {
			t.Errorf("%s: %q, want %q", device, got, want)
		}
	}
}
