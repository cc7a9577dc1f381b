package http

import (
	"cmp"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/internal/memlimit"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestListReturnsEveryJobOnce(t *testing.T) {
	n := nodetest.New("p", "q")
	for i := range 25 {
		submitJob(t, n, []string{"p", "q"}[i%2])
	}
	n.Start("p")
	n.End("p", &queuepb.Done{Units: 2})
	cancelJob(n, 2)
	s := newServer(t, n)
	for _, row := range []struct {
		filter string
		want   int
	}{{"", 25}, {"&printer=p", 13}, {"&state=completed,canceled", 2}, {"&state=pending&printer=q", 11}, {"&user=nobody", 0}} {
		var ids []uint64
		cursor := ""
		for {
			list := decodeAs[api.Jobs](t, ask(s, "GET", "/v1/jobs?limit=4"+row.filter+cursor, ""))
			for _, job := range list.Jobs {
				ids = append(ids, job.ID)
			}
			if cursor = "&cursor=" + list.Cursor; list.Cursor == "" {
				break
			}
		}
		if len(ids) != row.want || !slices.IsSortedFunc(ids, func(a, b uint64) int { return int(b) - int(a) }) {
			t.Errorf("%q: %v", row.filter, ids)
		}
	}
}

func TestExactAndLooseSearch(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	for _, query := range []string{"user=muller&name=INV20261042", "user=M%C3%BCller&name=order+1042", "user=Muller&name=x"} {
		ask(s, "POST", "/v1/printers/p/jobs?"+query, "x")
	}
	for query, want := range map[string][]uint64{
		"user=muller": {1}, "user=M%C3%BCller": {2}, "user=MULLER": nil, "person=MULLER": {3, 2, 1}, "user=Muller&person=Muller": {3},
		"find=1042": {2, 1}, "find=nv2026": {1}, "find=1042+muller": {2}, "find=3": {3}, "words=1042": {2},
	} {
		var ids []uint64
		for _, job := range decodeAs[api.Jobs](t, ask(s, "GET", "/v1/jobs?"+query, "")).Jobs {
			ids = append(ids, job.ID)
		}
		if !slices.Equal(ids, want) {
			t.Errorf("%s: %v, want %v", query, ids, want)
		}
	}
}

func TestLongPoll(t *testing.T) {
	// Entry 1 makes the printer, and entry 2 the job.
	for _, row := range []struct {
		name, query string
		want        time.Duration
		state       string
	}{
		{"changed before", "?index=1&wait=30s", 0, "pending"},
		{"changes later", "?index=2&wait=30s", 7 * time.Second, "processing"},
		{"no index", "?wait=30s", 7 * time.Second, "processing"},
		{"does not change in time", "?index=2&wait=3s", 3 * time.Second, "pending"},
		{"no wait", "?index=2", 0, "pending"},
	} {
		t.Run(row.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := nodetest.New("p")
				submitJob(t, n, "p")
				time.AfterFunc(7*time.Second, func() { n.Start("p") })
				start := time.Now()
				w := ask(newServer(t, n), "GET", "/v1/jobs/1"+row.query, "")
				job := decodeAs[api.Job](t, w)
				if got := time.Since(start); got != row.want || job.State != row.state {
					t.Errorf("%s after %v", job.State, got)
				}
				if index, _ := strconv.ParseUint(w.Header().Get(api.HeaderIndex), 10, 64); index < job.Changed {
					t.Errorf("%s is %d, but the job changed at %d: the next poll would return at once", api.HeaderIndex, index, job.Changed)
				}
				time.Sleep(time.Minute) // let the timer fire
			})
		})
	}
}

func TestLongPollsEndWhenTheServerStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("p")
		submitJob(t, n, "p")
		s := newServer(t, n)
		time.AfterFunc(2*time.Second, s.stop)
		start := time.Now()
		if w := ask(s, "GET", "/v1/jobs/1?wait=5m", ""); w.Code != 200 || time.Since(start) != 2*time.Second {
			t.Errorf("%d after %v", w.Code, time.Since(start))
		}
	})
}

