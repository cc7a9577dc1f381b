package clients

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/integration/internal/harness"
)

// A burst sends labels to a cluster, each on its own connection, and never waits until one is accepted.
type burst struct {
	*frontLoad
	ctx  context.Context
	t    *testing.T
	sent []string
}

func newBurst(t *testing.T, program string, args ...string) *burst {
	c := harness.NewCluster(t, args...)
	b := &burst{frontLoad: newFrontLoad(t, c), ctx: harness.Within(t, 3*time.Minute), t: t}
	for _, m := range c.Members {
		m.Program = program
	}
	c.Start(c.Members...)
	c.Ready(b.ctx, c.Members...)
	c.Printer(b.ctx, "labels", "")
	return b
}

func (b *burst) must(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func (b *burst) label(size int) string {
	b.sent = append(b.sent, fmt.Sprintf("^XA^FDbox %d^FS^FX%s^FS^XZ", len(b.sent), strings.Repeat("x", size)))
	return b.sent[len(b.sent)-1]
}

// write connects and writes the parts. Between them, it reads an acknowledgement of LPD.
func (b *burst) write(addr string, parts ...string) net.Conn {
	c, err := new(net.Dialer).DialContext(b.ctx, "tcp", addr)
	b.must(err)
	b.t.Cleanup(func() { c.Close() })
	end, _ := b.ctx.Deadline()
	b.must(c.SetDeadline(end))
	for i, part := range parts {
		_, err = io.CopyN(io.Discard, c, int64(min(i, 1)))
		b.must(err)
		_, err = io.WriteString(c, part)
		b.must(err)
	}
	return c
}

func (b *burst) overRaw(m *harness.Member, label string) { b.write(b.rawAddr[m.ID-1], label).Close() }

func (b *burst) overLPD(m *harness.Member, label string) {
	const control = "Hhost\nPada\nldfA001host\n"
	b.write(b.lpdAddr[m.ID-1], "\x02labels\n", fmt.Sprintf("\x02%d cfA001host\n", len(control)), control+"\x00",
		fmt.Sprintf("\x03%d dfA001host\n", len(label)), label+"\x00").Close()
}

func (b *burst) overIPP(m *harness.Member, label string) { b.printJob(m, label) }

func (b *burst) overIPPAndClose(m *harness.Member, label string) { b.printJob(m, label).Close() }

func (b *burst) printJob(m *harness.Member, label string) net.Conn {
	r, err := http.NewRequest(http.MethodPost, "http://"+m.Addr+"/", strings.NewReader(string(ippMessage(goipp.OpPrintJob, "labels"))+label))
	b.must(err)
	r.Header.Set("Content-Type", goipp.ContentType)
	c := b.write(m.Addr)
	b.must(r.Write(c))
	return c
}

func (b *burst) awaitAccepted() {
	harness.Until(b.ctx, b.t, "all labels are accepted", func() bool {
		return b.cluster.Call(b.ctx, http.MethodGet, fmt.Sprint("/v1/jobs/", len(b.sent)), nil, nil) == nil
	})
}

func (b *burst) checkPaper() {
	b.awaitAccepted()
	quiet(b.ctx, b.cluster)
	var order []int
	for _, sheet := range b.cluster.Papers()["labels"] {
		order = append(order, slices.Index(b.sent, readBody(b.t, sheet.Data)))
	}
	if !slices.IsSorted(order) || slices.Contains(order, -1) || len(order) != len(b.sent) || len(slices.Compact(order)) != len(b.sent) {
		b.t.Errorf("%d labels came out as %v", len(b.sent), order)
	}
}

// burstSizes take every path to the log: in chunks, as documents, and as labels, which may overtake documents.
var burstSizes = slices.Repeat([]int{3 << 20, 1, 1, 1, 200 << 10, 100 << 10, 1, 32500, 1, 20 << 10, 300 << 10, 1, 1, 1}, 3)

func TestJobsKeepTheOrderOfTheirConnections(t *testing.T) {
	t.Parallel()
	for name, send := range map[string]func(*burst, *harness.Member, string){
		"raw": (*burst).overRaw, "lpd": (*burst).overLPD, "ipp": (*burst).overIPP, "ipp and close": (*burst).overIPPAndClose,
	} {
		t.Run(name, func(t *testing.T) {
			b := newBurst(t, "")
			leader := b.cluster.Leader(b.ctx)
			for _, m := range []*harness.Member{b.cluster.Others(leader)[0], leader} {
				for _, idle := range []string{b.rawAddr[m.ID-1], b.lpdAddr[m.ID-1], m.Addr} {
					b.write(idle)
				}
				for _, size := range burstSizes {
					send(b, m, b.label(size))
				}
				b.awaitAccepted()
			}
			b.checkPaper()
		})
	}
}

// The test runs the raw port of the shipped configuration on loopback, without its health checks.
func TestOrderThroughHAProxy(t *testing.T) {
	t.Parallel()
	b := newBurst(t, "", "--proxy", "127.0.0.2", "--insecure")
	haproxy, found := harness.LookPath("haproxy")
	if !found {
		harness.Missing(t, "PRINTQ_NETWORK", "haproxy is not installed")
	}
	shipped, err := os.ReadFile("../../packaging/examples/haproxy.cfg")
	b.must(err)
	front := harness.FreeAddrs(t, 1)[0]
	config := regexp.MustCompile(`(?s)listen http.*(listen raw)|(?:user|group) haproxy| track \S+`).ReplaceAllString(string(shipped), "$1")
	for i, addr := range b.rawAddr {
		config = strings.Replace(config, fmt.Sprintf("10.0.0.%d:9100", i+1), addr+" source 127.0.0.2", 1)
	}
	if config = strings.Replace(config, "bind :9100", "bind "+front, 1); strings.Count(config, "    server ") != strings.Count(config, " source 127.") {
		t.Fatalf("an example address remains:\n%s", config)
	}
	path := filepath.Join(t.TempDir(), "haproxy.cfg")
	b.must(os.WriteFile(path, []byte(config), 0o600))
	cmd := exec.Command(haproxy, "-db", "-n", "400", "-f", path)
	cmd.Stderr = t.Output()
	p, err := b.cluster.Launcher.Begin(cmd)
	b.must(err)
	defer p.Kill()
	harness.Until(b.ctx, t, "HAProxy listens", func() bool {
		c, err := connect(b.ctx, front)
		return err == nil && c.Close() == nil
	})
	for _, size := range append(make([]int, 200), burstSizes...) {
		b.write(front, b.label(size)).Close()
	}
	b.checkPaper()
}

// TestRawBurstRate logs how long it takes to accept 1,000 labels. PRINTQ_BURST_PROGRAM names another release to measure instead.
func TestRawBurstRate(t *testing.T) {
	b := newBurst(t, os.Getenv("PRINTQ_BURST_PROGRAM"))
	b.cluster.Post(b.ctx, "/v1/printers/labels/pause")
	leader := b.cluster.Leader(b.ctx)
	for role, m := range map[string]*harness.Member{"leader": leader, "follower": b.cluster.Others(leader)[0]} {
		var times []time.Duration
		for range 5 {
			began := time.Now()
			for range 1000 {
				b.overRaw(m, b.label(200))
			}
			b.awaitAccepted()
			times = append(times, harness.Since(began))
		}
		slices.Sort(times)
		t.Logf("%s: median %v of %v", role, times[2], times)
	}
}
