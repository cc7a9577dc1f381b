package access_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"printq/http/api"
)

func TestRestoredAccessWaitsForConfirmation(t *testing.T) {
	const cure = "printq token confirm"
	w := newWorld(t)
	w.addToken("prometheus", "metrics")
	ida := w.signIn(t, "ida")
	var code api.SignInCode
	a := w.ask(callers["admin"], "POST", fmt.Sprintf("/v1/tokens/%d/codes", w.Access().Token(w.tokens["admin"].Hash()).Id), `{}`, "")
	if err := json.Unmarshal(a.Body.Bytes(), &code); err != nil || a.Code >= 300 {
		t.Fatal(a.Code, a.Body)
	}
	_, text, _ := strings.Cut(code.URL, "code=")
	a = w.ask(callers["stranger"], "POST", "/v1/sign-in/code", fmt.Sprintf(`{"code":%q,"nonce":"a-nonce-for-this-test"}`, text), "application/json")
	if len(a.Result().Cookies()) == 0 {
		t.Fatal(a.Code, a.Body)
	}
	phone := caller{addr: "192.0.2.1:7", cookie: a.Result().Cookies()[0].Value}
	guarded := []struct {
		who     caller
		request string
	}{
		{callers["ann"], "GET /v1/jobs/1/document"},
		{callers["ann"], "GET /v1/jobs/1/pages/1"},
		{callers["ann"], "POST /v1/jobs/1/reprint"},
		{callers["ann"], "POST /v1/jobs/1/cancel"},
		{callers["admin"], "GET /v1/jobs/1/document?why=test"},
		{callers["admin"], "GET /v1/jobs"},
		{callers["admin"], "POST /v1/access/confirm"},
		{callers["operator"], "POST /v1/printers/p/pause"},
		{callers["auditor"], "GET /v1/log"},
		{ida, "GET /v1/tokens"},
		{dialog("ida"), "GET /v1/tokens"},
		{phone, "GET /v1/tokens"},
	}

	w.Recover()
	for _, c := range guarded {
		method, target, _ := strings.Cut(c.request, " ")
		if a := w.ask(c.who, method, target, "", ""); a.Code != 403 || !strings.Contains(a.Body.String(), cure) {
			t.Errorf("%s by %+v: %d %s", c.request, c.who, a.Code, a.Body)
		}
	}
	if alarms := w.gate.Alarms(); len(alarms) != 1 || !strings.Contains(alarms[0], cure) {
		t.Errorf("the alarms are %q", alarms)
	}
	if a := w.ask(caller{addr: "192.0.2.1:7", token: "prometheus"}, "GET", "/metrics", "", ""); a.Code != 200 {
		t.Errorf("the metrics: %d %s", a.Code, a.Body)
	}
	var job api.Job
	a = w.ask(callers["ann"], "POST", "/v1/printers/p/jobs?name=new", "x", "")
	if err := json.Unmarshal(a.Body.Bytes(), &job); err != nil || a.Code != 201 {
		t.Fatal(a.Code, a.Body)
	}
	path := fmt.Sprint("/v1/jobs/", job.ID)
	w.wantStatus(t, "ann", "GET "+path, "", 200, `"name":"new"`)
	w.wantStatus(t, "ann", "GET "+path+"/document", "", 403, cure)
	w.wantStatus(t, "ann", "POST "+path+"/cancel", "", 200, "")

	w.wantStatus(t, "administrator", "POST /v1/access/confirm", "", 204, "")
	for _, c := range guarded {
		method, target, _ := strings.Cut(c.request, " ")
		if a := w.ask(c.who, method, target, "", ""); a.Code == 401 || a.Code == 403 {
			t.Errorf("after the confirmation, %s by %+v: %d %s", c.request, c.who, a.Code, a.Body)
		}
	}
	if alarms := w.gate.Alarms(); len(alarms) != 0 {
		t.Errorf("the alarms are %q", alarms)
	}
}
