package cluster

import (
	"log/slog"
	"net/http/httptest"
	"testing"
	"time"

	printqhttp "printq/http"
	"printq/http/api"
	"printq/http/client"
	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

// The status and the metrics mean the same by a stopped printer.
func TestStoppedAsInMetrics(t *testing.T) {
	for _, c := range []struct {
		name            string
		toAdopt         uint64 // how many of the pool's two devices have served another cluster
		paused          bool
		stopped, listed bool
	}{
		{name: "working"},
		{name: "paused", paused: true},
		{name: "one device to adopt", toAdopt: 1, listed: true},
		{name: "both to adopt", toAdopt: 2, stopped: true, listed: true},
		{name: "paused, one to adopt", toAdopt: 1, paused: true, stopped: true, listed: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := nodetest.New()
			n.SetPrinter("pool", &queuepb.PrinterSettings{Devices: []string{"tray:/a", "tray:/b"}})
			for i := range c.toAdopt {
				n.Answer(i+1, &queuepb.Resume{Cluster: "other"})
			}
			if c.paused {
				n.Commit(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "pool"}}})
			}
			n.AddJobs("pool", "ada", queue.Pending)

			s, counts := statusOf(t, n), n.Stats().Printers
			if got := isStopped(&s.printers[0]); got != c.stopped || got != (counts.Stopped == 1) {
				t.Errorf("stopped: %t, want %t; the metrics count %d", got, c.stopped, counts.Stopped)
			}
			alarms := s.workAlarms()
			if c.paused && c.toAdopt == 0 { // the job waits for a person, but nothing is wrong with the printer
				if len(alarms) != 1 || alarms[0] != "1 job cannot print while paused, at pool: printq printer resume pool" || counts.StoppedWithJobs != 0 {
					t.Errorf("alarms: %q; the metrics count %d", alarms, counts.StoppedWithJobs)
				}
			} else if len(alarms) != counts.StoppedWithJobs {
				t.Errorf("alarms: %q; the metrics count %d", alarms, counts.StoppedWithJobs)
			}
			if got := len(s.Stopped) == 1; got != c.listed {
				t.Errorf("listed: %t, want %t", got, c.listed)
			}
		})
	}
}

// statusOf reads printers and jobs through a real API.
func statusOf(t *testing.T, n *nodetest.Node) *status {
	handler, err := printqhttp.New(printqhttp.Options{Node: n, Member: 1, Insecure: true, Access: nodetest.Open(n), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(handler.Handler())
	defer server.Close()
	c, err := client.New(server.URL, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	s := &status{Cluster: &api.Cluster{Version: queue.Version}}
	if err := s.readWork(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	return s
}
