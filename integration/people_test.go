package integration

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestPeople makes an access token through one member and uses it at another one at once, and until it is revoked.
func TestPeople(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	first, last := c.Members[0], c.Members[harness.ClusterSize-1]
	// Whoever can open the data directory is the administrator.
	if out := harness.Command(ctx, t, "whoami", "--server", first.Dir); !strings.Contains(out.Stdout, "administrator") {
		t.Fatalf("at the socket of %s: %+v", first.Dir, out)
	}
	made := harness.Command(ctx, t, "token", "new", "ann", "--server", first.Dir)
	if made.Code != 0 {
		t.Fatal(made.Stderr)
	}
	ask := func(method, path, document string) int {
		t.Helper()
		r, err := http.NewRequestWithContext(ctx, method, "http://"+last.Addr+path, strings.NewReader(document))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(made.Stdout))
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		return resp.StatusCode
	}
	c.MustSubmit(ctx, c.Client, harness.TextOf("office", "letter", 1, 1)) // job 1 belongs to the administrator
	for _, step := range []struct {
		method, path, document string
		status                 int
	}{
		{http.MethodPost, "/v1/printers/office/jobs", "x", http.StatusCreated}, // job 2
		{http.MethodGet, "/v1/jobs/2/document", "", http.StatusOK},
		{http.MethodGet, "/v1/jobs/1/document", "", http.StatusForbidden},
		{http.MethodPost, "/v1/printers/office/pause", "", http.StatusForbidden},
	} {
		if status := ask(step.method, step.path, step.document); status != step.status {
			t.Errorf("%s %s: %d, want %d", step.method, step.path, status, step.status)
		}
	}
	if out := harness.Command(ctx, t, "token", "revoke", "ann", "--server", filepath.Clean(first.Dir)); out.Code != 0 {
		t.Fatal(out.Stderr)
	}
	harness.Until(ctx, t, "the revocation reaches the other member", func() bool {
		return ask(http.MethodGet, "/v1/jobs/2/document", "") == http.StatusUnauthorized
	})
}
