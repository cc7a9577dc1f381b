//go:build unix

package cups_test

import (
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/ipp"
	"printq/http/nodetest"
	"printq/integration/cups"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/printer/render/rendertest"
	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

// A CUPS queue sends finishings=none unasked, even if the printer's default is trim. That must not remove the cut.
func TestTillOptionsFromCUPS(t *testing.T) {
	testsize.NeedFull(t, "it runs cupsd")
	program, err := cups.Find()
	if err != nil {
		harness.CUPSMissing(t, err.Error())
	}
	scheduler, err := cups.New(t.Context(), program)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := scheduler.End(); err != nil {
			t.Error(err)
		}
	}()
	n := nodetest.New()
	n.SetPrinter("till", &queuepb.PrinterSettings{Devices: []string{"socket://127.0.0.1:9?speaks=escpos&status=escpos"}})
	n.SetPrinter("trims", &queuepb.PrinterSettings{
		Devices: []string{"socket://127.0.0.2:9?speaks=escpos&status=escpos"}, Offers: ticket.Options{ticket.Finishings: "11,3"}.List(),
	})
	h, err := ipp.New(ipp.Options{Node: n, Access: nodetest.Open(n), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	printq := httptest.NewServer(h)
	defer printq.Close()
	host, receipt := strings.TrimPrefix(printq.URL, "http://"), filepath.Join(t.TempDir(), "receipt.pdf")
	if err := os.WriteFile(receipt, rendertest.Coded(1, 1), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := scheduler.AddDriverless(t.Context(), "driverless", "ipp://"+host+"/printers/trims"); err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct{ arguments, finishings, cut, drawer string }{
		{"-h HOST -d till", "", "", ""},
		{"-h HOST -d till -o finishings=3", "3", "", ""},
		{"-h HOST -d trims", "", "", ""},
		{"-h HOST -d till -o finishings=60", "60", "page", ""},
		{"-h HOST -d till -o cut=none -o cash-drawer=1", "", "none", "1"},
		{"-h HOST -d till -o TmxPaperCut=NoCut -o TmxBuzzerAndDrawer=OpenDrawer2", "", "none", "2"},
		{"-d driverless -o cut=none -o cash-drawer=1", "3", "", ""}, // it drops options that it does not know
	} {
		if _, err := scheduler.Tool(t.Context(), "lp", slices.Concat(strings.Fields(strings.Replace(c.arguments, "HOST", host, 1)), []string{receipt})...); err != nil {
			t.Fatal(err)
		}
		j, _ := n.Job(uint64(i + 1))
		for deadline := time.Now().Add(time.Minute); j == nil || j.Bytes == 0; j, _ = n.Job(uint64(i + 1)) {
			if time.Sleep(20 * time.Millisecond); time.Now().After(deadline) {
				t.Fatalf("lp %s has made no job", c.arguments)
			}
		}
		asked, acts := ticket.Of(queue.ReportedOptions(j.Job)), ticket.Of(j.Options)
		if asked[ticket.Finishings] != c.finishings || acts[ticket.Cut] != c.cut || acts[ticket.CashDrawer] != c.drawer || len(j.Warnings) > 0 {
			t.Errorf("lp %s: options %v, of which %v take effect, and warnings %v", c.arguments, asked, acts, j.Warnings)
		}
	}
}
