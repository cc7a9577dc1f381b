package access_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"printq/http/api"
)

func TestNewTokenInheritsJobsOnlyByRotation(t *testing.T) {
	w := newWorld(t)
	create := func(name string, status int, says string) {
		t.Helper()
		w.wantStatus(t, "admin", "POST /v1/tokens", fmt.Sprintf(`{"name":%q,"roles":["submit:q"]}`, name), status, says)
	}
	create("ann", 409, "--rotate")
	create("bob", 409, "named bob exists")
	for _, name := range []string{"ann", "bob"} {
		w.wantStatus(t, "admin", fmt.Sprint("DELETE /v1/tokens/", w.Access().Token(w.tokens[name].Hash()).Id), "", 204, "")
	}
	create("ann", 409, "still kept")
	w.wantStatus(t, "local", "POST /v1/printers/p/jobs?user=bob", "x", 201, "")
	create("bob", 201, "") // a job that only claims the name does not belong to it
	create("", 400, "token name")

	var made api.AccessToken
	a := w.ask(callers["admin"], "POST", "/v1/tokens", `{"name":"ann","roles":["submit"],"rotate":true}`, "")
	if err := json.Unmarshal(a.Body.Bytes(), &made); err != nil || a.Code != 201 {
		t.Fatal(a.Code, a.Body)
	}
	rotated := caller{addr: "192.0.2.1:7", login: "ann", password: made.Token}
	if a := w.ask(rotated, "GET", "/v1/jobs/1/document", "", ""); a.Body.String() != secretDocument {
		t.Errorf("the rotated token gets %d %s", a.Code, a.Body)
	}
}
