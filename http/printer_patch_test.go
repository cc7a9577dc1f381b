package http

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/node"
	"printq/queue/queuepb"
)

// TestEveryWayStoresTheSame in cmd/printq checks this for each row of the table of settings. Here, many are set together.
func TestPatchKeepsEveryOtherSetting(t *testing.T) {
	all := []*queuepb.PrinterSettings{{
		Devices: []string{"tray:/a", "tray:/b"}, InDoubt: "skip", Ttl: 1e9, Keep: 1, Retention: 2e9, Pool: "ordered", Durability: "all",
		Offers: []*queuepb.Option{{Name: "sides", Value: "one-sided"}}, Defaults: []*queuepb.Option{{Name: "number-up", Value: "2"}},
	}, {AliasOf: "base", InDoubt: "hold", HoldForRelease: 3e9}}
	for _, settings := range all {
		n := nodetest.New("base")
		n.SetPrinter("p", settings)
		before, _ := n.Printer("p")
		w := ask(newServer(t, n), "PATCH", "/v1/printers/p", `{"info":"i"}`)
		if after, _ := n.Printer("p"); w.Code != 200 || !proto.Equal(before.Printer.Settings, after.Printer.Settings) {
			t.Errorf("%d %s: {%v} became {%v}", w.Code, w.Body, before.Printer.Settings, after.Printer.Settings)
		}
	}
}

func TestMergePatch(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	patch := func(body string) api.Printer {
		t.Helper()
		w := ask(s, "PATCH", "/v1/printers/P", body, "Content-Type: "+api.TypeMergePatch)
		if w.Code != 200 {
			t.Fatalf("%s: %d %s", body, w.Code, w.Body)
		}
		return decodeAs[api.Printer](t, w)
	}
	patch(`{"defaults":{"sides":"one-sided","number-up":"2","cpi":"12"},"in_doubt":"hold","location":"l","networks":["10.0.0.7"]}`)
	p := patch(`{"defaults":{"duplex":"long","n-up":null},"keep":"7d","device":"tray:/new"}`)
	if !maps.Equal(p.Defaults, map[string]string{"sides": "two-sided-long-edge", "cpi": "12"}) || p.Retention != "168h0m0s" ||
		p.Device != "tray:/new" || p.Location != "l" || !slices.Equal(p.Networks, []string{"10.0.0.7/32"}) {
		t.Errorf("after changes: %+v", p)
	}
	p = patch(`{"defaults":null,"keep":null,"in_doubt":null,"location":null,"networks":null}`)
	if p.Defaults != nil || p.Keep != "1h0m0s" || p.InDoubt != "wait" || p.Location != "" || p.Networks != nil {
		t.Errorf("after resets: %+v", p)
	}
	for body, cause := range map[string]string{
		`{"TTL":"1h"}`: `no setting \"TTL\"`, `{"paused":null}`: "no setting", `{"ttl":5}`: "ttl:", `{"devices":null}`: "needs a device",
		`{"offers":[]}`: "offers: want an object", `{"info":"i","networks":["x"]}`: "network", `[]`: "JSON",
	} {
		if w := ask(s, "PATCH", "/v1/printers/p", body); w.Code != 400 || !strings.Contains(w.Body.String(), cause) {
			t.Errorf("%s: %d %s", body, w.Code, w.Body)
		}
	}
	if now := patch(`{}`); now.ETag != p.ETag {
		t.Errorf("a refused patch has changed something: %+v", now)
	}
}

func TestConditionalRequests(t *testing.T) {
	for _, c := range []struct {
		method, printer, header string
		status                  int
	}{
		{"PUT", "p", "If-Match: TAG", 200},
		{"PATCH", "p", `If-Match: "x", TAG`, 200},
		{"DELETE", "p", "If-Match: TAG", 204},
		{"PUT", "p", `If-Match: "x"`, 412},
		{"PATCH", "p", `If-Match: "x"`, 412},
		{"DELETE", "p", `If-Match: "x"`, 412},
		{"PUT", "p", "If-None-Match: *", 412},
		{"PATCH", "p", "If-None-Match: *", 412},
		{"DELETE", "p", "If-None-Match: *", 412},
		{"PUT", "q", "If-None-Match: *", 200},
		{"PATCH", "q", "If-None-Match: *", 200},
		{"PATCH", "q", "X: y", 404},
		{"PUT", "p", "If-Match: *", 200},
		{"PUT", "q", "If-Match: *", 412},
		{"PUT", "p", "If-Match: W/TAG", 412},
		{"PUT", "p", "If-Match: bare", 400},
		{"PUT", "p", "If-Match: ", 400},
		{"PUT", "p", "If-None-Match: TAG", 400},
	} {
		n := nodetest.New("p")
		s := newServer(t, n)
		tag := ask(s, "GET", "/v1/printers/p", "").Header().Get("ETag")
		ask(s, "POST", "/v1/printers/p/pause", "") // which is no setting
		body := `{"device":"tray:/new"}`
		if c.method == "DELETE" {
			body = ""
		}
		w := ask(s, c.method, "/v1/printers/"+c.printer, body, strings.ReplaceAll(c.header, "TAG", tag))
		changed := ask(s, "GET", "/v1/printers/p", "").Header().Get("ETag") != tag || n.Access().HasPrinter("q")
		if w.Code != c.status || changed != (c.status < 300) {
			t.Errorf("%+v: changed %v: %d %s", c, changed, w.Code, w.Body)
		}
	}
}

// An overtaken node commits somebody else's change just before the first proposal.
type overtaken struct {
	*nodetest.Node
	done bool
}

func (n *overtaken) Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	if !n.done {
		n.SetPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/p"}, Pool: "ordered"})
	}
	n.done = true
	return n.Node.Propose(ctx, cmd, payload)
}

func TestPatchLosesNoConcurrentChange(t *testing.T) {
	s := newServer(t, &overtaken{Node: nodetest.New("p")})
	if p := decodeAs[api.Printer](t, ask(s, "PATCH", "/v1/printers/p", `{"ttl":"1s"}`)); p.TTL != "1s" || p.Pool != "ordered" {
		t.Errorf("without If-Match: %+v", p)
	}
	s = newServer(t, &overtaken{Node: nodetest.New("p")})
	tag := ask(s, "GET", "/v1/printers/p", "").Header().Get("ETag")
	if w := ask(s, "PATCH", "/v1/printers/p", `{"ttl":"1s"}`, "If-Match: "+tag); w.Code != 412 {
		t.Errorf("with If-Match: %d %s", w.Code, w.Body)
	}
}
