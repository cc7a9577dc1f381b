package gray

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"printq/integration/internal/press"
	"printq/integration/testsize"
)

// ownPrinter adds a printer that only one host drives.
func (c *cluster) ownPrinter(h *host) *press.Press {
	c.T.Helper()
	return c.switchOn(c.printerAt(c.ip(gateway), fmt.Sprint("member=", h.ID))).WithLabels()
}

func TestOwnDeviceDrawsLeadershipEveryTime(t *testing.T) {
	scenario(t, func(c *cluster) {
		p := c.ownPrinter(c.hosts[1])
		for round := range 3 {
			c.lead()
			c.wanted(p, "")
			c.until("member 2 leads", func() bool { return c.status(c.hosts[1]).Leader == 2 })
			if took := time.Since(c.began); took > time.Minute { // twice the promise, for a busy machine
				c.T.Fatalf("handover %d took %v", round+1, took)
			}
			c.prints(p)
		}
		c.blamesNobody()
	})
}

func TestOwnerWithLowDiskStays(t *testing.T) {
	scenario(t, func(c *cluster) {
		owner := c.hosts[1]
		owner.run("mount -o remount,size=1000m %q", filepath.Dir(owner.Dir))
		c.alarm(owner, "disk space is low")
		p := c.ownPrinter(owner)
		c.wanted(p, "")
		c.until("member 2 says why it stays", func() bool {
			if handovers(c.T, owner.Member) > 0 {
				c.T.Fatal("member 2 has handed leadership back")
			}
			return c.hasAlarm(c.first, "member 2 stays leader, because it has devices")
		})
		c.wanted(p, "")
		c.prints(p)
	})
}

// The printers complete handshakes for a second at a time, and never get data, so their jobs keep waiting.
func TestFlappingPrinters(t *testing.T) {
	scenario(t, func(c *cluster) {
		const printers = 12
		table := "ip " + c.bridge
		must(c.T, shell("nft 'add table %s; add set %[1]s up { type inet_service; flags timeout; }; add chain %[1]s in { type filter hook input priority 0; };"+
			"add rule %[1]s in iifname %[2]s tcp dport @up tcp flags & (syn | rst) != 0 accept; add rule %[1]s in iifname %[2]s tcp dport 9100-%[3]d drop'",
			table, c.bridge, 9100+printers-1))
		c.T.Cleanup(func() { must(c.T, shell("nft delete table %s", table)) })
		for range printers {
			c.unwanted(c.labelPrinter(), "")
		}
		healthy, watch := c.labelPrinter(), 25*time.Second
		if testsize.Long() {
			watch = 200 * time.Second
		}
		for i, end := 0, time.Now().Add(watch); time.Now().Before(end); i++ {
			must(c.T, shell("nft 'add element %s up { %d timeout 1s }'", table, 9100+i%printers))
			c.wanted(healthy, "")
			c.stays(700 * time.Millisecond)
		}
		c.blamesNobody()
		c.prints(healthy)
	})
}

// Each printer runs out of paper, and so keeps its connection.
func TestAllHaveTooFewDescriptors(t *testing.T) {
	scenario(t, func(c *cluster) {
		const limit = 64
		setLimit := func(h *host, n uint64) {
			must(c.T, unix.Prlimit(h.pid(), unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: n, Max: 1024}, nil))
		}
		for _, h := range c.hosts {
			setLimit(h, limit)
		}
		for range limit {
			p := c.labelPrinter()
			p.Printer.DuringPage(1, p.Printer.PaperOut)
			p.Submit(c.ctx, c.Cluster, 2)
		}
		c.until("member 1 says why it stays", func() bool {
			if n := handovers(c.T, c.Members...); n > 0 {
				c.T.Fatalf("%d handovers, want none", n)
			}
			return c.hasAlarm(c.hosts[1], "member 1 stays leader.*raise their limit above 64")
		})
		c.first.unready = true
		c.stays(patience / 3)
		setLimit(c.hosts[2], 1024)
		c.until("member 3 leads", func() bool { return c.status(c.hosts[1]).Leader == 3 })
	})
}

// Members 1 and 3 are in two buildings, each with a printer. Member 2 reaches both members, but no printer.
func TestTwoBuildingsAndAWitness(t *testing.T) {
	scenario(t, func(c *cluster) {
		witness, other := c.hosts[1], c.hosts[2]
		c.Client = c.ClientOf(witness.Member)
		c.first.firewall("tcp dport 9101 reject")
		witness.firewall("tcp dport 9100-9101 reject")
		other.firewall("tcp dport 9100 reject")
		c.first.run("nft 'add chain ip f in { type filter hook input priority 0; }; add rule ip f in ip saddr %s drop; add rule ip f out ip daddr %[1]s drop'", other.ip)
		near, far := c.labelPrinter(), c.labelPrinter()
		c.wanted(near, "")
		c.wanted(far, "")
		c.prints(near)
		advice, command := regexp.MustCompile(far.Name+`.* run printq (leader transfer --to 3)`), []string(nil)
		c.until("an alarm names the command", func() bool {
			command = advice.FindStringSubmatch(strings.Join(c.status(witness).Alarms, "\n"))
			return command != nil
		})
		c.term = 0
		c.first.admin(command[1])
		c.prints(far)
	})
}
