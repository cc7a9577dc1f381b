package site

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"printq/printer/agent"
	"printq/queue"
)

// The driver raises no alarm for a printer that waits for its site.
func TestStoppingAgentDoesNotBlameUnopenedPrinter(t *testing.T) {
	h := newHeads(t.TempDir(), "shop", nil, "test")
	h.begin(func(error) {})
	h.finish()
	for _, path := range []string{"/v1/open", "/v1/print", "/v1/close"} {
		request := httptest.NewRequest(http.MethodPost, path, nil)
		request.Header.Set(agent.DeviceHeader, "socket://127.0.0.1:9100") // it is not dialed
		response := httptest.NewRecorder()
		h.ServeHTTP(response, request)
		var got agent.Problem
		if err := json.NewDecoder(response.Body).Decode(&got); err != nil {
			t.Fatal(err)
		}
		want := agent.Problem{Kind: "waits", Reason: queue.WaitsForSite, Detail: "the site's agent is stopping"}
		if got != want {
			t.Errorf("%s: got %+v, want %+v", path, got, want)
		}
	}
	if err := h.close(); err != nil {
		t.Fatal(err)
	}
}
