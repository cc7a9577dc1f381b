package http

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/node/audit/usage"
	"printq/queue/queuepb"
)

// A countedUsage counts the records that are visited.
type countedUsage struct {
	*nodetest.Node
	visits int
}

func (n *countedUsage) Usage(ctx context.Context, g usage.Range, visit func(*usage.Record) bool) (usage.Coverage, error) {
	return n.Node.Usage(ctx, g, func(r *usage.Record) bool { n.visits++; return visit(r) })
}

// listAll follows the cursors of a list, and returns its ids, with a star for those from the log.
func listAll(t *testing.T, s *Server, query string) string {
	t.Helper()
	var ids []string
	for cursor := ""; ; {
		w := ask(s, "GET", "/v1/jobs?"+query+cursor, "")
		if w.Code != 200 {
			t.Fatalf("%s: %s", query, w.Body)
		}
		list := decodeAs[api.Jobs](t, w)
		for _, j := range list.Jobs {
			ids = append(ids, fmt.Sprint(j.ID, map[bool]string{true: "*"}[j.FromLog]))
		}
		if cursor = "&cursor=" + list.Cursor; list.Cursor == "" {
			return strings.Join(ids, " ")
		}
	}
}

func TestJobsPastRetention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // which begins on 2000-01-01 at midnight
		n := &countedUsage{Node: nodetest.New("ward4-a", "ward4-b", "ward5")}
		for i := range 9 { // three a day
			holdAs(t, n.Node, []string{"ann", "bob"}[i%2], []string{"ward4-a", "ward4-b", "ward5"}[i%3])
			if id := uint64(i + 1); !slices.Contains([]uint64{1, 2, 6, 8}, id) {
				cancelJob(n.Node, id)
			}
			time.Sleep(8 * time.Hour)
		}
		cancelJob(n.Node, 6) // jobs do not end in the order of their ids
		cancelJob(n.Node, 1)
		time.Sleep(48 * time.Hour)
		n.Commit(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: &queuepb.Expire{Finished: []uint64{3, 4, 5, 7, 9, 6, 1}}}})
		cancelJob(n.Node, 8)
		s := newServer(t, n)
		for query, want := range map[string]string{
			"":                        "8 2",
			"since=2000-01-02":        "8",
			"history":                 "9* 8 7* 6* 5* 4* 3* 2 1*",
			"history&user=ann":        "9* 7* 5* 3* 1*",
			"history&printer=ward4-*": "8 7* 5* 4* 2 1*",
			"history&state=held":      "2",
			"history&find=bob+4":      "4*",
			"history&since=2000-01-02&until=2000-01-03":   "6* 5* 4*",
			"history&until=2000-01-01+09:00&tz=Etc/GMT-1": "1*",
		} {
			for _, limit := range []string{"1", "2", "100"} {
				if got := listAll(t, s, query+"&limit="+limit); got != want {
					t.Errorf("%s in pages of %s: got %s, want %s", query, limit, got, want)
				}
			}
		}
		for _, target := range []string{"/v1/jobs?history&limit=1", "/v1/jobs/9?history", "/v1/jobs/99?history"} {
			n.visits = 0
			if ask(s, "GET", target, ""); n.visits > 5 {
				t.Errorf("%s has looked at %d of 8 records", target, n.visits)
			}
		}
		j := decodeAs[api.Job](t, ask(s, "GET", "/v1/jobs/6?history&wait=1m", ""))
		if got := fmt.Sprintln(j.FromLog, j.DocumentGone, j.Printer, j.State, j.Name, j.User, j.Pages, j.Priority, j.Submitted.Time, j.Ended); got !=
			"true true ward5 canceled =1+1 bob 1 50 2000-01-02 16:00:00 +0000 UTC 2000-01-04 00:00:00 +0000 UTC\n" {
			t.Error(got)
		}
		if events := ask(s, "GET", "/v1/jobs/6/events?history", "").Body.String(); strings.Count(events, `"job":6,`) != 3 {
			t.Errorf("want submit, cancel and usage, got %s", events)
		}
		for target, want := range map[string]int{
			"/v1/jobs/6": 404, "/v1/jobs/6/events": 404, "/v1/jobs/99?history": 404, "/v1/jobs/6/document?history": 400, "/v1/jobs?history&key=k": 400,
			"/v1/jobs/6?history=maybe": 400, "/v1/jobs?since=soon": 400,
		} {
			if w := ask(s, "GET", target, ""); w.Code != want {
				t.Errorf("%s: %d, want %d", target, w.Code, want)
			}
		}
		known := func() string {
			return decodeAs[api.Jobs](t, ask(s, "GET", "/v1/jobs?history", "")).KnownSince.Format(time.DateTime)
		}
		if got := known(); got != "2000-01-01 00:00:00" {
			t.Errorf("a whole log knows jobs since %s", got)
		}
		seqs, _ := searchLog(t, s, "job=6&type=submit")
		n.TrimLines(seqs[0])
		if got, jobs := known(), listAll(t, s, "history"); got != "2000-01-02 08:00:00" || jobs != "9* 8 7* 6* 2 1*" {
			t.Errorf("a trimmed log knows jobs since %s: %s", got, jobs)
		}
	})
}
