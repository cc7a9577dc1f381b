package http

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"printq/http/access"
	"printq/http/api"
	"printq/http/nodetest"
	"printq/http/rest/stream"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

const (
	whoAmIPath   = "/v1/whoami"
	beginPath    = "/v1/sign-in/provider"
	callbackPath = "/v1/sign-in/callback"
)

// A testNode serves both a Server and its access.Gate.
type testNode interface {
	Node
	access.Node
}

func newServer(t testing.TB, n testNode, change ...func(*Options)) *Server {
	t.Helper()
	o := Options{Node: n, Member: 2, Insecure: true, Version: "test", Logger: slog.New(slog.DiscardHandler)}
	for _, c := range change {
		c(&o)
	}
	if o.Access == nil {
		o.Access = nodetest.Open(n)
	}
	s, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// ask passes one request to the server's handler. Headers have the form "Name: value".
func ask(s *Server, method, target, body string, headers ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	r.Host = "localhost:6310"
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		if name == "Host" {
			r.Host = value
		}
		r.Header.Set(name, value)
	}
	if target == stream.WatchPath { // it would not end
		ctx, cancel := context.WithCancel(r.Context())
		cancel()
		r = r.WithContext(ctx)
	}
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, r)
	return w
}

// ann makes an access token for ann, who may print, and returns its text.
func ann(n *nodetest.Node) string { return tokenFor(n, "ann") }

func tokenFor(n *nodetest.Node, name string) string {
	token := access.NewToken()
	hash := token.Hash()
	n.Commit(&queuepb.Command{Body: &queuepb.Command_AddToken{AddToken: &queuepb.AddToken{Sha256: hash[:], Name: name, Roles: []string{"submit"}}}})
	return token.String()
}

func decodeAs[T any](t testing.TB, w *httptest.ResponseRecorder) (v T) {
	t.Helper()
	if err := json.Unmarshal(w.Body.Bytes(), &v); err != nil {
		t.Fatalf("status %d, body %q: %v", w.Code, w.Body, err)
	}
	return v
}

