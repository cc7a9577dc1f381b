package ipp

import (
	"strings"
	"testing"
	"time"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestLostDocumentAlarm(t *testing.T) {
	now := time.Unix(1e9, 0)
	for name, c := range map[string]struct {
		change func(*queue.Job)
		want   string
	}{
		"lost":           {func(*queue.Job) {}, `check the jobs 7 from "odoo" at 10.1.0.7 for office.`},
		"signed in":      {func(j *queue.Job) { j.Sender, j.OwnerName = nil, "erp" }, `check the jobs 7 from "erp" for office.`},
		"told to resend": {func(j *queue.Job) { j.ToldToResend = true }, ""},
		"refused":        {func(j *queue.Job) { j.Reason = "no-document" }, ""},
		"an hour ago":    {func(j *queue.Job) { j.Ended = now.Add(-time.Hour).UnixNano() }, ""},
	} {
		j := &queue.Job{
			Id: 7, Printer: "office", User: "odoo", Reason: "document-timed-out", Ended: now.UnixNano(),
			Sender: &queuepb.Sender{Address: []byte{10, 1, 0, 7}},
		}
		c.change(j)
		if got := LostDocumentAlarm([]*node.JobStatus{{Job: j}}, now); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
