package clients

import (
	"net/http"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/integration/internal/harness"
)

// Libraries print the same label again at any member, and leave their connections idle or close them.
func TestPrintJobRepeats(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	raw := append(ippMessage(goipp.OpPrintJob, "office"), "label\n"...)
	for i := range 8 {
		transport := &http.Transport{DisableKeepAlives: i >= 4}
		t.Cleanup(transport.CloseIdleConnections)
		if err := printJob(ctx, &http.Client{Transport: transport}, c.Members[i/2%3].Addr+"/ipp/print/office", raw); err != nil {
			t.Fatal(err)
		}
	}
	for id := range uint64(8) {
		if j, err := c.WaitJob(ctx, id+1, harness.Ended); err != nil || j.State != "completed" {
			t.Fatalf("job %d: %+v, %v", id+1, j, err)
		}
	}
}
