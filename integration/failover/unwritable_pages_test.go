package failover

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/printer/render/rendertest"
	"printq/printer/tray"
)

func TestLeaderThatCannotStorePagesHandsOver(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	old := c.Leader(ctx)
	if err := os.WriteFile(filepath.Join(old.Dir, "pages"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	pdf := harness.PDFLike("office", "two", 0, 0)
	pdf.Data = harness.InMemory(rendertest.Coded(1, 2))
	c.MustSubmit(ctx, c.Client, pdf)
	harness.Until(ctx, t, "both pages are out", func() bool {
		ledger, err := tray.Read(c.Trays[0])
		return err == nil && len(ledger.Pages) == 2
	})
	awaitStatus(ctx, t, c.Others(old), fmt.Sprintf("member %d is unfit to lead", old.ID))
	harness.Until(ctx, t, "the old leader is not ready", func() bool { return old.Health(ctx) == http.StatusServiceUnavailable })
}
