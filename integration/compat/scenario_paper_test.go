package compat

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/field"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/printer/render/rendertest"
)

// input returns a document of this table, or a file of package field.
func input(t *testing.T, name string) string {
	if document, ok := map[string]string{
		"text":          threePages,
		"accents":       "Grüße aus Łódź\n",
		"pcl":           "\x1bE\x1b&l26Aone\ftwo\f\x1bE",
		"quantity.zpl":  "^XA^FDa^FS^PQ3^XZ^XA^FDb^FS^PQ3^XZ^XA^FDc^FS^PQ3^XZ",
		"quantity.epl":  "\nN\nA10,10,0,3,1,1,N,\"a\"\nP3\n",
		"quantity.tspl": "SIZE 2,1\r\nCLS\r\nTEXT 10,10,\"3\",0,1,1,\"a\"\r\nPRINT 3\r\n",
		"black.pdf":     letter("0"),
		"gray.pdf":      letter(".33"),
	}[name]; ok {
		return document
	}
	return string(field.Input(t, name))
}

// letter returns an A4 page with text in a shade of gray, above a gray and a red box.
func letter(shade string) string {
	content := shade + " g BT /F 11 Tf 50 780 Td 30 TL " + strings.Repeat("(The quick brown fox, 1250.50) Tj T* ", 6) + "ET .6 g 50 400 90 40 re f 1 0 0 rg 200 400 90 40 re f"
	return string(rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
		"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents 4 0 R /Resources << /Font << /F << /Type /Font /Subtype /Type1 /BaseFont /Helvetica >> >> >> >>",
		fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(content), content)))
}

// print creates a printer, and prints inputs there one by one. Each may be followed by a query. It notes the jobs, what the device
// gets, and what the printer announces.
func (r *trial) print(printer string, device outlet, inputs ...string) {
	r.setPrinter(printer, api.PrinterSettings{Device: device.uri})
	for _, in := range inputs {
		name, query, _ := strings.Cut(in, "?")
		step := printer + ", " + in
		if id := r.submit(step, printer, query, input(r.T, name)); id != 0 {
			r.settle(step, id)
			r.note(step+": device", device.take())
		}
	}
	r.note(printer, r.ipp(printer, goipp.OpGetPrinterAttributes, "", goipp.Attributes{keyword("requested-attributes", "job-template")}))
}

func tryOfficePrinters(r *trial) {
	const sheets = "office/six.pdf?page-ranges=2-5&number-up=2&sides=two-sided-long-edge"
	r.print("counted", r.socket("dpi=150", emulator.BrotherHLL5100DN), "text?copies=2", "pcl", "black.pdf")
	r.print("pcl", r.socket("speaks=pcl&pjl=off&dpi=150", mute), "text", "accents", "office/cr.txt", "gray.pdf", sheets, "office/three.ps")
	r.print("pclxl", r.socket("speaks=pclxl&pjl=oneway", mute), "black.pdf", "gray.pdf", "labels/carrier-1400x800.png")
	r.print("pclxl-color", r.socket("speaks=pclxl&pjl=oneway&dpi=150&color=on", mute), "black.pdf")
	r.print("ps", r.socket("speaks=ps&pjl=oneway", mute), "gray.pdf", "office/three.ps?page-ranges=2-3")
	r.print("pdf", r.socket("speaks=pdf&pjl=oneway", mute), "black.pdf?copies=2", "office/pjl-pdf-settings.prn")
	r.print("file", r.port("lp0", "speaks=pcl&lines=raw"), "text?copies=2", "pcl")
	r.print("lpd", r.lpdPrinter("speaks=pcl&dpi=150"), "text?copies=2", "black.pdf")
	r.print("ipp", r.ippPrinter(), "text", "black.pdf?copies=2&sides=two-sided-long-edge")
	r.print("pwg", r.ippPrinter("image/pwg-raster"), "black.pdf", "pcl")
	r.print("urf", r.ippPrinter("image/urf"), "black.pdf")
	r.noteUsage()
	r.noteLog()
}

func tryThermalPrinters(r *trial) {
	const label, receipt = "labels/barcode-10mil.pdf", "labels/receipt-80-short.pdf"
	r.print("zpl", r.socket("speaks=zpl", mute), "quantity.zpl?copies=2", "labels/template.zpl", "labels/designer.zpl", "labels/dg.zpl", label+"?print-darkness=20")
	r.print("zpl-status", r.socket("status=zpl", emulator.ZebraZT410), "quantity.zpl", label, "pcl")
	r.print("zpl-count", r.socket("status=zpl&count=on", emulator.ZebraZT410), "quantity.zpl")
	r.print("epl", r.socket("speaks=epl", mute), "quantity.epl?copies=2", "labels/bin.epl", label)
	r.print("tspl", r.socket("speaks=tspl", mute), "labels/bin.tspl", label)
	r.print("tspl-status", r.socket("status=tspl", emulator.TSCTE210), "quantity.tspl")
	r.print("escpos", r.socket("speaks=escpos", mute), "labels/text-then-cut.escpos", "labels/receipt-48col.txt", receipt)
	r.print("escpos-status", r.socket("status=escpos", emulator.EpsonTMT88V), "labels/text-then-cut.escpos?copies=2")
	r.noteUsage()
	r.noteLog()
}

