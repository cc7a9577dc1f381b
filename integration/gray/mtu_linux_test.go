package gray

import (
	"strings"
	"testing"

	"printq/integration/testsize"
)

// The switch's port takes smaller frames than the hosts send, and a switch sends no ICMP.
func TestMTUMismatch(t *testing.T) {
	scenario(t, func(c *cluster) {
		p := c.labelPrinter()
		p.Size = 4000
		must(c.T, shell("ip link set %s mtu 1400", c.first.port)) // the bridge follows, so the test's new connections still work
		c.first.HTTP.CloseIdleConnections()
		c.Client = c.ClientOf(c.Members...)
		p.Submit(c.ctx, c.Cluster, 1)
		c.prints(p)
		c.handedOver("(MTU mismatch|cut off)")
		if testsize.Long() { // TCP takes its time to try again
			must(c.T, shell("ip link set %s mtu 1500", c.first.port))
			c.Ready(c.ctx, c.first.Member)
			c.prints(p)
		}
	})
}

func TestLargePacketsMissThePrinter(t *testing.T) {
	scenario(t, func(c *cluster) {
		p := c.labelPrinter()
		must(c.T, shell("nft 'add table ip big%d; add chain ip big%[1]d in {type filter hook input priority 0;}; "+
			"add rule ip big%[1]d in ip daddr %s tcp dport 9100-9199 meta length > 1300 drop'", c.subnet, c.ip(gateway)))
		id := c.send(submission(p, []byte("^XA^FD"+strings.Repeat("x", 3000)+"^FS^XZ")))
		c.until("the job names the network", func() bool { return strings.Contains(c.job(id).Waits, "printq leader transfer") })
		c.term = 0 // this election is wanted
		c.Transfer(c.ctx, c.hosts[1].Member)
		c.until("the next leader has the printer", func() bool { return c.job(id).Reason == "in-doubt" })
	})
}

// The release of a stored job takes only small entries, but its label is too large for the leader's port.
func TestMTUMismatchWithSmallEntries(t *testing.T) {
	scenario(t, func(c *cluster) {
		p := c.labelPrinter()
		p.Size = 4000
		c.post("/v1/printers/"+p.Name+"/pause", nil)
		p.Submit(c.ctx, c.Cluster, 1)
		c.first.run("nft 'add table ip f; add chain ip f out { type filter hook output priority 0; }; "+
			"add rule ip f out ip daddr != %s meta length > 1300 drop; add rule ip f out tcp dport 9100-9199 meta length > 1300 drop'", c.ip(gateway))
		for _, h := range c.hosts[1:] { // TLS handshakes get stuck too, but only the link test has 16 KiB
			c.until("the link test is stuck", func() bool {
				return shell("nsenter -t %d -n ss -tnH dst %s | awk '$3 >= 16384' | grep -q .", c.first.pid(), h.ip) == nil
			})
		}
		c.post("/v1/printers/"+p.Name+"/resume", nil)
		c.prints(p)
		c.handedOver("(MTU mismatch|cut off)")
	})
}
