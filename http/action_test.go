package http

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/node"
	"printq/queue/queuepb"
)

// oldCluster is a member of a cluster that has not been upgraded yet.
type oldCluster struct{ *nodetest.Node }

func (oldCluster) Cluster() node.ClusterStatus { return node.ClusterStatus{Version: 1} }

func TestActionsBeforeTheirVersion(t *testing.T) {
	n := nodetest.New("p")
	submitJob(t, n, "p")
	n.Start("p")
	n.End("p", &queuepb.Done{Stopped: true, Unclear: true, Failure: "media-jam"})
	s := newServer(t, oldCluster{n})
	for action, body := range map[string]string{"step-aside": "", "resolve": `{"done":true,"doubt":5}`} {
		if a := ask(s, "POST", "/v1/jobs/1/"+action, body); a.Code != 409 || !strings.Contains(a.Body.String(), "needs cluster version 2") {
			t.Errorf("%s: %d %s", action, a.Code, a.Body)
		}
	}
	if a := ask(s, "POST", "/v1/jobs/1/resolve", `{"done":true}`, "Idempotency-Key: k"); a.Code != 200 {
		t.Errorf("with a key: %d %s", a.Code, a.Body)
	}
}

func TestActionsHonourTheirKey(t *testing.T) {
	n := nodetest.New("p", "q")
	submitJob(t, n, "p")
	for _, c := range [][2]string{
		{"jobs/1/hold"},
		{"jobs/1/release"},
		{"jobs/1/move", `{"printer":"q"}`},
		{"jobs/1/priority", `{"priority":9}`},
		{"jobs/1/step-aside"},
		{"jobs/1/cancel"},
		{"printers/p/pause"},
		{"printers/p/resume"},
		{"printers/p/adopt"},
		{"printers/p/test"},
	} {
		for member, want := range []string{"", "true"} {
			s := newServer(t, n, func(o *Options) { o.Member = uint64(member + 1) })
			if a := ask(s, "POST", "/v1/"+c[0], c[1], "Idempotency-Key: k"); a.Code > 201 || a.Header().Get(api.HeaderRepeated) != want {
				t.Errorf("%s at member %d: %d, repeated %q: %s", c[0], member+1, a.Code, a.Header().Get(api.HeaderRepeated), a.Body)
			}
		}
	}
}

func TestLabelFields(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	ask(s, "POST", "/v1/printers/p/jobs", "^XA^FDone^FS^XZ^XA^FD<two>^FS^XZ")
	ask(s, "POST", "/v1/printers/p/jobs", "text")
	if got := decodeAs[api.LabelFields](t, ask(s, "GET", "/v1/jobs/1/pages/2/fields", "")); !slices.Equal(got.Fields, []string{"<two>"}) {
		t.Error(got)
	}
	for i, c := range []struct {
		label   string
		degrees int
	}{{"^A0N,30^FDa", 0}, {"^A0R,30^FDa", 90}, {"^BCR^FD1^FS^ADB^FDa", 270}, {"^FWB^FS^A0,30^FDa", 270}} {
		ask(s, "POST", "/v1/printers/p/jobs", "^XA"+c.label+"^FS^XZ")
		if got := decodeAs[api.LabelFields](t, ask(s, "GET", fmt.Sprintf("/v1/jobs/%d/pages/1/fields", i+3), "")); got.Rotation != c.degrees {
			t.Errorf("%s: %+v", c.label, got)
		}
	}
	for path, want := range map[string]int{"1/pages/3": 404, "2/pages/1": 400} {
		if a := ask(s, "GET", "/v1/jobs/"+path+"/fields", ""); a.Code != want {
			t.Errorf("%s: %d %s", path, a.Code, a.Body)
		}
	}
}

func TestReleaseContinuesOrStartsOver(t *testing.T) {
	for body, want := range map[string]string{"": `"printed":1,"copies"`, `{"start_over":true}`: `"printed":0,"copies"`} {
		n := nodetest.New("p")
		s := newServer(t, n)
		ask(s, "POST", "/v1/printers/p/jobs?copies=3", "text")
		n.Start("p")
		n.End("p", &queuepb.Done{Units: 1, Stopped: true, Failure: "aborted-by-device"})
		if a := ask(s, "POST", "/v1/jobs/1/release", body); a.Code != 200 || !strings.Contains(a.Body.String(), want) {
			t.Errorf("with %q: %d %s, want %s", body, a.Code, a.Body, want)
		}
	}
}
