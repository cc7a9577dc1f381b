package agent

import (
	"testing"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/render/encode"
)

func TestDescribe(t *testing.T) {
	band := device.Drawing{Setup: encode.Setup{Format: document.ZPL, DPI: 300, Media: "279x25mm", Width: 27900, Height: 2500}}
	_, d := start(t, t.TempDir(), &fakePrinter{drawing: band})
	opened, err := d.Open(t.Context(), opening(5))
	if err != nil {
		t.Fatal(err)
	}
	older := description{Drawing: band}.state()
	for learned, passesOn := range map[string]bool{opened.Learned: true, older.Learned: false} {
		s := Describe(learned)
		darkens := func(format string) bool { return s.Options.Carries(format, "print-darkness", "50") }
		if s.Drawing.Width != 2500 || !darkens(device.Rendered) || darkens(document.ZPL) != passesOn {
			t.Errorf("%s: %d wide, darkness of rendered pages %t, of ZPL %t", learned, s.Drawing.Width, darkens(device.Rendered), darkens(document.ZPL))
		}
	}
}

func TestColumnsReachTheMember(t *testing.T) {
	impact := device.Drawing{Setup: encode.Setup{Format: document.ESCPOS, DPI: 80, Width: 6350, Columns: true}}
	_, d := start(t, t.TempDir(), &fakePrinter{drawing: impact})
	opened, err := d.Open(t.Context(), opening(5))
	if err != nil || opened.Drawing != impact {
		t.Errorf("the member renders as %+v: %v", opened.Drawing, err)
	}
}
