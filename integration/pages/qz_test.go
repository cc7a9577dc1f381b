package pages

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"

	"printq/integration/internal/harness"
)

const (
	qzConnect = `connectQZ(qz, client, { ttl: "2m", onJob: (job) => jobs.push(job.id) }); await qz.websocket.connect();`
	qzPulse   = "\x1bp\x00\x19\x19"
)

// The subtests share a page and a member, and each looks only at its own jobs.
func TestQZ(t *testing.T) {
	withEachQZ(t, harness.StartSingle, func(ctx context.Context, t *testing.T, p *qzPage) {
		t.Run("already connected", func(t *testing.T) { qzAlreadyConnected(ctx, t, p) })
		t.Run("applications", func(t *testing.T) { qzApplications(ctx, t, p) })
		t.Run("connects on load", func(t *testing.T) { qzConnectsOnLoad(ctx, t, p) })
		p.want(t, qzConnect, "")
		t.Run("printers", func(t *testing.T) { qzPrinters(t, p) })
		t.Run("commands", func(t *testing.T) { qzCommands(ctx, t, p) })
		t.Run("logos", func(t *testing.T) { qzLogos(ctx, t, p) })
		t.Run("documents", func(t *testing.T) { qzDocuments(ctx, t, p) })
		t.Run("refusals", func(t *testing.T) { qzRefusals(ctx, t, p) })
		t.Run("outage", func(t *testing.T) { qzOutage(ctx, t, p) })
	})
}

// A socket that answers every call, and prints nothing, stands in for a running QZ Tray.
func qzAlreadyConnected(ctx context.Context, t *testing.T, p *qzPage) {
	p.want(t, `
		qz.api.setWebSocketType(class extends EventTarget {
			static OPEN = 1; static CLOSED = 3; readyState = 1;
			constructor() { super(); this.emit(new Event("open")); }
			send(text) { this.emit(new MessageEvent("message", { data: JSON.stringify({ uid: JSON.parse(text).uid, result: "2.2.4" }) })); }
			close() { this.emit(new Event("close")); }
			emit(event) { setTimeout(() => { this.dispatchEvent(event); this["on" + event.type]?.(event); }); }
		});
		await qz.websocket.connect();
		await connectQZ(qz, client);
		await send(["first"]);
		await qz.websocket.connect();
		const last = send(["second"]);
		await qz.websocket.disconnect();
		await last;
		return qz.websocket.isActive();`, "false")
	p.wantPaper(ctx, t, "till", "first", "second")
}

// These calls follow the sources of Frappe and of Odoo's community modules. Nobody has set up their signers.
func qzApplications(ctx context.Context, t *testing.T, p *qzPage) {
	ours := strings.NewReplacer("/assets/shop/js", "/clients", `"print-1,print-2,print-3", "TOKEN"`, "...args")
	frappe := `
		const frappe = { ui: { form: { async qz_init() {
			qz.api.setPromiseType((resolver) => new Promise(resolver));
			qz.api.setSha256Type((text) => sha256(text));
		} } } };` + ours.Replace(harness.ManualCode(t, "printing/web-pages.md", "js", "frappe")) + `
		await frappe.ui.form.qz_init();
		if (!qz.websocket.isActive()) await qz.websocket.connect();
		const names = await qz.printers.find();
		await qz.print(qz.configs.create(names[1]), ["^XA^CI28^FDGröße^FS^XZ"]);`
	p.want(t, frappe, "")
	p.wantPaper(ctx, t, "zebra-1", "^XA^CI28^FDGröße^FS^XZ")

	const odoo = `
		const odoo = async (name, data, connection) => {
			qz.security.setCertificatePromise((resolve, reject) => reject("no certificate"));
			qz.security.setSignatureAlgorithm("SHA512");
			qz.security.setSignaturePromise(() => (resolve, reject) => reject("no key"));
			await qz.websocket.connect(connection);
			await qz.print(qz.configs.create(await qz.printers.find(name)), data);
			await qz.websocket.disconnect();
		};
		const pulse = "\x1bp\x00\x19\x19";
		const raw = (data) => ({ type: "raw", format: "base64", data });`
	p.want(t, odoo+`
		await odoo("till", [raw(btoa("\x1dv0\x00\x48\x00\x58\x02" + "\xf0".repeat(43200))), pulse]);
		await odoo("till", [raw(pulse), pulse]);
		await Promise.all([odoo("till", ["a"]), odoo("till", ["b"])]);`, "")
	p.wantPaper(ctx, t, "till", "\x1dv0\x00\x48\x00\x58\x02"+strings.Repeat("\xf0", 43200)+qzPulse, qzPulse, "a", "b")
	p.want(t, odoo+fmt.Sprintf(`await odoo("Zebra 2", [{ type: "pixel", format: "pdf", flavor: "base64", data: btoa(%q) }], { host: "localhost" });`, qzPDF), "")
	p.wantPaper(ctx, t, "zebra-2", qzSheet)
}

