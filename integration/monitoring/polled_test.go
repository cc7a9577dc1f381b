package monitoring

import (
	"context"
	"net/http"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// addNeedyPrinter adds a printer without paper and low on toner, and waits until polling has found that out.
func addNeedyPrinter(ctx context.Context, t *testing.T, leader *harness.Member) {
	p := emulator.NewIPP(emulator.IPPOptions{Describe: func(attrs goipp.Attributes) goipp.Attributes {
		return append(attrs, goipp.MakeAttr("marker-names", goipp.TagName, goipp.String("Black")), goipp.MakeAttr("marker-levels", goipp.TagInteger, goipp.Integer(8)))
	}})
	p.PaperOut()
	uri, err := p.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	if err := leader.Call(ctx, http.MethodPut, "/v1/printers/needy", api.PrinterSettings{Device: uri}, nil); err != nil {
		t.Fatal(err)
	}
	harness.Until(ctx, t, "the printer has been polled", func() bool { return scrape(ctx, t, leader)["printq_device_reason"] != nil })
}
