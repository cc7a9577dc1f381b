package ipp

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	nethttp "net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/nodetest"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// newNode returns a member with printers that report no capabilities. Documents of ended jobs may expire at once.
func newNode(printers ...string) *nodetest.Node {
	n := nodetest.New()
	for _, name := range printers {
		n.SetPrinter(name, &queuepb.PrinterSettings{Devices: []string{"file:/tmp/" + name}, Keep: 1})
	}
	return n
}

// jobs returns the jobs of a member, the oldest first.
func jobs(n *nodetest.Node) (all []*queue.Job) {
	found, err := n.Jobs(node.JobFilter{Limit: math.MaxInt})
	if err != nil {
		panic(err)
	}
	for _, j := range slices.Backward(found) {
		all = append(all, j.Job)
	}
	return all
}

// handler returns a Handler for a member.
func handler(t testing.TB, n *nodetest.Node) *Handler {
	t.Helper()
	h, err := New(Options{Node: n, Access: nodetest.Open(n), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// message returns a request for a printer, as clients send it.
func message(op goipp.Op, printer string, attrs ...goipp.Attribute) *goipp.Message {
	m := goipp.NewRequest(goipp.MakeVersion(2, 0), op, 7)
	m.Operation = goipp.Attributes{
		charsets("attributes-charset", "utf-8"), languages("attributes-natural-language", "en"),
		uris("printer-uri", "ipp://elsewhere:631/ipp/print/"+printer), names("requesting-user-name", "ann"),
	}
	m.Operation = append(m.Operation, attrs...)
	return m
}

// post sends a message with a document, and returns the response and the document that follows it.
func post(t testing.TB, h nethttp.Handler, m *goipp.Message, document string) (*goipp.Message, string) {
	t.Helper()
	raw, err := m.EncodeBytes()
	if err != nil {
		t.Fatal(err)
	}
	return postRaw(t, h, append(raw, document...))
}

func postRaw(t testing.TB, h nethttp.Handler, raw []byte) (*goipp.Message, string) {
	t.Helper()
	r := httptest.NewRequest(nethttp.MethodPost, "http://print.example:8631/ipp/print/office", bytes.NewReader(raw))
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	if w.Code != 200 || w.Header().Get("Content-Type") != goipp.ContentType {
		t.Fatalf("HTTP status %d and type %q, want 200 and application/ipp", w.Code, w.Header().Get("Content-Type"))
	}
	size := strconv.Itoa(w.Body.Len())
	var answer goipp.Message
	if err := answer.Decode(w.Body); err != nil {
		t.Fatalf("cannot decode the response: %v", err)
	}
	rest, _ := io.ReadAll(w.Body)
	if length := w.Header().Get("Content-Length"); len(rest) == 0 && length != size {
		t.Errorf("Content-Length is %q, want %s", length, size)
	}
	return &answer, string(rest)
}

// ask sends a request without a document.
func ask(t testing.TB, h *Handler, op goipp.Op, printer string, attrs ...goipp.Attribute) *goipp.Message {
	t.Helper()
	a, _ := post(t, h, message(op, printer, attrs...), "")
	return a
}

// send sends a request with a document.
func send(t testing.TB, h nethttp.Handler, op goipp.Op, printer, document string, attrs ...goipp.Attribute) *goipp.Message {
	t.Helper()
	a, _ := post(t, h, message(op, printer, attrs...), document)
	return a
}

func wantStatus(t testing.TB, m *goipp.Message, want goipp.Status) {
	t.Helper()
	if got := goipp.Status(m.Code); got != want {
		message, _ := textOf(m.Operation, "status-message")
		t.Errorf("status is %v (%s), want %v", got, message, want)
	}
}

// jobIDs returns the ids in the job groups of a response.
func jobIDs(m *goipp.Message) (ids []int) {
	for _, g := range m.Groups {
		if a := find(g.Attrs, "job-id"); g.Tag == goipp.TagJobGroup && a != nil {
			ids = append(ids, int(a.Values[0].V.(goipp.Integer)))
		}
	}
	return ids
}

// An error of the member becomes a status after which clients do the right thing.
func TestErrorStatuses(t *testing.T) {
	large := strings.Repeat("page", queue.MaxInline) // uploaded before the job is proposed
	for _, c := range []struct {
		method string
		err    error
		want   goipp.Status
	}{
		{"Propose", node.ErrNoQuorum, goipp.StatusErrorServiceUnavailable},
		{"Propose", node.ErrFull, goipp.StatusErrorBusy},
		{"Propose", node.ErrDiskFull, goipp.StatusErrorTemporary},
		// The job may have been printed, so the client must not repeat it by itself.
		{"Propose", node.ErrUnknown, goipp.StatusErrorInternal},
		{"Propose", context.DeadlineExceeded, goipp.StatusErrorInternal},
		{"Propose", queue.ErrNoPrinter, goipp.StatusErrorNotFound},

		{"Upload", node.ErrNoQuorum, goipp.StatusErrorServiceUnavailable},
		{"Upload", node.ErrTooLarge, goipp.StatusErrorRequestEntity},
		// The job is committed, so the client must not send it again.
		{"Job", queue.ErrNoJob, goipp.StatusOk},
	} {
		t.Run(fmt.Sprint(c.method, " ", c.err), func(t *testing.T) {
			n := newNode("office")
			n.Fail(c.method, fmt.Errorf("%w: try this", c.err))
			wantStatus(t, send(t, handler(t, n), goipp.OpPrintJob, "office", large), c.want)
		})
	}
}

// Without a majority, a member answers no reads, because its state may be old.
func TestReadsNeedBarrier(t *testing.T) {
	n := newNode("office")
	n.AddJobs("office", "ann", queue.Pending)
	n.Fail("Barrier", node.ErrNoQuorum)
	h := handler(t, n)
	for _, op := range []goipp.Op{goipp.OpGetPrinterAttributes, goipp.OpGetJobs, goipp.OpGetJobAttributes, goipp.OpCupsGetPrinters, goipp.OpCancelJobs} {
		wantStatus(t, ask(t, h, op, "office", integers("job-id", 1)), goipp.StatusErrorServiceUnavailable)
	}
}

// operations-supported lists exactly the operations that work.
func TestOperationsSupported(t *testing.T) {
	h := handler(t, newNode("office"))
	a := find(ask(t, h, goipp.OpGetPrinterAttributes, "office").Printer, "operations-supported")
	var listed []goipp.Op
	for _, v := range a.Values {
		listed = append(listed, goipp.Op(v.V.(goipp.Integer)))
	}
	for op := goipp.Op(0); op < 0x4100; op++ {
		supported := goipp.Status(ask(t, h, op, "office").Code) != goipp.StatusErrorOperationNotSupported
		if supported != slices.Contains(listed, op) {
			t.Errorf("%v: supported %v, listed %v", op, supported, !supported)
		}
	}
}

func TestTargets(t *testing.T) {
	one, two := newNode("office"), newNode("office", "store")
	for _, n := range []*nodetest.Node{one, two} {
		n.Fail("Printers", errors.New("strangers must not make the member list thousands of printers"))
	}
	for _, c := range []struct {
		n    *nodetest.Node
		uri  string
		want goipp.Status
	}{
		{two, "ipp://a/ipp/print/office", goipp.StatusOk},
		{two, "ipp://a:1/printers/office", goipp.StatusOk},
		{two, "http://a:8631/ipp/print/office", goipp.StatusOk}, // Windows
		{two, "ipps://a/printers/%6fffice", goipp.StatusOk},
		{one, "ipp://print.example/ipp/print", goipp.StatusOk},
		{one, "ipp://localhost/", goipp.StatusOk},
		{two, "ipp://localhost/", goipp.StatusErrorNotFound},
		{two, "ipp://a/ipp/print/nowhere", goipp.StatusErrorNotFound},
		{two, "ipp://a/elsewhere/office", goipp.StatusErrorNotFound},
		{two, "file:///etc/passwd", goipp.StatusErrorURIScheme},
		{two, "ipp://a/%zz", goipp.StatusErrorBadRequest},
		{two, strings.Repeat("a", 1023), goipp.StatusErrorURIScheme},
	} {
		m := message(goipp.OpGetPrinterAttributes, "")
		m.Operation[2] = uris("printer-uri", c.uri)
		t.Run(c.uri[:min(len(c.uri), 40)], func(t *testing.T) {
			a, _ := post(t, handler(t, c.n), m, "")
			wantStatus(t, a, c.want)
		})
	}
}

// The URIs of a response name the host that the client connected to.
func TestResponseURIs(t *testing.T) {
	h := handler(t, newNode("office"))
	a := ask(t, h, goipp.OpGetPrinterAttributes, "office")
	for name, want := range map[string]string{
		"printer-uri-supported": "ipp://print.example:8631/ipp/print/office",
		"printer-more-info":     "http://print.example:8631/v1/printers/office",
	} {
		if got := find(a.Printer, name).Values[0].V.String(); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	for _, secure := range []bool{false, true} {
		want := map[bool]string{false: "ipp://print.example:8631/ipp/print/office none", true: "ipps://print.example:8631/ipp/print/office tls"}[secure]
		attrs := printerURIs(base{"print.example:8631", secure}, "office")
		if got := fmt.Sprint(find(attrs, "printer-uri-supported").Values, " ", find(attrs, "uri-security-supported").Values); got != want {
			t.Errorf("secure %v: %s, want %s", secure, got, want)
		}
	}
	for host, want := range map[string]string{
		"a": "ipp://a:80/jobs/3", "[::1]": "ipp://[::1]:80/jobs/3", "[::1]:9": "ipp://[::1]:9/jobs/3", "": "ipp://localhost:80/jobs/3",
	} {
		if got := baseOf(&nethttp.Request{Host: host}).job(3); got != want {
			t.Errorf("the job URI at host %q is %q, want %q", host, got, want)
		}
	}
}
