package http

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

// Members of the last release would ignore what is new in a command, so the command is refused until the cluster version has risen.
func TestCheckVersion(t *testing.T) {
	for has, refused := range map[uint32]bool{queue.Version - 1: true, queue.Version: false} {
		err := newServer(t, nodetest.NewAt(has)).member.CheckVersion(t.Context(), queue.Version)
		if (err != nil) != refused || refused && !strings.Contains(err.Error(), "upgrade all members") {
			t.Errorf("at cluster version %d: %v", has, err)
		}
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
