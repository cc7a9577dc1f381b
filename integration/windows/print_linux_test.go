package windows

import (
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/internal/siteagent"
	"printq/integration/internal/wine"
)

func TestEnrollAndPrint(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 30*time.Second)
	c := harness.StartSingle(ctx, t)
	a := siteagent.New(c, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	p := a.Serve(ctx, press.Socket(t, "labels", "?status=zpl&count=on", emulator.ZebraZT410, false).WithLabels())
	p.Submit(ctx, c, 3)
	if press.Reckon(ctx, c, []*press.Press{p}); p.Doubts > 0 {
		t.Error("the job was in doubt")
	}
}
