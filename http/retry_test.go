package http

import (
	"fmt"
	"strings"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/node"
	"printq/queue"
)

func mustAsk(t *testing.T, s *Server, method, path, body string) {
	t.Helper()
	if w := ask(s, method, path, body); w.Code >= 300 {
		t.Fatalf("%s %s: %d %s", method, path, w.Code, w.Body)
	}
}

// A retry gets its job although the printer would refuse it by now. No other request gets past the refusal.
func TestRetryAfterThePrinterHasChanged(t *testing.T) {
	const label, labels = "^XA^FDone^FS^XZ", "/v1/printers/labels"
	large := "^XA^FX" + strings.Repeat("x", queue.MaxInline) + "^FS^FDone^FS^XZ"
	receipt := strings.Repeat("one line\n", 30_000) + "\x1dV\x00" // only its end shows what it is
	file, fileType := form(t, part{name: "file", file: "a.zpl", body: label})
	redirect := func(s *Server) { mustAsk(t, s, "POST", labels+"/redirect", `{"to":"office","force":true}`) }
	remove := func(s *Server) {
		mustAsk(t, s, "POST", "/v1/jobs/1/cancel", "")
		mustAsk(t, s, "DELETE", labels, "")
	}
	const zpl, plain = "socket://labels.invalid?speaks=zpl", "Content-Type: application/octet-stream"
	for _, c := range []struct {
		name, device, path, body, header string
		change                           func(*Server)
		refusal                          int
	}{
		{"label", zpl, "/jobs", label, plain, redirect, 415},
		{"declared", zpl, "/jobs?copies=2", label, "Content-Type: application/vnd.zebra-zpl", redirect, 415},
		{"large", zpl, "/jobs", large, plain, redirect, 415},
		{"refused at its end", "socket://till.invalid?speaks=escpos", "/jobs", receipt, plain, redirect, 415},
		{"form", zpl, "/jobs", file, fileType, redirect, 415},
		{"json", zpl, "/jobs:json", `{"text":"` + label + `"}`, plain, redirect, 415},
		{"option", "tray:/a", "/jobs?finishings=staple", "one", plain, redirect, 400},
		{"large, removed", zpl, "/jobs", large, plain, remove, 404},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := nodetest.New()
			s := newServer(t, n)
			mustAsk(t, s, "PUT", labels, fmt.Sprintf(`{"device":%q,"offers":{"finishings":"none,staple"}}`, c.device))
			mustAsk(t, s, "PUT", "/v1/printers/office", `{"device":"socket://office.invalid?speaks=pcl"}`)
			want := func(key, body string, status int) {
				t.Helper()
				w := ask(s, "POST", labels+c.path, body, c.header, "Idempotency-Key: "+key)
				if w.Code != status || status == 201 && decodeAs[api.Job](t, w).ID != 1 {
					t.Fatalf("key %q: %d %.300s, want %d", key, w.Code, w.Body, status)
				}
			}
			want("k", c.body, 201)
			c.change(s)
			want("k", c.body, 201)
			want("k", strings.Replace(c.body, "one", "two", 1), 422)
			before := n.Applied()
			want("new", c.body, c.refusal)
			want("", c.body, c.refusal)
			if c.refusal == 404 {
				return
			}
			if n.Applied() != before && c.body != receipt {
				t.Error("a refused request has reached the log")
			}
			n.Fail("Barrier", node.ErrNoQuorum)
			want("new", c.body, 503)
		})
	}
}

func TestRetryOfABatchAfterARedirect(t *testing.T) {
	for query, refusal := range map[string]int{"": 415, "?finishings=staple": 400} {
		s := newServer(t, nodetest.New())
		mustAsk(t, s, "PUT", "/v1/printers/labels", `{"device":"socket://labels.invalid?speaks=zpl","offers":{"finishings":"none,staple"}}`)
		mustAsk(t, s, "PUT", "/v1/printers/office", `{"device":"socket://office.invalid?speaks=pcl"}`)
		path := "/v1/printers/labels/jobs:batch" + query
		parts := []part{{name: "file", body: "^XA^FD1^FS^XZ"}, {name: "file", key: "own", body: "^XA^FD2^FS^XZ"}, {name: "file", body: "^XA^FD3^FS^XZ"}}
		body, header := form(t, parts[:2]...)
		ask(s, "POST", path, body, header, "Idempotency-Key: k")
		mustAsk(t, s, "POST", "/v1/printers/labels/redirect", `{"to":"office"}`)
		body, header = form(t, parts...)
		w := ask(s, "POST", path, body, header, "Idempotency-Key: k")
		items := decodeAs[[]api.BatchItem](t, w)
		if items[0].Job == nil || items[0].Job.ID != 1 || items[1].Job == nil || items[1].Job.ID != 2 || items[2].Job != nil || items[2].Status/100 != 4 {
			t.Errorf("%q: %s", query, w.Body)
		}
		body, header = form(t, parts[2])
		if w := ask(s, "POST", path, body, header, "Idempotency-Key: new"); !strings.Contains(w.Body.String(), fmt.Sprintf(`"status":%d`, refusal)) {
			t.Errorf("%q under a new key: %d %s", query, w.Code, w.Body)
		}
	}
}
