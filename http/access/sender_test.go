package access_test

import (
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/access"
	"printq/queue"
	"printq/queue/queuepb"
)

// sent is the job of sendAnonymously.
const sent = 3

// sendAnonymously makes a job at p whose name and user are secretName, which operationRequest claims, too.
func (w *world) sendAnonymously(t *testing.T, c caller) {
	t.Helper()
	if a := w.ask(c, "POST", "/v1/printers/p/jobs?name="+secretName+"&user="+secretName, secretDocument, "application/pdf"); a.Code != 201 {
		t.Fatal(a.Body)
	}
}

// askIPP sends an operation about the job sent. The attributes replace those of operationRequest, or without a value remove them.
func (w *world) askIPP(t *testing.T, c caller, op goipp.Op, attrs ...goipp.Attribute) (string, *httptest.ResponseRecorder) {
	t.Helper()
	m := operationRequest(op)
	for _, a := range append([]goipp.Attribute{goipp.MakeAttr("job-id", goipp.TagInteger, goipp.Integer(sent))}, attrs...) {
		m.Operation = slices.DeleteFunc(m.Operation, func(old goipp.Attribute) bool { return old.Name == a.Name })
		if len(a.Values) > 0 {
			m.Operation.Add(a)
		}
	}
	body, err := m.EncodeBytes()
	if err != nil {
		t.Fatal(err)
	}
	a := w.ask(c, "POST", "/ipp/print/p", string(body), goipp.ContentType)
	if err := m.DecodeBytes(a.Body.Bytes()); err != nil {
		return fmt.Sprint(a.Code), a
	}
	if status := goipp.Status(m.Code); a.Code == 426 {
		return "426", a
	} else if status >= goipp.StatusErrorBadRequest && a.Code != 401 {
		return status.String(), a
	}
	return outcome(a, a.Code == 401, false), a
}

func claim(user string) goipp.Attribute {
	return goipp.MakeAttr("requesting-user-name", goipp.TagName, goipp.String(user))
}

var myJobs = goipp.MakeAttr("my-jobs", goipp.TagBoolean, goipp.Boolean(true))

func (w *world) ended(t *testing.T, id uint64) bool {
	return queue.JobState(w.job(t, id).State).Ended()
}