func TestActions(t *testing.T) {
	for _, row := range []struct{ action, body, state string }{
		{"cancel", ``, "canceled"},
		{"hold", `{"for":"eve","why":"lunch"}`, "held"},
		{"release", `{}`, "pending"},
		{"move", `{"printer":"q","force":true}`, "pending"},
		{"resolve", `{"printed":0}`, "pending"},
		{"resolve", `{"reprint_from":2,"for":"eve"}`, "pending"},
		{"resolve", `{"came_out":1}`, "pending"},
		{"resolve", `{"done":true}`, "canceled"}, // page 2 was never sent
	} {
		n := nodetest.New("p", "q")
		submitJob(t, n, "p")
		if row.action == "resolve" {
			n.Start("p")
			n.Commit(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "p"}}})
			n.End("p", &queuepb.Done{Stopped: true, Unclear: true, Failure: "media-jam"})
		}
		w := ask(newServer(t, n), "POST", "/v1/jobs/1/"+row.action, row.body, "Content-Type: application/x-www-form-urlencoded")
		if job := decodeAs[api.Job](t, w); w.Code != 200 || job.State != row.state {
			t.Errorf("%s: %d %s", row.action, w.Code, w.Body)
		}
		checkHeaders(t, w)
	}
}

func TestReprint(t *testing.T) {
	n := nodetest.New("p")
	submitJob(t, n, "p")
	cancelJob(n, 1)
	for range 2 {
		w := ask(newServer(t, n), "POST", "/v1/jobs/1/reprint", `{"from":1}`, "Idempotency-Key: again")
		if job := decodeAs[api.Job](t, w); w.Code != 201 || job.ID != 2 || w.Header().Get("Location") != "/v1/jobs/2" {
			t.Errorf("%d %s", w.Code, w.Body)
		}
	}
}

// TestRefusalCodes: two refusals of one type are told apart by their codes.
func TestRefusalCodes(t *testing.T) {
	n := nodetest.New("p")
	submitJob(t, n, "p")
	submitJob(t, n, "p")
	cancelJob(n, 1)
	s := newServer(t, n)
	for _, row := range []struct{ path, body, kind, code string }{
		{"/v1/jobs/1/move", `{"printer":"p"}`, api.ProblemState, "job-ended"},
		{"/v1/jobs/2/move", `{"printer":"p"}`, api.ProblemState, "job-at-printer"},
		{"/v1/jobs/2/move", `{"to":"p"}`, api.ProblemInvalid, ""}, // the queue did not see it
	} {
		if p := decodeAs[api.Problem](t, ask(s, "POST", row.path, row.body)); p.Type != row.kind || p.Code != row.code {
			t.Errorf("%s %s: %+v, want the code %q", row.path, row.body, p, row.code)
		}
	}
}

func TestDocument(t *testing.T) {
	n := nodetest.New("p")
	s := newServer(t, n)
	ask(s, "POST", "/v1/printers/p/jobs?format=text/html", "<script>0123456789")
	whole := ask(s, "GET", "/v1/jobs/1/document", "")
	if whole.Code != 200 || whole.Body.String() != "<script>0123456789" {
		t.Fatalf("%d %s", whole.Code, whole.Body)
	}
	checkHeaders(t, whole)
	h := whole.Header()
	if h.Get("Content-Disposition") != "attachment; filename=job-1.bin" || h.Get("X-Content-Type-Options") != "nosniff" ||
		h.Get("Content-Type") != "text/html" || !strings.Contains(h.Get("Content-Security-Policy"), "sandbox") {
		t.Errorf("headers: %v", h)
	}
	etag := h.Get("ETag")
	for _, row := range []struct {
		header, body string
		status       int
	}{
		{"Range: bytes=8-11", "0123", 206},
		{"Range: bytes=-2", "89", 206},
		{"If-None-Match: " + etag, "", 304},
	} {
		w := ask(s, "GET", "/v1/jobs/1/document", "", row.header)
		if w.Code != row.status || w.Body.String() != row.body {
			t.Errorf("%s: %d %q", row.header, w.Code, w.Body)
		}
	}
	w := ask(s, "GET", "/v1/jobs/1/document", "", "Range: bytes=99-")
	if p := decodeAs[api.Problem](t, w); w.Code != 416 || p.Type != api.ProblemRange || w.Header().Get("Content-Range") != "bytes */18" {
		t.Errorf("range after the end: %d %+v %v", w.Code, p, w.Header())
	}
}

