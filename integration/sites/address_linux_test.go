package sites

import (
	"context"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// Commands that change a shop's network. Its computer begins with 192.168.1.10.
const (
	replaceAddress = "ip addr flush dev eth0; ip addr add 192.168.1.11/24 dev eth0; ip route replace default via 192.168.1.1"
	preferAddress  = "ip addr add 192.168.1.11/24 dev eth0; ip route add 192.168.1.48/28 dev eth0 src 192.168.1.11"
	inputRule      = "nft 'add table ip f; add chain ip f in { type filter hook input priority 0; }'; nft add rule ip f in "
	dropAnswers    = inputRule + "ip daddr 192.168.1.10 tcp sport 9100 drop"
)

// outOfPaper returns a shop whose printers have run out of paper in the middle of a job, and then runs a command on its computer.
// The first printer has closed its TCP window.
func (d *dataCenter) outOfPaper(ctx context.Context, name, command string) *branch {
	b := d.newBranch(name, "on")
	b.agent.enroll(ctx)
	b.presses = []*press.Press{b.presses[blindPress], b.presses[0], b.presses[labelPress]}
	b.presses[0].Size = 32 << 10
	for _, p := range b.presses {
		p.Printer.DuringPage(3, p.Printer.PaperOut)
		b.agent.Serve(ctx, p).Submit(ctx, d.Cluster, 20)
	}
	for _, p := range b.presses {
		harness.Until(ctx, d.T, p.Name+" has begun", func() bool { return len(p.Pages()) >= 3 })
	}
	b.computer.must(b.computer.sh("%s", command))
	return b
}

func TestAgentChangesAddress(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 3*time.Minute)
	d := newDataCenter(ctx, t)
	// Connections are kept if the old address still works, or there is no new one.
	kept := []*branch{d.outOfPaper(ctx, "both", preferAddress), d.outOfPaper(ctx, "outage", dropAnswers)}
	moved := []*branch{d.outOfPaper(ctx, "replaced", replaceAddress), d.outOfPaper(ctx, "silent", preferAddress+"; "+dropAnswers)}
	began := time.Now()
	for _, b := range moved {
		for _, p := range b.presses {
			p.Printer.PaperIn()
		}
	}
	for _, b := range moved {
		harness.Until(ctx, t, b.agent.Site+" has dropped its old connections", func() bool { return b.hasOldConnections(0) })
		t.Logf("%s has dropped its old connections after %v", b.agent.Site, harness.Since(began))
		for _, p := range b.presses {
			p.Printer.(*emulator.JetDirect).Reset() // its idle timeout
		}
	}
	for _, b := range kept {
		if !b.hasOldConnections(len(b.presses)) {
			t.Errorf("%s has dropped a connection", b.agent.Site)
		}
	}
	for _, b := range moved {
		for _, p := range b.presses {
			p.Finish(ctx, d.Cluster)
			t.Logf("%s after %v, with %d doubts: %v", p.Name, harness.Since(began), p.Doubts, checkPaper(ctx, t, p))
		}
	}
}

// hasOldConnections reports whether the computer has n connections to printers from its first address.
func (s *shop) hasOldConnections(n int) bool {
	return s.computer.sh("test $(ss -Htn state established src 192.168.1.10 dport = :9100 | wc -l) = %d", n) == nil
}

func TestLostPacketsBehindAnAgent(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	d := newDataCenter(ctx, t)
	s := d.newShop()
	p := newAgent(d.Cluster, s.computer, "north").enroll(ctx).Serve(ctx, s.printer("north-till", "192.168.1.50", "?pjl=off", emulator.Options{}))
	s.devices.must(s.devices.sh(inputRule + "meta length gt 1300 drop"))
	p.Size = 4000
	p.Submit(ctx, d.Cluster, 1)
	var waits string
	harness.Until(ctx, t, "the job names the network", func() bool {
		waits = jobOf(ctx, d.Cluster, p.Jobs[0]).Waits
		return strings.Contains(waits, "data does not reach the printer")
	})
	if strings.Contains(waits, "leader transfer") {
		t.Errorf("another leader would use the same agent: %s", waits)
	}
}
