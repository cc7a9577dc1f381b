package sites

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// An agent that waits for a batch before it exits keeps its lines up, so that the batch can still be canceled.
func TestStoppingAgentHearsACancel(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 20*time.Second)
	c := harness.StartCluster(ctx, t)
	a := newAgent(c, thisHost(t), "north", onLoopback...).enroll(ctx)
	zebra := emulator.ZebraZT410
	zebra.PageTime = 250 * time.Millisecond
	p := a.Serve(ctx, press.Socket(t, "labels", "?status=zpl&count=on", zebra, false))
	d := harness.TextOf(p.Name, "batch", 1, 1)
	d.Data = harness.InMemory([]byte("^XA^FDx^FS^PQ2000^XZ"))
	if _, err := d.Send(ctx, c.Client); err != nil {
		t.Fatal(err)
	}
	harness.Until(ctx, t, "the batch runs", func() bool { return len(p.Pages()) > 0 })
	a.stop()
	before := len(p.Pages())
	harness.Until(ctx, t, "it runs on", func() bool { return len(p.Pages()) > before+3 })
	call[api.Job](ctx, c, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", d.Job), nil)
	harness.Until(ctx, t, "the printer stops and the agent exits", func() bool { return p.Rests() && !a.Process.Running() })
}