func TestProblems(t *testing.T) {
	fail := func(method string, err error) func() *nodetest.Node {
		return func() *nodetest.Node {
			n := nodetest.New("p")
			submitJob(t, n, "p")
			n.Fail(method, fmt.Errorf("%w: do this", err))
			return n
		}
	}
	for _, row := range []struct {
		name                  string
		node                  func() *nodetest.Node // nil: one that works
		method, target, body  string
		status                int
		kind, outcome, detail string
	}{
		{"no quorum", fail("Propose", node.ErrNoQuorum), "POST", "/v1/printers/p/jobs", "x", 503, api.ProblemNoQuorum, "none", "do this"},
		{"unknown", fail("Propose", node.ErrUnknown), "POST", "/v1/printers/p/jobs", "x", 503, api.ProblemUnknown, "unknown", "do this"},
		{"full", fail("Propose", node.ErrFull), "POST", "/v1/printers/p/jobs", "x", 503, api.ProblemFull, "none", "do this"},
		{"stopping", fail("Propose", node.ErrStopping), "POST", "/v1/printers/p/jobs", "x", 503, api.ProblemStopping, "none", "do this"},
		{"format, small document", fail("Propose", node.ErrFormat), "POST", "/v1/printers/p/jobs", "x", 415, api.ProblemMediaType, "none", "do this"},
		{"format, large document", fail("Propose", node.ErrFormat), "POST", "/v1/printers/p/jobs", strings.Repeat("x", queue.MaxInline+1), 415, api.ProblemMediaType, "none", "do this"},
		{"disk full", fail("Propose", node.ErrDiskFull), "POST", "/v1/printers/p/jobs", "x", 507, api.ProblemDiskFull, "none", "do this"},
		{"disk full, large document", fail("Upload", node.ErrDiskFull), "POST", "/v1/printers/p/jobs", strings.Repeat("x", 300<<10), 507, api.ProblemDiskFull, "none", "do this"},
		{"upload expired", fail("Propose", queue.ErrNoUpload), "POST", "/v1/printers/p/jobs", "x", 503, api.ProblemNoUpload, "none", "do this"},
		{"key reused", fail("Propose", queue.ErrKeyReused), "POST", "/v1/printers/p/jobs", "x", 422, api.ProblemKeyReused, "none", "do this"},
		{"invalid", fail("Propose", queue.ErrInvalid), "POST", "/v1/printers/p/jobs", "x", 400, api.ProblemInvalid, "none", "do this"},
		{"internal error", fail("Propose", io.ErrClosedPipe), "POST", "/v1/printers/p/jobs", "x", 500, api.ProblemInternal, "unknown", "do this"},
		{"job already gone", fail("Job", queue.ErrNoJob), "POST", "/v1/printers/p/jobs", "x", 410, api.ProblemJobGone, "done", "do not repeat the request"},
		{"job cannot be read", fail("Job", node.ErrNoQuorum), "POST", "/v1/printers/p/jobs", "x", 500, api.ProblemInternal, "done", "do not repeat the request"},
		{"empty", nil, "POST", "/v1/printers/p/jobs", "", 422, api.ProblemEmpty, "none", "request's body"},
		{"no printer", nil, "POST", "/v1/printers/q/jobs", "x", 404, api.ProblemNoPrinter, "none", `"q"`},
		{"no printer, large document", nil, "POST", "/v1/printers/q/jobs", strings.Repeat("x", 300<<10), 404, api.ProblemNoPrinter, "none", `"q"`},
		{"misspelled parameter", nil, "POST", "/v1/printers/p/jobs?copy=2", "x", 400, api.ProblemInvalid, "none", "copies"},
		{"parameter given twice", nil, "POST", "/v1/printers/p/jobs?copies=2&copies=3", "x", 400, api.ProblemInvalid, "none", "once"},
		{"copies", nil, "POST", "/v1/printers/p/jobs?copies=0", "x", 400, api.ProblemInvalid, "none", "copies must be 1 to 9999, got 0"},
		{"priority", nil, "POST", "/v1/printers/p/jobs?priority=101", "x", 400, api.ProblemInvalid, "none", "priority must be 1 to 100, got 101"},
		{"ttl", nil, "POST", "/v1/printers/p/jobs?ttl=-3s", "x", 400, api.ProblemInvalid, "none", "such as 30s"},
		{"not UTF-8", nil, "POST", "/v1/printers/p/jobs?name=%ff", "x", 400, api.ProblemInvalid, "none", "UTF-8"},
		{"control character", nil, "POST", "/v1/printers/p/jobs?user=a%0ab", "x", 400, api.ProblemInvalid, "none", "control"},
		{"no job", nil, "GET", "/v1/jobs/9", "", 404, api.ProblemNoJob, "", "9"},
		{"bad id", nil, "GET", "/v1/jobs/nine", "", 400, api.ProblemInvalid, "", "number"},
		{"no quorum to read", fail("Barrier", node.ErrNoQuorum), "GET", "/v1/jobs/1", "", 503, api.ProblemNoQuorum, "", "do this"},
		{"consistency", nil, "GET", "/v1/jobs?consistency=maybe", "", 400, api.ProblemInvalid, "", "linearizable or stale"},
		{"limit", nil, "GET", "/v1/jobs?limit=1001", "", 400, api.ProblemInvalid, "", "1000"},
		{"cursor", nil, "GET", "/v1/jobs?cursor=zz", "", 400, api.ProblemInvalid, "", "without it"},
		{"state", nil, "GET", "/v1/jobs?state=done", "", 400, api.ProblemInvalid, "", "completed"},
		{"damaged", fail("OpenDocument", node.ErrDamaged), "GET", "/v1/jobs/1/document", "", 500, api.ProblemDamaged, "", "do this"},
		{"document gone", fail("OpenDocument", queue.ErrDocumentGone), "GET", "/v1/jobs/1/document", "", 410, api.ProblemDocumentGone, "", "do this"},
		{"state forbids", fail("Propose", queue.ErrState), "POST", "/v1/jobs/1/cancel", "", 409, api.ProblemState, "none", "do this"},
		{"body", nil, "POST", "/v1/jobs/1/move", `{"to":"q"}`, 400, api.ProblemInvalid, "none", "openapi"},
		{"two ways to resolve", nil, "POST", "/v1/jobs/1/resolve", `{"printed":1,"done":true}`, 400, api.ProblemInvalid, "none", "reprint_from"},
		{"more after the object", nil, "POST", "/v1/jobs/1/cancel", `{} {}`, 400, api.ProblemInvalid, "none", "after the object"},
		{"no device", nil, "PUT", "/v1/printers/q", `{}`, 400, api.ProblemInvalid, "none", "a device, such as socket://"},
		{"in doubt", nil, "PUT", "/v1/printers/q", `{"device":"tray:/x","in_doubt":"guess"}`, 400, api.ProblemInvalid, "none", "reprint"},
		{"path", nil, "GET", "/v2/jobs", "", 404, api.ProblemNoRoute, "", "openapi"},
		{"method", nil, "DELETE", "/v1/jobs/1", "", 405, api.ProblemMethod, "none", "GET"},
		{"line 0", nil, "GET", "/v1/log?from=0", "", 400, api.ProblemInvalid, "", "at least 1"},
		{"transfer", fail("Transfer", node.ErrNoQuorum), "POST", "/v1/leader/transfer", `{"to":3}`, 503, api.ProblemNoQuorum, "none", "do this"},
		{"not a form", nil, "POST", "/v1/printers/p/jobs:batch", "x", 415, api.ProblemMediaType, "none", "multipart"},
	} {
		t.Run(row.name, func(t *testing.T) {
			n := nodetest.New("p")
			if row.node != nil {
				n = row.node()
			}
			w := ask(newServer(t, n), row.method, row.target, row.body)
			if w.Code != row.status || w.Header().Get("Content-Type") != api.TypeProblem {
				t.Fatalf("status %d %s, want %d: %s", w.Code, w.Header().Get("Content-Type"), row.status, w.Body)
			}
			p := decodeAs[api.Problem](t, w)
			if p.Type != row.kind || p.Outcome != row.outcome || !strings.Contains(p.Detail, row.detail) || p.Status != row.status {
				t.Errorf("got %+v", p)
			}
			checkHeaders(t, w)
			if row.status == 503 && w.Header().Get("Retry-After") == "" {
				t.Error("no Retry-After")
			}
		})
	}
}

