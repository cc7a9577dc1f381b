//go:build unix

package programs

import (
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// A follower that lacks the cluster's certificate says so once, and keeps trying.
func TestFollowersReportErrors(t *testing.T) {
	t.Parallel()
	need(t, "python3", "node")
	ctx := harness.Within(t, 90*time.Second)
	for _, language := range []string{"python", "js"} {
		var attempts atomic.Int32
		server := httptest.NewUnstartedServer(http.NotFoundHandler())
		server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, 0)
		server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
			if state == http.StateNew {
				attempts.Add(1)
			}
		}
		server.StartTLS()
		t.Cleanup(server.Close)
		s := &shop{t: t, language: language, dir: t.TempDir(), env: []string{"PRINTQ_SERVER=" + server.URL, "PRINTQ_TOKEN=none", "no_proxy=*"}}
		follower := s.start(ctx, "tail")
		harness.Until(ctx, t, language+" has tried four times", func() bool { return attempts.Load() >= 4 })
		if said := read(t, follower.err); strings.Count(said, server.URL) != 1 || !strings.Contains(said, "certificate") {
			t.Errorf("%s has printed %q", language, said)
		}
	}
}
