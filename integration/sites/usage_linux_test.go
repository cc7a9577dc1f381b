package sites

import (
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

func TestJobsAndUsageOfOneSite(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	c := harness.StartCluster(ctx, t)
	newKiosk(ctx, c, "north").print(ctx, 1)
	newKiosk(ctx, c, "south").print(ctx, 1)
	for command, both := range map[string]bool{"jobs --site north": false, "usage --by printer --site north": false, "usage --by site": true} {
		out := harness.Command(ctx, t, append(strings.Fields(command), "--server", c.Leader(ctx).Addr)...)
		if out.Code != 0 || !strings.Contains(out.Stdout, "north") || strings.Contains(out.Stdout, "south") != both {
			t.Errorf("%s: %+v", command, out)
		}
	}
}
