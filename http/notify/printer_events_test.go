package notify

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

// Job knows only job 1.
func (n *fakeNode) Job(id uint64) (*node.JobStatus, error) {
	if id != 1 {
		return nil, queue.ErrNoJob
	}
	return &node.JobStatus{Job: &queue.Job{Id: 1, Name: "Order 1042", Key: "w7/1042/label"}}, nil
}

// stepsAfter returns the steps of a worker that starts after a step, as that of a new leader does.
func stepsAfter(t *testing.T, n *fakeNode, s *queuepb.TargetSettings, done step) []step {
	t.Helper()
	w := &worker{Notifier: newNotifier(t, n), target: &queue.Target{Settings: s}, cursor: done.seq, told: done.told}
	steps, err := w.nextSteps()
	if err != nil {
		t.Fatal(err)
	}
	return steps
}

func describe(steps []step) (events []string) {
	for _, s := range steps {
		if e := s.event; e != nil {
			events = append(events, strings.TrimSpace(fmt.Sprint(e.id, " ", e.Type, " ", e.Data.Reason)))
		}
	}
	return events
}

func TestPrinterEvents(t *testing.T) {
	n := new(fakeNode)
	var want []string
	for i, c := range []struct{ fields, events string }{
		{`"report","device":1,"reason":"toner-low-warning"`, ""},
		{`"report","device":1,"job":1,"reason":"media-jam"`, "printer.stopped media-jam"},
		{`"report","device":1,"job":1,"reason":"media-jam","detail":"tray 2"`, ""},
		{`"condition","device":1,"reasons":["toner-low-warning"]`, ""},
		{`"report","device":1,"job":1,"reason":"cover-open"`, "printer.stopped cover-open"},
		{`"report","device":1,"job":1`, "printer.resumed cover-open"},
		{`"report","device":1,"job":1,"reason":"connecting-to-device"`, "printer.stopped connecting-to-device"},
		{`"resume","device":1,"job":1,"state":"completed"`, "printer.resumed connecting-to-device;job.completed"},
		{`"condition","device":1,"reasons":["toner-low-warning","media-empty"]`, "printer.stopped media-empty"},
		{`"resume","device":1`, ""},
		{`"report","device":1,"job":2,"reason":"media-empty"`, ""},
		{`"report","device":1,"job":2`, ""},
		{`"printed","device":1,"job":2`, "printer.resumed media-empty"},
		{`"printer-paused"`, "printer.stopped paused"},
		{`"stopped","device":1,"reason":"identity-changed"`, "printer.stopped identity-changed"},
		{`"printer-resumed"`, ""},
		{`"printer-set","devices":[{"id":1},{"id":2}]`, ""},
		{`"printer-set","devices":[{"id":2}]`, "printer.resumed identity-changed"},
		{`"yield","device":2,"job":3,"reason":"redirected"`, ""},
		{`"yield","device":2,"job":3,"reason":"media-empty"`, "printer.stopped media-empty"},
		{`"printer-removed"`, ""},
		{`"resume","device":3`, ""},
	} {
		n.lines = append(n.lines, lineOf(t, fmt.Sprintf(`{"seq":%d,"type":%s,"printer":"p","hash":"aa"}`, i+1, c.fields)))
		for e := range strings.SplitSeq(c.events, ";") {
			if prefix := map[string]string{"printer": "prn", "job": "evt"}[strings.Split(e, ".")[0]]; prefix != "" {
				want = append(want, fmt.Sprintf("%s_%d_aa %s", prefix, i+1, e))
			}
		}
	}
	steps := stepsAfter(t, n, &queuepb.TargetSettings{}, step{})
	if got := describe(steps); !slices.Equal(got, want) {
		t.Fatalf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	for i, done := range steps { // a failover may repeat the printer's event of a line that has two events
		got, rest := describe(stepsAfter(t, n, &queuepb.TargetSettings{}, done)), describe(steps[i+1:])
		if len(got) < len(rest) || len(got) > len(rest)+1 || !slices.Equal(got, want[len(want)-len(got):]) {
			t.Errorf("after line %d, a new leader sends %q, want %q", done.seq, got, rest)
		}
	}
	if left := steps[len(steps)-1].told; len(left) > 0 {
		t.Errorf("a removed printer is still stopped: %q", left)
	}
	for _, s := range []*queuepb.TargetSettings{{Slack: true}, {Printers: []string{"other"}}} {
		if got := describe(stepsAfter(t, n, s, step{})); strings.Contains(fmt.Sprint(got), "printer.") {
			t.Errorf("%v gets %q", s, got)
		}
	}
}

func TestEventsHaveKeysOnlyOnRequest(t *testing.T) {
	n := new(fakeNode)
	for i, fields := range []string{
		`"done","job":1,"outcome":"in-doubt","state":"held","doubt":{}`,
		`"cancel","job":2,"state":"canceled"`, `"usage","job":2,"ended":"canceled","name":"Order 1043","key":"w7/1043/label"`,
	} {
		n.lines = append(n.lines, lineOf(t, fmt.Sprintf(`{"seq":%d,"type":%s,"printer":"p"}`, i+1, fields)))
	}
	for names, want := range map[bool]string{false: ",;,;", true: "Order 1042,w7/1042/label;Order 1043,w7/1043/label;"} {
		got := ""
		for _, s := range stepsAfter(t, n, &queuepb.TargetSettings{JobNames: names}, step{}) {
			if s.event != nil {
				got += s.event.Data.Name + "," + s.event.Data.Key + ";"
			}
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// The connection breaks during a job, and comes back. The printer resumes only if the job's doubt does not keep other jobs from it.
func TestPrinterResumesOnlyWhenItCanPrint(t *testing.T) {
	const blocked = "printer.stopped other, printer.stopped reserved-for-job, job.in_doubt"
	for _, c := range []struct {
		printer, policy string
		cure            *queuepb.Command
		want            string
	}{
		{"p", "wait", nil, blocked},
		{"alias", "wait", nil, blocked},
		{"p", "hold", nil, "printer.stopped other, printer.resumed other, job.in_doubt"},
		{"alias", "hold", nil, "printer.stopped other, printer.resumed other, job.in_doubt"},
		{"p", "wait", &queuepb.Command{Body: &queuepb.Command_StepAside{StepAside: &queuepb.StepAside{Job: 1}}}, blocked + ", printer.resumed reserved-for-job"},
		{"alias", "wait", &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1}}}, blocked + ", job.canceled, printer.resumed reserved-for-job"},
		{
			"p", "wait", &queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: 1, Answer: &queuepb.Resolve_CameOut{}}}},
			blocked + ", printer.resumed reserved-for-job",
		},
	} {
		n := nodetest.New()
		n.SetPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://192.0.2.1"}, InDoubt: c.policy})
		n.SetPrinter("alias", &queuepb.PrinterSettings{AliasOf: "p", InDoubt: c.policy})
		n.AddJobs(c.printer, "ann", queue.Pending)
		n.Answer(1, &queuepb.Resume{Class: uint32(queue.Blind)})
		n.Announce("p", 1)
		n.Report(1, "other")
		n.Answer(1, &queuepb.Resume{Class: uint32(queue.Blind)})
		if c.cure != nil {
			n.Commit(c.cure)
		}
		lines, _ := n.Lines(1, readLines)
		var got []string
		for _, s := range stepsAfter(t, &fakeNode{lines: lines}, &queuepb.TargetSettings{}, step{}) {
			if e := s.event; e != nil && strings.HasPrefix(e.Type, "job.") {
				got = append(got, e.Type)
			} else if e != nil && e.Data.Printer == "p" {
				got = append(got, e.Type+" "+e.Data.Reason)
			}
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("at %s with in_doubt=%s, and then %v: got %q, want %s", c.printer, c.policy, c.cure, got, c.want)
		}
	}
}
