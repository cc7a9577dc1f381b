package ipp

import (
	nethttp "net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/http/wire"
	"printq/node"
	"printq/queue"
)

func TestCreateJobThenSendDocument(t *testing.T) {
	n := newNode("office")
	h := handler(t, n)
	created := ask(t, h, goipp.OpCreateJob, "office", names("job-name", "later"))
	wantStatus(t, created, goipp.StatusOk)
	if j := jobs(n)[0]; j.State != uint32(queue.Held) || j.Name != "later" {
		t.Fatalf("after Create-Job the job is %v, want it held", j)
	}

	id, last, more := integers("job-id", 1), boolean("last-document", true), boolean("last-document", false)
	wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "pages", id), goipp.StatusErrorBadRequest)
	wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "pages", id, more), goipp.StatusOk)
	// Repeated, as after a lost response.
	wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "pages", id, more), goipp.StatusOk)
	wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "others", id, last), goipp.StatusOk)
	wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "others", id, last), goipp.StatusOk)
	wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "pages", id, last), goipp.StatusOk)
	wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "a third", id, last), goipp.StatusErrorNotPossible)
	wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "pages", integers("job-id", 9), last), goipp.StatusErrorNotFound)
	if j := jobs(n)[0]; j.State != uint32(queue.Pending) || string(n.Document(1)) != "pages" || string(n.Document(2)) != "others" || len(jobs(n)) != 2 {
		t.Fatalf("after Send-Document the job is %v, and there are %d, want 2", j, len(jobs(n)))
	}

	ask(t, h, goipp.OpCreateJob, "office")
	wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "", integers("job-id", 3), last), goipp.StatusOk)
	if j := jobs(n)[2]; j.State != uint32(queue.Aborted) {
		t.Fatalf("a job that was closed without a document is %v, want aborted", j)
	}
	wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "pages", integers("job-id", 3), last), goipp.StatusErrorNotPossible)
	ask(t, h, goipp.OpCreateJob, "office")
	wantStatus(t, ask(t, h, goipp.OpCloseJob, "office", integers("job-id", 4)), goipp.StatusOk)
	n.AddJobs("office", "ann", queue.Pending)
	wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "pages", integers("job-id", 5), last), goipp.StatusErrorNotPossible)
}

// Create-Job and Send-Document are safe to repeat if their outcome is unknown, and Print-Job is not.
func TestUnknownOutcome(t *testing.T) {
	n := newNode("office")
	wantStatus(t, ask(t, handler(t, n), goipp.OpCreateJob, "office"), goipp.StatusOk)
	n.Fail("Propose", node.ErrUnknown)
	last := goipp.MakeAttr("last-document", goipp.TagBoolean, goipp.Boolean(true))
	wantStatus(t, send(t, handler(t, n), goipp.OpSendDocument, "office", "x", integers("job-id", 1), last), goipp.StatusErrorTemporary)
	wantStatus(t, ask(t, handler(t, n), goipp.OpCreateJob, "office"), goipp.StatusErrorTemporary)
	wantStatus(t, send(t, handler(t, n), goipp.OpPrintJob, "office", "x"), goipp.StatusErrorInternal)
}

// A connection records the responses to the requests of one client connection.
type connection struct {
	*httptest.ResponseRecorder
	kept sync.Map
}

func (c *connection) send(t *testing.T, h *Handler, op goipp.Op, document string, attrs ...goipp.Attribute) *goipp.Message {
	t.Helper()
	raw, err := message(op, "office", attrs...).EncodeBytes()
	if err != nil {
		t.Fatal(err)
	}
	c.ResponseRecorder = httptest.NewRecorder()
	h.ServeIPP(c, httptest.NewRequest(nethttp.MethodPost, "/", strings.NewReader(string(raw)+document)), wire.Client{Hangup: new(idleConnection).hangup, Values: &c.kept})
	var m goipp.Message
	if err := m.Decode(c.Body); err != nil {
		t.Fatal(err)
	}
	return &m
}

// Equal documents over one connection are not repetitions: the client has read the response to the one before.
func TestEqualDocumentsOnOneConnection(t *testing.T) {
	n := newNode("office")
	h, c := handler(t, n), new(connection)
	id, last, more := integers("job-id", 1), boolean("last-document", true), boolean("last-document", false)
	wantStatus(t, c.send(t, h, goipp.OpCreateJob, ""), goipp.StatusOk)
	for _, l := range []goipp.Attribute{more, more, last} {
		wantStatus(t, c.send(t, h, goipp.OpSendDocument, "pages", id, l), goipp.StatusOk)
	}
	if len(jobs(n)) != 3 {
		t.Errorf("there are %d documents, want 3", len(jobs(n)))
	}
	if seen := h.seen.Take(0); !slices.Equal(seen, []intake.Receipt{{Job: 1}}) {
		t.Errorf("the receipts that wait are %v, want only that of the job", seen)
	}
}

// lp shows no unsupported attributes, so it must fail if it does not get what it was asked for.
func TestLpFailsAsWithCupsd(t *testing.T) {
	n := newNode("office")
	run := clientOf(t, handler(t, n))
	for _, c := range []struct{ copies, document, want string }{
		{"10000", "a page", "copies must be 1 to 9999"}, {"0", "a page", "copies must be 1 to 9999"}, {"1", "", "empty"},
	} {
		if out, err := run("lp", "-d", "office", "-o", "copies="+c.copies, file(t, c.document)); err == nil || !strings.Contains(out, c.want) {
			t.Errorf("%v: lp says %q (%v)", c, out, err)
		}
	}
	if all := jobs(n); len(all) != 1 || !queue.JobState(all[0].State).Ended() {
		t.Errorf("the jobs are %v, want only the empty one, ended", all)
	}
}

// The document is larger than the buffers of a connection, so lp is still sending when it is refused.
func TestLpShowsWhyADocumentIsRefused(t *testing.T) {
	run := clientOf(t, handler(t, setups["zpl"].node(t)))
	out, err := run("lp", "-d", "office", "-o", "document-format=application/vnd.hp-pcl", file(t, strings.Repeat("a line\n", 3<<20)))
	if err == nil || !strings.Contains(out, "convert the document") {
		t.Errorf("lp says %q (%v), want the reason", out, err)
	}
}
