package http

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/node/audit"
	"printq/queue"
	"printq/queue/queuepb"
)

// holdAs submits a held job as a user, and returns its id.
func holdAs(t testing.TB, n *nodetest.Node, by, printer string) uint64 {
	t.Helper()
	a, err := n.Propose(t.Context(), &queuepb.Command{By: by, Via: uint32(queue.ViaHTTP), Body: &queuepb.Command_Submit{Submit: &queuepb.Submit{
		Printer: printer, Name: "=1+1", Format: "text/plain", Bytes: 1, Sha256: make([]byte, 32), Pages: 1, Units: 1, Hold: true,
	}}}, []byte("x"))
	if err != nil {
		t.Fatal(err)
	}
	return a.Job
}

// searchLog returns the seqs that a search finds, and where it says to go on, in either order.
func searchLog(t testing.TB, s *Server, query string) (found []uint64, next uint64) {
	t.Helper()
	w := ask(s, "GET", "/v1/log?"+query, "")
	if w.Code != 200 || strings.Contains(w.Body.String(), `{"problem"`) {
		t.Fatalf("%s: %d %.300s", query, w.Code, w.Body)
	}
	lines := strings.Split(strings.TrimSpace(w.Body.String()), "\n")
	found, bookmark := seqs(t, lines...)
	var older api.Older
	_ = json.Unmarshal([]byte(lines[len(lines)-1]), &older) // there may be no line
	return found, max(older.Before, bookmark)
}

// The console names nearly all types in one request.
func TestLogFilterTakesAllTypes(t *testing.T) {
	s := newServer(t, nodetest.New("office"))
	if w := ask(s, "GET", "/v1/log?type="+strings.Join(audit.Types, ","), ""); w.Code != 200 {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

// TestLogSearch compares searches in both orders, whole and in pages, with a naive filter. The log has several blocks of jobs,
// lines long after their job's submit, and the gaps of two restores.
func TestLogSearch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // which begins on 2000-01-01 at midnight
		n := nodetest.New("ward4-a", "ward4-b", "ward5")
		owners := map[uint64]string{}
		for day := range 3 {
			for i := range 700 {
				by := []string{"ann", "bob", "bob", "", "bob", "bob", "bob"}[i%7]
				owners[holdAs(t, n, by, []string{"ward4-a", "ward4-b", "ward5"}[i%3])] = by
			}
			cancelJob(n, uint64(1+7*day))
			cancelJob(n, uint64(2+7*day))
			time.Sleep(24 * time.Hour)
			if day < 2 {
				n.Restore(100_000_000)
			}
		}
		type line struct {
			api.LogLine
			Via string
		}
		stored, _ := n.Lines(1, 10_000)
		all := make([]line, len(stored))
		for i, l := range stored {
			if err := json.Unmarshal(l.JSON, &all[i]); err != nil {
				t.Fatal(err)
			}
		}
		s := newServer(t, n)
		for query, selects := range map[string]func(line) bool{
			"since=2000-01-02&until=2000-01-03":    func(l line) bool { return l.Time.Day() == 2 },
			"until=2000-01-02":                     func(l line) bool { return l.Time.Day() == 1 },
			"since=2000-01-02&tz=America/New_York": func(l line) bool { return l.Time.Day() == 3 },
			"since=today":                          func(line) bool { return false },
			"until=1999-01-01":                     func(line) bool { return false },
			"user=ann":                             func(l line) bool { return owners[l.Job] == "ann" },
			"user=ANN":                             func(l line) bool { return owners[l.Job] == "ann" },
			"user=an":                              func(line) bool { return false },
			"user=ann&since=yesterday&printer=ward4-*":      func(l line) bool { return owners[l.Job] == "ann" && l.Time.Day() == 3 && l.Printer != "ward5" },
			"user=ann&since=2000-01-02&type=cancel,log-set": func(l line) bool { return l.Type == "cancel" && (l.Job == 8 || l.Job == 15) },
			"people=true":         func(l line) bool { return l.Via != "" || l.Type == "restored" },
			"printer=*":           func(l line) bool { return l.Printer != "" },
			"job=15&order=oldest": func(l line) bool { return l.Job == 15 },
		} {
			var want []uint64
			for _, l := range all {
				if selects(l) {
					want = append(want, l.Seq)
				}
			}
			if got, next := searchLog(t, s, query); !slices.Equal(got, want) || next != 0 {
				t.Errorf("%s: %d lines and then %d, want %d", query, len(got), next, len(want))
			}
			query = fmt.Sprintf("%s&limit=%d", strings.TrimSuffix(query, "&order=oldest"), len(want)/3+1)
			forward, next := searchLog(t, s, query)
			for page := forward; next != 0; forward = append(forward, page...) {
				page, next = searchLog(t, s, fmt.Sprint(query, "&from=", next+1))
			}
			backward, next := searchLog(t, s, query+"&order=newest")
			if len(want) > 0 && len(backward) != len(want)/3+1 {
				t.Errorf("%s: the first page has %d lines", query, len(backward))
			}
			for page := backward; next != 0; backward = append(backward, page...) {
				page, next = searchLog(t, s, fmt.Sprint(query, "&order=newest&before=", next))
			}
			if slices.Reverse(backward); !slices.Equal(forward, want) || !slices.Equal(backward, want) {
				t.Errorf("%s: %d lines forward and %d backward, want %d", query, len(forward), len(backward), len(want))
			}
		}
		if since := ask(s, "HEAD", "/v1/log?people", "").Header().Get(api.HeaderKeptSince); since != "" {
			t.Errorf("a whole log is kept since %s", since)
		}
		oldest := all[1000].Seq
		n.TrimLines(oldest)
		if got, _ := searchLog(t, s, "since=1999-01-01&order=newest"); len(got) != len(all)-1000 || got[len(got)-1] != oldest {
			t.Errorf("%d lines of a trimmed log", len(got))
		}
		if since := ask(s, "HEAD", "/v1/log?people", "").Header().Get(api.HeaderKeptSince); since != "2000-01-02T00:00:00Z" {
			t.Errorf("a trimmed log is kept since %q", since)
		}
	})
}