// tryAgents prints through a print agent and at a site.
func tryAgents(r *trial) {
	start := func(args ...string) {
		p, err := r.Launcher.Start(r.member.Program, filepath.Join(r.T.ArtifactDir(), args[0]+".log"), append(args, "--data", filepath.Join(r.Dir, args[0]))...)
		check(r.T, err)
		r.T.Cleanup(p.Kill)
	}
	behind := r.port("lp0", "speaks=zpl")
	start("head", "--listen", r.head, "--device", behind.uri, "--secret-file", r.file("head-secret", "secret-of-the-head\n"))
	code := r.send("POST /v1/sites", fmt.Sprintf(`{"name":"shop","addresses":[%q]}`, r.member.Addr))["body"].(object)["code"].(string)
	mustRun(r.T, r.Dir, r.member.Program, "site", "join", code, "--data", "site")
	start("site", "run", "--device-path", r.Dir)
	r.print("head", outlet{"head://" + r.head, behind.take}, "quantity.zpl?copies=2")
	r.print("site", r.port("lp1", "speaks=pcl&site=shop"), "text?copies=2")
	r.noteLog()
}

// tryColor prints as a dialog does: with the color mode that the printer announces as its default.
func tryColor(r *trial) {
	for i, options := range []string{"speaks=pdf", "speaks=pdf&color=off", "speaks=pdf&color=on"} {
		printer, device := fmt.Sprint("laser", i), r.socket(options+"&pjl=oneway", mute)
		r.setPrinter(printer, api.PrinterSettings{Device: device.uri})
		announced := r.ipp(printer, goipp.OpGetPrinterAttributes, "", nil)["printer"].([]object)[0]["print-color-mode-default"]
		mode := strings.TrimPrefix(announced.(string), "keyword ")
		r.ipp(printer, goipp.OpPrintJob, letter("0"), nil, keyword("print-color-mode", mode))
		_, err := r.WaitJob(r.ctx, uint64(i+1), harness.Ended)
		check(r.T, err)
		r.note(options, object{"default": mode, "device": device.take()})
	}
}

// paperOf returns the whole pages that came out of a printer.
func paperOf(p *emulator.JetDirect) (pages []string) {
	for _, page := range p.Pages() {
		if !page.Torn {
			pages = append(pages, strings.TrimSpace(string(page.Data)))
		}
	}
	return pages
}

// tryDoubts cuts the power during the second of three pages, under each policy and with each answer.
func tryDoubts(r *trial) {
	interrupt := func(step, printer, policy string) (uint64, *emulator.JetDirect) {
		p, jet := press.JetDirect(r.T, printer, "?window=1", emulator.Options{}, true)
		r.setPrinter(printer, api.PrinterSettings{Device: p.URI, InDoubt: policy})
		jet.DuringPage(2, func() { p.Accidents["power"](func() {}) })
		return r.submit(step, printer, "", threePages), jet
	}
	for _, policy := range []string{"hold", "reprint", "skip"} {
		id, jet := interrupt(policy, "laser-"+policy, policy)
		r.settle(policy, id)
		r.note(policy+": paper", paperOf(jet))
	}
	for i, answer := range []string{`{"printed":1}`, `{"printed":2}`, `{"printed":3}`, `{"reprint_from":1}`, `{"done":true}`} {
		id, jet := interrupt(answer, fmt.Sprint("laser", i), "wait")
		r.settle(answer+": before", id)
		r.note(answer, object{"status": r.send("POST "+jobPath(id)+"/resolve", answer)["status"]})
		r.settle(answer+": after", id)
		r.note(answer+": paper", paperOf(jet))
	}
	r.noteLog()
}

// tryHold holds a job while it prints, and releases it. Where it stops depends on timing, so only the first and the last page count.
func tryHold(r *trial) {
	p, jet := press.JetDirect(r.T, "laser", "?window=1", emulator.Options{PageTime: 10 * time.Millisecond}, true)
	r.setPrinter(p.Name, api.PrinterSettings{Device: p.URI})
	held := make(chan struct{})
	goOn := sync.OnceFunc(func() { close(held) })
	defer goOn()
	jet.DuringPage(2, func() { <-held })
	id := r.submit("job", p.Name, "", "first\f"+strings.Repeat("page\f", 20)+"last\f")
	_, err := r.Out(r.ctx, id, 1)
	check(r.T, err)
	r.Post(r.ctx, jobPath(id)+"/hold")
	goOn()
	_, err = r.WaitJob(r.ctx, id, func(j *api.Job) bool { return j.State == "held" })
	check(r.T, err)
	r.Post(r.ctx, jobPath(id)+"/release")
	_, err = r.WaitJob(r.ctx, id, harness.Ended)
	check(r.T, err)
	paper := fmt.Sprint(paperOf(jet))
	r.note("times printed", object{"first": strings.Count(paper, "first"), "last": strings.Count(paper, "last")})
}
