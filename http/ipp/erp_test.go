package ipp

import (
	"slices"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestJobsAsOdooListsThem(t *testing.T) {
	n := newNode("office")
	n.AddJobs("office", "ann", queue.Aborted)
	got := ask(t, handler(t, n), goipp.OpGetJobs, "office", keywords("which-jobs", "all"),
		keywords("requested-attributes", "printer-uri", "job-printer-uri", "job-state-reasons")).Job
	if uri := textsIn(got, "printer-uri"); len(uri) != 1 || !slices.Equal(uri, textsIn(got, "job-printer-uri")) {
		t.Errorf("printer-uri is %q", uri)
	}
	if reasons := textsIn(got, "job-state-reasons"); !slices.Equal(reasons, []string{"aborted-by-system"}) {
		t.Errorf("job-state-reasons is %q", reasons)
	}
}

func TestPrintersDifferInMakeAndModel(t *testing.T) {
	h := handler(t, newNode())
	for info, want := range map[string]string{
		"": "printq - office", "Second floor": "printq - Second floor", "Büro (2)": "printq - Büro (2)",
		`4x6" labels`: "printq - 4x6 labels", "a\\b\r\nc": "printq - a b c",
	} {
		p := &node.PrinterStatus{Printer: &queue.Printer{Name: "office", Description: &queuepb.PrinterDescription{Info: info}}}
		if got := textsIn(h.printerIdentity(base{}, p), "printer-make-and-model"); got[0] != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSingleReason(t *testing.T) {
	for _, c := range []struct {
		state                queue.JobState
		reason, output, want string
	}{
		{queue.Completed, "job-completed-successfully", "confirmed", "job-completed-successfully"},
		{queue.Completed, "job-completed-successfully", "sent", "queued-in-device"},
		{queue.Completed, "job-completed-with-warnings", "sent", "job-completed-with-errors"},
		{queue.Held, "in-doubt", "", "none"},
	} {
		j := &queue.Job{State: uint32(c.state), Reason: c.reason, Units: 1, Printed: 1}
		queue.SetOutput(j, c.output)
		if got := singleReason(j); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
