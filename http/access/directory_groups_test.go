package access_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"printq/http/access/directory"
	"printq/http/api"
)

// warnings returns those of a check, which must find no fault.
func (w *world) warnings(t *testing.T) (found []string) {
	t.Helper()
	var check api.SignInCheck
	a := w.administer(t, "/v1/sign-in/check", "{}")
	if err := json.Unmarshal(a.Body.Bytes(), &check); err != nil || !check.OK {
		t.Fatalf("%v: %s", err, a.Body)
	}
	for _, step := range check.Steps {
		if step.Warning {
			found = append(found, step.What+": "+step.Detail)
		}
	}
	return found
}

func TestCheckNamesMissingGroups(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		for _, group := range []string{"everyone", "nurse", "porters"} {
			w.grant(group, "submit")
		}
		const want = `[group nurse: the directory has no such group: did you mean "nurses"? group porters: the directory has no such group]`
		if got := fmt.Sprint(w.warnings(t)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

func TestSearchDirectoryGroups(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		for query, want := range map[string]string{
			"limit=1":         `{"groups":[{"name":"choir","dn":"cn=choir"}],"more":true}`,
			"search=nurses":   `{"groups":[{"name":"nurses","dn":"cn=nurses"}]}`,
			"search=+nurse":   `{"groups":[{"name":"nurses","dn":"cn=nurses"}],"warning":"the directory has no such group: did you mean \"nurses\"?"}`,
			"search=Everyone": `{"groups":[]}`,
			"limit=101":       "limit must be 1 to 100",
		} {
			if got := w.ask(callers["admin"], "GET", "/v1/directory/groups?"+query, "", "").Body.String(); !strings.Contains(got, want) {
				t.Errorf("%s: got %s, want %s", query, got, want)
			}
		}
		w.directory.change(func() { w.directory.err = directory.ErrUnreachable })
		if a := w.ask(callers["admin"], "GET", "/v1/directory/groups?search=nurse", "", ""); a.Code != 503 {
			t.Errorf("while the directory is down: %d %s", a.Code, a.Body)
		}
		w.administer(t, "/v1/groups/roles", `{"group":"nurse","role":"submit"}`)
	})
}
