package http

import (
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
)

func TestByIsAnAliasOfFor(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	for _, body := range []string{`{"by":"eve"}`, `{"for":"eve","by":"eve"}`} {
		if w := ask(s, "POST", "/v1/printers/p/test", body); decodeAs[api.Job](t, w).User != "eve" {
			t.Errorf("%s: %s", body, w.Body)
		}
	}
	if w := ask(s, "POST", "/v1/printers/p/pause", `{"for":"ann","by":"eve"}`); w.Code != 400 {
		t.Errorf("two different names: %d %s", w.Code, w.Body)
	}
}
