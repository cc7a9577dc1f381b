package printers

import "testing"

func TestIsPortWithoutLanguage(t *testing.T) {
	for device, want := range map[string]bool{
		"file:/usb/04B8-0202?site=shop": true, "file:/COM8?site=shop&baud=9600": true,
		"file:/COM8?status=ql": false, "file:/COM8?speaks=escpos": false, "file:/C:/out": false, "file:/dev/usb/lp0": false,
	} {
		if got := isPortWithoutLanguage(device); got != want {
			t.Errorf("%s: got %t", device, got)
		}
	}
}
