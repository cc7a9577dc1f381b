package http

import (
	"fmt"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

// A check refuses a change if and only if the change is refused, and for the same reason.
func TestCheckAgreesWithTheChange(t *testing.T) {
	type step func(*nodetest.Node, *Server)
	post := func(path, body string) step {
		return func(_ *nodetest.Node, s *Server) { mustAsk(t, s, "POST", "/v1/"+path, body) }
	}
	begin := func(printer string, class queue.Class) step {
		return func(n *nodetest.Node, s *Server) {
			n.Answer(1, &queuepb.Resume{Class: uint32(class)})
			mustAsk(t, s, "POST", "/v1/printers/"+printer+"/jobs", "1\f2\f3")
		}
	}
	page := func(n *nodetest.Node, _ *Server) { n.Printed("p", 1) }
	fail := func(n *nodetest.Node, _ *Server) {
		n.End("p", &queuepb.Done{Units: 1, Stopped: true, Failure: "document-damaged"})
	}
	pause, redirect := post("printers/p/pause", ""), post("printers/p/redirect", `{"to":"q","force":true}`)
	refusals := map[string]bool{}
	for name, steps := range map[string][]step{
		"idle":                       {},
		"printing":                   {begin("p", queue.Fenced), page},
		"nothing sent":               {begin("p", queue.Blind)},
		"nothing sent for the alias": {begin("alias", queue.Blind)},
		"nothing sent, canceled":     {begin("p", queue.Blind), post("jobs/1/cancel", "")},
		"nothing spooled":            {begin("p", queue.WholeJob)},
		"reserved":                   {begin("p", queue.Fenced), page, fail},
		"reserved for the alias":     {begin("alias", queue.Fenced), page, fail},
		"reserved, job pending":      {begin("p", queue.Fenced), page, fail, pause, post("jobs/1/release", "")},
		"reserved, redirected":       {begin("p", queue.Fenced), page, fail, redirect},
	} {
		for _, changes := range [][][2]string{
			{{"p", `{"device":"tray:/new"}`}},
			{{"p", `{"in_doubt":"hold"}`}, {"alias", `{"in_doubt":"hold"}`}},
			{{"alias", `{"alias_of":"q"}`}, {"p", `{"device":"tray:/new"}`}},
			{{"alias", `{"in_doubt":"hold"}`}, {"p", `{"device":"tray:/new"}`}},
		} {
			n := nodetest.New("p", "q")
			s := newServer(t, n)
			mustAsk(t, s, "PUT", "/v1/printers/alias", `{"alias_of":"p"}`)
			for _, step := range steps {
				step(n, s)
			}
			body := ""
			for _, c := range changes {
				body += fmt.Sprintf(`,{"name":%q,"patch":%s}`, c[0], c[1])
			}
			checks := decodeAs[api.PrinterChecks](t, ask(s, "POST", "/v1/printers:check", `{"changes":[`+body[1:]+`]}`)).Checks
			for i, c := range changes {
				var checked, refused api.Problem
				if checks[i].Problem != nil {
					checked = *checks[i].Problem
				}
				if w := ask(s, "PATCH", "/v1/printers/"+c[0], c[1]); w.Code != 200 {
					refused = decodeAs[api.Problem](t, w)
				}
				if refusals[refused.Code] = true; checked != refused {
					t.Errorf("%s, %v: the check says %q, the change %q", name, changes[:i+1], checked.Detail, refused.Detail)
				}
			}
		}
	}
	if !refusals[""] || !refusals["device-busy"] || !refusals["device-reserved"] {
		t.Errorf("the changes ended only as %v", refusals)
	}
}
