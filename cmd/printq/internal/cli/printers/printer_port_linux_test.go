package printers

import (
	"errors"
	"os"
	"strings"
	"testing"

	"printq/http/api"
)

func TestUSBAdvice(t *testing.T) {
	dir := t.TempDir() + "/dev/usb/"
	if err := errors.Join(os.MkdirAll(dir+"by-path/1", 0o700), os.WriteFile(dir+"lp0", nil, 0o600), os.Symlink("../../lp0", dir+"by-path/1/Till")); err != nil {
		t.Fatal(err)
	}
	for device, want := range map[string]string{
		"lp0?member=1&status=escpos": "printq printer edit till --device 'file:" + dir + "by-path/1/Till?member=1&status=escpos'",
		"lp0?member=2":               "printq site ports",
		"lp0?site=shop":              "printq site ports",
		"lp1?member=1":               "printq site ports",
		"by-path/1/Till?member=1":    "",
	} {
		if got := usbAdvice(&api.Printer{Name: "till"}, "file:"+dir+device, "1"); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%s: got %q, want %q", device, got, want)
		}
	}
}
