//go:build unix

package cups_test

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/ipp"
	"printq/http/nodetest"
	"printq/integration/cups"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/queue/queuepb"
)

// A field is one value on the wire, or the start of a group. An encoder would check too much.
type field struct {
	tag         goipp.Tag
	name, value string
}

func keyword(name, value string) field { return field{goipp.TagKeyword, name, value} }
func nameOf(name, value string) field  { return field{goipp.TagName, name, value} }
func text(name, value string) field    { return field{goipp.TagText, name, value} }
func uri(name, value string) field     { return field{goipp.TagURI, name, value} }
func format(value string) field        { return field{goipp.TagMimeType, "document-format", value} }
func noValue(name string) field        { return field{goipp.TagNoValue, name, ""} }
func yes(name string) field            { return field{goipp.TagBoolean, name, "\x01"} }

func integer(name string, n int32) field {
	return field{goipp.TagInteger, name, string(binary.BigEndian.AppendUint32(nil, uint32(n)))}
}

func enum(name string, n int32) field { return field{goipp.TagEnum, name, integer(name, n).value} }

var (
	jobGroup          = field{tag: goipp.TagJobGroup}
	printerGroup      = field{tag: goipp.TagPrinterGroup}
	subscriptionGroup = field{tag: goipp.TagSubscriptionGroup}
	pull              = keyword("notify-pull-method", "ippget")
	last              = yes("last-document")
)

// ownJob stands for the id of a job that was created for the request, and has no document yet. In a value, so does JOB.
var ownJob = field{goipp.TagInteger, "job-id", "JOB"}

// A probe is a request. Its zero values are those of a correct one.
type probe struct {
	op               goipp.Op // 0: Print-Job
	version          string
	charset, lang    field
	target           field // HOST stands for the server
	user             field
	then             []field
	printqRefusesFor string // why printq is stricter; empty: it is not
}

func with(fields ...field) probe  { return probe{then: fields} }
func inJob(fields ...field) probe { return with(append([]field{jobGroup}, fields...)...) }

func asking(op goipp.Op, fields ...field) probe { return probe{op: op, then: fields} }

func (p probe) at(printerURI string) probe {
	p.target = uri("printer-uri", printerURI)
	return p
}

func (p probe) refused(reason string) probe {
	p.printqRefusesFor = reason
	return p
}

var long = strings.Repeat("long ", 500)

