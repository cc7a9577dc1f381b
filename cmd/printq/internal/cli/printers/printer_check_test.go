package printers

import (
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"printq/http/api"
)

func TestReadAnswers(t *testing.T) {
	for _, saved := range []string{
		"\nno\n1 2\n", "\r\nno\r\n1 2", "\ufeff\r\nno\r\n1 2\r\n", "\xff\xfe\r\x00\n\x00n\x00o\x00\r\x00\n\x001\x00 \x002\x00\r\x00\n\x00",
	} {
		var got []string
		for line := range readAnswers(iotest.OneByteReader(strings.NewReader(saved))) {
			got = append(got, strings.TrimSpace(line))
		}
		if !slices.Equal(got, []string{"", "no", "1 2"}) {
			t.Errorf("%q: got %q", saved, got)
		}
	}
}

func TestEditCommandKeepsThePool(t *testing.T) {
	p := &api.Printer{Name: "ward-3", Devices: []string{"socket://a", "file:/dev/ann's"}}
	got := editCommand(p, "socket://a", "socket://a?status=zpl&count=on")
	if want := `printq printer edit ward-3 --device 'socket://a?status=zpl&count=on' --device 'file:/dev/ann'\''s'`; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestSilentAdvice(t *testing.T) {
	p := &api.Printer{Name: "p", Status: []api.Device{
		{URI: "socket://a?status=zpl&count=on", Class: "blind", Reason: "connecting-to-device"}, // the class is that of an earlier URI
		{URI: "socket://b?status=escpos&confirm=off"},
		{URI: "socket://c?status=zpl", Class: "blind", Resumed: true},
		{URI: "socket://d"},
	}}
	for device, want := range map[string]string{
		"socket://a": "'socket://a?speaks=zpl&poll=off'\n", "socket://b": "'socket://b?speaks=escpos'\n", "socket://c": "", "socket://d": "",
	} {
		if got := silentAdvice(p, device); !strings.HasSuffix(got, want) || (got == "") != (want == "") {
			t.Errorf("%s: got %q, want %q", device, got, want)
		}
	}
}
