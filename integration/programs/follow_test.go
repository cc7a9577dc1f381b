//go:build unix

package programs

import (
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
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
		s := newShop(t, root, language, "PRINTQ_SERVER="+server.URL, "SHOP_TOKEN=none")
		follower := s.start(ctx, "tail")
		harness.Until(ctx, t, language+" has tried four times", func() bool { return attempts.Load() >= 4 })
		if said := read(t, follower.err); strings.Count(said, server.URL) != 1 || !strings.Contains(said, "certificate") {
			t.Errorf("%s has printed %q", language, said)
		}
	}
}

// A follower stops at a position that the log lacks. The shell's resumes where it was.
func TestFollowersStop(t *testing.T) {
	t.Parallel()
	need(t, "python3", "node", "curl", "jq")
	ctx := harness.Within(t, 90*time.Second)
	for language, args := range map[string][]string{"sh": {"sh", "-c"}, "python": {"python3", "-c"}, "js": {"node", "--input-type=module", "-e"}} {
		for _, status := range []int{http.StatusConflict, http.StatusGone} {
			var attempts atomic.Int32
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if attempts.Add(1); language == "sh" && r.FormValue("from") != "7" {
					t.Errorf("the position is lost: %s", r.URL)
				}
				http.Error(w, strconv.Itoa(status), status)
			}))
			t.Cleanup(server.Close)
			s := newShop(t, root, language, "PRINTQ_SERVER="+server.URL, "SHOP_TOKEN=none")
			write(t, s.dir, "position", "from=7\n")
			out, err := command(ctx, s.dir, s.env, append(args, s.code("tail"))...).CombinedOutput()
			if err == nil || attempts.Load() != 1 || !strings.Contains(string(out), strconv.Itoa(status)) {
				t.Errorf("%s, after %d answers with %d: %v: %s", language, attempts.Load(), status, err, out)
			}
		}
	}
}