// cupsd accepts all of these.
var probes = map[string]probe{
	"a plain job": {},

	"IPP/1.0":                  {version: "\x01\x00"},
	"IPP/1.7":                  {version: "\x01\x07"},
	"IPP/2.9":                  {version: "\x02\x09"},
	"charset in upper case":    {charset: field{goipp.TagCharset, "attributes-charset", "UTF-8"}},
	"ASCII":                    {charset: field{goipp.TagCharset, "attributes-charset", "us-ascii"}},
	"another language":         {lang: field{goipp.TagLanguage, "attributes-natural-language", "tlh"}},
	"charset again":            with(field{goipp.TagCharset, "attributes-charset", "iso-8859-1"}),
	"job group twice":          inJob(integer("copies", 2), jobGroup, integer("job-priority", 9)),
	"empty job group":          inJob(),
	"empty groups out of turn": with(printerGroup, jobGroup),
	"unknown group":            with(field{tag: 0x0e}, keyword("a", "b")),
	"printer group in a job":   with(printerGroup, text("printer-info", "a")),

	"another host":       probe{}.at("ipp://print.example/printers/office"),
	"no host":            probe{}.at("/printers/office"),
	"empty host":         probe{}.at("ipp:///printers/office"),
	"host with a zone":   probe{}.at("ipp://[v1.fe80::1+eth0]:631/printers/office"),
	"user in the URI":    probe{}.at("ipp://ann@HOST/printers/office"),
	"http":               probe{}.at("http://HOST/printers/office"),
	"escaped name":       probe{}.at("ipp://HOST/printers/%6fffice"),
	"name in upper case": probe{}.at("ipp://HOST/printers/OFFICE"),
	"printer as a class": probe{}.at("ipp://HOST/classes/office"),
	"printer-uri twice":  with(uri("printer-uri", "ipp://HOST/printers/none")),
	"scheme of a device": probe{}.at("lpd://HOST/printers/office").refused("the URI is that of a device, not of an IPP printer"),

	"long title":                 with(nameOf("job-name", long)),
	"title in Latin-1":           with(nameOf("job-name", "Gr\xfc\xdfe")),
	"title cut in a character":   with(nameOf("job-name", "請求書"[:7])),
	"title with controls":        with(nameOf("job-name", "a\nb\x00")),
	"empty title":                with(nameOf("job-name", "")),
	"title without a value":      with(noValue("job-name")),
	"title as a text":            with(text("job-name", "a")),
	"title as bytes":             with(field{goipp.TagString, "job-name", "a"}),
	"title as a number":          with(integer("job-name", 4711)),
	"title with a language":      with(field{goipp.TagNameLang, "job-name", "\x00\x02de\x00\x01a"}),
	"two titles":                 with(nameOf("job-name", "a"), nameOf("", "b")),
	"title twice":                with(nameOf("job-name", "a"), nameOf("job-name", "b")),
	"title in the job group":     inJob(nameOf("job-name", "a")),
	"document name in Latin-1":   with(nameOf("document-name", "\xe9t\xe9")),
	"no user":                    {user: keyword("x", "y")},
	"empty user":                 {user: nameOf("requesting-user-name", "")},
	"long user":                  {user: nameOf("requesting-user-name", long)},
	"user in Latin-1":            {user: nameOf("requesting-user-name", "J\xf6rg")},
	"user in the job group":      {user: jobGroup, then: []field{nameOf("requesting-user-name", "ann")}},
	"attribute named in Latin-1": inJob(keyword("gr\xf6\xdfe", "a")),
	"long attribute name":        inJob(keyword(long[:300], "a")),
	"long keyword":               inJob(keyword("sides", long)),
	"long bytes":                 inJob(field{goipp.TagString, "job-ticket", long}),

	"format with a charset":    with(format("text/plain; charset=utf-8")),
	"format in upper case":     with(format("TEXT/PLAIN")),
	"format as a keyword":      with(keyword("document-format", "text/plain")),
	"format without a value":   with(noValue("document-format")),
	"format twice":             with(format("text/plain"), format("text/plain")),
	"raw format":               with(format("application/vnd.cups-raw")),
	"PDF of CUPS":              asking(goipp.OpValidateJob, format("application/vnd.cups-pdf")),
	"PostScript of CUPS":       asking(goipp.OpValidateJob, format("application/vnd.cups-postscript")),
	"compression as a name":    with(nameOf("compression", "none")),
	"compression as false":     with(field{goipp.TagBoolean, "compression", "\x00"}).refused("it names no compression, and a wrong guess would waste paper"),
	"fidelity as a keyword":    with(keyword("ipp-attribute-fidelity", "false")),
	"fidelity as a number":     with(integer("ipp-attribute-fidelity", 0)),
	"fidelity":                 with(yes("ipp-attribute-fidelity"), jobGroup, keyword("glitter", "gold")).refused("the client asks for that; cupsd ignores it"),
	"options as operation's":   with(integer("copies", 2), keyword("sides", "one-sided"), keyword("job-hold-until", "indefinite")),
	"option twice":             inJob(enum("orientation-requested", 3), enum("orientation-requested", 4)),
	"option with two values":   inJob(keyword("sides", "one-sided"), keyword("", "two-sided-long-edge")),
	"copies with two values":   inJob(integer("copies", 1), integer("", 2)),
	"copies as a text":         inJob(text("copies", "2")),
	"copies without a value":   inJob(noValue("copies")),
	"priority 0":               inJob(integer("job-priority", 0)),
	"enum as an integer":       inJob(integer("orientation-requested", 3)),
	"integer as an enum":       inJob(enum("copies", 2)),
	"empty keyword":            inJob(keyword("media", "")),
	"unknown value":            inJob(keyword("media", "papyrus")),
	"unknown syntax":           inJob(field{0x3f, "a", "b"}),
	"media-col as a keyword":   inJob(keyword("media-col", "a4")),
	"empty media-col":          inJob(field{goipp.TagBeginCollection, "media-col", ""}, field{goipp.TagEndCollection, "", ""}),
	"page ranges as a text":    inJob(text("page-ranges", "1-2")),
	"hold without a value":     inJob(noValue("job-hold-until")),
	"status of the job":        inJob(integer("job-id", 77), enum("job-state", 9), uri("job-uri", "ipp://a/jobs/77")),
	"job-uri beside a printer": with(uri("job-uri", "ipp://HOST/jobs/")),
	"mail":                     with(subscriptionGroup, uri("notify-recipient-uri", "rss:///feed")),
	"date of zeros":            inJob(field{goipp.TagDateTime, "date-time-at-creation", strings.Repeat("\x00", 11)}).refused("there is no such date, and no known client sends it"),
	"a thousand attributes":    inJob(slices.Repeat([]field{keyword("a", "b")}, 1100)...).refused("the memory for a request is bounded"),
	"PIN":                      with(field{goipp.TagString, "job-password", "1234"}).refused("the job would print without waiting for it"),

	"attributes as names":      asking(goipp.OpGetPrinterAttributes, nameOf("requested-attributes", "printer-name"), nameOf("", "printer-info")),
	"no attributes":            asking(goipp.OpGetPrinterAttributes, noValue("requested-attributes")),
	"empty attribute":          asking(goipp.OpGetPrinterAttributes, keyword("requested-attributes", "")),
	"attributes for a format":  asking(goipp.OpGetPrinterAttributes, format("video/mp4")).refused("RFC 8011 §4.2.5.1 demands it, and ipptool's suites test it"),
	"printers without a URI":   {op: goipp.OpCupsGetPrinters, target: keyword("x", "y")},
	"printers at any URI":      asking(goipp.OpCupsGetPrinters).at("ipp://HOST/anything"),
	"printers, no limit":       asking(goipp.OpCupsGetPrinters, integer("limit", 0)),
	"default at any URI":       asking(goipp.OpCupsGetDefault).at("ipp://print.example/printers/"),
	"jobs of the server":       asking(goipp.OpGetJobs).at("ipp://localhost/"),
	"jobs of a path":           asking(goipp.OpGetJobs).at("/"),
	"jobs of all printers":     asking(goipp.OpGetJobs).at("ipp://print.example/printers/"),
	"jobs, no limit":           asking(goipp.OpGetJobs, integer("limit", 0)),
	"jobs, limit as a keyword": asking(goipp.OpGetJobs, keyword("limit", "5")),
	"which-jobs as a name":     asking(goipp.OpGetJobs, nameOf("which-jobs", "completed")),
	"my-jobs as a keyword":     asking(goipp.OpGetJobs, keyword("my-jobs", "true")),
	"jobs of CUPS's kinds":     asking(goipp.OpGetJobs, keyword("which-jobs", "processing-stopped"), integer("first-job-id", 1)),
	"a job at the server":      asking(goipp.OpGetJobAttributes, ownJob).at("ipp://localhost/"),
	"a job at any URI":         asking(goipp.OpGetJobAttributes, ownJob).at("ipp://HOST/printers/none"),
	"job-id in the job group":  asking(goipp.OpGetJobAttributes, jobGroup, ownJob),
	"job-uri as a path":        {op: goipp.OpGetJobAttributes, target: uri("job-uri", "/jobs/JOB")},
	"job-uri with a slash":     {op: goipp.OpGetJobAttributes, target: uri("job-uri", "ipp://HOST/jobs/JOB/")},
	"cancel with a message":    asking(goipp.OpCancelJob, ownJob, text("message", long+"\xe9")),
	"hold as a name":           asking(goipp.OpHoldJob, ownJob, nameOf("job-hold-until", "indefinite")),
	"document with options":    asking(goipp.OpSendDocument, ownJob, last, jobGroup, integer("copies", 1)),
	"last in the job group":    asking(goipp.OpSendDocument, ownJob, jobGroup, last),
	"subscription to a path":   asking(goipp.OpCreatePrinterSubscriptions, subscriptionGroup, pull, keyword("notify-events", "job-completed")).at("/"),
	"subscription to all":      asking(goipp.OpCreatePrinterSubscriptions, subscriptionGroup, pull, keyword("notify-events", "all")),
}

