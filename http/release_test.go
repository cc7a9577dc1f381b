package http

import (
	"context"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/node"
	"printq/queue/queuepb"
)

func TestHoldForReleaseSetting(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	for _, c := range []struct {
		method, printer, body string
		status                int
		says                  string
	}{
		{"PUT", "all", `{"hold_for_release":"0"}`, 400, "needs a device"},
		{"PUT", "all", `{"hold_for_release":"yes"}`, 400, "hold_for_release must be a duration"},
		{"PUT", "all", `{"hold_for_release":"31d"}`, 400, "at most"},
		{"PUT", "all", `{"hold_for_release":"8h"}`, 200, `"state":"idle"`},
		{"PATCH", "all", `{"keep":"none"}`, 200, `"hold_for_release":"8h0m0s"`},
		{"PATCH", "all", `{"hold_for_release":null}`, 400, "needs a device"},
		{"PATCH", "p", `{"hold_for_release":"1d"}`, 200, `"hold_for_release":"24h0m0s"`},
		{"PUT", "letterhead", `{"alias_of":"p"}`, 200, "because printer p holds them"},
	} {
		if w := ask(s, c.method, "/v1/printers/"+c.printer, c.body); w.Code != c.status || !strings.Contains(w.Body.String(), c.says) {
			t.Errorf("%s %s %s: %d %s", c.method, c.printer, c.body, w.Code, w.Body)
		}
	}
}

func TestPutKeepsSecureRelease(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	for _, c := range []struct{ body, header, want string }{
		{`{"device":"tray:/a","hold_for_release":"8h"}`, "Accept: */*", "8h0m0s"},
		{`{"device":"tray:/b"}`, "Accept: */*", "8h0m0s"},
		{`{"device":"tray:/c"}`, "If-Match: *", "8h0m0s"},
		{`{"device":"tray:/c","hold_for_release":"0"}`, "Accept: */*", ""},
		{`{"device":"tray:/d"}`, "Accept: */*", ""},
	} {
		w := ask(s, "PUT", "/v1/printers/p", c.body, c.header)
		if w.Code != 200 || decodeAs[api.Printer](t, w).HoldForRelease != c.want {
			t.Errorf("%s: got %d %s, want hold_for_release %q", c.body, w.Code, w.Body, c.want)
		}
	}
}

// An overtakenNode turns secure release on just before its first proposal, as another administrator might.
type overtakenNode struct {
	*nodetest.Node
	once sync.Once
}

func (n *overtakenNode) Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	n.once.Do(func() {
		n.SetPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a"}, HoldForRelease: int64(time.Hour)})
	})
	return n.Node.Propose(ctx, cmd, payload)
}

func TestPutKeepsSecureReleaseThatWasJustTurnedOn(t *testing.T) {
	for _, n := range []*nodetest.Node{nodetest.New("p"), nodetest.New()} {
		w := ask(newServer(t, &overtakenNode{Node: n}), "PUT", "/v1/printers/p", `{"device":"tray:/b"}`)
		if p := decodeAs[api.Printer](t, w); p.Device != "tray:/b" || p.HoldForRelease != "1h0m0s" {
			t.Errorf("%d %s", w.Code, w.Body)
		}
	}
}

// integration/console reads the code itself.
func TestSignAddress(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	longest := "https://" + strings.Repeat("a", 253) + ":65535"
	for server, want := range map[string]string{
		"https://print.example.org:8631": "https://print.example.org:8631", "HTTPS://[2001:db8::1]/": "https://[2001:db8::1]", longest: longest,
		"": "", "print.example.org": "", "javascript://x": "", "https://": "", "https://a@b": "", "https://a/b": "", "https://a?b": "", "https://a#b": "",
		"https://drück.example": "", longest + "0": "",
	} {
		w := ask(s, "GET", "/v1/printers/P/sign?server="+url.QueryEscape(server), "")
		if want == "" && w.Code != 400 || want != "" && !strings.Contains(w.Body.String(), `"url":"`+want+`/console/#/release/p"`) {
			t.Errorf("%q: %d %.200s", server, w.Code, w.Body)
		}
	}
}
