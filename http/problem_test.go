package http

import (
	"fmt"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/http/rest/call"
	"printq/queue"
)

// Clients retry after a 503, so only a limit that passes by itself has that status.
func TestLimitsAreFinalUnlessTheyPass(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	for i := range queue.MaxSharing {
		mustAsk(t, s, "PUT", fmt.Sprint("/v1/printers/alias", i), `{"alias_of":"p"}`)
	}
	w := ask(s, "PUT", "/v1/printers/more", `{"alias_of":"p"}`)
	if p := decodeAs[api.Problem](t, w); w.Code != 409 || p.Type != api.ProblemLimit || p.Code != "too-many-sharing" || w.Header().Get("Retry-After") != "" {
		t.Errorf("one alias too many: %d %v %s", w.Code, w.Header(), w.Body)
	}
	for code, status := range map[string]int{
		"too-many-targets": 409, "too-many-tokens": 409, "too-many-members": 409, "no-place-between": 409,
		"too-many-open": 503, "too-many-uploads": 503,
	} {
		if p := call.ProblemOf(&queue.Refusal{Code: code}, true); p.Status != status {
			t.Errorf("%s has the status %d, want %d", code, p.Status, status)
		}
	}
}