// send returns the status with which a server answers, and the id of the job that the answer names.
func (p probe) send(t *testing.T, addr string) (status goipp.Status, message string, job int32) {
	t.Helper()
	fields := slices.Concat([]field{
		{tag: goipp.TagOperationGroup},
		cmp.Or(p.charset, field{goipp.TagCharset, "attributes-charset", "utf-8"}),
		cmp.Or(p.lang, field{goipp.TagLanguage, "attributes-natural-language", "en"}),
		cmp.Or(p.target, uri("printer-uri", "ipp://HOST/printers/office")), cmp.Or(p.user, nameOf("requesting-user-name", "ann")),
	}, p.then, []field{{tag: goipp.TagEnd}})
	if slices.ContainsFunc(fields, func(f field) bool { return strings.Contains(f.value, "JOB") }) {
		_, _, job = asking(goipp.OpCreateJob).send(t, addr)
	}
	op := cmp.Or(p.op, goipp.OpPrintJob)
	raw := append(binary.BigEndian.AppendUint16([]byte(cmp.Or(p.version, "\x02\x00")), uint16(op)), 0, 0, 0, 1)
	for _, f := range fields {
		if raw = append(raw, byte(f.tag)); f.tag.IsDelimiter() {
			continue
		}
		if f == ownJob {
			f = integer(f.name, job)
		} else if f.tag == goipp.TagURI {
			f.value = strings.NewReplacer("HOST", addr, "JOB", fmt.Sprint(job)).Replace(f.value)
		}
		for _, s := range []string{f.name, f.value} {
			raw = append(binary.BigEndian.AppendUint16(raw, uint16(len(s))), s...)
		}
	}
	if op == goipp.OpPrintJob || op == goipp.OpSendDocument {
		raw = append(raw, "one\n\ftwo\n"...)
	}
	response, err := http.Post("http://"+addr+"/", goipp.ContentType, bytes.NewReader(raw))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var answer goipp.Message
	if err := answer.Decode(response.Body); err != nil {
		t.Fatalf("%s answers %s: %v", addr, response.Status, err)
	}
	for _, a := range slices.Concat(answer.Operation, answer.Job) {
		if id, ok := a.Values[0].V.(goipp.Integer); ok && a.Name == "job-id" {
			job = int32(id)
		} else if a.Name == "status-message" {
			message = a.Values.String()
		}
	}
	return goipp.Status(answer.Code), message, job
}

