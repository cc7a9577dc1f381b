package notify

import (
	"context"
	"net/http"
	"os"
	"testing"

	"printq/http/api"
	"printq/integration/internal/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }

// printq runs a command as the administrator on a member's host.
func printq(ctx context.Context, t *testing.T, m *harness.Member, args ...string) harness.Outcome {
	t.Helper()
	return harness.Command(ctx, t, append(args, "--server", m.Dir)...)
}

func mustPrintq(ctx context.Context, t *testing.T, m *harness.Member, args ...string) string {
	t.Helper()
	out := printq(ctx, t, m, args...)
	if out.Code != 0 {
		t.Fatalf("printq %q: %+v", args, out)
	}
	return out.Stdout
}

// awaitTarget waits until the cluster has recorded something about a target.
func awaitTarget(ctx context.Context, t *testing.T, c *harness.Cluster, name, what string, is func(api.Target) bool) {
	t.Helper()
	harness.Until(ctx, t, name+" "+what, func() bool {
		var list api.Targets
		if err := c.Call(ctx, http.MethodGet, "/v1/targets", nil, &list); err != nil {
			t.Fatal(err)
		}
		for _, target := range list.Targets {
			if target.Name == name {
				return is(target)
			}
		}
		return false
	})
}