// submitJob makes a job of two pages.
func submitJob(t testing.TB, n *nodetest.Node, printer string) {
	t.Helper()
	if w := ask(newServer(t, n), "POST", "/v1/printers/"+printer+"/jobs", "a\fb\f"); w.Code != 201 {
		t.Fatal(w.Body)
	}
}

func cancelJob(n *nodetest.Node, id uint64) {
	n.Commit(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: id}}})
}

func checkHeaders(t *testing.T, w *httptest.ResponseRecorder) {
	t.Helper()
	for _, name := range []string{api.HeaderIndex, api.HeaderTerm, api.HeaderMember} {
		if n, err := strconv.Atoi(w.Header().Get(name)); err != nil || n == 0 {
			t.Errorf("%s is %q", name, w.Header().Get(name))
		}
	}
}

func TestAllowHeader(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	for _, c := range []struct{ method, path, want string }{
		{"PATCH", "/v1/printers/p/jobs", "POST PUT"},
		{"POST", "/v1/printers/p", "GET HEAD PUT PATCH DELETE"},
	} {
		if got := ask(s, c.method, c.path, "").Header()["Allow"]; strings.Join(got, " ") != c.want {
			t.Errorf("%s allows %v, want %s", c.path, got, c.want)
		}
	}
}

func TestForeignHostsAndOrigins(t *testing.T) {
	s := newServer(t, nodetest.New("p"), func(o *Options) { o.AllowedHosts = []string{"print.example", "proxy.example:8443", "tls.example:443"} })
	s.guard.listensOn(&net.TCPAddr{Port: 6310})
	for _, row := range []struct {
		host, origin string
		status       int
	}{
		{"localhost:6310", "", 200},
		{"LOCALHOST", "", 200},
		{"127.0.0.1:6310", "", 200},
		{"[::1]:6310", "", 200},
		{"print.example:6310", "", 200},
		{"Print.Example.", "", 200},
		{"evil.example", "", 403},
		{"localhost.evil.example", "", 403},
		{"10.1.2.3:6310", "", 403},
		{"localhost:6310", "http://localhost:6310", 200},
		{"localhost:6310", "http://localhost:3000", 403},
		{"localhost:6310", "http://print.example:6310", 200},
		{"localhost:6310", "http://print.example:3000", 403},
		{"localhost:6310", "http://print.example", 403},
		{"print.example", "http://print.example", 200},
		{"proxy.example", "", 200},
		{"localhost:6310", "https://proxy.example:8443", 200},
		{"localhost:6310", "https://proxy.example", 403},
		{"localhost:6310", "https://tls.example", 200},
		{"localhost:6310", "https://evil.example", 403},
		{"localhost:6310", "null", 403},
		{"localhost:6310", "://", 403},
	} {
		headers := []string{"Host: " + row.host}
		if row.origin != "" {
			headers = append(headers, "Origin: "+row.origin)
		}
		if w := ask(s, "GET", "/v1/whoami", "", headers...); w.Code != row.status {
			t.Errorf("host %s origin %s: %d, want %d", row.host, row.origin, w.Code, row.status)
		}
	}
}