// TestAsLenientAsCUPS sends the same requests to cupsd and to printq. Where cupsd answers successful-ok, printq has to as well,
// or the probe says why not.
func TestAsLenientAsCUPS(t *testing.T) {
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
	for _, arguments := range [][]string{{"-p", "office", "-v", "file:///dev/null", "-E"}, {"-d", "office"}} {
		if _, err := scheduler.Tool(t.Context(), "lpadmin", arguments...); err != nil {
			t.Fatal(err)
		}
	}
	n := nodetest.New()
	n.SetPrinter("office", &queuepb.PrinterSettings{Devices: []string{"tray:/office"}})
	h, err := ipp.New(ipp.Options{Node: n, Access: nodetest.Open(n), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	printq := httptest.NewServer(h)
	defer printq.Close()
	for name, p := range probes {
		t.Run(name, func(t *testing.T) {
			if status, message, _ := p.send(t, scheduler.Addr); status != goipp.StatusOk {
				t.Errorf("cupsd answers %v (%s), so the probe shows nothing", status, message)
			}
			switch status, message, _ := p.send(t, printq.Listener.Addr().String()); {
			case status != goipp.StatusOk && p.printqRefusesFor == "":
				t.Errorf("printq answers %v (%s)", status, message)
			case status == goipp.StatusOk && p.printqRefusesFor != "":
				t.Errorf("printq accepts it, so this reason no longer applies: %s", p.printqRefusesFor)
			}
		})
	}
}
