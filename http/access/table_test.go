package access_test

import (
	"fmt"
	"maps"
	"net/http/httptest"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"
	"github.com/cockroachdb/datadriven"

	"printq/http/access"
	"printq/integration/testsize"
	"printq/queue/queuepb"
)

// columns are the callers in the order of the table in testdata.
var columns = []string{
	"stranger", "network", "local", "bob", "ann", "operator", "operator-q", "admin", "auditor", "administrator",
	"namesake", "helpdesk", "no-role", "blocked",
}

// callerFor returns the caller of a column. The last four are people from the directory.
func (w *world) callerFor(t *testing.T, column string) caller {
	switch column {
	case "namesake": // she is called ann, too, has the role submit, and shows a session
		return w.signIn(t, "ann")
	case "helpdesk": // he has the role operate:p*, and sends his password
		return dialog("olaf")
	case "no-role":
		return dialog("cook")
	case "blocked": // she had the role admin, and shows her session
		c := w.signIn(t, "ida")
		w.administer(t, "/v1/people/ida/block", "")
		return c
	}
	return callers[column]
}

// TestRights tries every route and every operation as every caller, and compares what happens with testdata/rights.txt.
// To accept a change, run it with -rewrite, and read the difference. In the table,
//
//	?  the caller is asked to sign in
//	-  it may not do this
//	y  it may
//	n  it may, and sees the name or user of ann's job
//	D  it may, and gets ann's document
//	*  ann's waiting job has changed
//
// What an anonymous client may do with a job that it has sent itself is in TestWhatSendersMay.
func TestRights(t *testing.T) {
	testsize.NeedFull(t, "it makes a server for each cell of the table")
	datadriven.RunTest(t, "testdata/rights.txt", func(t *testing.T, d *datadriven.TestData) string {
		var b strings.Builder
		fmt.Fprintf(&b, "%-42s %s\n", "", strings.Join(columns, " "))
		row := func(name string, try func(w *world, c caller) string) {
			fmt.Fprintf(&b, "%-42s", name)
			for _, column := range columns {
				w := newWorld(t)
				before := w.job(t, 1).Changed
				cell := try(w, w.callerFor(t, column))
				if w.job(t, 1).Changed != before {
					cell += "*"
				}
				fmt.Fprintf(&b, " %-*s", len(column), cell)
			}
			b.WriteByte('\n')
		}
		switch d.Cmd {
		case "routes":
			for _, route := range slices.Sorted(maps.Keys(access.Routes)) {
				row(route, func(w *world, c caller) string { return w.tryRoute(c, route) })
			}
		case "operations":
			for _, op := range slices.Sorted(maps.Keys(access.Operations)) {
				row(op.String(), func(w *world, c caller) string { return w.tryOperation(t, c, op) })
			}
		}
		return regexp.MustCompile(` +\n`).ReplaceAllString(b.String(), "\n")
	})
}

// bodies are for the routes that need more than a reason.
var bodies = map[string]string{
	"POST /v1/jobs/{id}/priority":            `{"priority":90}`,
	"POST /v1/jobs/{id}/move":                `{"printer":"q","why":"a test"}`,
	"POST /v1/jobs/{id}/resolve":             `{"done":true}`,
	"PUT /v1/printers/{printer}":             `{"device":"tray:/x"}`,
	"POST /v1/printers/{printer}/networks":   `{"network":"10.2.0.0/16"}`,
	"POST /v1/tokens":                        `{"name":"eve","roles":["admin"]}`,
	"POST /v1/tokens/{token}/roles":          `{"role":"admin"}`,
	"POST /v1/printers/{printer}/jobs":       "x",
	"PUT /v1/printers/{printer}/jobs":        "x",
	"POST /v1/printers/{printer}/jobs:batch": "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"1\"\r\n\r\nx\r\n--b--\r\n",
	"POST /v1/sign-in":                       `{"name":"ann","password":"sécret of ann"}`,
	"POST /v1/sign-in/check":                 `{"name":"ann"}`,
	"POST /v1/groups/roles":                  `{"group":"kitchen","role":"admin"}`,
	"POST /v1/sites":                         `{"name":"shop"}`,
	"POST /v1/leader/transfer":               `{}`,
	"POST /v1/leader/pin":                    `{"lasts":"0s"}`,
	"POST /v1/printers/{printer}/describe":   `{"info":"x"}`,
}

func (w *world) tryRoute(c caller, route string) string {
	method, path, _ := strings.Cut(route, " ")
	job := "1"
	query := ""
	if strings.HasSuffix(path, "/document") || strings.HasSuffix(path, "/reprint") {
		job = "2"
	}
	if strings.HasSuffix(path, "/document") || strings.Contains(path, "/pages/{page}") {
		query = "?why=a+test"
	}
	target := strings.NewReplacer("{id}", job, "{printer}", "p", "{icon}", "printer-48.png", "{token}", "1", "{person}", "cook", "{page}", "1", "{site}", "shop").Replace(path) + query
	body, known := bodies[route]
	if !known && method != "GET" {
		body = `{"why":"a test"}`
	}
	contentType := ""
	if strings.HasSuffix(path, ":batch") {
		contentType = "multipart/form-data; boundary=b"
	}
	a := w.ask(c, method, target, body, contentType)
	return outcome(a, a.Code == 401, a.Code == 403)
}