func TestWhoIsTheSender(t *testing.T) {
	network, local := callers["network"], callers["local"]
	withdraw := &queuepb.Command{Body: &queuepb.Command_AllowNetwork{AllowNetwork: &queuepb.AllowNetwork{Printer: "p", Network: "10.1.0.0/16", End: true}}}
	allow := func(printer, network string) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_AllowNetwork{AllowNetwork: &queuepb.AllowNetwork{Printer: printer, Network: network}}}
	}
	for name, c := range map[string]struct {
		sends, asks caller
		user        string
		between     []*queuepb.Command
		want        bool
	}{
		"another port":    {network, caller{addr: "10.1.2.3:8"}, secretName, nil, true},
		"IPv4 in IPv6":    {network, caller{addr: "[::ffff:10.1.2.3]:8"}, secretName, nil, true},
		"localhost":       {local, caller{addr: "[::1]:8"}, secretName, nil, true},
		"signed in since": {network, caller{addr: "10.1.2.3:8", token: "bob"}, secretName, nil, true},
		"another user":    {network, network, "root", nil, false},
		"no user":         {network, network, "", nil, false},
		"a neighbor":      {network, caller{addr: "10.1.2.4:7"}, secretName, nil, false},
		"a local user":    {network, local, secretName, nil, false},
		"not local":       {local, network, secretName, nil, false},
		"withdrawn":       {network, network, secretName, []*queuepb.Command{withdraw, allow("q", "10.1.0.0/16")}, false},
		"a proxy":         {local, caller{addr: "127.0.0.1:7", forwarded: true}, secretName, []*queuepb.Command{allow("p", "127.0.0.0/8")}, false},
		"an owner's job":  {caller{addr: "10.1.2.3:7", token: "ann"}, network, secretName, nil, false},
	} {
		for door, cancel := range map[string]func(w *world) (sees bool){
			"IPP": func(w *world) bool {
				got, _ := w.askIPP(t, c.asks, goipp.OpGetJobAttributes, claim(c.user))
				mine, _ := w.askIPP(t, c.asks, goipp.OpGetJobs, claim(c.user), myJobs)
				if c.asks.token == "" && mine != got {
					t.Errorf("%s: my-jobs gives %s, and the job itself %s", name, mine, got)
				}
				if got, _ := w.askIPP(t, c.asks, goipp.OpCancelJob, claim(c.user)); got != map[bool]string{true: "y", false: "?"}[c.want] {
					t.Errorf("%s: Cancel-Job: %s", name, got)
				}
				return got == "n"
			},
			"HTTP, many at once": func(w *world) bool {
				elsewhere := w.ask(c.asks, "POST", "/v1/jobs:cancel", `{"printer":"q","jobs":[3],"for":"`+c.user+`"}`, "").Body.String()
				if w.ended(t, sent) || strings.Contains(elsewhere, "is not at q") != c.want {
					t.Errorf("%s names another printer: %s", name, elsewhere)
				}
				return strings.Contains(w.ask(c.asks, "POST", "/v1/jobs:cancel", `{"printer":"p","jobs":[3],"for":"`+c.user+`"}`, "").Body.String(), `"canceled"`)
			},
			"HTTP": func(w *world) bool {
				list := w.ask(c.asks, "GET", "/v1/jobs?user="+c.user, "", "").Body.String()
				if strings.Contains(list, "sha256\":\""+fmt.Sprintf("%x", w.job(t, sent).Sha256)) || strings.Contains(list, "10.1.2.3") {
					t.Errorf("%s sees the document's hash or the address: %s", name, list)
				}
				w.ask(c.asks, "POST", "/v1/jobs/3/cancel", `{"for":"`+c.user+`"}`, "")
				return strings.Contains(list, secretName)
			},
		} {
			w := newWorld(t)
			w.sendAnonymously(t, c.sends)
			for _, cmd := range c.between {
				w.Commit(cmd)
			}
			if sees := cancel(w); sees != c.want || w.ended(t, sent) != c.want {
				t.Errorf("%s by %s: sees the job: %v; has canceled it: %v", name, door, sees, w.ended(t, sent))
			}
		}
	}
}

// A program that names no user is the sender of the jobs for which it named none.
func TestSenderWithoutUser(t *testing.T) {
	w, c := newWorld(t), callers["network"]
	w.ask(c, "POST", "/v1/printers/p/jobs", secretDocument, "application/pdf")
	if a := w.ask(c, "POST", "/v1/jobs/3/cancel", `{"for":"eve"}`, ""); a.Code != 401 {
		t.Errorf("for another user: %d", a.Code)
	}
	if a := w.ask(c, "POST", "/v1/jobs/3/cancel", "", ""); a.Code != 200 || !w.ended(t, sent) {
		t.Errorf("%d: %s", a.Code, a.Body)
	}
}