func TestIsLoopback(t *testing.T) {
	for addr, want := range map[string]bool{
		"127.0.0.1:1": true, "localhost:1": true, "[::1]:1": true, "127.9.9.9:1": true, "[::ffff:127.0.0.1]:1": true,
		":1": false, "0.0.0.0:1": false, "[::]:1": false, "10.0.0.1:1": false, "printer.example:1": false, "": false,
	} {
		if IsLoopback(addr) != want {
			t.Errorf("IsLoopback(%q) is %v", addr, !want)
		}
	}
}

func TestLimitsExceptForHealthChecks(t *testing.T) {
	s := newServer(t, nodetest.New("p"), func(o *Options) { o.MaxRequests, o.MaxTails = 1, 1 })
	s.requests.Add(1)
	s.tails.Add(1)
	for target, status := range map[string]int{
		"/v1/jobs": 503, "/v1/log": 503, "/livez": 200, "/readyz": 200, "/metrics": 200,
	} {
		if w := ask(s, "GET", target, ""); w.Code != status {
			t.Errorf("%s: %d, want %d", target, w.Code, status)
		}
	}
	if s.requests.Load() != 1 || s.tails.Load() != 1 {
		t.Error("a rejected request is still counted")
	}
}

func TestHealth(t *testing.T) {
	n := nodetest.New("p")
	n.Fail("Ready", node.ErrNoQuorum)
	s := newServer(t, n)
	if w := ask(s, "GET", "/livez", ""); w.Code != 200 {
		t.Errorf("livez: %d", w.Code)
	}
	w := ask(s, "GET", "/readyz", "")
	if h := decodeAs[api.Health](t, w); w.Code != 503 || len(h.Reasons) != 1 || h.Status != "not ready" {
		t.Errorf("readyz: %d %+v", w.Code, h)
	}
}

// A load balancer must prefer members that accept documents, and must be left with some member if none does.
func TestReadyWithLowDisk(t *testing.T) {
	for _, c := range []struct {
		err    error
		code   int
		status string
	}{{node.ErrDiskFull, 503, "not ready"}, {errors.Join(node.ErrLeaderRefuses, node.ErrDiskFull), 200, "degraded"}} {
		n := nodetest.New("p")
		n.Fail("Ready", c.err)
		w := ask(newServer(t, n), "GET", "/readyz", "")
		if h := decodeAs[api.Health](t, w); w.Code != c.code || h.Status != c.status || len(h.Reasons) != 1 {
			t.Errorf("%v: %d %+v", c.err, w.Code, h)
		}
	}
}

// A watched node has an alarm, and counts how often it is asked for the cluster's status, which takes long with many
// printers.
type watched struct {
	*nodetest.Node
	asked int
}

func (n *watched) Cluster() node.ClusterStatus {
	n.asked++
	return node.ClusterStatus{Alarms: []string{"no route to 10.7.7.7"}}
}

// Strangers learn no alarms, and cause no work for them.
func TestStrangersAndAlarms(t *testing.T) {
	n := &watched{Node: nodetest.New("p")}
	gate, err := access.New(access.Options{Node: n, Trial: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	s := newServer(t, n, func(o *Options) { o.Access = gate })
	for path, header := range map[string]string{"/readyz": "Accept: */*", "/console/": "Accept: text/html", "/livez": "Origin: http://evil.example"} {
		if w := ask(s, "GET", path, "", header); n.asked != 0 || strings.Contains(w.Body.String(), "10.7.7.7") {
			t.Errorf("%s: %d questions, %s", path, n.asked, w.Body)
		}
	}
}

func TestMetrics(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	ask(s, "POST", "/v1/printers/p/jobs", "x")
	ask(s, "GET", "/nowhere", "")
	text := ask(s, "GET", "/metrics", "").Body.String()
	for _, want := range []string{
		`printq_http_requests_total{code="201",route="/v1/printers/{printer}/jobs"} 1`,
		`printq_http_requests_total{code="404",route="none"} 1`,
		`printq_http_request_seconds_count{route="/v1/printers/{printer}/jobs"} 1`,
		"printq_applied_index 2", "printq_http_tails 0", "go_goroutines",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%s is missing", want)
		}
	}
}

func TestOptionsAreChecked(t *testing.T) {
	n := nodetest.New()
	for _, o := range []Options{{}, {Node: n}, {Node: n, Member: 1, BodyTimeout: -1}, {Node: n, Member: 1, MaxTails: -1}} {
		if _, err := New(o); err == nil {
			t.Errorf("%+v was accepted", o)
		}
	}
}

var _ Node = (*node.Node)(nil)
