package backup

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestRevokedTokenStaysOut restores a backup that has an administrator's token, which was revoked after the backup.
func TestRevokedTokenStaysOut(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	c := waitingJobs(ctx, t)
	revoked := administer(ctx, c, "token", "new", "mallory", "--role", "admin")
	kept := administer(ctx, c, "token", "new", "ann", "--role", "admin")
	file := backUp(ctx, c)
	administer(ctx, c, "token", "revoke", "mallory")
	restore(ctx, c, file)
	m := c.Members[0]
	read := func(token string, status int, says string) {
		t.Helper()
		r, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+m.Addr+"/v1/jobs/1/document?why=test", nil)
		r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(token))
		resp, err := m.HTTP.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if body, _ := io.ReadAll(resp.Body); resp.StatusCode != status || !strings.Contains(string(body), says) {
			t.Fatalf("got %s %.200q, want %d with %q", resp.Status, body, status, says)
		}
	}
	read(revoked, http.StatusForbidden, "printq token confirm")

	if out := harness.Command(ctx, t, "--server", m.Dir, "token", "confirm"); out.Code == 0 || !strings.Contains(out.Stdout, "mallory") {
		t.Errorf("without an answer, the command must only show the list: %+v", out)
	}
	c.Kill(m)
	goOnWith(ctx, c, m)
	read(revoked, http.StatusForbidden, "printq token confirm")
	if out := harness.Command(ctx, t, "--server", m.Dir, "status"); !strings.Contains(out.Stdout, "printq token confirm") {
		t.Errorf("the status has no alarm: %+v", out)
	}

	administer(ctx, c, "token", "revoke", "mallory")
	administer(ctx, c, "token", "confirm", "--yes")
	read(revoked, http.StatusUnauthorized, "")
	read(kept, http.StatusOK, "")
}
