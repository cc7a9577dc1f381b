package http

import (
	"strings"
	"testing"

	"printq/http/nodetest"
	"printq/queue"
)

// A trimmingNode deletes its first lines just before they are read.
type trimmingNode struct{ *nodetest.Node }

func (n trimmingNode) Lines(from uint64, limit int) ([]queue.Line, error) {
	n.TrimLines(3)
	return n.Node.Lines(from, limit)
}

// A request without a line number starts at the oldest line, even if lines are deleted while it is being served.
func TestLogIsTrimmedDuringRequest(t *testing.T) {
	for query, want := range map[string]int{"": 200, "?from=beginning": 200, "?from=1": 410} {
		w := ask(newServer(t, trimmingNode{nodetest.New("a", "b", "c", "d")}), "GET", "/v1/log"+query, "")
		if w.Code != want || want == 200 && strings.HasPrefix(w.Body.String(), `{"seq":1,`) {
			t.Errorf("%q: status %d, want %d: %s", query, w.Code, want, w.Body)
		}
	}
}
