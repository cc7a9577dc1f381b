package ipp

import (
	"io"
	"log/slog"
	nethttp "net/http"
	"net/http/httptest"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

// Print-URI and Send-URI fetch documents from allowed places, and otherwise work like Print-Job and Send-Document.
func TestPrintURI(t *testing.T) {
	fetches := 0
	documents := httptest.NewServer(nethttp.HandlerFunc(func(w nethttp.ResponseWriter, r *nethttp.Request) {
		if fetches++; r.URL.Path != "/docs/a.txt" {
			nethttp.NotFound(w, r)
			return
		}
		io.WriteString(w, "pages")
	}))
	defer documents.Close()
	from, err := intake.NewFetcher(documents.URL + "/docs/")
	if err != nil {
		t.Fatal(err)
	}
	n := newNode("office")
	h, err := New(Options{Node: n, Access: nodetest.Open(n), Fetch: from, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	at := func(uri string) goipp.Attribute { return uris("document-uri", uri) }
	id, last, here := integers("job-id", 2), boolean("last-document", true), at(documents.URL+"/docs/a.txt")

	wantStatus(t, ask(t, h, goipp.OpPrintURI, "office", here), goipp.StatusOk)
	wantStatus(t, ask(t, h, goipp.OpCreateJob, "office"), goipp.StatusOk)
	wantStatus(t, ask(t, h, goipp.OpSendURI, "office", here, id), goipp.StatusErrorBadRequest)
	wantStatus(t, ask(t, h, goipp.OpSendURI, "office", here, id, last), goipp.StatusOk)
	wantStatus(t, ask(t, h, goipp.OpSendURI, "office", here, id, last), goipp.StatusOk) // repeated, as after a lost response
	if len(jobs(n)) != 2 || string(n.Document(1)) != "pages" || string(n.Document(2)) != "pages" || jobs(n)[1].State != uint32(queue.Pending) {
		t.Errorf("the jobs are %v", jobs(n))
	}
	wantStatus(t, ask(t, h, goipp.OpCreateJob, "office"), goipp.StatusOk)
	wantStatus(t, ask(t, h, goipp.OpSendURI, "office", integers("job-id", 3), last), goipp.StatusOk) // closes the job
	if jobs(n)[2].State != uint32(queue.Aborted) {
		t.Errorf("a job that was closed without a document is %v, want aborted", jobs(n)[2])
	}

	fetches = 0
	wantStatus(t, ask(t, h, goipp.OpPrintURI, "nowhere", here), goipp.StatusErrorNotFound)
	wantStatus(t, ask(t, h, goipp.OpPrintURI, "office"), goipp.StatusErrorBadRequest)
	wantStatus(t, send(t, h, goipp.OpPrintURI, "office", "a document", here), goipp.StatusErrorBadRequest)
	wantStatus(t, ask(t, h, goipp.OpPrintURI, "office", at("bogus://bogus")), goipp.StatusErrorURIScheme)
	wantStatus(t, ask(t, h, goipp.OpPrintURI, "office", at(documents.URL+"/secret")), goipp.StatusErrorDocumentAccess)
	if fetches != 0 {
		t.Errorf("%d documents were fetched for invalid requests", fetches)
	}
	wantStatus(t, ask(t, h, goipp.OpPrintURI, "office", at(documents.URL+"/docs/none")), goipp.StatusErrorDocumentAccess)
	if len(jobs(n)) != 3 {
		t.Errorf("documents that could not be fetched made jobs: %v", jobs(n))
	}
}

// Documents of this cluster can be printed by URI without being allowed, because the client could read them itself.
func TestPrintOwnDocumentByURI(t *testing.T) {
	n := newNode("office")
	h := handler(t, n)
	print := func(uri string) *goipp.Message {
		return ask(t, h, goipp.OpPrintURI, "office", uris("document-uri", uri))
	}
	wantStatus(t, send(t, h, goipp.OpPrintJob, "office", "one\n\ftwo\n"), goipp.StatusOk)
	for _, uri := range []string{"http://print.example:8631/v1/jobs/1/document", "http://Print.Example:8631/v1/jobs/1/document", "http://127.0.0.1:1/v1/jobs/2/document"} {
		wantStatus(t, print(uri), goipp.StatusOk)
	}
	if len(jobs(n)) != 4 || string(n.Document(4)) != "one\n\ftwo\n" || jobs(n)[3].Format != "text/plain" || jobs(n)[3].Pages != 2 {
		t.Errorf("the jobs are %v", jobs(n))
	}
	wantStatus(t, ask(t, h, goipp.OpCreateJob, "office"), goipp.StatusOk)
	sent := ask(t, h, goipp.OpSendURI, "office", uris("document-uri", "http://print.example:8631/v1/jobs/1/document"), integers("job-id", 5), boolean("last-document", true))
	wantStatus(t, sent, goipp.StatusOk)

	wantStatus(t, ask(t, h, goipp.OpCancelJob, "office", integers("job-id", 2)), goipp.StatusOk)
	n.Commit(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: &queuepb.Expire{Documents: []uint64{2}}}})
	for _, uri := range []string{
		"http://print.example:8631/v1/jobs/2/document", "http://print.example:8631/v1/jobs/7/document", "http://print.example:8631/v1/jobs/0/document",
		"http://print.example:8631/v1/jobs/1/document/x", "http://print.example:8631/v1/backup", "http://print.example/v1/jobs/1/document",
		"http://elsewhere:8631/v1/jobs/1/document", "http://ann@print.example:8631/v1/jobs/1/document", "http://[/v1/jobs/1/document",
	} {
		if got := goipp.Status(print(uri).Code); got != goipp.StatusErrorDocumentAccess {
			t.Errorf("%s: status is %v, want client-error-document-access-error", uri, got)
		}
	}
	wantStatus(t, print("ipp://print.example:8631/v1/jobs/1/document"), goipp.StatusErrorURIScheme)
	if len(jobs(n)) != 5 {
		t.Errorf("there are %d jobs, want 5", len(jobs(n)))
	}
}

// Without allowed places, no document is fetched.
func TestPrintURINotAllowed(t *testing.T) {
	h := handler(t, newNode("office"))
	for uri, want := range map[string]goipp.Status{
		"http://127.0.0.1/a": goipp.StatusErrorDocumentAccess, "ftp://127.0.0.1/a": goipp.StatusErrorDocumentAccess,
		"file:///etc/passwd": goipp.StatusErrorURIScheme, "bogus://bogus": goipp.StatusErrorURIScheme,
	} {
		wantStatus(t, ask(t, h, goipp.OpPrintURI, "office", uris("document-uri", uri)), want)
	}
}
