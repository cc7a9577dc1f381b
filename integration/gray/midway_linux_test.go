package gray

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// thermalPrinter adds a printer that reads ahead of what it prints.
func (c *cluster) thermalPrinter(query string, o emulator.Options) (*press.Press, *emulator.JetDirect) {
	c.T.Helper()
	addr := fmt.Sprintf("%s:%d", c.ip(gateway), 9100+c.printers)
	c.printers++
	jet := emulator.NewJetDirect(o)
	must(c.T, jet.StartAt(addr))
	c.T.Cleanup(func() { jet.Close() })
	p := &press.Press{Name: fmt.Sprint("thermal-", c.printers), URI: "socket://" + addr + "?" + query, Pages: jet.Pages, Rests: jet.Idle}
	p.Make(c.ctx, c.Cluster)
	return p.WithLabels(), jet
}

// The printer serves one connection, and never learns that the leader's has ended. No other host can end it.
func TestPrinterKeepsDeadConnection(t *testing.T) {
	scenario(t, func(c *cluster) {
		refuses := emulator.ZebraZT410
		refuses.RefusesSecond = true
		c.ctx = harness.Within(c.T, 2*time.Minute)
		jets := map[*press.Press]*emulator.JetDirect{}
		for _, o := range []emulator.Options{emulator.ZebraZT410, refuses} {
			p, jet := c.thermalPrinter("status=zpl&count=on", o)
			jets[p] = jet
			jet.AfterPages(1, func() { jet.Hang(true) })
			p.Submit(c.ctx, c.Cluster, 3)
			c.until("a label is out", func() bool { return len(jet.Pages()) > 0 })
		}
		c.first.firewall("tcp dport 9100-9199 drop")
		c.first.run("nft add rule ip f out tcp dport 9100-9199 drop")
		for _, jet := range jets {
			jet.Hang(false)
		}
		c.handedOver(unreached)
		for p, jet := range jets {
			c.until(p.Name+" is stopped, with advice", func() bool {
				var v api.Printer
				must(c.T, c.Call(c.ctx, http.MethodGet, "/v1/printers/"+p.Name, nil, &v))
				return v.State == "stopped" && strings.Contains(v.Status[0].Detail, "switch the printer off and on")
			})
			if p.Name == "thermal-1" {
				jet.Reset() // as at its idle timeout
			} else {
				jet.PowerOff()
				must(c.T, jet.PowerOn())
				p.Resolve(c.ctx, c.Cluster, p.Settle(c.ctx, c.Cluster))
			}
			c.prints(p)
		}
	})
}

// The leader misses one printer, while others are in the middle of batches that outlast the handover.
func TestHandoverDuringBatches(t *testing.T) {
	const labels = 100
	quantity, formats := fmt.Sprintf("^XA^FDx^FS^PQ%d^XZ", labels), strings.Repeat("^XA^FDx^FS^XZ", labels)
	scenario(t, func(c *cluster) {
		batches := []struct {
			model       emulator.Options
			query, data string
			mayDoubt    bool // without a counter, a new leader cannot tell whose batch it sees (R25)
		}{
			{emulator.ZebraZT410, "status=zpl&count=off", quantity, true},
			{emulator.ZebraZT410, "status=zpl&count=off", formats, false},
			{emulator.ZebraZT410, "status=zpl&count=on", quantity, false},
			{emulator.ZebraZT410, "speaks=zpl", quantity, false},
			{emulator.TSCTE210, "status=tspl", fmt.Sprintf("SIZE 50 mm,25 mm\r\nCLS\r\nTEXT 1,1,\"1\",0,1,1,\"x\"\r\nPRINT %d\r\n", labels), true},
		}
		missed := c.labelPrinter()
		c.first.firewall("tcp dport 9100 reject")
		var presses []*press.Press
		for _, b := range batches {
			b.model.PageTime = 200 * time.Millisecond
			p, _ := c.thermalPrinter(b.query, b.model)
			p.Jobs, presses = []uint64{c.send(submission(p, []byte(b.data)))}, append(presses, p)
		}
		c.wanted(missed, "")
		c.prints(missed)
		c.handedOver(unreached)
		for i, p := range presses {
			for _, j := range p.Settle(c.ctx, c.Cluster) {
				if !batches[i].mayDoubt || j.InDoubt == nil || j.InDoubt.AtMost != labels {
					c.T.Errorf("%s: the job is held: %+v", p.URI, j.InDoubt)
				}
			}
			if n := len(p.Pages()); n != labels {
				c.T.Errorf("%s: %d labels came out, want %d", p.URI, n, labels)
			}
		}
	})
}

// Nothing stands still behind a slow disk, so the handover can wait.
func TestSlowLeaderFinishesBatch(t *testing.T) {
	scenario(t, func(c *cluster) {
		model := emulator.ZebraZT410
		model.PageTime = 200 * time.Millisecond
		batch, _ := c.thermalPrinter("status=zpl&count=off", model)
		other := c.labelPrinter()
		job := c.send(submission(batch, []byte("^XA^FDx^FS^PQ100^XZ")))
		c.until("the batch has begun", func() bool { return len(batch.Pages()) > 0 })
		c.delay(c.first, "fdatasync", 400*time.Millisecond)
		c.until("the leader hands over", func() bool {
			c.wanted(other, "")
			return handovers(c.T, c.first.Member) > 0
		})
		if !c.completed(job) || len(batch.Pages()) != 100 {
			c.T.Errorf("at the handover, the batch is %s after %d labels", c.job(job).State, len(batch.Pages()))
		}
	})
}

// A label is stuck in the leader's kernel. If it stayed there, it would print a second time once the route works again.
func TestFormerLeaderKeepsNoLabel(t *testing.T) {
	t.Parallel()
	for _, killed := range []bool{false, true} {
		t.Run(fmt.Sprint("killed=", killed), func(t *testing.T) {
			scenario(t, func(c *cluster) {
				const queued = "ss -Htn dport = :9100 | awk '$3 > 1000' | grep ."
				model := emulator.ZebraZT410
				model.ServesTwo = true
				p, _ := c.thermalPrinter("status=zpl&count=on", model)
				p.Submit(c.ctx, c.Cluster, 1) // an untried count cannot show that a label is missing
				c.prints(p)
				c.first.firewall("tcp dport 9199 drop") // makes the chain
				c.first.run("nft add rule ip f out tcp dport 9100 meta length gt 500 drop")
				job := c.send(submission(p, []byte("^XA^FD"+strings.Repeat("x", 1000)+"^FS^XZ")))
				c.first.run("for i in $(seq 400); do %s && exit; sleep 0.1; done; false", queued)
				if killed {
					c.Kill(c.first.Member)
				}
				c.first.firewall("tcp dport 9100 reject")
				harness.Until(c.ctx, c.T, "another member prints the label", func() bool { return c.completed(job) })
				c.first.run("! %s", queued)
			})
		})
	}
}
