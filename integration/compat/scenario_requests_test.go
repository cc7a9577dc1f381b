package compat

import (
	"fmt"
	"io"
	"mime/multipart"
	"net"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

const threePages = "one\r\n\ftwo\r\n\fthree\r\n\f"

// pausedTray creates a printer whose jobs change only on request.
func (r *trial) pausedTray(name string) {
	r.setPrinter(name, api.PrinterSettings{Device: "tray:" + filepath.ToSlash(filepath.Join(r.Dir, name))})
	r.Post(r.ctx, "/v1/printers/"+name+"/pause")
}

// printAll resumes such a printer, and notes its paper and the log.
func (r *trial) printAll(name string) {
	last := r.submit("the last job", name, "priority=1", "last")
	r.Post(r.ctx, "/v1/printers/"+name+"/resume")
	r.settle("the last job", last)
	sheets, err := harness.ReadLedger(filepath.Join(r.Dir, name))
	check(r.T, err)
	paper := map[uint64][]string{}
	var order []uint64
	for _, s := range sheets {
		var page strings.Builder
		check(r.T, harness.CopyTo(&page, s.Data))
		if paper[s.Job] == nil {
			order = append(order, s.Job)
		}
		paper[s.Job] = append(paper[s.Job], digest([]byte(page.String())))
	}
	r.note("paper", object{"order": fmt.Sprint(order), "job": paper})
	r.noteLog()
}

func tryAPI(r *trial) {
	r.pausedTray("office")
	r.pausedTray("lab")
	const submit = "POST /v1/printers/office/jobs"
	for _, query := range []string{
		"name=a&user=ana", "copies=2&priority=90", "hold=true", "ttl=1h", "page-ranges=2-3", "media=A4&sides=two-sided-long-edge",
		"copies=-1", "priority=200", "page-ranges=9", "sides=three", "unknown=1",
	} {
		r.request(submit+"?"+query, threePages)
	}
	for _, document := range []string{"once", "once", "another"} {
		r.request(submit+"?name=key", document, "Idempotency-Key: order-1")
	}
	for _, step := range [][2]string{
		{submit, ""},
		{submit, "{}"},
		{submit, input(r.T, "office/six.pdf")},
		{"POST /v1/printers/nowhere/jobs", "text"},
		{submit + ":json", `{"text":"^XA^FDa^FS^PQ3^XZ","copies":2}`},
		{submit + ":json", `{"content":"aGVsbG8="}`},
		{"POST /v1/jobs/1/hold"},
		{"POST /v1/jobs/1/release"},
		{"POST /v1/jobs/1/priority", `{"priority":95}`},
		{"POST /v1/jobs/1/resolve", `{"printed":1}`},
		{"POST /v1/jobs/3/move", `{"printer":"lab"}`},
		{"POST /v1/jobs/4/cancel", `{"for":"ana"}`},
		{"POST /v1/jobs/4/release"},
		{"POST /v1/jobs/4/reprint", `{"why":"lost"}`},
		{"GET /v1/jobs/1/document"},
		{"GET /v1/jobs/99"},
		{"GET /v1/jobs?key=order-1"},
		{"PATCH /v1/printers/lab", `{"in_doubt":"skip","defaults":{"media":"Letter"}}`},
		{"DELETE /v1/printers/lab"},
		{"PUT /v1/printers/letters", `{"alias_of":"office"}`},
		{"POST /v1/printers/letters/jobs", "by alias"},
		{"PUT /v1/printers/bad", `{"device":"nothing:"}`},
		{"GET /v1/printers"},
	} {
		r.request(step[0], step[1])
	}
	for _, action := range []string{"reject", "accept", "reject"} {
		r.request("POST /v1/printers/lab/"+action, "", "Idempotency-Key: script")
	}
	r.bearer = r.request("POST /v1/tokens", `{"name":"app","roles":["submit:office"]}`)["token"].(string)
	for _, request := range []string{"GET /v1/whoami", "GET /v1/jobs/1", "POST /v1/jobs/1/cancel", "GET /v1/tokens"} {
		r.request(request, "")
	}
	r.request(submit+"?name=own", "by a token")
	r.bearer = ""
	r.printAll("office")
	r.noteUsage()
}

func trySearch(r *trial) {
	r.pausedTray("office")
	for _, job := range [][2]string{{"muller", "INV20261042"}, {"Müller", "Invoice 1042"}, {"app", "Café menu"}, {"App", "menu, old"}} {
		r.submit(job[1], "office", url.Values{"user": {job[0]}, "name": {job[1]}}.Encode(), job[1])
	}
	r.Post(r.ctx, "/v1/jobs/4/hold")
	for _, query := range []string{
		"user=muller", "user=App", "user=mull", "user=muller&history=true", "find=1042", "find=invoice", "find=menu+cafe", "find=muller",
		"state=held", "printer=office", "printer=off*", "limit=2", "since=1h",
	} {
		response, ids := r.send("GET /v1/jobs?"+query, ""), []any{}
		jobs, _ := response["body"].(object)["jobs"].([]any)
		for _, job := range jobs {
			ids = append(ids, job.(object)["id"])
		}
		r.note(query, object{"status": response["status"], "ids": ids})
	}
}

func tryBatch(r *trial) {
	r.pausedTray("office")
	for _, step := range []string{
		"jobs copies=2 file", "jobs file copies=2", "jobs:batch file file", "jobs:batch copies=2 file copies=3 file", "jobs:batch copies=2",
		"jobs:batch file copies=3", "jobs:batch file hold=true",
	} {
		var body strings.Builder
		form, parts := multipart.NewWriter(&body), strings.Fields(step)
		for i, part := range parts[1:] {
			if name, value, isField := strings.Cut(part, "="); isField {
				check(r.T, form.WriteField(name, value))
				continue
			}
			file, err := form.CreateFormFile("file", "note.txt")
			check(r.T, err)
			fmt.Fprint(file, "note ", len(r.results), i)
		}
		check(r.T, form.Close())
		r.note(step, r.send("POST /v1/printers/office/"+parts[0], body.String(), "Content-Type: "+form.FormDataContentType()))
	}
	r.printAll("office")
}

func tryCommands(r *trial) {
	r.pausedTray("office")
	r.file("letter.txt", threePages)
	r.file("fleet.csv", "name,alias_of,location\nward,office,Ward 4\n")
	r.file("case.csv", "name,alias_of\nLab,office\nlab,office\n")
	r.file("site.csv", "name,device,Site\ndesk,file:"+r.file("desk", "")+",Berlin\n")
	for _, line := range []string{
		"submit -p office letter.txt --key a -o json", "submit -p office letter.txt --key b --copies 2 --hold -o json", "submit -p nowhere letter.txt", "submit -p office missing.txt",
		"jobs -o json", "jobs --unknown", "job show 1 -o json", "job show 99", "job hold 1", "job release 1 -o json", "job resolve 1 --printed 1",
		"job cancel 1 --by ana -o json", "job release 1", "printer show office -o json", "printer edit office --in-doubt never", "log --verify",
		"printers apply fleet.csv", "printer show ward -o json", "printers apply case.csv", "site add shop", "printers apply site.csv",
		"job cancel --all --printer office", "job show 2 -o json",
	} {
		r.command(line)
	}
}

func integer(name string, n int) goipp.Attribute {
	return goipp.MakeAttribute(name, goipp.TagInteger, goipp.Integer(n))
}

func keyword(name, value string) goipp.Attribute {
	return goipp.MakeAttribute(name, goipp.TagKeyword, goipp.String(value))
}

func tryIPP(r *trial) {
	r.pausedTray("office")
	ask := func(op goipp.Op, document string, operation goipp.Attributes, job ...goipp.Attribute) {
		r.note(op.String(), r.ipp("office", op, document, operation, job...))
	}
	job := func(id int) goipp.Attributes { return goipp.Attributes{integer("job-id", id)} }
	ask(goipp.OpGetPrinterAttributes, "", nil)
	ask(goipp.OpValidateJob, "", nil, keyword("sides", "three-sided"))
	ask(goipp.OpPrintJob, threePages, nil, integer("copies", 2))
	ask(goipp.OpPrintJob, "held", nil, keyword("job-hold-until", "indefinite"))
	ask(goipp.OpPrintJob, "refused", nil, integer("copies", 10000))
	ask(goipp.OpCreateJob, "", nil)
	ask(goipp.OpSendDocument, "sent", append(job(3), goipp.MakeAttribute("last-document", goipp.TagBoolean, goipp.Boolean(true))))
	for _, op := range []goipp.Op{goipp.OpReleaseJob, goipp.OpHoldJob, goipp.OpGetJobAttributes, goipp.OpCancelJob, goipp.OpCancelJob} {
		ask(op, "", job(2))
	}
	ask(goipp.OpGetJobAttributes, "", job(99))
	ask(goipp.OpGetJobs, "", nil)
	r.printAll("office")
	ask(goipp.OpGetJobAttributes, "", job(1))
}

// tryPorts submits by LPD and raw TCP.
func tryPorts(r *trial) {
	r.pausedTray("office")
	exchange := func(step, addr, data string) {
		conn, err := net.Dial("tcp", addr)
		check(r.T, err)
		defer conn.Close()
		deadline, _ := r.ctx.Deadline()
		check(r.T, conn.SetDeadline(deadline))
		_, err = io.WriteString(conn, data)
		check(r.T, err)
		check(r.T, conn.(*net.TCPConn).CloseWrite())
		answer, err := io.ReadAll(conn)
		check(r.T, err)
		r.note(step, digest(answer))
	}
	const control = "Hdesk\nPana\nJletter\nldfA001desk\nldfA001desk\n"
	exchange("lpd", r.lpd, fmt.Sprintf("\x02office\n\x02%d cfA001desk\n%s\x00\x03%d dfA001desk\n%s\x00", len(control), control, len(threePages), threePages))
	exchange("raw", r.raw, "^XA^FDtwice^FS^XZ")
	exchange("raw", r.raw, "^XA^FDtwice^FS^XZ")
	r.printAll("office")
}
