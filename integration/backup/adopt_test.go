package backup

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// After a restore, printers without devices of their own wait to be adopted, too.
func TestAdoptAll(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	administer(ctx, c, "printer", "set", "letterhead", "--alias-of", "office")
	administer(ctx, c, "printer", "set", "follow-me", "--hold-for-release", "8h")
	restore(ctx, c, backUp(ctx, c))

	administer(ctx, c, "printer", "adopt", "office")
	for _, command := range []string{"status", "printers"} {
		if out := administer(ctx, c, command); !strings.Contains(out, "printq printer adopt letterhead") || !strings.Contains(out, "printq printer adopt follow-me") {
			t.Errorf("printq %s does not say what to adopt:\n%s", command, out)
		}
	}
	administer(ctx, c, "printer", "adopt", "--all")
	var list api.Printers
	if err := c.Call(ctx, http.MethodGet, "/v1/printers", nil, &list); err != nil {
		t.Fatal(err)
	}
	for _, p := range list.Printers {
		if p.ToAdopt != "" || p.Reason == "restored" {
			t.Fatalf("%s still waits to be adopted: %+v", p.Name, p)
		}
	}
	letter := harness.TextOf("letterhead", "letter", 1, 1)
	c.MustSubmit(ctx, c.Client, letter)
	if job, err := c.WaitJob(ctx, letter.Job, harness.Ended); err != nil || job.State != "completed" {
		t.Errorf("the job of the alias: %+v, %v", job, err)
	}
}