// The frame has the manual's module, and its code for an ordinary script that connects on load.
func qzConnectsOnLoad(ctx context.Context, t *testing.T, p *qzPage) {
	p.want(t, `
		const inner = await new Promise((resolve, reject) => {
			window.started = resolve;
			setTimeout(reject, 30_000, new Error("the frame has not connected"));
			document.body.append(Object.assign(document.createElement("iframe"), { src: "/onload.html" }));
		});
		await inner.print(inner.configs.create("till"), ["loaded"]);`, "")
	jobs, paper := p.printed(ctx, t, "till")
	if len(jobs) != 1 || paper[0] != "loaded" {
		t.Errorf("%d jobs have printed %q, want only the frame's job", len(jobs), paper)
	}
}

func qzPrinters(t *testing.T, p *qzPage) {
	p.want(t, `return qz.printers.find()`, `["till","zebra-1","zebra-2"]`)
	p.want(t, `return qz.printers.find("TIL")`, `"till"`)
	p.want(t, `return (await qz.printers.details())[0]`, `{"name":"till","default":false}`)
	p.want(t, `return qz.printers.getDefault()`, `null`)
	p.want(t, `connectQZ(qz, client, { defaultPrinter: "zebra-2" }); return qz.printers.getDefault()`, `"zebra-2"`)
	p.want(t, qzConnect, "")
}

func qzCommands(ctx context.Context, t *testing.T, p *qzPage) {
	for arguments, want := range map[string]string{
		`["a", { data: "Yg==", flavor: "base64" }, { type: "raw", format: "command", flavor: "hex", data: "63FF" }, 7]`: "abc\xff7",

		`[{ type: "raw", format: "hex", data: "x10x20 0x1B,40" }]`:                "\x10\x20\x1b\x40",
		`[{ type: "raw", format: "command", flavor: "file", data: "label.zpl" }]`: "^XA^FD\xfc^FS^XZ",
		`["a"], { copies: 2 }`: "aa",
		`["a"], { margins: 1, rotation: 90, size: { height: 2 }, duplex: true, spool: {} }`: "a",
		`["\x1b@é░\xa0"], { encoding: "IBM437" }`:                                           "\x1b@\x82\xb0\xff",
		`["1\u202f2 ‘a’ „b“ «c» –—−…"], { encoding: "Cp437" }`:                              "1 2 'a' \"b\" \xaec\xaf ---...",
		`["’…\u202f"], { encoding: "Cp1252" }`:                                              "\x92\x85 ",
		`["Øı"], { encoding: "Cp850" }`:                                                     "\x9d\xd5",
		`["Łč"], { encoding: "Cp852" }`:                                                     "\x9d\x9f",
		`["Ø€"], { encoding: { to: "Cp858" } }`:                                             "\x9d\xd5",
		`["é€"], { encoding: "Cp1252" }`:                                                    "\xe9\x80",
		`["\x80\xfa"], { encoding: "ISO-8859-1" }`:                                          "\x80\xfa",
		`["Чек"], { encoding: "Cp866" }`:                                                    "\x97\xa5\xaa",
		`["中文"], { encoding: "GBK" }`:                                                       "\xd6\xd0\xce\xc4",
		`["¥5 〜"], { encoding: "Shift_JIS" }`:                                               "\x5c5 \x81\x60",
		`["者十"], { encoding: "Big5" }`:                                                      "\xaa\xcc\xa4\x51",
		`["é\x1bp\x00\x19\xfa"]`:                                                            "é\x1bp\x00\x19\xfa",
		`[logo({ language: "ZPL" })], { rotation: 180 }`:                                    "^XA^GFA,4,4,2,00008180^FS^XZ",
		`["円ｱ"], { encoding: "Shift_JIS" }`:                                                 "\x89\x7e\xb1",
	} {
		p.want(t, "await send("+arguments+")", "")
		p.wantPaper(ctx, t, "till", want)
	}
}

