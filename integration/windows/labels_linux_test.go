package windows

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/internal/siteagent"
	"printq/integration/internal/wine"
)

func TestNewRollInAFileOfLabels(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 2*time.Minute)
	c := checkout{harness.StartSingle(ctx, t), newSerialLineTo(t, press.Small(emulator.TSCTE210, time.Second))}
	siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	till.Plug("COM40", c.line.path)
	c.mustAddPrinter(ctx, "till", "file:/COM40?status=tspl&flow=rtscts")
	const labels = 5
	file := "SIZE 4,1\r\nGAP 0.1,0\r\n"
	for i := range labels { // each is large enough to fill the printer's buffer
		file += fmt.Sprintf("CLS\r\nBITMAP 0,0,100,200,0,%s\r\nBAR 0,0,9,%d\r\nPRINT 1\r\n", strings.Repeat("U", 100*200), i+1)
	}
	c.line.LoadRoll(2)
	job := sale{job: submitLabels(ctx, c, "till", "", file, 1)}
	c.awaitReason(ctx, job, "out of")
	if n := c.line.received.Load(); n > int64(len(file))*4/labels {
		t.Errorf("the empty printer was sent %d of %d bytes", n, len(file))
	}
	c.line.LoadRoll(labels)
	c.wantCompleted(ctx, job)
	roll := c.line.Pages()
	if len(roll) != labels {
		t.Fatalf("got %d labels", len(roll))
	}
	for i, label := range roll {
		if !bytes.Contains(label.Data, fmt.Appendf(nil, "BAR 0,0,9,%d", i+1)) {
			t.Errorf("label %d is out of order", i+1)
		}
	}
}
