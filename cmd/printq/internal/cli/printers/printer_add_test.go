package printers

import (
	"strings"
	"testing"
)

func TestPortWarning(t *testing.T) {
	for device, want := range map[string]bool{
		"file:/dev/usb/lp0?member=1": true, "file:/COM8?site=shop&baud=9600": true,
		"file:/dev/usb/lp0?status=ql": false, "file:/dev/ttyS0?speaks=escpos": false, "file:/srv/out": false,
	} {
		if got := portWarning(device); strings.Contains(got, "--kind") != want {
			t.Errorf("%s: got %q", device, got)
		}
	}
}
