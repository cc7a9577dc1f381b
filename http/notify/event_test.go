package notify

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"printq/node/audit"
	"printq/queue"
	"printq/queue/queuepb"
)

func lineOf(t *testing.T, text string) queue.Line {
	t.Helper()
	var l line
	if err := json.Unmarshal([]byte(text), &l); err != nil {
		t.Fatal(err)
	}
	return queue.Line{Seq: l.Seq, Job: l.Job, Printer: l.Printer, JSON: []byte(text)}
}

func TestEventTypes(t *testing.T) {
	const doubt = `"doubt":{"copy":1,"from":2,"to":2,"id":4,"why":"reported","values":["Okafor.pdf"]}`
	for fields, want := range map[string]string{
		`"type":"done","outcome":"completed","state":"completed"`:            "job.completed",
		`"type":"resolve","state":"completed"`:                               "job.completed",
		`"type":"cancel","state":"canceled"`:                                 "job.canceled",
		`"type":"expire","state":"aborted","reason":"job-ttl-expired"`:       "job.aborted",
		`"type":"close","state":"aborted","reason":"no-document"`:            "job.aborted",
		`"type":"done","outcome":"document-format-error","state":"held"`:     "job.failed",
		`"type":"resume","outcome":"attempt-closed","state":"held",` + doubt: "job.failed",
		`"type":"done","outcome":"in-doubt","state":"held",` + doubt:         "job.in_doubt",
		`"type":"resume","outcome":"in-doubt","state":"held",` + doubt:       "job.in_doubt",
		`"type":"doubt","state":"held",` + doubt:                             "job.in_doubt",
		`"type":"job-restored","state":"held",` + doubt:                      "job.in_doubt",
		`"type":"done","outcome":"in-doubt","state":"processing",` + doubt:   "",
		`"type":"resume","outcome":"stopped","state":"held",` + doubt:        "",
		`"type":"done","outcome":"held","state":"held"`:                      "",
		`"type":"cancel","state":"processing","stopping":"cancel"`:           "",
		`"type":"hold","state":"held","force":true,` + doubt:                 "",
		`"type":"hold","state":"held","doubt":{"why":"held-by-force"}`:       "job.in_doubt",
		`"type":"close","state":"completed"`:                                 "",
		`"type":"step-aside","state":"held"`:                                 "",
		`"type":"submit","state":"held","name":",\"state\":\"completed"`:     "",
	} {
		l := lineOf(t, `{"seq":7,"printer":"ward3-a","job":1,`+fields+`,"hash":"0123456789abcdef0123"}`)
		e, err := eventOf(l, &queuepb.TargetSettings{Printers: []string{"labels", "ward3-*"}})
		body, _ := json.Marshal(e)
		if err != nil || (e == nil) != (want == "") || e != nil && (e.Type != want || e.id != "evt_7_0123456789abcdef") || strings.Contains(string(body), "Okafor") {
			t.Errorf("%s: got %s, %v; want %q", fields, body, err, want)
		}
		if e, _ := eventOf(l, &queuepb.TargetSettings{Printers: []string{"ward3", "ward4-*"}}); e != nil {
			t.Errorf("%s: sent to the target of other printers", fields)
		}
	}
}

func TestDoubtInPieces(t *testing.T) {
	for _, c := range []struct{ state, bounds, text string }{
		{"held", `"unit":"label","at_least":0,"at_most":20`, "say what came out of labels 1 to 20."},
		{"completed", `"unit":"receipt","at_least":2,"at_most":3`, "but receipt 3 may be missing or printed twice."},
		{"completed", `"unit":"label","at_least":8,"at_most":9,"earlier":[{"first":2,"last":2}]`, "printed twice, and so may label 2."},
	} {
		l := lineOf(t, `{"seq":7,"type":"doubt","printer":"p","job":1,"state":"`+c.state+`","doubt":{"copy":1,"from":1,"to":1,`+c.bounds+`},"hash":"aa"}`)
		e, err := eventOf(l, &queuepb.TargetSettings{})
		if err != nil {
			t.Fatal(err)
		}
		if body, _ := json.Marshal(e); !strings.Contains(string(body), c.bounds) {
			t.Errorf("the event lacks %s: %s", c.bounds, body)
		}
		if got := slackMessageOf(e, "").Text; !strings.Contains(got, c.text) {
			t.Errorf("got %q, want %q in it", got, c.text)
		}
	}
}

