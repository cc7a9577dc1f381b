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
	"printq/integration/internal/siteagent"
)

// A pool gives a job to a site that has just gone, and is not absent yet. The job goes on to the other device.
func TestPoolLeavesASiteThatHasGone(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	k := newKiosk(ctx, harness.StartCluster(ctx, t), "north")
	k.print(ctx, 1)
	spare := press.Socket(t, k.till.Name, "", press.Small(emulator.Options{}, time.Millisecond), false)
	call[api.Printer](ctx, k.c, http.MethodPut, "/v1/printers/"+k.till.Name, api.PrinterSettings{Devices: []string{k.till.URI, press.Identified(spare.URI)}, Pool: "standby"})
	k.Kill()
	siteagent.AwaitSite(ctx, k.c, k.Site, "connecting")
	spare.Submit(ctx, k.c, 2)
	spare.Finish(ctx, k.c)
	checkPaper(ctx, t, spare)

	k.on.must(k.Start())
	siteagent.AwaitSite(ctx, k.c, k.Site, "connected")
	call[api.Printer](ctx, k.c, http.MethodPut, "/v1/printers/"+k.till.Name, api.PrinterSettings{Device: k.till.URI})
	k.print(ctx, 1)
	checkPaper(ctx, t, k.till)
}

// Jobs are given to their printers and canceled while a line is silent. None may print when it is back.
func TestCancelWhileALineIsSilent(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	d := newDataCenter(ctx, t)
	s := d.newShop()
	a, quick := newAgent(d.Cluster, s.computer, "north").enroll(ctx), press.Small(emulator.Options{}, time.Millisecond)
	forced := map[*press.Press]bool{
		a.Serve(ctx, s.printer("north-asked", "192.168.1.50", "?poll=off", quick)):  false,
		a.Serve(ctx, s.printer("north-forced", "192.168.1.51", "?poll=off", quick)): true,
	}
	printAtBoth := func() {
		for p := range forced {
			p.Submit(ctx, d.Cluster, 1)
			p.Finish(ctx, d.Cluster)
			checkPaper(ctx, t, p)
		}
	}
	printAtBoth()
	s.router.must(s.cut("drop"))
	harness.Sleep(ctx, time.Second) // an answer vouches for the line this long
	for p, force := range forced {
		unwanted := &press.Press{Name: p.Name}
		unwanted.Submit(ctx, d.Cluster, 1)
		harness.Sleep(ctx, 200*time.Millisecond) // nothing shows that a page is in the tunnel
		call[api.Job](ctx, d.Cluster, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", unwanted.Jobs[0]), map[string]bool{"force": force})
	}
	harness.Sleep(ctx, time.Second)
	s.router.must(s.mend())
	printAtBoth()
}

// An agent that has restarted needs a new claim, which its printer cannot answer while it is off. A new job must not get stuck in that.
func TestCancelAtAPrinterThatIsOffAfterARestart(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	d := newDataCenter(ctx, t)
	s := d.newShop()
	a := newAgent(d.Cluster, s.computer, "north").enroll(ctx)
	k := &kiosk{a, a.Serve(ctx, s.printer("north-till", "192.168.1.50", "?poll=off", press.Small(emulator.Options{}, time.Millisecond)))}
	k.print(ctx, 1)
	k.Kill()
	s.computer.must(s.computer.sh("ip route add unreachable 192.168.1.50"))
	harness.Sleep(ctx, time.Second) // an answer vouches for the agent this long
	k.on.must(k.Start())

	unwanted := &press.Press{Name: k.till.Name}
	unwanted.Submit(ctx, k.c, 1)
	cause := "no route to host"
	if onWindows(t) {
		cause = "cannot be reached" // Wine has no text for the error
	}
	awaitPrinterSays(ctx, k.c, k.till.Name, cause)
	call[api.Job](ctx, k.c, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", unwanted.Jobs[0]), nil)
	harness.Until(ctx, t, "the job is canceled", func() bool { return jobOf(ctx, k.c, unwanted.Jobs[0]).State == "canceled" })

	s.computer.must(s.computer.sh("ip route del unreachable 192.168.1.50"))
	k.print(ctx, 1)
	checkPaper(ctx, t, k.till)
}