func qzLogos(ctx context.Context, t *testing.T, p *qzPage) {
	const dots = "\x02\x00\x02\x00\xc0\x80\x00\x00"
	const tall = "\x1dv0\x00\x02\x00\xff\x00\xc0\x80"
	for _, test := range []struct{ data, want string }{
		{`"^XA^FO5,5", logo({ language: "ZPL", x: 9 }), "^XZ"`, "^XA^FO5,5^GFA,4,4,2,C0800000^FS^XZ"},
		{`logo({ language: "zpl", threshold: 200 })`, "^XA^GFA,4,4,2,E0800000^FS^XZ"},
		{`logo({ language: "ZPL", quantization: "alpha" })`, "^XA^GFA,4,4,2,F0800000^FS^XZ"},
		{`logo({ language: "ZPL", quantization: "black" })`, "^XA^GFA,4,4,2,80800000^FS^XZ"},
		{`"a", logo({ language: "ESCPOS", dotDensity: "double" }), "b"`, "a\x1bJ\x00\x1dv0\x00" + dots + "b"},
		{`logo({ language: "ESCPOS" })`, "\x1bJ\x00\x1dv0\x01" + dots},
		{`logo({ language: "ESCPOS", imageEncoding: "gs_v_0" }, 256)`, "\x1bJ\x00" + tall + strings.Repeat("\x00", 508) + "\x1dv0\x00\x02\x00\x01\x00\x00\x00"},
	} {
		p.want(t, "await send(["+test.data+"])", "")
		p.wantPaper(ctx, t, "till", test.want)
	}
}

func qzDocuments(ctx context.Context, t *testing.T, p *qzPage) {
	p.want(t, `
		const image = Object.assign(document.createElement("canvas"), { width: 8, height: 8 }).toDataURL();
		jobs.length = 0;
		await send([pdf(), { type: "pixel", format: "image", data: image }, { type: "pdf", data: "order.pdf" }], { jobName: "Order 7", density: 203 });
		return jobs.length;`, "3")
	jobs, paper := p.printed(ctx, t, "till")
	if len(paper) != 3 || paper[0] != qzSheet || !strings.HasPrefix(paper[1], "\x89PNG") || paper[2] != qzSheet {
		t.Fatalf("the printer got %.20q, want the PDF, a PNG and the PDF", paper)
	}
	if jobs[0].Name != "Order 7" || len(jobs[0].Options) != 0 {
		t.Errorf("the job is %+v, want the name Order 7 and no options", jobs[0])
	}

	for arguments, want := range map[string]map[string]string{
		`[pdf()], { size: { width: 4, height: 6 }, margins: { top: 0 } }`: {"media": "4x6in"},
		`[pdf()], { size: { width: 21, height: 29.7 }, units: "cm" }`:     {"media": "210x297mm"},
		`[pdf()], { size: { width: 80 }, units: "mm" }`:                   {"media": "80mm"},
		`["a"], { duplex: true }`:                                         {"raw": "true"},
		`[pdf()], { duplex: true, printerTray: 2 }`:                       {"sides": "two-sided-long-edge", "media-source": "tray-2"},
		`[pdf()], { duplex: "tumble", orientation: "reverse-landscape" }`: {"sides": "two-sided-short-edge", "orientation-requested": "5"},
		`[pdf()], { colorType: "blackwhite", scaleContent: false }`:       {"print-color-mode": "monochrome", "print-scaling": "none"},
		`[pdf()], { duplex: "none" }`:                                     {"sides": "one-sided"},
		`[pdf({ pageRanges: "1" })], { duplex: "one-sided" }`:             {"page-ranges": "1", "sides": "one-sided"},
	} {
		p.want(t, "await send("+arguments+")", "")
		jobs, _ := p.printed(ctx, t, "till")
		if len(jobs) != 1 {
			t.Fatalf("%s made %d jobs, want 1", arguments, len(jobs))
		}
		if !maps.Equal(jobs[0].Options, want) {
			t.Errorf("%s has the options %v, want %v", arguments, jobs[0].Options, want)
		}
	}

	// Only printq can refuse the second document.
	got := p.run(t, `await send([pdf(), pdf({ pageRanges: "last" }), pdf()])`)
	if !strings.HasPrefix(got, "rejected: document 2 of 3") {
		t.Errorf("a refusal of the second document gives %s", got)
	}
	p.wantPaper(ctx, t, "till", qzSheet)
}

