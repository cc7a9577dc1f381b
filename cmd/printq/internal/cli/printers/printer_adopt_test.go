package printers

import (
	"strings"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/queue"
)

func TestAdoptionOfAChangedKeyIsExplained(t *testing.T) {
	var said strings.Builder
	printers := []api.Printer{{Name: "labels", Status: []api.Device{{Reason: queue.KeyChanged}}}}
	explainAdoption(&cli.App{Stderr: &said}, printers, printers, false)
	if got, want := said.String(), "printq: labels: its new key will be accepted\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
