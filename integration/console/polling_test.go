package console

import (
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"
	"github.com/chromedp/chromedp"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// Only a printer that has said so is ready.
func TestConsoleIdlePrinters(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	b, h := openBrowser(ctx, t), openHospital(ctx, t, "--poll", "1s")
	office := emulator.NewIPP(emulator.IPPOptions{Describe: func(attrs goipp.Attributes) goipp.Attributes {
		return append(attrs,
			goipp.MakeAttr("marker-names", goipp.TagName, goipp.String("Black Cartridge <b>CF280A</b>"), goipp.String("Maintenance Kit")),
			goipp.MakeAttr("marker-levels", goipp.TagInteger, goipp.Integer(8), goipp.Integer(60)))
	}})
	uri, err := office.Start()
	if err != nil {
		t.Fatal(err)
	}
	defer office.Close()
	h.add(ctx, "office", "Letters", "Ward 3", uri)
	h.add(ctx, "payslips", "Payslips", "Finance", socketOf(t, h.payslips, "?pjl=off"))
	h.add(ctx, "till", "Till", "Canteen", socketOf(t, emulator.NewJetDirect(emulator.Options{}), "?pjl=off&poll=off"))
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr))
	b.signIn(h.password)
	for _, text := range []string{"No printer reports a problem", "Ready\n2 printers", "Not checked"} {
		b.reads(text)
	}
	b.usableAtAnyWidth("idle")
	h.payslips.PowerOff()
	b.reads("Not responding since")
	b.open("#/printers/office")
	b.reads("Black Cartridge <b>CF280A</b>")
	b.reads("Ready, and no jobs are waiting")
	b.usableAtAnyWidth("supplies")
	b.open("#/printers/till")
	b.reads("Not checked, and no jobs are waiting")
}
