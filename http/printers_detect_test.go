package http

import (
	"context"
	"strings"
	"testing"

	"printq/http/access"
	"printq/http/api"
	"printq/http/nodetest"
	"printq/printer/detect"
	"printq/queue/queuepb"
)

func bearerWith(n *nodetest.Node, name string, roles ...string) string {
	token := access.NewToken()
	hash := token.Hash()
	n.Commit(&queuepb.Command{Body: &queuepb.Command_AddToken{AddToken: &queuepb.AddToken{Sha256: hash[:], Name: name, Roles: roles}}})
	return "Authorization: Bearer " + token.String()
}

func TestDetectRights(t *testing.T) {
	n, asked := nodetest.New("ward-1", "pharmacy"), 0
	gate, err := access.New(access.Options{Node: n, Trial: true})
	if err != nil {
		t.Fatal(err)
	}
	s := newServer(t, n, func(o *Options) {
		o.Access = gate
		o.Detect = func(_ context.Context, address string) (detect.Result, error) {
			asked++
			return detect.Result{InUse: true, UsedBy: address}, nil
		}
	})
	admin, ward := bearerWith(n, "root", "admin"), bearerWith(n, "ward", "admin:ward-*")
	for _, c := range []struct {
		who, body string
		status    int
		usedBy    string
	}{
		{"Accept: */*", `{"address":"pharmacy"}`, 401, ""},
		{bearerWith(n, "ann", "submit"), `{"address":"pharmacy"}`, 403, ""},
		{bearerWith(n, "otto", "operate", "audit"), `{"address":"pharmacy","printer":"ward-1"}`, 403, ""},
		{ward, `{"address":"pharmacy"}`, 403, ""},
		{ward, `{"address":"pharmacy","printer":"lab"}`, 403, ""},
		{ward, `{"address":"pharmacy","printer":"*"}`, 403, ""},
		{ward, `{"address":"pharmacy","printer":"ward-2"}`, 200, ""},
		{ward, `{"address":"ward-1","printer":"ward-2"}`, 200, "ward-1"},
		{admin, `{"address":"pharmacy"}`, 200, "pharmacy"},
		{admin, `{"address":"10.0.1.999"}`, 400, ""},
		{admin, `{}`, 400, ""},
	} {
		asked = 0
		w := ask(s, "POST", "/v1/printers:detect", c.body, c.who)
		if w.Code != c.status || (asked == 1) != (c.status == 200) {
			t.Errorf("%s: %d after %d detections, want %d: %s", c.body, w.Code, asked, c.status, w.Body)
		} else if strings.Contains(w.Body.String(), "the role operate") {
			t.Errorf("%s: the refusal names a role that would not help: %s", c.body, w.Body)
		} else if w.Code == 200 {
			d := decodeAs[api.Detection](t, w)
			if !d.InUse || d.UsedBy != c.usedBy || !strings.Contains(d.Summary, c.usedBy) || c.usedBy == "" && strings.Contains(w.Body.String(), "pharmacy") {
				t.Errorf("%s: %s", c.body, w.Body)
			}
		}
	}
}

// The node of this test has no driver, so nothing is looked up or dialed.
func TestMistypedDevices(t *testing.T) {
	n := nodetest.New("p")
	n.Commit(&queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{
		Name: "old", Settings: &queuepb.PrinterSettings{Devices: []string{"socket://127.1"}},
	}}})
	s := newServer(t, n)
	for _, c := range []struct{ printer, settings, refusal string }{
		{"p", `{"device":"socket://10.0.1.999"}`, "0 to 255, got 999"},
		{"p", `{"devices":["tray:/p","ipp://010.000.001.021/ipp/print"]}`, "leading zero"},
		{"p", `{"device":"10.0.0.9"}`, "printq printer add NAME 10.0.0.9"},
		{"p", `{"device":"socket://127.1:9101"}`, "four numbers"},
		{"old", `{"device":"socket://127.2"}`, "four numbers"},
		{"old", `{"device":"socket://127.1","ttl":"1h"}`, ""},
		{"old", `{"device":"socket://127.1?speaks=zpl"}`, ""},
	} {
		for _, r := range [][3]string{
			{"POST", "/v1/printers:check", `{"changes":[{"name":"` + c.printer + `","patch":` + c.settings + `}]}`},
			{"PUT", "/v1/printers/" + c.printer, c.settings},
			{"PATCH", "/v1/printers/" + c.printer, c.settings},
		} {
			body := ask(s, r[0], r[1], r[2]).Body.String()
			if strings.Contains(body, api.ProblemInvalid) != (c.refusal != "") || !strings.Contains(body, c.refusal) || c.refusal == "" && strings.Contains(body, `"detail"`) {
				t.Errorf("%s: %s, want %q", r, body, c.refusal)
			}
		}
	}
}

// The address of a site never goes to the function that dials from the cluster.
func TestDetectAtSite(t *testing.T) {
	local := func(context.Context, string) (detect.Result, error) {
		t.Error("a member has examined the address")
		return detect.Result{}, nil
	}
	s := newServer(t, nodetest.New(), func(o *Options) {
		o.Detect, o.DetectAtSite = local, func(_ context.Context, site, address string) (detect.Result, error) {
			return detect.Result{Summary: address + " at " + site}, nil
		}
	})
	if w := ask(s, "POST", "/v1/printers:detect", `{"address":"lobby","site":"shop"}`); w.Code != 200 || !strings.Contains(w.Body.String(), "lobby at shop") {
		t.Errorf("%d %s", w.Code, w.Body)
	}
	if w := ask(s, "POST", "/v1/printers:detect", `{"address":"lobby","site":"a&b"}`); w.Code != 400 {
		t.Errorf("a bad name: %d %s", w.Code, w.Body)
	}
	s = newServer(t, nodetest.New(), func(o *Options) { o.Detect = local })
	if w := ask(s, "POST", "/v1/printers:detect", `{"address":"lobby","site":"shop"}`); w.Code != 404 {
		t.Errorf("a server without sites: %d %s", w.Code, w.Body)
	}
}
