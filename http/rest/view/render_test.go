package view

import (
	"fmt"
	"testing"

	"printq/node"
	"printq/queue"
)

// Devices are listed in the order of the settings, followed by those that are being removed.
func TestDeviceOrder(t *testing.T) {
	s := &node.PrinterStatus{
		Printer: &queue.Printer{}, Settings: queue.Settings{Devices: []string{"tray:/b", "tray:/a"}},
		Devices: []*queue.Device{{Id: 1, Uri: "tray:/gone"}, {Id: 2, Uri: "tray:/a"}, {Id: 3, Uri: "tray:/b"}},
	}
	var uris []string
	for _, d := range PrinterOf(s).Status {
		uris = append(uris, d.URI)
	}
	if got := fmt.Sprint(uris); got != "[tray:/b tray:/a tray:/gone]" {
		t.Error(got)
	}
}

// A device that reports only a warning can print.
func TestWarningsDoNotStopAPrinter(t *testing.T) {
	for reason, want := range map[string]string{"": "idle", "none": "idle", "toner-low-warning": "idle", "media-empty": "stopped"} {
		s := &node.PrinterStatus{Printer: &queue.Printer{}, Devices: []*queue.Device{{Id: 1, Uri: "tray:/a", Reason: reason}}}
		if got := PrinterOf(s).State; got != want {
			t.Errorf("%q: got %s, want %s", reason, got, want)
		}
	}
}