func TestCompletedWithAPageInDoubt(t *testing.T) {
	l := lineOf(t, `{"seq":7,"type":"done","printer":"p","job":1,"outcome":"completed","state":"completed","doubt":{"copy":1,"from":2,"to":2,"id":4},"hash":"aa"}`)
	e, err := eventOf(l, &queuepb.TargetSettings{})
	if err != nil || e.Type != "job.completed" || e.Data.Reason != "job-completed-with-warnings" || e.Data.Doubt.From != 2 {
		t.Errorf("%+v, %v", e, err)
	}
}

func TestCompletedJobHasItsOutput(t *testing.T) {
	for _, field := range []string{`,"output":"sent"`, `,"output":"confirmed"`, ""} {
		for _, completed := range []int{1, readLines} { // the usage lines are within the first read, or beyond it
			n := new(fakeNode)
			for seq := 1; seq < completed; seq++ {
				n.lines = append(n.lines, jobLine(t, seq, "pending"))
			}
			n.lines = append(n.lines, jobLine(t, completed, "completed"))
			for _, usage := range []string{`"job":2,"ended":"canceled","output":"sent"`, `"job":1,"count":"sent"`, `"job":1,"ended":"completed"` + field} {
				n.lines = append(n.lines, lineOf(t, fmt.Sprintf(`{"seq":%d,"type":"usage",%s}`, len(n.lines)+1, usage)))
			}
			w := &worker{Notifier: newNotifier(t, n), target: &queue.Target{Settings: &queuepb.TargetSettings{}}}
			steps, err := w.nextSteps()
			if err != nil {
				t.Fatal(err)
			}
			e := steps[completed-1].event
			if body, _ := json.Marshal(e); !strings.HasSuffix(string(body), `"state":"completed"`+field+"}}") {
				t.Errorf("got %s, want %q after the state", body, field)
			}
			if text := slackMessageOf(e, "/").Text; strings.Contains(text, "only sent") != strings.Contains(field, "sent") {
				t.Errorf("%s: %s", field, text)
			}
		}
	}
}

// TestEventsOfRealLines reads what package queue has written: each job that ends has exactly one such event, and each
// restore has one.
func TestEventsOfRealLines(t *testing.T) {
	files, _ := filepath.Glob("../../queue/testdata/golden-*.ndjson")
	seen := map[string]bool{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		ends := map[uint64]int{}
		var causes audit.Stops
		for raw := range strings.Lines(string(text)) {
			l := lineOf(t, raw)
			e, err := eventOf(l, &queuepb.TargetSettings{})
			if err != nil {
				t.Fatal(err)
			}
			if parsed, _ := parse(l); parsed.State == "completed" || parsed.State == "canceled" || parsed.State == "aborted" {
				if e != nil {
					ends[l.Job]++
				}
				if ends[l.Job] != 1 {
					t.Errorf("%s: job %d has ended %d times by line %d", file, l.Job, ends[l.Job], l.Seq)
				}
			}
			if e != nil {
				seen[e.Type] = true
			}
			if causes, e, err = printerEventOf(l, causes, &queuepb.TargetSettings{}); err != nil {
				t.Fatal(err)
			} else if e != nil {
				seen[e.Type] = true
			}
		}
	}
	for _, kind := range []string{"job.completed", "job.canceled", "job.aborted", "job.in_doubt", "cluster.restored", "printer.stopped", "printer.resumed"} {
		if !seen[kind] {
			t.Errorf("no event %s", kind)
		}
	}
}