func outcome(a *httptest.ResponseRecorder, signIn, denied bool) string {
	switch {
	case signIn && a.Header().Get("WWW-Authenticate") == "":
		return "no challenge"
	case signIn:
		return "?"
	case denied:
		return "-"
	case a.Code >= 500:
		return fmt.Sprint(a.Code, " ", a.Body)
	case strings.Contains(a.Body.String(), secretDocument):
		return "D"
	case strings.Contains(a.Body.String(), secretName):
		return "n"
	}
	return "y"
}

func (w *world) tryOperation(t *testing.T, c caller, op goipp.Op) string {
	body, err := operationRequest(op).EncodeBytes()
	if err != nil {
		t.Fatal(err)
	}
	document := ""
	if op == goipp.OpPrintJob || op == goipp.OpSendDocument {
		document = "x"
	}
	a := w.ask(c, "POST", "/ipp/print/p", string(body)+document, goipp.ContentType)
	var m goipp.Message
	if err := m.DecodeBytes(a.Body.Bytes()); err != nil {
		return err.Error()
	}
	status := goipp.Status(m.Code)
	if status == goipp.StatusErrorBadRequest || (a.Code == 401) != (status == goipp.StatusErrorNotAuthenticated) {
		return fmt.Sprint(a.Code, " ", status)
	}
	return outcome(a, a.Code == 401, status == goipp.StatusErrorForbidden || status == goipp.StatusErrorNotAuthorized)
}

// operationRequest returns a request about printer p and ann's job, for which the client claims to be ann.
func operationRequest(op goipp.Op) *goipp.Message {
	m := goipp.NewRequest(goipp.MakeVersion(2, 0), op, 1)
	attr := goipp.MakeAttr
	job := 1
	switch op {
	case goipp.OpRestartJob, goipp.OpReprocessJob, goipp.OpResubmitJob, goipp.OpCupsGetDocument:
		job = 2
	}
	m.Operation = goipp.Attributes{
		attr("attributes-charset", goipp.TagCharset, goipp.String("utf-8")),
		attr("attributes-natural-language", goipp.TagLanguage, goipp.String("en")),
		attr("printer-uri", goipp.TagURI, goipp.String("ipp://localhost/ipp/print/p")),
		attr("job-id", goipp.TagInteger, goipp.Integer(job)),
		attr("requesting-user-name", goipp.TagName, goipp.String(secretName)),
		attr("message", goipp.TagText, goipp.String("a test")),
		attr("document-number", goipp.TagInteger, goipp.Integer(1)),
		attr("requested-attributes", goipp.TagKeyword, goipp.String("all")),
	}
	switch op {
	case goipp.OpPrintURI, goipp.OpSendURI:
		m.Operation.Add(attr("document-uri", goipp.TagURI, goipp.String("https://localhost:8631/v1/jobs/1/document")))
	case goipp.OpGetNotifications:
		m.Operation.Add(attr("notify-subscription-ids", goipp.TagInteger, goipp.Integer(1)))
	case goipp.OpGetSubscriptionAttributes, goipp.OpRenewSubscription, goipp.OpCancelSubscription:
		m.Operation.Add(attr("notify-subscription-id", goipp.TagInteger, goipp.Integer(1)))
	case goipp.OpSetJobAttributes, goipp.OpResubmitJob:
		m.Job.Add(attr("job-priority", goipp.TagInteger, goipp.Integer(60)))
	case goipp.OpSetDocumentAttributes:
		m.Document.Add(attr("document-name", goipp.TagName, goipp.String("x")))
	case goipp.OpSetPrinterAttributes:
		m.Printer.Add(attr("printer-info", goipp.TagText, goipp.String("x")))
	case goipp.OpCupsMoveJob:
		m.Job.Add(attr("job-printer-uri", goipp.TagURI, goipp.String("ipp://localhost/ipp/print/q")))
	case goipp.OpCreatePrinterSubscriptions, goipp.OpCreateJobSubscriptions:
		m.Subscription.Add(attr("notify-events", goipp.TagKeyword, goipp.String("job-completed")))
	}
	if op == goipp.OpSendDocument || op == goipp.OpSendURI {
		m.Operation.Add(attr("last-document", goipp.TagBoolean, goipp.Boolean(true)))
	}
	return m
}

// Every command has a right, if only that nobody may make it.
func TestCommandsAreInTable(t *testing.T) {
	bodies := (&queuepb.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("body").Fields()
	for i := range bodies.Len() {
		m := (&queuepb.Command{}).ProtoReflect().NewField(bodies.Get(i)).Message().Interface()
		if _, known := access.Commands[reflect.TypeOf(m)]; !known {
			t.Errorf("%T has no right", m)
		}
	}
}
