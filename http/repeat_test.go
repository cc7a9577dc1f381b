package http

import (
	"cmp"
	"strings"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/queue/queuepb"
)

// Each change is repeated at another member, at once and again after all the others, which undo many of them.
func TestEveryChangeIsCarriedOutOnce(t *testing.T) {
	n := nodetest.New("p", "q")
	n.Commit(&queuepb.Command{Body: &queuepb.Command_SetPerson{SetPerson: &queuepb.SetPerson{Account: &queuepb.Account{Source: "ldap", Subject: "1", Login: "zoe"}}}})
	s, other := newServer(t, n, withNotifier), newServer(t, n, withNotifier)
	changes := []struct {
		request, body, header string
		done                  bool // the repeat gets a problem with the outcome done
	}{
		{request: "POST /v1/printers/p/pause"},
		{request: "POST /v1/printers/p/jobs?hold=true", body: "x"},
		{request: "POST /v1/jobs/1/move", body: `{"printer":"q"}`},
		{request: "POST /v1/jobs/1/cancel"},
		{request: "POST /v1/jobs/1/reprint"},
		{request: "POST /v1/printers/p/redirect", body: `{"to":"q","force":true}`},
		{request: "POST /v1/printers/q/reject"},
		{request: "POST /v1/printers/q/accept"},
		{request: "POST /v1/printers/q/default"},
		{request: "POST /v1/printers/q/describe", body: `{"info":"a"}`},
		{request: "POST /v1/printers/q/describe", body: `{"info":"b"}`},
		{request: "POST /v1/printers/q/networks", body: `{"network":"10.1.0.0/16"}`},
		{request: "POST /v1/printers/q/networks", body: `{"network":"10.1.0.0/16","end":true}`},
		{request: "PUT /v1/printers/r", body: `{"device":"tray:/r"}`},
		{request: "PATCH /v1/printers/r", body: `{"ttl":"1h"}`},
		{request: "DELETE /v1/printers/r"},
		{request: "PATCH /v1/printers/s", body: `{"devices":["tray:/s"]}`, header: "If-None-Match: *", done: true},
		{request: "POST /v1/tokens", body: `{"name":"eve","roles":["submit"]}`, done: true},
		{request: "POST /v1/tokens/1/roles", body: `{"role":"audit"}`},
		{request: "DELETE /v1/tokens/1"},
		{request: "POST /v1/groups/roles", body: `{"group":"g","role":"audit"}`},
		{request: "POST /v1/groups/roles", body: `{"group":"g","role":"audit","take":true}`},
		{request: "POST /v1/people/zoe/sign-out"},
		{request: "POST /v1/people/zoe/block"},
		{request: "POST /v1/people/zoe/unblock"},
		{request: "POST /v1/members", done: true},
		{request: "DELETE /v1/members/3"},
		{request: "POST /v1/leader/pin", body: `{"lasts":"1h"}`},
		{request: "POST /v1/clock/confirm"},
		{request: "POST /v1/version/hold"},
		{request: "POST /v1/version/release"},
		{request: "POST /v1/log/settings", body: `{"keep":"48h"}`},
		{request: "POST /v1/targets", body: `{"name":"hook","url":"http://127.0.0.1:1/"}`},
		{request: "DELETE /v1/targets/hook"},
		{request: "POST /v1/authority"},
	}
	// send reports whether a change has written a line, and the outcome of its problem.
	send := func(s *Server, i int) (changed bool, outcome, answer string) {
		c, lines := changes[i], n.Stats().Lines
		method, target, _ := strings.Cut(c.request, " ")
		w := ask(s, method, target, c.body, api.HeaderKey+": "+method+target, cmp.Or(c.header, "X: y"))
		if w.Code >= 300 {
			outcome = decodeAs[api.Problem](t, w).Outcome
		}
		return n.Stats().Lines > lines, outcome, w.Body.String()
	}
	for i, c := range changes {
		if changed, outcome, answer := send(s, i); !changed || outcome != "" {
			t.Errorf("%s changes something: %v; %s", c.request, changed, answer)
		}
		if changed, outcome, answer := send(other, i); changed || outcome != map[bool]string{true: api.OutcomeDone}[c.done] {
			t.Errorf("the repeat of %s changes something: %v; %s", c.request, changed, answer)
		}
	}
	for i, c := range changes {
		if changed, outcome, answer := send(other, i); changed || outcome != "" && outcome != api.OutcomeDone {
			t.Errorf("the late repeat of %s changes something: %v; %s", c.request, changed, answer)
		}
	}
}
