package campaign

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
	"printq/queue"
)

const (
	receiptTime = 100 * time.Millisecond
	// receiptsPerKill is what each till prints. Only the middle one is interrupted on purpose.
	receiptsPerKill = 3
)

// A till is a receipt printer that gets one kind of document.
type till struct {
	*roll
	document func(numbers, quantities []int) []byte
}

// TestReceiptCampaign kills the leader while an Epson and a Star print raw and rendered receipts. No receipt may be lost, doubled,
// mixed or falsely confirmed. A kill during a receipt that has arrived whole must need nobody. A kill at a random moment can also
// come before the receipt has arrived, so its doubts are only counted.
func TestReceiptCampaign(t *testing.T) {
	testsize.NeedFull(t, "it waits for elections")
	harness.NeedIsolation(t)
	t.Parallel()
	kills := 2
	if testsize.Long() {
		kills = 30
	}
	ctx := harness.Within(t, time.Minute+time.Duration(kills)*30*time.Second)
	c := harness.StartCluster(ctx, t)
	harness.Until(ctx, t, "the cluster has its version", func() bool { return c.Leader(ctx).Status(ctx).Version >= queue.Version })
	tills := []till{
		{addByAddress(ctx, c, "epson-raw", "127.0.46.1", emulator.EpsonTMT88V), asReceipt},
		{addByAddress(ctx, c, "epson-rendered", "127.0.46.2", emulator.EpsonTMT88V), asPDF},
		{addByAddress(ctx, c, "star-raw", "127.0.46.3", emulator.StarMCPrint3), asStarReceipt},
		{addByAddress(ctx, c, "star-rendered", "127.0.46.4", emulator.StarTSP143), asPDF},
	}
	submitReceipts(ctx, tills) // a counter is used only after it has matched an ordinary receipt
	finishReceipts(ctx, tills)

	for range kills {
		killDuringReceipt(ctx, c, tills)
	}
	for _, r := range tills {
		t.Logf("%s: %d of %d kills during a receipt needed a person", r.Name, len(r.doubts), kills)
		if len(r.doubts) > 0 {
			t.Errorf("%s: %q", r.Name, r.doubts)
		}
		r.doubts = nil
	}

	random := rand.New(rand.NewPCG(1, 1))
	for range kills {
		killAfter(ctx, c, tills, time.Duration(random.Int64N(int64((receiptsPerKill-1)*receiptTime))))
	}
	for _, r := range tills {
		t.Logf("%s: %d of %d kills at a random moment needed a person: %q", r.Name, len(r.doubts), kills, r.doubts)
	}
	c.CompareLogs(ctx)
}

// addByAddress starts a printer on the standard ports of a loopback address, and adds it as an owner would.
func addByAddress(ctx context.Context, c *harness.Cluster, name, ip string, o emulator.Options) *roll {
	jet := emulator.NewJetDirect(press.Small(o, receiptTime))
	c.T.Cleanup(func() { jet.Close() })
	if err := jet.StartAt(ip + ":9100"); err != nil {
		c.T.Fatal(err)
	}
	if _, err := jet.StartSNMP(ip + ":161"); err != nil {
		c.T.Fatal(err)
	}
	out := harness.Command(ctx, c.T, "printer", "add", name, ip, "--server", c.Leader(ctx).Addr)
	if out.Code != 0 {
		c.T.Fatalf("printer add %s: %+v", name, out)
	}
	var added api.Printer
	harness.Until(ctx, c.T, name+" is detected", func() bool {
		return c.Call(ctx, http.MethodGet, "/v1/printers/"+name, nil, &added) == nil && added.Status[0].EffectiveURI != ""
	})
	if device := added.Status[0].EffectiveURI; strings.Contains(device, "count=on") != (o.Thermal.Language == "ESCPOS") {
		c.T.Fatalf("%s is driven as %s", name, device)
	}
	p := &press.Press{Name: name, Pages: jet.Pages, Printer: jet, Rests: func() bool { return !jet.Connected() }}
	return &roll{Press: p, jet: jet, c: c}
}

func submitReceipts(ctx context.Context, tills []till) {
	for _, r := range tills {
		for range receiptsPerKill {
			r.submit(ctx, r.document, 1)
		}
	}
}

func finishReceipts(ctx context.Context, tills []till) {
	for _, r := range tills {
		r.finish(ctx)
	}
}

// holdAt submits receipts, and waits until every printer is in the middle of the nth. The result lets the printers continue.
func holdAt(ctx context.Context, c *harness.Cluster, tills []till, n int) (release func()) {
	c.Ready(ctx, c.Members...)
	var gates []*gate
	for _, r := range tills {
		gates = append(gates, gateAt(ctx, r.jet, n))
	}
	submitReceipts(ctx, tills)
	for i, r := range tills {
		harness.Until(ctx, c.T, r.Name+" prints", gates[i].isReached)
	}
	return func() {
		for _, g := range gates {
			g.open()
		}
	}
}

func killDuringReceipt(ctx context.Context, c *harness.Cluster, tills []till) {
	release := holdAt(ctx, c, tills, 2)
	leader := c.Leader(ctx)
	c.Kill(leader)
	release()
	c.Start(leader)
	finishReceipts(ctx, tills)
}

// killAfter kills the leader some time after the middle of the first receipt.
func killAfter(ctx context.Context, c *harness.Cluster, tills []till, delay time.Duration) {
	release := holdAt(ctx, c, tills, 1)
	leader := c.Leader(ctx)
	release()
	harness.Sleep(ctx, delay)
	c.Kill(leader)
	c.Start(leader)
	finishReceipts(ctx, tills)
}

func asStarReceipt(numbers, _ []int) []byte {
	return fmt.Appendf(nil, "\x1b@\x1b\x1da\x00<%d>\n\x1bd3", numbers[0])
}
