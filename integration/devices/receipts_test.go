package devices

import (
	"bytes"
	"net/http"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

func TestReceiptsAndTSPLLabels(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 3*time.Minute)
	head := press.NewHead(t, t.TempDir())
	c := harness.StartCluster(ctx, t, "--poll", "1s", "--device-secrets", head.File)
	plug := func(model emulator.Options, options string) (*emulator.JetDirect, string) {
		p := emulator.NewJetDirect(model)
		return p, "socket://" + start(t, p) + "?" + options
	}
	submit := func(d *harness.Document) *harness.Document {
		if _, err := d.Send(ctx, c.Client); err != nil {
			t.Fatal(err)
		}
		return d
	}
	raw := func(printer, data string) *harness.Document {
		d := harness.TextOf(printer, "raw", 1, 1)
		d.Data = harness.InMemory([]byte(data))
		return d
	}
	completes := func(d *harness.Document, output string) {
		t.Helper()
		if j, err := c.WaitJob(ctx, d.Job, harness.Ended); err != nil || j.State != "completed" || output != "" && j.Output != output {
			t.Fatalf("%s: %+v, %v, want it %s", d.Printer, j, err, output)
		}
	}
	const receipt, label = "\x1b@tea\n\x1dVB\x00", "SIZE 4,6\r\nCLS\r\nTEXT 9,9,\"3\",0,1,1,\"tea\"\r\nPRINT 1\r\n"
	old := emulator.EpsonTMT88V
	old.Thermal.Old = true

	for _, k := range []struct {
		name, options, data, polled, output string
		model                               emulator.Options
	}{
		{"till", "status=escpos", receipt, "escpos", "confirmed", emulator.EpsonTMT88V},
		{"old", "status=escpos&confirm=off", receipt, "escpos", "sent", old},
		{"parcels", "status=tspl", label, "tspl", "sent", emulator.TSCTE210},
		{"agent", "status=escpos", receipt, "", "", emulator.EpsonTMT88V}, // behind a print head, which is not polled
	} {
		p, uri := plug(k.model, k.options)
		p.PaperOut()
		if k.polled == "" {
			uri = head.Press(c, &press.Press{URI: uri}).URI
		}
		if setDevice(ctx, c, k.name, uri); k.polled != "" {
			awaitPolled(ctx, c, k.name, "stopped "+k.polled+" media-empty")
		}
		d := submit(raw(k.name, k.data))
		harness.Until(ctx, t, k.name+" waits for paper", func() bool {
			var shown api.Printer
			j, err := c.WaitJob(ctx, d.Job, func(*api.Job) bool { return true })
			return err == nil && j.State == "stopped" &&
				c.Call(ctx, http.MethodGet, "/v1/printers/"+k.name, nil, &shown) == nil && shown.Status[0].Reason == "media-empty"
		})
		p.PaperIn()
		completes(d, k.output)
		if pages, err := p.Wait(ctx, func(p []emulator.Page) bool { return len(p) > 0 }); err != nil || len(pages) != 1 || !bytes.Contains(pages[0].Data, []byte("tea")) {
			t.Errorf("%s has printed %+v, %v", k.name, pages, err)
		}
	}

	// The pool's job goes to the printer that has paper. Text is rendered.
	empty, first := plug(emulator.EpsonTMT88V, "status=escpos&poll=off")
	full, second := plug(emulator.EpsonTMT88V, "status=escpos&poll=off")
	empty.PaperOut()
	if err := c.Call(ctx, http.MethodPut, "/v1/printers/pool", api.PrinterSettings{Devices: []string{first, second}}, nil); err != nil {
		t.Fatal(err)
	}
	for _, d := range []*harness.Document{submit(harness.TextOf("pool", "bill", 2, 2)), submit(raw("pool", receipt))} {
		completes(d, "confirmed")
	}
	cuts := 0
	for _, page := range full.Pages() {
		cuts += bytes.Count(page.Data, []byte("\x1dVB\x00"))
	}
	if len(empty.Pages()) > 0 || cuts != 3 {
		t.Errorf("%d pages without paper, and %d receipts with it", len(empty.Pages()), cuts)
	}
}
