package http

import (
	"testing"
	"testing/synctest"
	"time"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestWaitUntil(t *testing.T) {
	const get, post = "/v1/jobs/1?wait=1m", "/v1/printers/p/jobs?wait=1m"
	doubt, done := &queuepb.Done{Stopped: true, Unclear: true, Failure: "media-jam"}, &queuepb.Done{Units: 1}
	for _, c := range []struct {
		method, target string
		end            *queuepb.Done
		state          string
		first, again   time.Duration
	}{
		{"GET", get + "&until=settled", doubt, "held", 2 * time.Second, 0},
		{"GET", get + "&until=settled", done, "completed", 2 * time.Second, 0},
		{"GET", get + "&until=ended", done, "completed", 2 * time.Second, 0},
		{"GET", get + "&until=ended", doubt, "held", time.Minute, time.Minute},
		{"POST", post + "&until=settled", doubt, "held", 2 * time.Second, 0},
		{"POST", post, doubt, "held", time.Minute, time.Minute},
		{"POST", post + "&until=attention", doubt, "held", 2 * time.Second, 0},
		{"GET", get + "&until=attention", done, "completed", 2 * time.Second, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := nodetest.New("p")
			s := newServer(t, n)
			ask(s, "POST", "/v1/printers/p/jobs", "x", "Idempotency-Key: k")
			time.AfterFunc(time.Second, func() { n.Start("p") })
			time.AfterFunc(2*time.Second, func() {
				n.End("p", &queuepb.Done{Units: c.end.Units, Stopped: c.end.Stopped, Unclear: c.end.Unclear, Failure: c.end.Failure})
			})
			for _, want := range []time.Duration{c.first, c.again} {
				start := time.Now()
				job := decodeAs[api.Job](t, ask(s, c.method, c.target, "x", "Idempotency-Key: k"))
				if took := time.Since(start); job.State != c.state || took != want {
					t.Errorf("%s: %s after %v, want %s after %v", c.target, job.State, took, c.state, want)
				}
			}
		})
	}
}

func TestUntilIsChecked(t *testing.T) {
	n := nodetest.New("p")
	s := newServer(t, n)
	for _, query := range []string{"until=settled", "until=done&wait=1s", "until=ended&wait=1s&index=1"} {
		for target, method := range map[string]string{"/v1/jobs/1?": "GET", "/v1/printers/p/jobs?": "POST", "/v1/printers/p/jobs:batch?": "POST"} {
			if w := ask(s, method, target+query, "x"); w.Code != 400 {
				t.Errorf("%s%s: %d", target, query, w.Code)
			}
		}
	}
	if _, err := n.Job(1); err == nil {
		t.Error("a refused submit has made a job")
	}
}

// The record of job 2 does not change when the printer stops during job 1.
func TestWaitForAttention(t *testing.T) {
	for target, want := range map[string]time.Duration{
		"/v1/jobs/1?wait=1m&until=attention": 2500 * time.Millisecond,
		"/v1/jobs/2?wait=1m&until=attention": 3 * time.Second,
		"/v1/jobs/2?wait=1m&until=settled":   time.Minute,
	} {
		synctest.Test(t, func(t *testing.T) {
			n := nodetest.New("p")
			s := newServer(t, n)
			n.AddJobs("p", "ann", queue.Pending, queue.Pending)
			n.Start("p")
			time.AfterFunc(2500*time.Millisecond, func() { n.Report(1, "media-jam") })
			start := time.Now()
			job := decodeAs[api.Job](t, ask(s, "GET", target, ""))
			if took := time.Since(start); job.NeedsPerson != "printer-stopped" || took != want {
				t.Errorf("%s: needs %q after %v, want printer-stopped after %v", target, job.NeedsPerson, took, want)
			}
		})
	}
}

// A pause is not an alarm, but only a person can end it.
func TestWaitForAttentionAtPausedPrinter(t *testing.T) {
	for until, want := range map[string]time.Duration{"attention": 3 * time.Second, "settled": time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			n := nodetest.New("p")
			s := newServer(t, n)
			n.AddJobs("p", "ann", queue.Pending)
			time.AfterFunc(2500*time.Millisecond, func() { ask(s, "POST", "/v1/printers/p/pause", "") })
			start := time.Now()
			job := decodeAs[api.Job](t, ask(s, "GET", "/v1/jobs/1?wait=1m&until="+until, ""))
			if took := time.Since(start); job.WaitCause != "paused" || job.NeedsPerson != "" || took != want {
				t.Errorf("until=%s: waits for %q and needs %q after %v, want a pause after %v", until, job.WaitCause, job.NeedsPerson, took, want)
			}
		})
	}
}

// The alarm of an absent site covers its jobs, so they have no needs_person.
func TestWaitForAttentionAtAbsentSite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New()
		s := newServer(t, n)
		joinSite(t, s, n, "shop")
		n.SetPrinter("p", &queuepb.PrinterSettings{Devices: []string{"file:/1?site=shop"}})
		n.AddJobs("p", "ann", queue.Pending, queue.Pending)
		n.Start("p")
		n.Report(1, queue.WaitsForSite) // an agent that only restarts needs nobody
		time.AfterFunc(20500*time.Millisecond, func() {
			n.Commit(&queuepb.Command{Body: &queuepb.Command_ObserveSites{ObserveSites: &queuepb.ObserveSites{Absent: []string{"shop"}}}})
		})
		start := time.Now()
		for _, id := range []string{"2", "1"} {
			job := decodeAs[api.Job](t, ask(s, "GET", "/v1/jobs/"+id+"?wait=1m&until=attention", ""))
			if took := time.Since(start); !job.NeedsAttention || took != 21*time.Second {
				t.Errorf("job %s after %v: %+v", id, took, job)
			}
		}
	})
}
