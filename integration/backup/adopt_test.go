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
	for _, want := range [][2]string{{"status", "letterhead"}, {"printers", "letterhead"}, {"printers", "follow-me"}} {
		if out := administer(ctx, c, want[0]); !strings.Contains(out, "printq printer adopt "+want[1]) {
			t.Errorf("printq %s does not say to adopt %s:\n%s", want[0], want[1], out)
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
