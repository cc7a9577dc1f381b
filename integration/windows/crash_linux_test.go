package windows

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/internal/siteagent"
	"printq/integration/internal/wine"
)

func awaitState(ctx context.Context, c *harness.Cluster, id uint64, state string) (j api.Job) {
	c.T.Helper()
	harness.Until(ctx, c.T, "the job is "+state, func() bool {
		return c.Client.Call(ctx, http.MethodGet, fmt.Sprint("/v1/jobs/", id), nil, &j) == nil && j.State == state
	})
	return j
}

// A crash resets the connection, so the printer may have dropped labels that counted as sent.
func TestCrashDoubtsSentLabels(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, time.Minute)
	c := harness.StartSingle(ctx, t)
	a := siteagent.New(c, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	p := a.Serve(ctx, press.Socket(t, "labels", "?speaks=zpl", press.Small(emulator.ZebraZT410, 50*time.Millisecond), false).WithLabels())
	p.Submit(ctx, c, 100)
	harness.Until(ctx, t, "labels come out", func() bool { return len(p.Pages()) > 2 })
	a.Kill()
	if err := a.Start(); err != nil {
		t.Fatal(err)
	}
	j := awaitState(ctx, c, p.Jobs[0], "held")
	if j.InDoubt == nil || !strings.Contains(fmt.Sprint(j.Warnings), "pages-dropped") {
		t.Errorf("the doubt is %+v, with the warnings %v", j.InDoubt, j.Warnings)
	}
}
