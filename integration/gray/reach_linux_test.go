package gray

import (
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/miekg/dns"
	"golang.org/x/sys/unix"

	"printq/http/api"
	"printq/integration/internal/press"
)

const unreached = "cannot reach printers"

func TestFirewall(t *testing.T) {
	t.Parallel()
	for _, verdict := range []string{"drop", "reject"} {
		t.Run(verdict, func(t *testing.T) {
			scenario(t, func(c *cluster) {
				presses := []*press.Press{c.labelPrinter(), c.labelPrinter(), c.labelPrinter()}
				c.wanted(presses[0], "")
				c.prints(presses[0])
				c.began = time.Now()
				c.first.firewall("tcp dport 9100-9199 " + verdict)
				c.unwanted(c.printerAt(c.ip(gateway)).Press, "") // one that is off must not prevent the handover
				for _, p := range presses {
					p.Submit(c.ctx, c.Cluster, 2)
				}
				c.prints(presses...)
				c.handedOver(unreached)
			})
		})
	}
}

func TestBrokenDNS(t *testing.T) {
	scenario(t, func(c *cluster) {
		c.serveNames()
		p := c.switchOn(c.printerAt("zebra.test")).WithLabels()
		p.Submit(c.ctx, c.Cluster, 2)
		c.prints(p)
		c.handedOver(unreached)
	})
}

// serveNames gives the hosts a name server, for which every name is the test's address. It never answers the first host.
func (c *cluster) serveNames() {
	conn, err := net.ListenPacket("udp", c.ip(gateway)+":53")
	must(c.T, err)
	ended := make(chan error)
	go func() {
		ended <- dns.ActivateAndServe(nil, conn, dns.HandlerFunc(func(w dns.ResponseWriter, r *dns.Msg) {
			if w.RemoteAddr().(*net.UDPAddr).IP.String() == c.first.ip {
				return
			}
			m := new(dns.Msg).SetReply(r)
			m.Authoritative = true
			if q := r.Question[0]; q.Qtype == dns.TypeA {
				m.Answer = []dns.RR{&dns.A{Hdr: dns.RR_Header{Name: q.Name, Rrtype: q.Qtype, Class: q.Qclass}, A: net.ParseIP(c.ip(gateway))}}
			}
			_ = w.WriteMsg(m) // the member asks again
		}))
	}()
	c.T.Cleanup(func() { conn.Close(); <-ended })
	for _, h := range c.hosts {
		h.run("cd %q; mkdir etc; echo nameserver %s >etc/resolv.conf; echo hosts: dns >etc/nsswitch.conf; mount --bind etc /etc",
			filepath.Dir(h.Dir), c.ip(gateway))
	}
}

// The leader keeps what it has open, and can open nothing more.
func TestNoDescriptors(t *testing.T) {
	t.Parallel()
	for name, add := range map[string]func(*cluster) *press.Press{"label": (*cluster).labelPrinter, "PDF": (*cluster).pdfPrinter} {
		t.Run(name, func(t *testing.T) {
			scenario(t, func(c *cluster) {
				p := add(c)
				must(c.T, unix.Prlimit(c.first.pid(), unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 3, Max: 3}, nil))
				c.first.deaf = true
				p.Submit(c.ctx, c.Cluster, 2)
				c.prints(p)
				c.handedOver("(open files|cannot start a renderer)")
			})
		})
	}
}

func TestPrintersThatAreOff(t *testing.T) {
	scenario(t, func(c *cluster) {
		refuses, silent, on := c.printerAt(c.ip(gateway)), c.printerAt(c.ip(gateway+1)), c.labelPrinter()
		c.wanted(refuses.Press, "")
		c.unwanted(silent.Press, "")
		c.wanted(on, "")
		c.stays(patience)
		c.blamesNobody()
		c.prints(on, c.switchOn(refuses).WithLabels()) // a follower may be the first to see it
		c.stays(0)
	})
}

// The followers' probes meet a job that is half printed.
func TestMembersReachDifferentPrinters(t *testing.T) {
	scenario(t, func(c *cluster) {
		own := []*press.Press{c.labelPrinter(), c.labelPrinter(), c.labelPrinter()}
		for i, ports := range []string{"9101, 9102", "9100, 9102", "9100, 9101"} {
			c.hosts[i].firewall("tcp dport { " + ports + " } drop")
		}
		shared := c.labelPrinter()
		shared.Printer.DuringPage(2, shared.Printer.PaperOut)
		for _, p := range append(own, shared) {
			p.Submit(c.ctx, c.Cluster, 5)
		}
		c.alarm(c.first, "member 1 .*"+unreached)
		c.staysUnfit(own[0].Name)
		shared.Printer.PaperIn()
		c.prints(own[0], shared)
		c.stays(patience / 2)
	})
}

func TestPinnedLeader(t *testing.T) {
	scenario(t, func(c *cluster) {
		p := c.labelPrinter()
		c.post("/v1/leader/pin", api.Pin{Lasts: "1h"})
		c.first.firewall("tcp dport 9100 reject with tcp reset")
		p.Submit(c.ctx, c.Cluster, 2)
		c.alarm(c.hosts[1], "member 1 .*"+unreached) // so the followers have probed
		c.staysUnfit("pinned")
		c.stays(patience / 2)
		c.began = time.Now()
		c.post("/v1/leader/pin", api.Pin{Lasts: "0s"})
		c.prints(p)
		c.handedOver(unreached)
	})
}
