package ipp

import (
	"fmt"
	"testing"

	"printq/queue/queuepb"
)

func TestChoices(t *testing.T) {
	for want, device := range map[string][]byte{
		"map[sides:[one-sided]]": {},
		"map[media:[jis_b5_182x257mm iso_a4_210x297mm] sides:[two-sided-long-edge one-sided]]": report(t,
			keywords("sides-supported", "one-sided", "two-sided-long-edge"), keywords("sides-default", "two-sided-long-edge"),
			keywords("media-supported", "iso_a4_210x297mm", "jis_b5_182x257mm"), keywords("media-default", "jis_b5_182x257mm")),
	} {
		n := newNode("office")
		setDevices(n, "office", &queuepb.PrinterSettings{}, device)
		p, _ := n.Printer("office")
		if got := fmt.Sprint(Choices(p)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
