package http

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// A pipeResponse is an http.ResponseWriter whose body can be read while the handler is writing it.
type pipeResponse struct {
	header nethttp.Header
	status int
	*io.PipeWriter
}

func (s *pipeResponse) Header() nethttp.Header { return s.header }
func (s *pipeResponse) WriteHeader(status int) { s.status = status }
func (s *pipeResponse) Flush()                 {}

// follow requests a log pipeResponse and returns its lines. The client disconnects when ctx ends or disconnect is called.
func follow(ctx context.Context, s *Server, target string, headers ...string) (lines *bufio.Scanner, disconnect func()) {
	ctx, cancel := context.WithCancel(ctx)
	r := httptest.NewRequestWithContext(ctx, "GET", target, nil)
	r.Host = "localhost"
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		r.Header.Set(name, value)
	}
	pr, pw := io.Pipe()
	var wg sync.WaitGroup
	wg.Go(func() {
		defer pw.Close()
		defer func() { _ = recover() }() // ErrAbortHandler
		s.Handler().ServeHTTP(&pipeResponse{header: nethttp.Header{}, PipeWriter: pw}, r)
	})
	return bufio.NewScanner(pr), func() { cancel(); pr.Close(); wg.Wait() }
}

// seqs returns the seqs and the last bookmark in some lines of a log stream, either NDJSON or SSE.
func seqs(t testing.TB, lines ...string) (seqs []uint64, bookmark uint64) {
	t.Helper()
	for _, line := range lines {
		var v struct {
			Seq, Bookmark uint64
			Problem       *api.Problem
		}
		line = strings.TrimPrefix(line, "data: ")
		if !strings.HasPrefix(line, "{") {
			continue
		}
		if err := json.Unmarshal([]byte(line), &v); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		if v.Seq > 0 {
			seqs = append(seqs, v.Seq)
		}
		bookmark = max(bookmark, v.Bookmark)
	}
	return seqs, bookmark
}

// newLog returns a node whose log has n lines about job 1 and its printer, p.
func newLog(t testing.TB, n int) *nodetest.Node {
	node := nodetest.New("p")
	submitJob(t, node, "p")
	addLines(node, 1, n-2)
	return node
}

// addLines adds lines to the log by holding and releasing a job.
func addLines(n *nodetest.Node, job uint64, lines int) {
	hold := &queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: job}}}
	release := &queuepb.Command{Body: &queuepb.Command_Release{Release: &queuepb.Release{Job: job}}}
	if status, err := n.Job(job); err == nil && queue.JobState(status.State) == queue.Held {
		hold, release = release, hold
	}
	for i := range lines {
		n.Commit([]*queuepb.Command{hold, release}[i%2])
	}
}

func TestLogReplay(t *testing.T) {
	n := nodetest.New("p", "q")
	submitJob(t, n, "p")
	addLines(n, 1, 1197)
	submitJob(t, n, "q") // line 1201
	addLines(n, 2, 299)
	n.TrimLines(100)
	s := newServer(t, n)
	for _, row := range []struct {
		query       string
		first, last uint64
		n           int
	}{
		{"", 100, 1500, 1401},
		{"?from=beginning", 100, 1500, 1401},
		{"?from=1000", 1000, 1500, 501},
		{"?from=1501", 0, 0, 0},
		{"?from=99999&consistency=stale", 0, 0, 0},
		{"?printer=q", 1201, 1500, 300},
		{"?job=1&from=1100", 1100, 1200, 101},
		{"?from=1499&format=sse", 1499, 1500, 2},
	} {
		w := ask(s, "GET", "/v1/log"+row.query, "")
		got, _ := seqs(t, strings.Split(w.Body.String(), "\n")...)
		if w.Code != 200 || len(got) != row.n || row.n > 0 && (got[0] != row.first || got[row.n-1] != row.last) {
			t.Errorf("%q: %d, %d lines", row.query, w.Code, len(got))
		}
		checkHeaders(t, w)
	}
	w := ask(s, "GET", "/v1/log?from=99", "")
	if p := decodeAs[api.Problem](t, w); w.Code != 410 || p.Oldest != 100 || !strings.Contains(p.Detail, "from=100") {
		t.Errorf("trimmed: %d %+v", w.Code, p)
	}
}

// Clients get the bytes of the lines unchanged, so that they can verify the hash chain.
func TestLogLinesAreUnchanged(t *testing.T) {
	n := newLog(t, 3)
	s := newServer(t, n)
	lines, err := n.Lines(1, 10)
	if err != nil || len(lines) != 3 {
		t.Fatal(len(lines), err)
	}
	want := ""
	for _, line := range lines {
		want += string(line.JSON) + "\n"
	}
	if got := ask(s, "GET", "/v1/log", "").Body.String(); got != want {
		t.Errorf("got %s", got)
	}
	want = fmt.Sprintf("retry: 1000\n\nid: 3\ndata: %s\n\n", lines[2].JSON)
	if got := ask(s, "GET", "/v1/log?from=3", "", "Accept: text/event-stream").Body.String(); got != want {
		t.Errorf("got %s", got)
	}
}

