package http

import (
	"strings"
	"testing"

	"printq/http/access"
	"printq/http/api"
	"printq/http/nodetest"
	"printq/queue/queuepb"
)

func TestRoutesNeedRightsAtBothEnds(t *testing.T) {
	n := nodetest.New("p", "q")
	n.Commit(&queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{
		Name: "payroll", Settings: &queuepb.PrinterSettings{AliasOf: "p"},
	}}})
	s := newServer(t, n, strict(t, n))
	for _, c := range []struct {
		roles, method, path, body string
		missing                   string // the role; empty: it is allowed
	}{
		{"operate:q", "POST", "p/redirect", `{"to":"q"}`, "operate:p"},
		{"operate:p operate:payroll", "POST", "p/redirect", `{"to":"Q"}`, "operate:q"},
		{"operate:p operate:q", "POST", "p/redirect", `{"to":"q"}`, "operate:payroll"},
		{"operate:p operate:payroll operate:q", "POST", "p/redirect", `{"to":"q"}`, ""},
		{"operate:p", "POST", "p/redirect", `{"back":true}`, ""},
		{"admin:payroll", "PUT", "payroll", `{"alias_of":"q"}`, "admin:q"},
		{"admin:payroll", "PUT", "payroll", `{"alias_of":"p","ttl":"1h"}`, ""},
	} {
		token := access.NewToken()
		hash := token.Hash()
		n.Commit(&queuepb.Command{Body: &queuepb.Command_AddToken{AddToken: &queuepb.AddToken{Sha256: hash[:], Name: "eve", Roles: strings.Fields(c.roles)}}})
		w := ask(s, c.method, "/v1/printers/"+c.path, c.body, "Authorization: Bearer "+token.String())
		if c.missing == "" && w.Code != 200 || c.missing != "" && (w.Code != 403 || !strings.Contains(w.Body.String(), "role "+c.missing+",")) {
			t.Errorf("%s with %s: %d %s", c.body, c.roles, w.Code, w.Body)
		}
	}
}

func TestRedirectToAnotherKind(t *testing.T) {
	s := newServer(t, nodetest.New())
	step := func(method, path, body string, status int, words string) api.Printer {
		t.Helper()
		w := ask(s, method, "/v1/printers/"+path, body)
		if w.Code != status || !strings.Contains(w.Body.String(), words) {
			t.Fatalf("%s %s: %d %s", path, body, w.Code, w.Body)
		}
		if status != 200 {
			return api.Printer{}
		}
		return decodeAs[api.Printer](t, w)
	}
	step("PUT", "labels", `{"device":"socket://labels.invalid?speaks=zpl"}`, 200, "")
	step("PUT", "office", `{"device":"socket://office.invalid?speaks=pcl"}`, 200, "")
	step("PUT", "unknown", `{"device":"socket://unknown.invalid"}`, 200, "")
	step("POST", "labels/redirect", `{}`, 400, "either")
	step("POST", "labels/redirect", `{"to":"none"}`, 404, "no such printer")
	step("POST", "labels/redirect", `{"to":"unknown"}`, 400, "garbage")
	step("POST", "labels/redirect", `{"to":"unknown","force":true}`, 200, `"prints_at":"unknown"`)
	step("POST", "labels/redirect", `{"to":"office"}`, 200, "office does not take")
	step("POST", "office/pause", "", 200, `"redirected_from":["labels"]`)
	if p := step("GET", "labels", "", 200, "while office is paused"); p.State != "stopped" || p.PausedBy != "office" || p.Status[0].URI != p.Device {
		t.Errorf("while the target is paused: %+v", p)
	}
}

func TestRedirectToAQueueWithoutDevices(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	ask(s, "PUT", "/v1/printers/follow-me", `{"hold_for_release":"1h"}`)
	ask(s, "POST", "/v1/printers/p/jobs", "hello")
	if w := ask(s, "POST", "/v1/printers/p/redirect", `{"to":"follow-me","force":true}`); !strings.Contains(w.Body.String(), "those that wait already (1) do not print") {
		t.Errorf("no warning: %d %s", w.Code, w.Body)
	}
	job := decodeAs[api.Job](t, ask(s, "GET", "/v1/jobs/1", ""))
	if job.NeedsPerson != "no-device" || !strings.Contains(job.Waits, "printq job move 1 --to") {
		t.Errorf("the job needs %q, and says %q", job.NeedsPerson, job.Waits)
	}
	p := decodeAs[api.Printer](t, ask(s, "GET", "/v1/printers/p", ""))
	if want := (api.Need{Cause: "no-device", Jobs: 1, Job: 1, Why: job.Waits}); len(p.NeedsPerson) != 1 || p.NeedsPerson[0] != want {
		t.Errorf("the printer has the alarms %+v", p.NeedsPerson)
	}
	if w := ask(s, "GET", "/metrics", ""); !strings.Contains(w.Body.String(), `printq_jobs_needing_person{cause="no-device"} 1`) {
		t.Errorf("the metrics do not count the job: %d", w.Code)
	}
}