// TestWhatSendersMay tries every operation on the sender's own job. It changes the job by these alone, and none gives it the document.
func TestWhatSendersMay(t *testing.T) {
	changes := []goipp.Op{
		goipp.OpCancelJob, goipp.OpCancelMyJobs, goipp.OpCancelDocument, goipp.OpHoldJob, goipp.OpSetJobAttributes, goipp.OpSetDocumentAttributes,
	}
	sees := []goipp.Op{goipp.OpGetJobs, goipp.OpGetJobAttributes, goipp.OpGetDocuments, goipp.OpGetDocumentAttributes}
	ownDocument := goipp.MakeAttr("document-uri", goipp.TagURI, goipp.String("https://localhost:8631/v1/jobs/3/document"))
	for op, right := range access.Operations {
		w := newWorld(t)
		w.sendAnonymously(t, callers["network"])
		before, anns := w.job(t, sent).Changed, w.job(t, 1).Changed
		got, _ := w.askIPP(t, callers["network"], op, ownDocument)
		refused := right == access.Read || right == access.Operate || op == goipp.OpPrintURI || op == goipp.OpCancelJobs || op == goipp.OpPurgeJobs
		if changed := w.job(t, sent).Changed != before; changed != slices.Contains(changes, op) || got == "D" ||
			slices.Contains(sees, op) && got != "n" || refused && got != "?" || w.job(t, 1).Changed != anns {
			t.Errorf("%s: %s, changed: %v", op, got, changed)
		}
	}
	w := newWorld(t)
	w.sendAnonymously(t, callers["network"])
	for _, c := range []struct {
		request, more string
		want          int
	}{
		{"GET document", "", 401},
		{"GET pages/1", "", 401},
		{"GET pages/1/fields", "", 401},
		{"GET events", "", 401},
		{"POST reprint", "", 401},
		{"POST move", `,"printer":"p"`, 401},
		{"POST resolve", `,"done":true`, 401},
		{"POST step-aside", "", 401},
		{"POST cancel", `,"force":true`, 401},
		{"POST hold", `,"force":true`, 401},
		{"POST hold", "", 200},
		{"POST release", `,"at":"p"`, 401},
		{"POST release", "", 200},
		{"POST priority", `,"priority":7`, 200},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		if a := w.ask(callers["network"], method, "/v1/jobs/3/"+path, `{"for":"`+secretName+`"`+c.more+"}", ""); a.Code != c.want {
			t.Errorf("%s %s: %d: %s", c.request, c.more, a.Code, a.Body)
		}
	}
	w.ask(callers["operator"], "POST", "/v1/jobs/3/hold", "", "")
	if got, _ := w.askIPP(t, callers["network"], goipp.OpReleaseJob); got != goipp.StatusErrorNotPossible.String() {
		t.Errorf("after an operator's hold: %s", got)
	}
}

// Success must not make somebody believe that the jobs which they printed with a password are canceled.
func TestCancelMyJobsWithoutAny(t *testing.T) {
	w := newWorld(t)
	if got, _ := w.askIPP(t, callers["network"], goipp.OpCancelMyJobs); got != "?" {
		t.Errorf("while ann's job waits: %s", got)
	}
	w.ask(callers["ann"], "POST", "/v1/jobs/1/cancel", "", "")
	if got, _ := w.askIPP(t, callers["network"], goipp.OpCancelMyJobs); got != "y" {
		t.Errorf("at an idle printer: %s", got)
	}
}

// libcups cancels a job whose document was refused, and lprm names no job.
func TestSenderOfCreatedJob(t *testing.T) {
	for _, documents := range []int{0, 1, 2} {
		w, c := newWorld(t), callers["network"]
		w.ask(callers["ann"], "POST", "/v1/jobs/1/cancel", "", "")
		w.askIPP(t, c, goipp.OpCreateJob)
		for i := range documents {
			m := operationRequest(goipp.OpSendDocument)
			m.Operation[3].Values[0].V, m.Operation[len(m.Operation)-1].Values[0].V = goipp.Integer(sent), goipp.Boolean(documents == 1)
			body, _ := m.EncodeBytes()
			w.ask(c, "POST", "/", fmt.Sprint(string(body), "document ", i), goipp.ContentType)
		}
		id := map[bool]int{false: sent, true: 0}[documents == 1]
		got, _ := w.askIPP(t, c, goipp.OpCancelJob, goipp.MakeAttr("job-id", goipp.TagInteger, goipp.Integer(id)))
		if got != "y" || !w.ended(t, sent) || documents == 2 && !w.ended(t, sent+1) {
			t.Errorf("with %d documents: %s", documents, got)
		}
	}
}
