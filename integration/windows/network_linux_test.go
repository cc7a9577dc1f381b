package windows

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/internal/siteagent"
	"printq/integration/internal/wine"
)

func submitLabels(ctx context.Context, c checkout, printer, key, data string, copies int) uint64 {
	d := &harness.Document{Printer: printer, Key: printer + key, Copies: copies, Data: harness.InMemory([]byte(data))}
	d.Pages = []harness.Body{d.Data}
	c.MustSubmit(ctx, c.Client, d)
	return d.Job
}

func TestShortIdleTimeoutCausesNoDoubt(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, time.Minute)
	c := checkout{Cluster: harness.StartSingle(ctx, t)}
	siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	var labels atomic.Int32
	address := listen(t, func(conn *net.TCPConn) {
		defer conn.Close()
		if _, err := bufio.NewReader(conn).ReadString('Z'); err == nil {
			labels.Add(1)
		}
	})
	c.mustAddPrinter(ctx, "till", "socket://"+address+"?speaks=zpl")
	j := awaitState(ctx, c.Cluster, submitLabels(ctx, c, "till", "", "^XA^FDlabel^FS^XZ", 4), "completed")
	if labels.Load() != 4 || len(j.Warnings) > 0 {
		t.Errorf("got %d labels, and the warnings %v", labels.Load(), j.Warnings)
	}
}

const bitmapCommand, bitmapSize = "BITMAP 0,0,100,9000,0,", 900_000

// A tsplPrinter speaks TSPL, and reads queries inside a bitmap as image data. It resets its connection inside the first bitmap.
type tsplPrinter struct {
	labelTime time.Duration
	cleared   atomic.Bool // since the last label
	missing   int
	labels    atomic.Int32
}

func (p *tsplPrinter) serve(conn *net.TCPConn) {
	defer conn.Close()
	conn.SetReadBuffer(32 << 10)
	for r, line := bufio.NewReader(conn), ""; ; {
		b, err := r.ReadByte()
		if err != nil {
			return
		} else if p.missing--; p.missing >= 0 || b == 0 {
			continue
		}
		switch line += string(b); {
		case strings.HasSuffix(line, "\x1b!."):
			p.cleared.Store(true)
		case strings.HasSuffix(line, "\x1b!S"):
			io.WriteString(conn, "\x02@@@@\x03")
		case line == bitmapCommand:
			p.missing = bitmapSize
			return
		case line == "PRINT 1":
			p.cleared.Store(false)
			p.labels.Add(1)
			time.Sleep(p.labelTime)
		case b != '\n':
			continue
		}
		line = ""
	}
}

func TestTornBitmapDoesNotBlockThePrinter(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 3*time.Minute)
	c := checkout{Cluster: harness.StartSingle(ctx, t)}
	siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	for name, site := range map[string][]string{"till": {"--site", "shop"}, "direct": nil} {
		p := new(tsplPrinter)
		c.run(ctx, append([]string{"printer", "add", name, "socket://" + listen(t, p.serve) + "?status=tspl"}, site...)...)
		const label = "SIZE 4,6\r\nGAP 0.1,0\r\nCLS\r\n%s\r\nPRINT 1\r\n"
		torn := submitLabels(ctx, c, name, "torn", fmt.Sprintf(label, bitmapCommand+strings.Repeat("U", bitmapSize)), 1)
		awaitState(ctx, c.Cluster, torn, "held")
		c.cancel(ctx, sale{job: torn})
		awaitState(ctx, c.Cluster, submitLabels(ctx, c, name, "next", fmt.Sprintf(label, "BAR 0,0,9,9"), 1), "completed")
		if n := p.labels.Load(); n != 1 {
			t.Errorf("%s printed %d labels", name, n)
		}
	}
}

func TestCancelClearsASlowLabelPrinter(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, time.Minute)
	c := checkout{Cluster: harness.StartSingle(ctx, t)}
	siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	for name, site := range map[string][]string{"till": {"--site", "shop"}, "direct": nil} {
		p := &tsplPrinter{labelTime: 200 * time.Millisecond}
		c.run(ctx, append([]string{"printer", "add", name, "socket://" + listen(t, p.serve) + "?status=tspl"}, site...)...)
		label := "CLS\r\n" + strings.Repeat("BAR 0,0,9,9\r\n", 400) + "PRINT 1\r\n"
		job := submitLabels(ctx, c, name, "", "SIZE 4,6\r\nGAP 0.1,0\r\n"+strings.Repeat(label, 200), 1)
		harness.Until(ctx, t, "a label prints", func() bool { return p.labels.Load() > 0 })
		c.cancel(ctx, sale{job: job})
		harness.Until(ctx, t, name+" is cleared", func() bool { return p.labels.Load() < 200 && p.cleared.Load() })
		awaitState(ctx, c.Cluster, job, "canceled")
	}
}