// A client that is disconnected after any line and continues from there sees each line once, while new lines are added.
func TestFollowResumes(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		n := newLog(t, 2+rapid.IntRange(0, 1500).Draw(rt, "before"))
		s := newServer(t, n)
		sse := rapid.Bool().Draw(rt, "sse")
		next := uint64(1)
		for range rapid.IntRange(1, 5).Draw(rt, "connections") {
			target, header := fmt.Sprintf("/v1/log?follow&from=%d", next), "X: y"
			if sse {
				target, header = "/v1/log?follow&format=sse&from=1", fmt.Sprintf("Last-Event-ID: %d", next-1)
			}
			lines, disconnect := follow(t.Context(), s, target, header)
			add := rapid.IntRange(0, 600).Draw(rt, "added")
			var wg sync.WaitGroup
			wg.Go(func() {
				addLines(n, 1, add)
			})
			read := rapid.IntRange(0, int(n.Stats().Lines-next+1)).Draw(rt, "read")
			for read > 0 && lines.Scan() {
				if got, _ := seqs(t, lines.Text()); len(got) == 1 {
					if got[0] != next {
						rt.Fatalf("line %d, want %d", got[0], next)
					}
					next++
					read--
				}
			}
			disconnect()
			wg.Wait()
		}
		if s.stream.Followers() != 0 || s.tails.Load() != 0 {
			rt.Fatalf("%d subscribers are left", s.stream.Followers())
		}
	})
}

func TestFollowStartsWithTheNextLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLog(t, 5)
		lines, disconnect := follow(t.Context(), newServer(t, n), "/v1/log?follow=true")
		defer disconnect()
		synctest.Wait()
		addLines(n, 1, 1)
		lines.Scan()
		if got, _ := seqs(t, lines.Text()); len(got) != 1 || got[0] != 6 {
			t.Errorf("got %q", lines.Text())
		}
	})
}

// A stale reader may come from a member that was ahead of this one. It must not get lines before the one that it asks for.
func TestFollowFromALaterLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLog(t, 5)
		lines, disconnect := follow(t.Context(), newServer(t, n), "/v1/log?follow=true&from=8&consistency=stale")
		defer disconnect()
		for range 4 {
			synctest.Wait()
			addLines(n, 1, 1)
		}
		lines.Scan()
		if got, _ := seqs(t, lines.Text()); len(got) != 1 || got[0] != 8 {
			t.Errorf("got %q", lines.Text())
		}
	})
}

func TestBookmarks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLog(t, 5)
		s := newServer(t, n)
		lines, disconnect := follow(t.Context(), s, "/v1/log?follow=true&printer=q&from=1")
		defer disconnect()
		start := time.Now()
		// New lines that do not match the filter must not delay the bookmarks.
		ticker := time.NewTicker(time.Second)
		defer ticker.Stop()
		var wg sync.WaitGroup
		wg.Go(func() {
			for range 40 {
				<-ticker.C
				addLines(n, 1, 1)
			}
		})
		for i := 1; i <= 2; i++ {
			lines.Scan()
			_, bookmark := seqs(t, lines.Text())
			if since := time.Since(start); since != time.Duration(i)*15*time.Second || bookmark < uint64(i*14) {
				t.Errorf("after %v: %q", since, lines.Text())
			}
		}
		wg.Wait()
		synctest.Wait()
		go s.stop()
		last := ""
		for lines.Scan() {
			last = lines.Text()
		}
		if last != fmt.Sprintf(`{"bookmark":45,"hash":%q}`, n.Cluster().Chain) {
			t.Errorf("at the end: %q", last)
		}
	})
}

func TestSSEBookmark(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLog(t, 5)
		s := newServer(t, n)
		lines, disconnect := follow(t.Context(), s, "/v1/log?follow=true&format=sse")
		defer disconnect()
		var got []string
		for len(got) < 5 && lines.Scan() {
			got = append(got, lines.Text())
		}
		if want := "retry: 1000||: bookmark|id: 5|"; strings.Join(got, "|") != want {
			t.Errorf("got %q", got)
		}
	})
}

func TestFollowEndsWithAReason(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("p")
		s := newServer(t, n)
		lines, disconnect := follow(t.Context(), s, "/v1/log?follow=true&from=1")
		defer disconnect()
		lines.Scan()
		synctest.Wait()
		n.Fail("WaitLines", fmt.Errorf("%w: ask another member", node.ErrStopping))
		lines.Scan()
		var end api.TailEnd
		if err := json.Unmarshal(lines.Bytes(), &end); err != nil || end.Problem.Type != api.ProblemStopping ||
			!strings.Contains(end.Problem.Detail, "would have been 2") {
			t.Errorf("got %q (%v)", lines.Text(), err)
		}
		if lines.Scan() {
			t.Errorf("after the end: %q", lines.Text())
		}
	})
}

func TestManyTails(t *testing.T) {
	const tails, last = 1000, 50
	n := newLog(t, 2)
	s := newServer(t, n)
	var wg sync.WaitGroup
	errs := make(chan error, tails)
	for range tails {
		lines, disconnect := follow(t.Context(), s, "/v1/log?follow=true&from=1")
		wg.Go(func() {
			defer disconnect()
			for want := uint64(1); want <= last; want++ {
				if !lines.Scan() || !strings.HasPrefix(lines.Text(), fmt.Sprintf(`{"seq":%d,`, want)) {
					errs <- errors.New("got " + lines.Text())
					return
				}
			}
		})
	}
	addLines(n, 1, last-2)
	wg.Wait()
	close(errs)
	for err := range errs {
		t.Fatal(err)
	}
}

func BenchmarkReplay(b *testing.B) {
	s := newServer(b, newLog(b, 100_000))
	for b.Loop() {
		if w := ask(s, "GET", "/v1/log?from=1", ""); w.Code != 200 {
			b.Fatal(w.Code)
		}
	}
	b.ReportMetric(float64(b.N)*100_000/b.Elapsed().Seconds(), "lines/s")
}
