package printer

import (
	"strings"
	"testing"

	"printq/queue"
	"printq/queue/queuepb"
)

func TestReprintOpensNoDrawer(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ device, receipt, pulse string }{
		{"speaks=escpos", "\x1b@tea\n\x1dV\x00", "\x1bp0AA"},
		{"speaks=starprnt", "\x1b@tea\n\x1bd3", "\a\x1a\a"},
		{"speaks=star", "tea\n", "\a\x1a\a"},
	} {
		t.Run(c.device, func(t *testing.T) {
			f := newFileTill(t, c.device)
			f.detectAndSubmit(t, queue.Edition(queue.Version), c.receipt+c.pulse, "", 1)
			first := f.sentAfter(t, 1, "completed")
			f.mu.Lock()
			f.documents[2] = f.documents[1]
			f.mu.Unlock()
			f.fact(&queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: 1}}})
			both := f.sentAfter(t, 2, "completed")
			if n := strings.Count(both, c.pulse); n != 1 || !strings.Contains(first, c.pulse) || len(both) <= len(first) {
				t.Errorf("the job and its reprint sent %d pulses: %.200q", n, both)
			}
		})
	}
}
