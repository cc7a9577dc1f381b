package access_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/queue"
)

// holdingWorld returns a world in which printer p holds jobs for release.
func holdingWorld(t *testing.T) *world {
	w := newWorld(t)
	if a := w.ask(callers["admin"], "PATCH", "/v1/printers/p", `{"hold_for_release":"8h"}`, ""); a.Code != 200 {
		t.Fatal(a.Code, a.Body)
	}
	return w
}

func TestWhoMayReleaseWhere(t *testing.T) {
	for _, c := range []struct {
		name, roles, at string
		status          int
		says            string
	}{
		{"ann", "submit:p", "p", 200, `"released"`},
		{"ann", "submit:q", "Q", 200, `"printer":"q"`},
		{"ann", "submit:p", "q", 403, "submit:q"},
		{"ann", "submit", "", 409, "scan the sign"},
		{"bob", "submit", "p", 403, "does not belong to bob"},
		{"olaf", "operate:q submit", "q", 403, "does not belong to olaf"},
		{"olaf", "operate", "p", 403, "submit:p"},
		{"olaf", "operate:p submit", "p", 200, `"released"`},
		{"olaf", "operate:p submit", "q", 409, "only its owner"},
	} {
		w := holdingWorld(t)
		w.ask(callers["ann"], "POST", "/v1/printers/p/jobs", "x", "")
		w.addToken(c.name, strings.Fields(c.roles)...)
		a := w.ask(caller{addr: "192.0.2.1:7", token: c.name}, "POST", "/v1/jobs/3/release", fmt.Sprintf(`{"at":%q}`, c.at), "")
		if j := w.job(t, 3); a.Code != c.status || !strings.Contains(a.Body.String(), c.says) || (c.status == 200) == (j.Reason == queue.HeldForRelease && j.Printer == "p") {
			t.Errorf("%s with %s at %q: %d %s\n%v", c.name, c.roles, c.at, a.Code, a.Body, j)
		}
	}
}

func TestOnlyOperatorsReleaseJobsWithoutAnOwner(t *testing.T) {
	for _, sender := range []string{"network", "local"} {
		w := holdingWorld(t)
		w.wantStatus(t, sender, "POST /v1/printers/p/jobs", "x", 201, queue.HeldForRelease)
		w.wantStatus(t, sender, "POST /v1/jobs/3/release", `{"at":"p"}`, 401, "")
		w.wantStatus(t, "bob", "POST /v1/jobs/3/release", `{"at":"p"}`, 403, "")
		if a := w.ask(callers[sender], "POST", "/v1/jobs/3/release", "", ""); a.Code == 200 || w.job(t, 3).Reason != queue.HeldForRelease {
			t.Errorf("%s has released its job: %d %s", sender, a.Code, a.Body)
		}
		w.addToken("operator", "operate:p", "submit:p")
		w.wantStatus(t, "operator", "POST /v1/jobs/3/release", `{"at":"p"}`, 200, `"released"`)
	}
}

func TestEveryDoorHoldsForRelease(t *testing.T) {
	w := holdingWorld(t)
	ann := callers["ann"]
	for _, route := range []string{
		"POST /v1/printers/{printer}/jobs", "POST /v1/printers/{printer}/jobs:batch",
		"POST /v1/printers/{printer}/test", "POST /v1/jobs/{id}/reprint",
	} {
		w.tryRoute(ann, route)
	}
	w.tryOperation(t, ann, goipp.OpPrintJob)
	w.tryOperation(t, ann, goipp.OpResubmitJob)
	var list api.Jobs
	if err := json.Unmarshal(w.ask(ann, "GET", "/v1/jobs?reason="+queue.HeldForRelease, "", "").Body.Bytes(), &list); err != nil || len(list.Jobs) != 6 {
		t.Fatalf("%d jobs are held, want 6: %v", len(list.Jobs), err)
	}
	if a := w.ask(ann, "GET", "/v1/jobs/3?until=settled&wait=5m", "", ""); !strings.Contains(a.Body.String(), `"release_by"`) {
		t.Errorf("until=settled: %s", a.Body)
	}
}

// What a print dialog offers at the user's desk does not release a job.
func TestPrintDialogsDoNotRelease(t *testing.T) {
	w := holdingWorld(t)
	w.ask(callers["ann"], "POST", "/v1/printers/p/jobs", "x", "")
	noHold := goipp.MakeAttr("job-hold-until", goipp.TagKeyword, goipp.String("no-hold"))
	for _, c := range []struct {
		op             goipp.Op
		operation, job goipp.Attributes
	}{
		{op: goipp.OpReleaseJob},
		{op: goipp.OpHoldJob, operation: goipp.Attributes{noHold}},
		{op: goipp.OpSetJobAttributes, job: goipp.Attributes{noHold}},
		{op: goipp.OpSetJobAttributes, job: goipp.Attributes{noHold, goipp.MakeAttr("copies", goipp.TagInteger, goipp.Integer(2))}},
	} {
		m := goipp.NewRequest(goipp.MakeVersion(2, 0), c.op, 1)
		m.Operation = append(operationRequest(c.op).Operation[:2:2], goipp.MakeAttr("job-uri", goipp.TagURI, goipp.String("ipp://localhost:8631/jobs/3")))
		m.Operation, m.Job = append(m.Operation, c.operation...), c.job
		body, err := m.EncodeBytes()
		if err != nil {
			t.Fatal(err)
		}
		a := w.ask(callers["ann"], "POST", "/ipp/print/p", string(body), goipp.ContentType)
		if !strings.Contains(a.Body.String(), "waits to be released at the printer") || w.job(t, 3).Reason != queue.HeldForRelease {
			t.Errorf("%v: %q", c.op, a.Body)
		}
	}
}
