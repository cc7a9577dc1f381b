package http

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestOutputOutlivesTheRecord(t *testing.T) {
	for feedback, want := range map[queue.Feedback]string{queue.Confirms: "confirmed", queue.NoFeedback: "sent"} {
		synctest.Test(t, func(t *testing.T) {
			n := nodetest.New("p")
			s := newServer(t, n)
			n.Answer(1, &queuepb.Resume{Feedback: uint32(feedback)})
			ask(s, "POST", "/v1/printers/p/test", "")
			n.End("p", &queuepb.Done{Units: 1})
			if j := decodeAs[api.Job](t, ask(s, "GET", "/v1/jobs/1", "")); j.Output != want {
				t.Errorf("want %s: %+v", want, j)
			}
			time.Sleep(48 * time.Hour)
			n.Commit(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: &queuepb.Expire{Finished: []uint64{1}}}})
			if j := decodeAs[api.Job](t, ask(s, "GET", "/v1/jobs/1?history", "")); j.Output != want || !j.FromLog || j.State != "completed" {
				t.Errorf("want %s from the log: %+v", want, j)
			}
		})
	}
}

func TestNewPrinterSaysWhatIsNotKnown(t *testing.T) {
	n := nodetest.New()
	s := newServer(t, n, func(o *Options) { o.CheckDevice = func(string) error { return nil } })
	warns := func(p api.Printer) bool {
		return slices.ContainsFunc(p.Warnings, func(w api.Warning) bool {
			return w.Code == "language-unknown" && strings.Contains(w.Message, "--kind")
		})
	}
	p := decodeAs[api.Printer](t, ask(s, "PUT", "/v1/printers/q", `{"device":"socket://printer.invalid"}`))
	if !p.Unchecked || !p.Status[0].Unchecked || p.State != "idle" || p.Status[0].PromiseKeyword != "" || warns(p) {
		t.Errorf("before an answer: %+v", p)
	}
	n.Answer(p.Status[0].ID, &queuepb.Resume{Class: uint32(queue.Blind)})
	p = decodeAs[api.Printer](t, ask(s, "GET", "/v1/printers/q", ""))
	if p.Unchecked || p.Status[0].Unchecked || p.Status[0].PromiseKeyword != "sent" || !warns(p) {
		t.Errorf("after an answer: %+v", p)
	}
	for uri, want := range map[string]bool{
		"socket://a.invalid?pjl=off": true, "lpd://b.invalid/q": true, "socket://c.invalid?speaks=zpl": false, "ipp://d.invalid/p": false,
		"tray:/t": false, "head://e.invalid": false,
	} {
		if p := decodeAs[api.Printer](t, ask(s, "PUT", "/v1/printers/r", `{"device":"`+uri+`"}`)); p.Device != uri || warns(p) != want {
			t.Errorf("%s: want a warning %t: %+v", uri, want, p)
		}
	}
}
