package http

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/nodetest"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestStatusMetrics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("idle", "busy", "paused", "jammed")
		s := newServer(t, n)
		want := func(lines ...string) {
			t.Helper()
			scraped := ask(s, "GET", "/metrics", "").Body.String()
			for _, line := range lines {
				if !strings.Contains(scraped, "\nprintq_"+line+"\n") {
					t.Errorf("the metrics lack printq_%s", line)
				}
			}
		}
		want(`printers{state="idle"} 4`, "oldest_waiting_job_age_seconds 0", "ready 1", "refusing_documents 0",
			`members{state="up"} 1`, `members{state="down"} 1`, `members{state="cut_off"} 0`, "failures_tolerated -1")

		n.AddJobs("idle", "ann", queue.Held)
		n.AddJobs("busy", "ann", queue.Processing)
		time.Sleep(time.Hour)
		n.Commit(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "paused"}}})
		n.AddJobs("paused", "ann", queue.Pending)
		n.AddJobs("jammed", "ann", queue.Stopped)
		time.Sleep(time.Minute)
		n.Fail("Ready", node.ErrDiskFull)
		want(`printers{state="idle"} 1`, `printers{state="processing"} 1`, `printers{state="paused"} 1`, `printers{state="stopped"} 1`,
			"printers_stopped_with_jobs 1", "oldest_waiting_job_age_seconds 60", "ready 0", "refusing_documents 1")
	})
}
