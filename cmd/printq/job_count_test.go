package main

import (
	"net/http"
	"strings"
	"testing"
	"testing/iotest"

	"printq/cmd/printq/internal/cli"
	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestTerminalAsksHowManyPrinted(t *testing.T) {
	const question = "How many pages printed (0 to 1)? "
	for _, c := range []struct {
		command, typed string
		terminal       bool
		says           string
		state          queue.JobState
		start          uint32
		warnings       int
	}{
		{"release 1", "0\n", true, question, queue.Processing, 0, 0},
		{"release 1", "2\n-1\n1\n", true, "enter a number from 0 to 1", queue.Processing, 1, 0},
		{"release 1", "", true, "job 1 stays held", queue.Held, 0, 1},
		{"release 1 --start-over", "", true, "", queue.Processing, 0, 0},
		{"release 1", "0\n", false, "warning", queue.Processing, 1, 1},
		{"move 1 --to q", "0\n", true, question, queue.Pending, 0, 0},
		{"move 1 --to q", "1\n", true, question, queue.Pending, 1, 0},
		{"move 1 --to q", "", true, "job 1 stays held", queue.Held, 0, 0},
		{"move 1 --to q", "0\n", false, "", queue.Pending, 1, 1},
	} {
		n := nodetest.New("p", "q")
		n.Answer(1, &queuepb.Resume{Feedback: uint32(queue.NoFeedback)})
		n.AddJobs("p", "ann", queue.Pending)
		s := newSiteOf(t, n, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			if j, _ := n.Job(1); j.Stopping != 0 {
				n.End("p", &queuepb.Done{Units: 1, Stopped: true})
			}
			next.ServeHTTP(w, r)
		})
		if strings.HasPrefix(c.command, "release") {
			s.must("job hold 1", "")
		}
		var said strings.Builder
		keyboard := iotest.OneByteReader(strings.NewReader(c.typed))
		app := &cli.App{Terminal: c.terminal, Stdin: keyboard, Stdout: &said, Stderr: &said, Getenv: cli.NoEnvironment}
		code := run(t.Context(), app, split("job "+c.command+" --server "+s.url))
		wantSaid(t, said.String(), c.says)
		if c.says == question {
			wantSaid(t, said.String(), "Look for job 1", "It was printing on printer p, device ", "the remaining pages will print")
		}
		s.must("job show 1", "") // lets a move end
		j, _ := n.Job(1)
		if queue.JobState(j.State) != c.state || j.Start != c.start || len(j.Warnings) != c.warnings || (code != 0) != (c.state == queue.Held) {
			t.Errorf("%+v: exit code %d, and the job is %v\n%s", c, code, j.Job, &said)
		}
	}
}
