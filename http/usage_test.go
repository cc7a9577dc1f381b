package http

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/nodetest"
	"printq/node"
	"printq/node/audit/usage"
	"printq/queue"
	"printq/queue/queuepb"
)

// A countingNode has made-up lines, and a clock that stands on 15 November 2026.
type countingNode struct {
	*nodetest.Node
	lines []string // a day of November, and the fields after the time
	walk  func()   // called before each walk
}

func (countingNode) Time() time.Time { return time.Date(2026, 11, 15, 23, 30, 0, 0, time.UTC) }

func (n countingNode) Usage(_ context.Context, g usage.Range, visit func(*usage.Record) bool) (usage.Coverage, error) {
	if n.walk != nil {
		n.walk()
	}
	var lines []queue.Line
	for i, l := range n.lines {
		day, fields, _ := strings.Cut(l, " ")
		lines = append(lines, queue.Line{Seq: uint64(i + 1), JSON: fmt.Appendf(nil, `{"seq":%d,"time":"2026-11-%sT00:00:00Z",%s}`, i+1, day, fields)})
	}
	return usage.Walk(lines, n.Access().Version(), 1, g, visit)
}

func newCountingNode() countingNode {
	return countingNode{Node: nodetest.New("ward4-a", "lab"), lines: []string{
		`02 "type":"version","version":10`,
		`03 "type":"usage","printer":"ward4-a","owner":"ann","sides":1,"count":"confirmed","ended":"completed"`,
		`04 "type":"usage","printer":"lab","owner":"ann","sides":2,"count":"sent","ended":"completed"`,
		`04 "type":"usage","printer":"ward4-a","user":"x;=1+1","sides":4,"count":"sent","ended":"completed"`,
		`07 "type":"restored","as_of":"2026-11-06T00:00:00Z"`,
		`08 "type":"usage","printer":"lab","at":"ward4-a","owner":"bob","account":"secret","sides":8,"count":"sent","ended":"completed"`,
		`09 "type":"usage","printer":"lab","owner":"bob","sides":16,"count":"sent","ended":"completed"`,
	}}
}

func sidesByRow(u api.Usage) (text string) {
	for _, row := range u.Rows {
		text += fmt.Sprintf("%s:%d ", row.Key, row.Sides)
	}
	return fmt.Sprintf("%stotal:%d %s", text, u.Total.Sides, u.Scope)
}

