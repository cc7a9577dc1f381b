package interop

import (
	"bytes"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// This file tests printers that have neither IPP nor SNMP, and so cannot be asked for their name.

// Without SNMP, printq must send a status query to find out whether the Zebra is back or has been replaced.
func TestNamelessPrinterComesBack(t *testing.T) {
	o := newOffice(t)
	o.openShop(t)
	zebra := emulator.ZebraZT410
	zebra.DeviceID, zebra.SilentWhenStopped, zebra.NoErrorStatus = "", true, true
	const label = "^XA^FDAnn^FS^XZ"
	for i, c := range []struct {
		name, options string
		replaced      bool
	}{{"empty", "", false}, {"empty-at-site", "?site=shop", false}, {"replaced", "", true}, {"replaced-at-site", "?site=shop", true}} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			ip := fmt.Sprint("127.99.2.", 1+i)
			old := plugIn(t, ip, zebra)
			o.printq(t, "printer", "set", c.name, "--device", "socket://"+ip+c.options)
			o.wantOutput(t, o.submit(t, c.name, label), "confirmed")
			old.Close()
			id := o.submit(t, c.name, label)
			o.awaitReason(t, c.name, "connecting-to-device")
			detailHas := func(text string) func() bool {
				return func() bool { return strings.Contains(o.device(t, c.name).Detail, text) }
			}
			if c.replaced {
				till := plugIn(t, ip, emulator.EpsonTMT20)
				harness.Until(o.ctx, t, "the queries pause", detailHas("printer adopt"))
				if n := len(till.Pages()); n > 1 {
					t.Errorf("%d queries have printed", n)
				}
				till.Close()
				harness.Until(o.ctx, t, "the printer is off", detailHas("refused"))
			}
			next := emulator.NewJetDirect(zebra)
			t.Cleanup(func() { next.Close() })
			if !c.replaced {
				next.PaperOut()
			}
			if err := next.StartAt(ip + ":9100"); err != nil {
				t.Fatal(err)
			}
			if !c.replaced {
				for until := time.Now().Add(3 * swapTime); time.Now().Before(until); time.Sleep(time.Second) { // time for several queries
					if detailHas("printer adopt")() {
						t.Fatal("the empty Zebra is taken for a replacement")
					}
				}
				next.PaperIn()
			}
			o.wantOutput(t, id, "confirmed")
		})
	}
}

// The Zebra is replaced so quickly that printq never finds it off.
func TestReceiptPrinterReplacesNamelessZebra(t *testing.T) {
	o := newOffice(t)
	o.openShop(t)
	zebra, epson := emulator.ZebraZT410, emulator.EpsonTMT88V
	zebra.DeviceID, epson.DeviceID = "", ""
	for i, options := range []string{"", "?site=shop"} {
		name, ip := fmt.Sprint("swapped", i), fmt.Sprint("127.99.3.", 1+i)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			old := plugIn(t, ip, zebra)
			o.printq(t, "printer", "set", name, "--device", "socket://"+ip+options)
			o.wantOutput(t, o.submit(t, name, "^XA^FDAnn^FS^XZ"), "confirmed")
			old.Close()
			till := plugIn(t, ip, epson)
			o.wantOutput(t, o.submit(t, name, "Tea\n"), "sent")
			pages, err := till.Wait(o.ctx, func(pages []emulator.Page) bool {
				return len(pages) > 0 && bytes.HasPrefix(pages[len(pages)-1].Data, []byte("\x1b@"))
			})
			const most = 3 // a poll that the job has interrupted, the job's query, and the receipt
			if device := o.device(t, name).EffectiveURI; err != nil || len(pages) > most || !strings.Contains(device, "speaks=escpos") {
				t.Errorf("%d pages have printed at %s: %v", len(pages), device, err)
			}
		})
	}
}