// A slowLog takes a second for each read, and counts them.
type slowLog struct {
	*nodetest.Node
	reads atomic.Int64
}

func (n *slowLog) Lines(from uint64, limit int) ([]queue.Line, error) {
	n.reads.Add(1)
	time.Sleep(time.Second)
	return n.Node.Lines(from, limit)
}

func TestLongLogSearch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &slowLog{Node: nodetest.New("p")}
		holdAs(t, n.Node, "", "p")
		addLines(n.Node, 1, 10_000) // which nobody has caused
		s := newServer(t, n)
		found, next := searchLog(t, s, "people&order=newest&limit=20")
		if len(found) != 0 || next == 0 || n.reads.Load() > 6 {
			t.Errorf("the first page has %v and goes on at %d, after %d reads", found, next, n.reads.Load())
		}
		for next != 0 && len(found) == 0 {
			found, next = searchLog(t, s, fmt.Sprint("people&order=newest&limit=20&before=", next))
		}
		if !slices.Equal(found, []uint64{2}) || next != 0 {
			t.Errorf("the last page has %v and goes on at %d", found, next)
		}
		if found, bookmark := searchLog(t, s, "people&from=3"); len(found) != 0 || bookmark == 0 {
			t.Errorf("a long silence has %v and the bookmark %d", found, bookmark)
		}
		for _, query := range []string{"people", "people&order=newest&format=csv", "job=9"} {
			ctx, cancel := context.WithTimeout(t.Context(), 2500*time.Millisecond)
			n.reads.Store(0)
			func() {
				defer func() { _ = recover() }() // ErrAbortHandler
				s.Handler().ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, "GET", "http://localhost/v1/log?"+query, nil))
			}()
			if cancel(); n.reads.Load() != 3 {
				t.Errorf("%s: %d reads for a client that left during the third", query, n.reads.Load())
			}
		}
	})
}

func TestFollowAPerson(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("p")
		holdAs(t, n, "ann", "p")
		lines, disconnect := follow(t.Context(), newServer(t, n), "/v1/log?follow&user=ann&type=cancel")
		defer disconnect()
		synctest.Wait()
		cancelJob(n, 1)
		lines.Scan()
		got := lines.Text()
		cancelJob(n, holdAs(t, n, "bob", "p"))
		cancelJob(n, holdAs(t, n, "ann", "p"))
		if lines.Scan(); !strings.Contains(got, `"job":1,`) || !strings.Contains(lines.Text(), `"job":3,`) {
			t.Errorf("got %s and %s", got, lines.Text())
		}
	})
}

func TestLogAsTable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("p")
		holdAs(t, n, "ann", "p")
		s := newServer(t, n)
		w := ask(s, "GET", "/v1/log?people&format=csv&tz=Europe/Berlin", "")
		rows, err := csv.NewReader(w.Body).ReadAll()
		if err != nil || len(rows) != 2 || !strings.HasPrefix(w.Header().Get("Content-Type"), "text/csv") {
			t.Fatal(rows, err, w.Header())
		}
		if got := strings.Join(rows[1], "|"); !strings.HasPrefix(got, `2|2000-01-01T01:00:00+01:00|1|submit|p|ann||http||||'=1+1|held|{"bytes":1,`) {
			t.Error(got)
		}
		n.Fail("Lines", errors.New("bad disk"))
		defer func() {
			if recover() == nil {
				t.Error("a table that lacks lines ends as if it were whole")
			}
		}()
		ask(s, "GET", "/v1/log?order=newest&format=csv", "")
	})
}

func TestBadLogSearches(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	for query, want := range map[string]string{
		"since=soon": "since must be", "tz=Mars": "tz must be", "order=up": "oldest or newest", "before=5": "needs order=newest", "limit=0": "at least 1",
		"order=newest&from=1": "leave out follow and from", "follow&until=today": "has no end", "follow&format=csv": "has no end", "format=xls": "sse or csv",
	} {
		if w := ask(s, "GET", "/v1/log?"+query, ""); w.Code != 400 || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s: %d %s", query, w.Code, w.Body)
		}
	}
}