func TestUsageRights(t *testing.T) {
	n := newCountingNode()
	gate, err := access.New(access.Options{Node: n, Trial: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	s := newServer(t, n, func(o *Options) { o.Access = gate })
	const all = "bob:24 claimed:x;=1+1:4 ann:3 total:31 all"
	for _, c := range []struct{ name, role, query, want string }{
		{"eve", "audit", "by=user", all},
		{"root", "admin", "by=user", all},
		{"ann", "submit", "by=user", "ann:3 total:3 own"},
		{"ann", "submit", "user=bob", "total:0 own"},
		{"eva", "audit", "by=user&user=b%C3%B6b", "total:0 all"},
		{"evi", "audit", "by=user&person=b%C3%B6b", "bob:24 total:24 all"},
		{"ann", "operate:ward4-*", "by=printer", "ward4-a:13 lab:2 total:15 printers"},
		// Bob's job was only redirected to the ward.
		{"olga", "operate:ward4-*", "by=user", ":8 claimed:x;=1+1:4 ann:1 total:13 printers"},
		{"olga", "operate:ward4-*", "user=bob", "total:0 printers"},
		{"olga", "operate:ward4-*", "account=secret", "total:0 printers"},
		{"lars", "audit:lab", "by=user&printer=WARD4-A", "bob:8 total:8 printers"},
	} {
		token := access.NewToken()
		hash := token.Hash()
		n.Commit(&queuepb.Command{Body: &queuepb.Command_AddToken{AddToken: &queuepb.AddToken{Sha256: hash[:], Name: c.name, Roles: []string{c.role}}}})
		w := ask(s, "GET", "/v1/usage?"+c.query, "", "Authorization: Bearer "+token.String())
		if got := sidesByRow(decodeAs[api.Usage](t, w)); got != c.want {
			t.Errorf("%s with %s, %s: %s, want %s", c.name, c.role, c.query, got, c.want)
		}
	}
}

// A filter gives a printer the same figure as its row. An alias has no row, and gets the jobs that were sent to it.
func TestUsageOfOnePrinter(t *testing.T) {
	n := newCountingNode()
	n.SetPrinter("duplex", &queuepb.PrinterSettings{AliasOf: "lab"})
	n.lines = append(n.lines, `10 "type":"usage","printer":"duplex","at":"lab","sides":32,"count":"sent","ended":"completed"`)
	s := newServer(t, n)
	for printer, want := range map[string]uint64{"lab": 2 + 16 + 32, "ward4-a": 1 + 4 + 8, "duplex": 32} {
		if u := decodeAs[api.Usage](t, ask(s, "GET", "/v1/usage?printer="+printer, "")); u.Total.Sides != want {
			t.Errorf("%s has %s, want %d", printer, sidesByRow(u), want)
		}
	}
}

func TestUsagePeriods(t *testing.T) {
	s := newServer(t, newCountingNode())
	for query, want := range map[string]string{
		"":                                  "11-01T00 11-16T00, 15 days, 31 sides, covered from 11-07T00, gaps [upgrade restore]",
		"tz=Europe/Berlin":                  "10-31T23 11-16T23, 16 days, 31 sides, covered from 11-07T00, gaps [upgrade restore]",
		"until=2026-11-04":                  "11-01T00 11-04T00, 3 days, 1 sides, covered from 11-02T00, gaps [upgrade]",
		"since=2026-11-04&until=2026-11-06": "11-04T00 11-06T00, 2 days, 6 sides, covered from 11-04T00, gaps []",
		"since=7d":                          "11-08T23 11-16T00, 8 days, 16 sides, covered from 11-08T23, gaps []",
	} {
		w := ask(s, "GET", "/v1/usage?"+query, "")
		checkResponse(t, openapiDocument(t), "GET", "/v1/usage", w)
		u, gaps := decodeAs[api.Usage](t, w), []string{}
		for _, g := range u.Gaps {
			gaps = append(gaps, g.Reason)
		}
		const hour = "01-02T15"
		got := fmt.Sprintf("%s %s, %d days, %d sides, covered from %s, gaps %v", u.Since.Format(hour), u.Until.Format(hour), len(u.Days), u.Total.Sides, u.CoveredFrom.Format(hour), gaps)
		if got != want || u.Complete != (len(gaps) == 0) {
			t.Errorf("%q: %s, complete: %v\nwant %s", query, got, u.Complete, want)
		}
	}
}

func TestUsageAsCSV(t *testing.T) {
	w := ask(newServer(t, newCountingNode()), "GET", "/v1/usage?format=csv&by=user&until=2026-11-05", "")
	const want = "user,login,id,verified,jobs,sides,labels,sheets,confirmed,sent,unknown,reprints,doubts\n" +
		"x;'=1+1,,claimed:x;'=1+1,no,1,4,0,0,0,4,0,0,0\nann,,ann,yes,2,3,0,0,1,2,0,0,0\n"
	if name := w.Header().Get("Content-Disposition"); w.Body.String() != want || !strings.Contains(name, `"usage-by-user-2026-11-01-to-2026-11-04-incomplete.csv"`) {
		t.Errorf("%s\n%s", name, w.Body)
	}
}

func TestUsageMistakes(t *testing.T) {
	n := newCountingNode()
	s := newServer(t, n)
	for query, want := range map[string]string{
		"by=ward": "by must be one of", "format=xlsx": "format must be", "tz=Mars": "tz must be", "since=soon": "since must be a time",
		"since=2027-01-01": "in the future", "since=1970-01-01": "at most 3700 days", "printer=*-a": "one * at its end", "user=%00": "user",
	} {
		if w := ask(s, "GET", "/v1/usage?"+query, ""); w.Code != 400 || !strings.Contains(decodeAs[api.Problem](t, w).Detail, want) {
			t.Errorf("%s: %d %s", query, w.Code, w.Body)
		}
	}
	n.Fail("Barrier", node.ErrNoQuorum)
	if current, stale := ask(s, "GET", "/v1/usage", ""), ask(s, "GET", "/v1/usage?consistency=stale", ""); current.Code != 503 || stale.Code != 200 {
		t.Errorf("without a quorum: %d, and %d for stale state", current.Code, stale.Code)
	}
}

func TestReportsTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, walks, codes := newCountingNode(), make(chan struct{}, 5), make(chan int, 5)
		proceed := make(chan struct{})
		n.walk = func() { walks <- struct{}{}; <-proceed }
		s := newServer(t, n)
		var clients sync.WaitGroup
		for range 5 {
			clients.Go(func() { codes <- ask(s, "GET", "/v1/usage", "").Code })
		}
		synctest.Wait()
		if len(walks) != 1 || len(codes) != 1 {
			t.Errorf("%d reports are added up, and %d of five were refused", len(walks), len(codes))
		}
		close(proceed)
		clients.Wait()
		if got := []int{<-codes, <-codes, <-codes, <-codes, <-codes}; !slices.Equal(got, []int{503, 200, 200, 200, 200}) {
			t.Errorf("statuses %v", got)
		}
	})
}
