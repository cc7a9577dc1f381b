package lpd_test

import (
	"slices"
	"strings"
	"testing"

	"printq/http/tcpserver/tcpservertest"
	"printq/queue"
)

func TestLongQueue(t *testing.T) {
	n := tcpservertest.New("labels")
	n.AddJobs("labels", "ann", queue.Processing)
	n.AddJobs("labels", "ann", slices.Repeat([]queue.JobState{queue.Pending}, 510)...)
	addr, _ := serve(t, n, nil)
	for command, want := range map[string]string{"\x03labels\n": "\nactive ", "\x04labels\n": "more than 500 jobs", "\x04labels 2\n": "[job 2]"} {
		if got := ask(t, addr, command); !strings.Contains(got, want) {
			t.Errorf("%q lacks %q: %.200s", command, want, got)
		}
	}
}
