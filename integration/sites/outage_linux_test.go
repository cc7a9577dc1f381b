package sites

import (
	"net/http"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// A pool gives a job to a site that has just gone, and is not absent yet. The job goes on to the other device.
func TestPoolLeavesASiteThatHasGone(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	k := newKiosk(ctx, harness.StartCluster(ctx, t), "north")
	k.print(ctx, 1)
	spare := press.Socket(t, k.till.Name, "", press.Small(emulator.Options{}, time.Millisecond), false)
	call[api.Printer](ctx, k.c, http.MethodPut, "/v1/printers/"+k.till.Name, api.PrinterSettings{Devices: []string{k.till.URI, spare.URI}, Pool: "standby"})
	k.kill()
	awaitSite(ctx, k.c, k.site, "connecting")
	spare.Submit(ctx, k.c, 2)
	spare.Finish(ctx, k.c)
	checkPaper(ctx, t, spare)

	k.on.must(k.start())
	awaitSite(ctx, k.c, k.site, "connected")
	call[api.Printer](ctx, k.c, http.MethodPut, "/v1/printers/"+k.till.Name, api.PrinterSettings{Device: k.till.URI})
	k.print(ctx, 1)
	checkPaper(ctx, t, k.till)
}
