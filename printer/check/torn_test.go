package check

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/codec/dialect"
)

var tornReceipts = map[string]struct {
	model options
	begun string
}{
	epson:                        {emulator.EpsonTMT88V, "\x1dv0\x00\x48\x00\x00\x02order"},
	address + "?speaks=star":     {emulator.StarTSP143, "\x1b*rAb\x48\x00order"},
	address + "?speaks=starprnt": {emulator.StarMCPrint3, "\x1b\x1dS\x01\x48\x00\x00\x02\x00order"},
}

func TestTornJobIsCutOff(t *testing.T) {
	for uri, p := range tornReceipts {
		withOwner(t, p.model, uri, func(t *testing.T, o *owner) {
			conn, _ := o.printer.Dial(t.Context())
			io.WriteString(conn, p.begun)
			time.Sleep(time.Second)
			conn.Close()
			o.printer.Torn, o.printer.TornBytes = true, 72*512
			o.says(askStray, "stop")
			record, _ := o.run(t)
			pages := o.p.Pages()
			if record.step(stepFirst).confirmed() != 1 || strings.Contains(string(pages[len(pages)-1].Data), "order") {
				t.Errorf("%s: sheet 1 is not confirmed on a slip of its own", uri)
			}
		})
	}
}

// A tapped is a connection that copies what is written to it.
type tapped struct {
	io.ReadWriteCloser
	sent *strings.Builder
}

func (c tapped) Write(p []byte) (int, error) {
	return io.MultiWriter(c.ReadWriteCloser, c.sent).Write(p)
}

func TestTornSheetIsCutOff(t *testing.T) {
	for uri, p := range tornReceipts {
		for _, torn := range []bool{false, true} {
			withOwner(t, p.model, uri, func(t *testing.T, o *owner) {
				sent, dial := new(strings.Builder), o.printer.Dial
				o.printer.Dial = func(ctx context.Context) (io.ReadWriteCloser, error) {
					conn, err := dial(ctx)
					return tapped{conn, sent}, err
				}
				if torn {
					o.p.DuringPage(1, func() { o.p.PowerOff(); o.p.PowerOn() })
				}
				o.says(askStray, "stop")
				nextCuts := true
				o.printer.LeavesTorn = func(torn bool) { nextCuts = torn }
				if o.run(t); nextCuts != torn {
					t.Errorf("%s: torn: %t, the next job cuts: %t", uri, torn, nextCuts)
				}
				if cut := strings.HasSuffix(sent.String(), dialect.Receipts[o.printer.Drawing.Format].CutOff); cut != torn {
					t.Errorf("%s: torn: %t, cut off: %t", uri, torn, cut)
				}
			})
		}
	}
}

func TestStopBeforeTheStartChangesNothing(t *testing.T) {
	for _, torn := range []bool{false, true} {
		withOwner(t, emulator.EpsonTMT88V, epson, func(t *testing.T, o *owner) {
			after := !torn
			o.printer.Torn, o.printer.LeavesTorn = torn, func(torn bool) { after = torn }
			o.says(askStart, "stop")
			if o.run(t); after != torn {
				t.Errorf("torn: %t before, %t after", torn, after)
			}
		})
	}
}

func TestTornJobAtPortNeedsRestart(t *testing.T) {
	for device, want := range map[string]bool{"file:/dev/usb/lp0": true, address: false} {
		withOwner(t, emulator.ZebraZT410, device+"?speaks=zpl", func(t *testing.T, o *owner) {
			o.printer.Torn = true
			o.printer.LeavesTorn = func(bool) { t.Error("the check cannot know that the printer was restarted") }
			o.says(askStray, "stop")
			o.run(t)
			if got := strings.Contains(o.heard.String(), "Turn the printer off"); got != want {
				t.Errorf("%s: asked for a restart: %t", device, got)
			}
		})
	}
}
