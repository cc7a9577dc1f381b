package http

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"printq/http/nodetest"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// A readCounter counts the log lines and the job records that are read.
type readCounter struct {
	*nodetest.Node
	read int
}

func (n *readCounter) Lines(from uint64, limit int) ([]queue.Line, error) {
	lines, err := n.Node.Lines(from, limit)
	n.read += len(lines)
	return lines, err
}

func (n *readCounter) Jobs(f node.JobFilter) ([]*node.JobStatus, error) {
	visible := f.Visible
	f.Visible = func(j *queue.Job) bool {
		n.read++
		return visible(j)
	}
	return n.Node.Jobs(f)
}

// addHistory adds jobs of the user bob that have ended.
func addHistory(t testing.TB, n *nodetest.Node, jobs int) {
	for range jobs {
		cancelJob(n, holdAs(t, n, "bob", "p"))
	}
}

func TestReadsSkipHistory(t *testing.T) {
	cost := func(history int) map[string]int {
		n := &readCounter{Node: nodetest.New("p")}
		holdAs(t, n.Node, "ann", "p")
		addHistory(t, n.Node, history)
		cancelJob(n.Node, 1)
		s, read := newServer(t, n), map[string]int{}
		for _, path := range []string{
			"/v1/jobs?user=ann", "/v1/jobs?with_key=order-1", "/v1/jobs?starting=order-1&user=ann", "/v1/jobs/1/events?history",
			"/v1/log?job=1", "/v1/log?job=1&order=newest", "/v1/log?user=ann", "/v1/log?user=ann&order=newest", "/v1/log?user=nobody",
		} {
			first := ask(s, "GET", path, "").Body.String() // this one fills the index
			n.read = 0
			if again := ask(s, "GET", path, "").Body.String(); again != first && !strings.HasPrefix(path, "/v1/jobs?") {
				t.Errorf("%s gives %s, and then %s", path, first, again)
			}
			read[path] = n.read
		}
		return read
	}
	// In both logs, the last job is at the same place of a block.
	young, old := cost(1024), cost(8*1024)
	for path, read := range old {
		if read > 2*young[path] {
			t.Errorf("%s reads %d lines or records, and %d with an eighth of the history", path, read, young[path])
		}
	}
}

// Each line about ann's job is far from the others, and most do not name her.
func TestLogSearchFindsDistantLines(t *testing.T) {
	n := nodetest.New("p")
	addHistory(t, n, 400)
	job := holdAs(t, n, "Änn", "p")
	var reprint uint64
	for _, step := range []func(){
		func() { addLines(n, job, 1) },
		func() { cancelJob(n, job) },
		func() {
			reprint = n.Commit(&queuepb.Command{By: "eve", Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: job}}}).Job
		},
		func() { addLines(n, reprint, 1) },
		func() {},
	} {
		addHistory(t, n, 400)
		step()
	}
	all, _ := n.Lines(1, 1<<20)
	s := newServer(t, n)
	for query, selects := range map[string]func(queue.Line) bool{
		"user=ann":                           func(l queue.Line) bool { return l.Job == job || l.Job == reprint },
		"user=eve":                           func(l queue.Line) bool { return strings.Contains(string(l.JSON), `"eve"`) },
		fmt.Sprint("job=", job):              func(l queue.Line) bool { return l.Job == job },
		fmt.Sprint("type=reprint&job=", job): func(l queue.Line) bool { return strings.Contains(string(l.JSON), `"type":"reprint"`) },
	} {
		var want []uint64
		for _, l := range all {
			if selects(l) {
				want = append(want, l.Seq)
			}
		}
		forward, _ := searchLog(t, s, query)
		backward, _ := searchLog(t, s, query+"&order=newest")
		if slices.Reverse(backward); len(want) == 0 || !slices.Equal(forward, want) || !slices.Equal(backward, want) {
			t.Errorf("%s finds %v forward and %v backward, want %v", query, forward, backward, want)
		}
	}
}
