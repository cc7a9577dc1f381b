package detect

import (
	"fmt"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/integration/emulator"
)

func TestServerThatOnlySends(t *testing.T) {
	text := func(name, value string) goipp.Attribute {
		return goipp.MakeAttr(name, goipp.TagText, goipp.String(value))
	}
	for _, says := range []goipp.Attributes{
		{text("printer-firmware-name", "PAPPL")},
		{text("cups-version", "2.4.2"), text("device-uri", "usb://DYMO")},
	} {
		r := newRig(t)
		r.startHTTP(r.newIPP(emulator.IPPOptions{Describe: func(all goipp.Attributes) goipp.Attributes { return append(all, says...) }}))
		d := r.detect("127.0.0.1")
		want(t, "promise", d.Promise, "whole-job")
		wantIn(t, d.Candidates[0].Note, "only sent")
		d, err := r.leader().DetectAtSite(t.Context(), "shop", "127.0.0.1")
		want(t, "promise at a site", fmt.Sprint(d.Promise, err), "whole-job<nil>")
		wantIn(t, d.Candidates[0].Note, "only sent")
	}
}