func qzRefusals(ctx context.Context, t *testing.T, p *qzPage) {
	for call, cure := range map[string]string{
		`send([pdf(), { type: "pixel", format: "html", flavor: "plain", data: "<p>" }])`: "send a PDF or an image",
		`send(["^XA", { type: "raw", format: "image", data: "logo.png" }, "^XZ"])`:       "the language ESCPOS or ZPL",
		`send(["N", logo({ language: "EPL" }), "P1"])`:                                   "one image of the type pixel",
		`send([logo({ language: "ESCPOS", dotDensity: "triple" })])`:                     "use single or double",
		`send(["é"], { encoding: "legacy" })`:                                            "Cp1252",
		`send([logo({ language: "ZPL" })], { rotation: 45 })`:                            "a multiple of 90",
		`send([logo({ language: "ZPL" }, 4097)])`:                                        "at most 4096",
		`send([{ ...logo({ language: "ZPL" }), data: "/" }])`:                            "cannot read the raw image",
		`send([pdf(), { ...pdf(), data: "missing.pdf" }])`:                               "status 404",
		`send([pdf(), { ...pdf(), data: "/" }])`:                                         "not a PDF",
		`send(["a", { flavor: "base64", data: "^XA^XZ" }])`:                              "not valid base64",
		`send(["a", { flavor: "hex", data: "1B4" }])`:                                    "two digits for each byte",
		`send([{ flavor: "xml", data: "label.xml" }])`:                                   "use plain, base64, hex or file",
		`send([{ data: null }])`:                                                         "must be a string",
		`send([])`:                                                                       "nothing to print",
		`send(["€"], { encoding: "Cp850" })`:                                             `has no "€" (U+20AC)`,
		`send(["a"], { encoding: "Cp864" })`:                                             "use one such as UTF-8",
		`send(["a"], { encoding: "UTF-16" })`:                                            "use one such as UTF-8",
		`send(["a"], { copies: -1 })`:                                                    "copies",
		`send([pdf()], { margins: { left: 0.5 } })`:                                      "cannot apply margins",
		`send([pdf()], { rotation: 90 })`:                                                "cannot apply rotation",
		`send([pdf({ pageWidth: 4 })])`:                                                  "cannot apply pageWidth",
		`send(["a"], {}, "zebra")`:                                                       "use one of zebra-1, zebra-2",
		`send(["a"], {}, "payroll")`:                                                     "printq grant",
		`send(["a"], {}, "pay")`:                                                         "no printer matches",
		`send(["a"], {}, null)`:                                                          "pass defaultPrinter",
		`send(["a"], {}, { host: "localhost", port: 9100 })`:                             "add it as a printer",
		`qz.serial.findPorts()`:                                                          "keep QZ Tray",
		`qz.usb.listDevices()`:                                                           "keep QZ Tray",
		`qz.printers.startListening("till")`:                                             "client.watch",
	} {
		got := p.run(t, "await "+call)
		if !strings.HasPrefix(got, "rejected: ") || !strings.Contains(got, cure) {
			t.Errorf("%s gives %q, want a rejection with %q", call, got, cure)
		}
	}
	p.wantPaper(ctx, t, "till")
}

// Only the first call waits for the timeout, and only its job may exist.
func qzOutage(ctx context.Context, t *testing.T, p *qzPage) {
	p.want(t, `connectQZ(qz, new Client(...args, { timeout: 2 })); await qz.printers.find()`, "")
	p.Kill(p.Members...)
	got := p.run(t, `return (await Promise.allSettled([send(["a"]), send(["b"])])).map(({ reason }) => reason.message)`)
	first, second, _ := strings.Cut(got, `","`)
	wantText(t, first, "may have stored the job")
	wantText(t, first, p.Members[0].Addr)
	wantText(t, second, "was not sent")
	p.Start(p.Members...)
	p.Ready(ctx, p.Members...)
	p.want(t, qzConnect+`await send(["c"])`, "")
	p.wantPaper(ctx, t, "till", "c")
}

// The page makes all calls without waiting. It stalls after every 50th job only until the test is about to kill the leader.
func TestQZPrintsOnceAndInOrderWhileLeadersAreKilled(t *testing.T) {
	withEachQZ(t, harness.StartCluster, func(ctx context.Context, t *testing.T, p *qzPage) {
		p.want(t, `
			let submits = 0;
			const submit = async (...all) => {
				if (submits++ % 50 === 49 && submits < 200) await new Promise((resolve) => { window.resume = resolve; });
				return client.submit(...all);
			};
			connectQZ(qz, { submit, call: (...all) => client.call(...all) });
			await qz.websocket.connect();
			window.calls = Promise.all(Array.from({ length: 200 }, (_, n) => send(["^XA^FD" + n + "^FS^XZ"])));`, "")
		for range 3 {
			harness.Until(ctx, t, "50 more jobs", func() bool { return p.run(t, "return Boolean(window.resume)") == "true" })
			leader := p.Leader(ctx)
			p.want(t, "resume(); delete window.resume", "")
			p.Kill(leader)
			p.LeaderAmong(ctx, p.Others(leader)...)
			p.Start(leader)
			p.Ready(ctx, leader)
		}
		p.want(t, "await calls", "")
		var want []string
		for n := range 200 {
			want = append(want, fmt.Sprintf("^XA^FD%d^FS^XZ", n))
		}
		p.wantPaper(ctx, t, "till", want...)
	})
}
