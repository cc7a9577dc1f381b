package http

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
)

func TestPrinters(t *testing.T) {
	n := nodetest.New("p")
	s := newServer(t, n, func(o *Options) {
		o.CheckDevice = func(uri string) error {
			if !strings.HasPrefix(uri, "tray:") {
				return fmt.Errorf("%q: write tray:DIR", uri)
			}
			return nil
		}
	})
	step := func(method, target, body string, status int) *httptest.ResponseRecorder {
		t.Helper()
		w := ask(s, method, target, body)
		if w.Code != status {
			t.Errorf("%s %s: %d %s", method, target, w.Code, w.Body)
		}
		checkHeaders(t, w)
		return w
	}
	step("PUT", "/v1/printers/q", `{"device":"lpt1"}`, 400)
	w := step("PUT", "/v1/printers/q", `{"device":"tray:/a","keep":"2h","for":"eve"}`, 200)
	if p := decodeAs[api.Printer](t, w); p.Device != "tray:/a" || p.State != "idle" || len(p.Status) != 1 {
		t.Errorf("set: %+v", p)
	}
	if list := decodeAs[api.Printers](t, step("GET", "/v1/printers", "", 200)); len(list.Printers) != 2 {
		t.Errorf("list: %+v", list)
	}
	if p := decodeAs[api.Printer](t, step("POST", "/v1/printers/q/pause", "", 200)); !p.Paused || p.State != "stopped" {
		t.Errorf("pause: %+v", p)
	}
	step("POST", "/v1/printers/q/resume", "", 200)
	step("PUT", "/v1/printers/r", `{"device":"tray:/r","offers":{"sides":"one-sided,two-sided-long-edge"}}`, 200)
	step("PUT", "/v1/printers/r", `{"device":"tray:/r","offers":{"sheets":"many"}}`, 400)
	if p := decodeAs[api.Printer](t, step("POST", "/v1/printers/q/reject", "", 200)); p.Accepting {
		t.Errorf("reject: %+v", p)
	}
	if p := decodeAs[api.Printer](t, step("POST", "/v1/printers/q/accept", "", 200)); !p.Accepting {
		t.Errorf("accept: %+v", p)
	}
	if p := decodeAs[api.Printer](t, step("POST", "/v1/printers/q/default", "", 200)); !p.Default {
		t.Errorf("default: %+v", p)
	}
	if p := decodeAs[api.Printer](t, step("POST", "/v1/printers/q/describe", `{"info":"Colour","location":""}`, 200)); p.Info != "Colour" {
		t.Errorf("describe: %+v", p)
	}
	step("POST", "/v1/printers/q/describe", `{"info":"`+strings.Repeat("x", 128)+`"}`, 400)
	step("POST", "/v1/printers/q/describe", `{"operator_message":"`+strings.Repeat("x", 128)+`"}`, 400)
	step("POST", "/v1/printers/q/describe", `{"colour":"yes"}`, 400)
	step("POST", "/v1/printers/q/adopt", `{"why":"new tray"}`, 200)
	if job := decodeAs[api.Job](t, step("POST", "/v1/printers/q/test", `{"for":"eve"}`, 201)); job.Pages != 1 || job.User != "eve" {
		t.Errorf("test page: %+v", job)
	}
	cancelJob(n, 1)
	step("DELETE", "/v1/printers/q", "", 204)
	step("GET", "/v1/printers/q", "", 404)
	step("POST", "/v1/printers/q/test", "", 404)
}