// A receipt printer replaces a Zebra, and then the Zebra returns. Neither has SNMP. The Zebra must not receive ESC/POS.
func TestNamelessReceiptPrinterLeavesAgain(t *testing.T) {
	o := newOffice(t)
	o.openShop(t)
	zebra, epson := emulator.ZebraZT410, emulator.EpsonTMT88V
	zebra.DeviceID, epson.DeviceID = "", ""
	const label = "^XA^FDAnn^FS^XZ"
	for i, c := range []struct{ name, options, remedy string }{
		{"adopted", "", "adopt"}, {"adopted-at-site", "?site=shop", "adopt"}, {"named", "", "kind"}, {"back", "", "till"}, {"back-at-site", "?site=shop", "till"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			ip := fmt.Sprint("127.99.5.", 1+i)
			p := plugIn(t, ip, zebra)
			o.printq(t, "printer", "set", c.name, "--device", "socket://"+ip+c.options)
			o.wantOutput(t, o.submit(t, c.name, label), "confirmed")
			p.Close()
			p = plugIn(t, ip, epson)
			o.wantOutput(t, o.submit(t, c.name, "Tea\n"), "sent")
			p.Close()
			time.Sleep(swapTime)
			p = plugIn(t, ip, zebra)
			id := o.submit(t, c.name, "Bed 4\n")
			harness.Until(o.ctx, t, "the printer asks to be adopted", func() bool {
				if job, err := o.WaitJob(o.ctx, id, func(*api.Job) bool { return true }); err != nil || harness.Ended(job) {
					t.Fatalf("the Zebra has received a receipt: %v", err)
				}
				return strings.Contains(o.device(t, c.name).Detail, "printer adopt")
			})
			switch c.remedy {
			case "till":
				p.Close()
				plugIn(t, ip, epson)
				o.wantOutput(t, id, "sent")
				return
			case "kind":
				o.printq(t, "printer", "edit", c.name, "--kind", "zebra", "--paper", "100x50mm")
			case "adopt":
				o.printq(t, "printer", "adopt", c.name)
				if job := o.await(t, id); job.Reason != "language-unknown" {
					t.Fatalf("the job is %s (%s)", job.State, job.Reason)
				}
				o.wantOutput(t, o.submit(t, c.name, label), "confirmed")
				o.printq(t, "job", "release", fmt.Sprint(id))
			}
			o.wantOutput(t, id, "confirmed")
			if pages := p.Pages(); !bytes.Contains(pages[len(pages)-1].Data, []byte("^GF")) {
				t.Errorf("the last label is %.80q", pages[len(pages)-1].Data)
			}
		})
	}
}

// A Zebra stops answering without having been unreachable. Either a silent printer has replaced it, or another computer keeps it busy.
func TestNamelessZebraFallsSilent(t *testing.T) {
	o := newOffice(t)
	o.openShop(t)
	zebra := emulator.ZebraZT410
	zebra.DeviceID = ""
	const label = "^XA^FDAnn^FS^XZ"
	for i, c := range []struct {
		name, options string
		replaced      bool
	}{{"busy", "", false}, {"busy-at-site", "?site=shop", false}, {"replaced", "", true}, {"replaced-at-site", "?site=shop", true}} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			ip := fmt.Sprint("127.99.6.", 1+i)
			p := plugIn(t, ip, zebra)
			o.printq(t, "printer", "set", c.name, "--device", "socket://"+ip+c.options)
			o.wantOutput(t, o.submit(t, c.name, label), "confirmed")
			detailHas := func(text string) func() bool {
				return func() bool { return strings.Contains(o.device(t, c.name).Detail, text) }
			}
			if c.replaced {
				p.Close()
				p = plugIn(t, ip, emulator.EpsonTMT20)
				o.submit(t, c.name, label)
				harness.Until(o.ctx, t, "the queries pause", func() bool {
					const most = 4 // a poll that the job has interrupted, two queries, and the empty page of DLE EOT
					if n := len(p.Pages()); n > most {
						t.Fatalf("%d queries have printed", n)
					}
					return detailHas("ignores status queries")()
				})
				return
			}
			other, err := net.Dial("tcp", ip+":9100")
			if err != nil {
				t.Fatal(err)
			}
			defer other.Close()
			id := o.submit(t, c.name, label)
			o.awaitReason(t, c.name, "connecting-to-device")
			for until := time.Now().Add(3 * swapTime); time.Now().Before(until); time.Sleep(time.Second / 4) { // time for several queries
				if detailHas("printer adopt")() {
					t.Fatal("the busy Zebra is taken for a replacement")
				}
			}
			other.Close()
			o.wantOutput(t, id, "confirmed")
		})
	}
}

func TestZebraWithoutSNMPIsFoundByItsFirstLabel(t *testing.T) {
	o := newOffice(t)
	model := emulator.ZebraZT410
	model.DeviceID = ""
	p := plugIn(t, "127.99.1.1", model)
	o.apply(t, "printers.conf", "<Printer raw>\nDeviceURI socket://127.99.1.1\n</Printer>\n")
	text := o.await(t, o.submit(t, "raw", "Bed 4\n"))
	if text.Reason != "language-unknown" {
		t.Fatalf("the text is %s (%s), and %d labels have printed", text.State, text.Reason, len(p.Pages()))
	}
	o.wantOutput(t, o.submit(t, "raw", "^XA^FDAnn^FS^XZ"), "confirmed")
	o.printq(t, "job", "release", fmt.Sprint(text.ID))
	o.wantOutput(t, text.ID, "confirmed")
	if len(p.Pages()) != 2 {
		t.Errorf("%d labels have printed, want 2", len(p.Pages()))
	}
}
