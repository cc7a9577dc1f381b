package http

import (
	"bufio"
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/nodetest"
	"printq/http/rest/stream"
	"printq/queue/queuepb"
)

// nextWatch returns the next message of a watch stream, and how many comments came before it.
func nextWatch(t *testing.T, lines *bufio.Scanner) (m api.Watch, comments int) {
	t.Helper()
	for lines.Scan() {
		if data, ok := strings.CutPrefix(lines.Text(), "data: "); ok {
			if err := json.Unmarshal([]byte(data), &m); err != nil {
				t.Fatalf("%s: %v", data, err)
			}
			return m, comments
		} else if lines.Text() == ":" {
			comments++
		}
	}
	t.Fatal("the stream has ended")
	return m, 0
}

// The first message has everything, and the others only what has changed, at most twice a second.
func TestWatchNamesWhatChanged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("p", "q")
		lines, disconnect := follow(t.Context(), newServer(t, n), stream.WatchPath)
		defer disconnect()
		m, _ := nextWatch(t, lines)
		if len(m.Printers) != 2 || m.Cluster == nil || m.Cluster.Leader != 1 || m.InDoubt == nil || *m.InDoubt != 0 {
			t.Fatalf("the first message lacks something: %+v", m)
		}
		start := time.Now()
		submitJob(t, n, "p")
		n.Start("p")
		m, _ = nextWatch(t, lines)
		if len(m.Printers) != 1 || m.Printers[0].Processing != 1 || len(m.Jobs) != 1 || m.Printers[0].Jobs[0] != m.Jobs[0].ID || m.Cluster != nil || m.InDoubt != nil {
			t.Errorf("after a submit at p: %+v", m)
		}
		if waited := time.Since(start); waited < stream.WatchEvery || waited > 2*stream.WatchEvery {
			t.Errorf("the change took %v", waited)
		}
		time.Sleep(stream.WatchSilence + 2*stream.WatchEvery)
		n.Commit(&queuepb.Command{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: "q"}}})
		if m, comments := nextWatch(t, lines); len(m.Gone) != 1 || m.Gone[0] != "q" || len(m.Printers) != 0 || comments < 1 {
			t.Errorf("after q was removed: %+v and %d comments", m, comments)
		}
	})
}

// Whoever may not know whose a job is does not learn it from the board.
func TestWatchHidesNames(t *testing.T) {
	n := nodetest.New("p")
	s := newServer(t, n, strict(t, n))
	owner, other := "Authorization: Bearer "+ann(n), "Authorization: Bearer "+tokenFor(n, "bob")
	ask(s, "POST", "/v1/printers/p/jobs?name=payslips", "x", owner)
	n.Start("p")
	for _, row := range []struct {
		header string
		want   string
	}{{owner, "payslips"}, {other, ""}} {
		var m api.Watch
		body := ask(s, "GET", stream.WatchPath, "", row.header).Body.String()
		if err := json.Unmarshal([]byte(strings.TrimPrefix(body, "data: ")), &m); err != nil || len(m.Jobs) != 1 || m.Jobs[0].Name != row.want {
			t.Errorf("%s: %s %v, want the name %q", row.header, body, err, row.want)
		}
	}
}

// strict makes a server ask who its clients are.
func strict(t *testing.T, n *nodetest.Node) func(*Options) {
	gate, err := access.New(access.Options{Node: n, Trial: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	return func(o *Options) { o.Access = gate }
}

func TestFindJobs(t *testing.T) {
	n := nodetest.New("p")
	s := newServer(t, n, strict(t, n))
	owner, other := "Authorization: Bearer "+ann(n), "Authorization: Bearer "+tokenFor(n, "bob")
	for _, name := range []string{"December+payslips", "Menu", "Rota+2"} {
		ask(s, "POST", "/v1/printers/p/jobs?user=Ward+4&name="+name, "x", owner)
	}
	for _, row := range []struct {
		query, header string
		want          []uint64
	}{
		{"find=PAYSLIP", owner, []uint64{1}},
		{"find=2", owner, []uint64{3, 2}}, // a number and a part of a name
		{"find=ward", owner, []uint64{3, 2, 1}},
		{"find=ward", other, nil},
		{"find=1", other, []uint64{1}},
		{"reason=in-doubt", owner, nil},
		{"owner=ann", owner, []uint64{3, 2, 1}},
		{"owner=Ward+4", owner, nil}, // only claimed
		{"owner=ann", other, nil},
	} {
		list := decodeAs[api.Jobs](t, ask(s, "GET", "/v1/jobs?"+row.query, "", row.header))
		var got []uint64
		for _, job := range list.Jobs {
			got = append(got, job.ID)
		}
		if !slices.Equal(got, row.want) {
			t.Errorf("%s as ann %v: got %v, want %v", row.query, row.header == owner, got, row.want)
		}
	}
}
