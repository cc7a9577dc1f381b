package access_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"printq/http/api"
	"printq/queue/queuepb"
)

// Job 1 is ann's, job 2 is her canceled one, and job 3 is bob's.
func TestRightsApplyToEachOfManyJobs(t *testing.T) {
	for _, c := range []struct{ who, action, body, want string }{
		{"bob", "cancel", `{"printer":"p","all":true}`, "3:200 1:403"},
		{"bob", "hold", `{"jobs":[1,3]}`, "1:403 3:200"},
		{"bob", "cancel", `{"under":"w7"}`, "3:200"},
		{"ann", "cancel", `{"under":"w7"}`, ""}, // she must not learn bob's keys
		{"operator", "move", `{"printer":"p","all":true,"to":"q"}`, "1:200 3:200"},
		{"operator-q", "move", `{"printer":"p","all":true,"to":"q"}`, "1:403 3:403"},
		{"bob", "reprint", `{"jobs":[2]}`, "2:403"},
		{"ann", "reprint", `{"jobs":[2]}`, "2:200"},
	} {
		w := newWorld(t)
		sum := sha256.Sum256([]byte("x"))
		submit := &queuepb.Submit{Printer: "p", Key: "w7/1", Format: "text/plain", Bytes: 1, Sha256: sum[:], Units: 1}
		if _, err := w.Propose(t.Context(), &queuepb.Command{By: "bob", Body: &queuepb.Command_Submit{Submit: submit}}, []byte("x")); err != nil {
			t.Fatal(err)
		}
		a := w.ask(callers[c.who], "POST", "/v1/jobs:"+c.action, c.body, "")
		var items []api.BatchItem
		if err := json.Unmarshal(a.Body.Bytes(), &items); err != nil {
			t.Fatalf("%v: %s", c, a.Body)
		}
		var got []string
		for _, item := range items {
			got = append(got, fmt.Sprint(item.ID, ":", item.Status))
		}
		if strings.Join(got, " ") != c.want || c.who == "bob" && strings.Contains(a.Body.String(), secretName) {
			t.Errorf("%v: got %s", c, a.Body)
		}
	}
}

func TestSelectorIsNeverImplied(t *testing.T) {
	w := newWorld(t)
	for _, c := range [][3]string{
		{"cancel", `{"printer":"p","jobs":[]}`, "say which jobs"},
		{"cancel", `{"all":true}`, "all needs printer"},
		{"cancel", `{"jobs":[1],"under":"w7"}`, "only with printer"},
		{"cancel", `{"jobs":[1],"to":"q"}`, "another action"},
		{"move", `{"jobs":[1]}`, `\"to\"`},
		{"reprint", `{"printer":"p","all":true}`, "add starting"},
	} {
		w.wantStatus(t, "administrator", "POST /v1/jobs:"+c[0], c[1], 400, c[2])
	}
}

func TestRefusedMoveNamesTheNarrowestRole(t *testing.T) {
	w := newWorld(t)
	const advice = "printq grant ann operate:PRINTER, for the old and the new printer"
	w.wantStatus(t, "ann", "POST /v1/jobs:move", `{"jobs":[1],"to":"q"}`, 403, advice)
	w.wantStatus(t, "ann", "POST /v1/jobs/1/move", `{"printer":"q"}`, 403, advice)
}