func TestExpiredDocument(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("p")
		submitJob(t, n, "p")
		cancelJob(n, 1)
		time.Sleep(queue.DefaultKeep)
		n.Commit(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: &queuepb.Expire{Documents: []uint64{1}}}})
		if w := ask(newServer(t, n), "GET", "/v1/jobs/1/document", ""); w.Code != 410 {
			t.Errorf("%d", w.Code)
		}
	})
}

func TestEvents(t *testing.T) {
	n := nodetest.New("p")
	submitJob(t, n, "p") // job 1 fills the log
	for range 3 {
		addLines(n, 1, 700)
		submitJob(t, n, "p")
	}
	addLines(n, 3, 600)
	cancelJob(n, 3)
	addLines(n, 1, 50)
	s := newServer(t, n)
	for id, want := range map[string]int{"2": 1, "3": 603, "4": 1} {
		w := ask(s, "GET", "/v1/jobs/"+id+"/events", "")
		if got := strings.Count(w.Body.String(), `"job":`+id+`,`); w.Code != 200 || got != want || strings.Count(w.Body.String(), "\n") != want {
			t.Errorf("job %s: %d, %d lines, want %d", id, w.Code, got, want)
		}
	}
	n.TrimLines(1500) // job 3 was submitted before that
	if w := ask(s, "GET", "/v1/jobs/3/events", ""); w.Code != 200 || !strings.HasPrefix(w.Body.String(), `{"seq":2106,`) {
		t.Errorf("trimmed: %d %.100s", w.Code, w.Body)
	}
}

// A filterSpy keeps the filter of the last listing.
type filterSpy struct {
	*nodetest.Node
	last *node.JobFilter
}

func (n filterSpy) Jobs(f node.JobFilter) ([]*node.JobStatus, error) {
	*n.last = f
	return n.Node.Jobs(f)
}

// The node can skip ended jobs only if it is told the states, the printer and the owner.
func TestListingsUseTheIndex(t *testing.T) {
	var f node.JobFilter
	s := newServer(t, filterSpy{nodetest.New("p"), &f})
	ask(s, "GET", "/v1/jobs?printer=p&state=pending,held", "")
	if f.EndedAt != "p" || len(f.States) != 2 {
		t.Errorf("one printer: %+v", f)
	}
	ask(s, "GET", "/v1/jobs?printer=p*&owner=ann", "")
	if f.EndedAt != "p*" || f.User != "ann" || f.States != nil || f.Context == nil {
		t.Errorf("a pattern and an owner: %+v", f)
	}
}

// A flushSpy keeps what the client had received at the first flush.
type flushSpy struct {
	*httptest.ResponseRecorder
	first string
}

func (w *flushSpy) Flush() { w.first = cmp.Or(w.first, w.Body.String()) }

// printq job show reads only a job's first line, and must not wait for the search for the others.
func TestFirstEventIsSentAtOnce(t *testing.T) {
	n := nodetest.New("p")
	submitJob(t, n, "p")
	addLines(n, 1, 10)
	w := &flushSpy{ResponseRecorder: httptest.NewRecorder()}
	newServer(t, n).Handler().ServeHTTP(w, httptest.NewRequest("GET", "http://localhost:6310/v1/jobs/1/events", nil))
	if strings.Count(w.first, "\n") != 1 || !strings.Contains(w.first, `"type":"submit"`) {
		t.Errorf("the first flush sent %q, want the line of the submit", w.first)
	}
}

// A slowLister takes a minute for each listing.
type slowLister struct{ *nodetest.Node }

func (n slowLister) Jobs(f node.JobFilter) ([]*node.JobStatus, error) {
	time.Sleep(time.Minute)
	return n.Node.Jobs(f)
}

func TestListingsWaitForMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t, slowLister{nodetest.New("p")})
		burst := func(want ...int) {
			codes := make(chan int, len(want))
			for range want {
				go func() { codes <- ask(s, "GET", "/v1/jobs", "").Code }()
			}
			for _, code := range want {
				if got := <-codes; got != code {
					t.Errorf("status %d, want %d", got, code)
				}
			}
		}
		burst(200, 200, 200)
		defer memlimit.Exhaust()()
		burst(503, 200, 200)
	})
}
