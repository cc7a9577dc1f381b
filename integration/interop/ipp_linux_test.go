package interop

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/integration/internal/harness"
	"printq/printer/render/rendertest"
)

// LPrint prints a raster while it arrives, so the leader's death breaks off a document that is partly out.
func TestLPrintRaster(t *testing.T) {
	ctx, h := newHost(t)
	printWithFailover(ctx, t, h.lprint(ctx, zplGraphic), rendertest.Coded, 40)
}

// LPrint counts a page when it begins, and completes the job even if the rest of the page never arrives.
func TestLPrintTornPage(t *testing.T) {
	t.Parallel()
	for name, page := range map[string]int{"first copy": 2, "last page": 6} {
		t.Run(name, func(t *testing.T) {
			ctx, h := newHost(t)
			printWithFailover(ctx, t, cutInPage(t, h.lprint(ctx, zplGraphic), page), rendertest.Coded, 3)
		})
	}
}

// LPrint passes ZPL on unchanged, and only once, although it claims to make copies.
func TestLPrintZPL(t *testing.T) {
	ctx, h := newHost(t)
	printWithFailover(ctx, t, h.lprint(ctx, zplText), labels, 10)
}

// ippeveprinter leaves PDFs and their copies to its print command.
func TestIPPEvePDF(t *testing.T) {
	ctx, h := newHost(t)
	command := h.write("print", "#!/bin/sh -e\nfor copy in $(seq ${IPP_COPIES:-1}); do "+h.find("pdftoppm")+" -gray -r 20 \"$1\"; done\n")
	printWithFailover(ctx, t, h.ippeveprinter(ctx, "application/pdf", command, pgm), rendertest.Coded, 6)
}

// With raster as its only format, ippeveprinter makes no copies.
func TestIPPEveRaster(t *testing.T) {
	ctx, h := newHost(t)
	printWithFailover(ctx, t, h.ippeveprinter(ctx, "image/pwg-raster", h.find("ippevepcl"), pcl), rendertest.Coded, 2)
}

// ippeveprinter prints a truncated document as if it were whole.
func TestIPPEveTornPage(t *testing.T) {
	ctx, h := newHost(t)
	p := h.ippeveprinter(ctx, "image/pwg-raster", h.find("ippevepcl"), pcl)
	printWithFailover(ctx, t, cutInPage(t, p, 2), rendertest.Coded, 2)
}

// lprint starts LPrint with the driver for a Zebra label printer.
func (h *host) lprint(ctx context.Context, l language) printer {
	h.t.Helper()
	out, addr := newPort(h.t, l), harness.FreeAddrs(h.t, 1)[0]
	_, number, _ := net.SplitHostPort(addr)
	h.write(".lprint.conf", "") // without a state file, it looks for USB printers and adds them
	h.startAvahi(ctx)
	h.serve(ctx, "unix", "/run/lprint.sock", "lprint", "server",
		"-o", "server-port="+number, "-o", "server-hostname=localhost", "-o", "log-level=info")
	h.run(ctx, "lprint", "add", "-d", "labels", "-m", "zpl_4inch-203dpi-dt", "-v", "file://"+out.path)
	uri := "ipp://" + addr + "/ipp/print/labels"
	return out.printer(uri, func() bool { return ippIdle(ctx, h.t, uri) })
}

// ippeveprinter starts CUPS's sample printer, with a command that converts documents of one type to a language.
func (h *host) ippeveprinter(ctx context.Context, mediaType, command string, l language) printer {
	h.t.Helper()
	out, addr := newPort(h.t, l), harness.FreeAddrs(h.t, 1)[0]
	_, number, _ := net.SplitHostPort(addr)
	h.startAvahi(ctx)
	h.serve(ctx, "tcp", addr, "ippeveprinter", "-r", "off", "-n", "localhost", "-p", number,
		"-d", h.dir, "-f", mediaType, "-c", command, "-D", "file://"+out.path, "office")
	uri := "ipp://" + addr + "/ipp/print"
	return out.printer(uri, func() bool { return ippIdle(ctx, h.t, uri) })
}

// ippIdle reports whether a printer's state is idle.
func ippIdle(ctx context.Context, t *testing.T, uri string) bool {
	t.Helper()
	m := goipp.NewRequest(goipp.DefaultVersion, goipp.OpGetPrinterAttributes, 1)
	m.Operation.Add(goipp.MakeAttribute("attributes-charset", goipp.TagCharset, goipp.String("utf-8")))
	m.Operation.Add(goipp.MakeAttribute("attributes-natural-language", goipp.TagLanguage, goipp.String("en")))
	m.Operation.Add(goipp.MakeAttribute("printer-uri", goipp.TagURI, goipp.String(uri)))
	m.Operation.Add(goipp.MakeAttribute("requested-attributes", goipp.TagKeyword, goipp.String("printer-state")))
	body, err := m.EncodeBytes()
	if err != nil {
		t.Fatal(err)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, strings.Replace(uri, "ipp", "http", 1), bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", goipp.ContentType)
	req.Close = true
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var answer goipp.Message
	if err := answer.Decode(resp.Body); err != nil {
		t.Fatalf("get the state of %s: %s: %v", uri, resp.Status, err)
	}
	const idle = goipp.Integer(3) // RFC 8011 §5.4.11
	return slices.ContainsFunc(answer.Printer, func(a goipp.Attribute) bool { return a.Name == "printer-state" && a.Values[0].V == idle })
}
