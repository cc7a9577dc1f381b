package devices

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

func TestPoolOfTwoLanguages(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	c := harness.StartCluster(ctx, t)
	epson, zebra := newOwner(ctx, t, c, "pool", emulator.EpsonTMT88V), newOwner(ctx, t, c, "pool", emulator.ZebraZD420)
	if out := zebra.printq("printer", "set", "pool", "--pool", "ordered",
		"--device", "socket://"+epson.addr+"?status=escpos", "--device", "socket://"+zebra.addr+"?status=zpl"); out.Code != 0 {
		t.Fatal(out.Stderr)
	}
	file := filepath.Join(t.TempDir(), "label.zpl")
	for i := range 3 {
		if err := os.WriteFile(file, fmt.Appendf(nil, "^XA^FO9,9^FD%d^FS^XZ", i), 0o600); err != nil {
			t.Fatal(err)
		}
		if out := zebra.printq("submit", file, "-p", "pool", "--wait=30s"); out.Code != 0 {
			t.Fatal(out.Stdout, out.Stderr)
		}
	}
	if labels, receipts := len(zebra.printer.Pages()), len(epson.printer.Pages()); labels != 3 || receipts != 0 {
		t.Errorf("%d labels and %d receipts came out, want 3 labels", labels, receipts)
	}
}
