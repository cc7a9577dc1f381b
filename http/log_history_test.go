package http

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/node"
	"printq/queue/queuepb"
)

// The seqs of the lines that the two restores of restoredLog write.
const restoreGap, restored1, restored2 = 100_000_000, 4 + restoreGap, restored1 + 2 + restoreGap

// restoredLog has the lines 1 to 4, restored1 and two more, and restored2 and two more.
func restoredLog(t *testing.T) *nodetest.Node {
	n := newLog(t, 4)
	for range 2 {
		n.Restore(restoreGap)
		addLines(n, 1, 2)
	}
	return n
}

func hashOf(t *testing.T, n *nodetest.Node, seq uint64) string {
	lines, err := n.Lines(seq, 1)
	if err != nil {
		t.Fatal(err)
	}
	var line api.LogLine
	if err := json.Unmarshal(lines[0].JSON, &line); err != nil {
		t.Fatal(err)
	}
	return line.Hash
}

func TestLogTellsOfAnotherHistory(t *testing.T) {
	n := restoredLog(t)
	s := newServer(t, n)
	all := []uint64{1, 2, 3, 4, restored1, restored1 + 1, restored1 + 2, restored2, restored2 + 1, restored2 + 2}
	const end = restored2 + 3
	other := "&hash=" + strings.Repeat("ab", 32)
	for _, row := range []struct {
		from  uint64
		query string
		next  uint64 // of the problem; 0: the lines come
	}{
		{1, "", 0},
		{1, "&hash=" + strings.Repeat("0", 64), 0},
		{3, "&hash=" + hashOf(t, n, 2), 0},
		{3, other, 1},
		{5, "", 0},
		{5, "&hash=" + hashOf(t, n, 4), 0},
		{5, other, 1},
		{6, "", restored1},
		{6, other + "&follow&consistency=stale", restored1},
		{restored1 - 1, "", restored1},
		{restored1, "", 0},
		{restored1 + 4, "", restored2},
		{end, "", 0},
		{end, "&hash=" + strings.ToUpper(hashOf(t, n, end-1)), 0},
		{end, other + "&follow", 1},
		{end + 1, "", 1},
		{end + 1, "&follow", 1},
		{end + 1, other + "&consistency=stale", 0},
	} {
		w := ask(s, "GET", fmt.Sprint("/v1/log?from=", row.from, row.query), "")
		if row.next != 0 {
			p := decodeAs[api.Problem](t, w)
			if w.Code != 409 || p.Type != api.ProblemOtherHistory || p.Next != row.next || !strings.HasSuffix(p.Detail, fmt.Sprint("seq ", row.next)) {
				t.Errorf("%+v: %+v", row, p)
			}
			continue
		}
		got, _ := seqs(t, strings.Split(w.Body.String(), "\n")...)
		if i, _ := slices.BinarySearch(all, row.from); w.Code != 200 || !slices.Equal(got, all[i:]) {
			t.Errorf("%+v: %d, %v", row, w.Code, got)
		}
	}
	if w := ask(s, "GET", "/v1/log?format=sse", "", "Last-Event-ID: 5"); w.Code != 409 {
		t.Errorf("a browser in the gap: %d", w.Code)
	}
	if w := ask(s, "GET", "/v1/log?from=2&hash="+hashOf(t, n, 1), "", "Last-Event-ID: 4"); w.Code != 200 {
		t.Errorf("a browser that reconnects with its first URL: %d", w.Code)
	}
	for _, query := range []string{"from=3&hash=abc", "from=3&hash=", "from=beginning" + other, other[1:]} {
		if w := ask(s, "GET", "/v1/log?"+query, ""); w.Code != 400 {
			t.Errorf("%s: %d", query, w.Code)
		}
	}
	n.Fail("Barrier", node.ErrNoQuorum) // the member cannot know whether it is only behind
	if w := ask(s, "GET", fmt.Sprint("/v1/log?from=", end+1), ""); w.Code != 503 {
		t.Errorf("without a quorum: %d", w.Code)
	}
}

// A stale reader that is ahead of the member waits. It is checked when the member gets there.
func TestStaleFollowerIsCheckedLater(t *testing.T) {
	for name, grow := range map[string]func(*nodetest.Node){
		"other lines": func(n *nodetest.Node) { addLines(n, 1, 4) },
		"a gap":       func(n *nodetest.Node) { n.Restore(restoreGap) },
	} {
		synctest.Test(t, func(t *testing.T) {
			n := newLog(t, 4)
			lines, disconnect := follow(t.Context(), newServer(t, n), "/v1/log?follow&consistency=stale&from=7&hash="+strings.Repeat("ab", 32))
			defer disconnect()
			synctest.Wait()
			grow(n)
			lines.Scan()
			var end api.TailEnd
			if err := json.Unmarshal(lines.Bytes(), &end); err != nil || end.Problem.Type != api.ProblemOtherHistory {
				t.Errorf("%s: %q", name, lines.Text())
			}
		})
	}
}

func TestFollowAcrossGaps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLog(t, 4)
		lines, disconnect := follow(t.Context(), newServer(t, n), "/v1/log?follow&from=5&hash="+hashOf(t, n, 4))
		defer disconnect()
		for range 2 {
			synctest.Wait()
			n.Restore(restoreGap)
			addLines(n, 1, 2)
		}
		var text []string
		for len(text) < 7 && lines.Scan() {
			text = append(text, lines.Text())
		}
		got, bookmark := seqs(t, text...)
		if !slices.Equal(got, []uint64{restored1, restored1 + 1, restored1 + 2, restored2, restored2 + 1, restored2 + 2}) || bookmark != restored2+2 {
			t.Errorf("got %q", text)
		}
	})
}

func TestEventsAcrossGaps(t *testing.T) {
	n := restoredLog(t)
	cancel := &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1}}}
	n.Commit(cancel)
	if _, err := n.Propose(t.Context(), cancel, nil); err == nil { // its line is no event of the job
		t.Fatal("canceled twice")
	}
	n.Restore(restoreGap)
	submitJob(t, n, "p")
	s := newServer(t, n)
	for job, want := range map[int][]uint64{
		1: {2, 3, 4, restored1 + 1, restored1 + 2, restored2 + 1, restored2 + 2, restored2 + 3, restored2 + 4},
		2: {n.Stats().Lines},
	} {
		w := ask(s, "GET", fmt.Sprintf("/v1/jobs/%d/events", job), "")
		if got, _ := seqs(t, strings.Split(w.Body.String(), "\n")...); !slices.Equal(got, want) {
			t.Errorf("job %d: %d, %v", job, w.Code, got)
		}
	}
}
