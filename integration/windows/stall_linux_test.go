package windows

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/internal/siteagent"
	"printq/integration/internal/wine"
)

// Data that waits in the till's socket must not count as sent.
func TestSilentPrinterStopsReading(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 2*time.Minute)
	c := checkout{Cluster: harness.StartSingle(ctx, t)}
	agent := siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	submit := func(printer string, labels, size int) sale {
		c.mustAddPrinter(ctx, printer, "socket://"+listenWithoutReading(ctx, t)+"?speaks=zpl")
		label := harness.InMemory([]byte("^XA^FX" + strings.Repeat("x", size) + "^FS^FDlabel^FS^XZ"))
		d := &harness.Document{Printer: printer, Key: printer, Copies: labels, Data: label, Pages: []harness.Body{label}}
		c.MustSubmit(ctx, c.Client, d)
		return sale{job: d.Job}
	}
	short, long := submit("short", 1, 100), submit("long", 12, 3000)
	c.await(ctx, short, func(j *api.Job) bool { return strings.Contains(j.Waits, "to read the job") })
	job := c.await(ctx, long, func(j *api.Job) bool { return strings.Contains(j.Waits, "taken no data") || j.Printed > 4 })
	if job.Printed > 4 {
		t.Fatalf("%d labels count as sent", job.Printed)
	}
	if err := c.Client.Call(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/move", long.job), map[string]string{"printer": "short"}, nil); err != nil {
		t.Fatal(err)
	}
	wantDropped := func(s sale, labels string) {
		t.Helper()
		j := c.await(ctx, s, func(j *api.Job) bool { return j.InDoubt != nil || harness.Ended(j) })
		if j.InDoubt == nil || !strings.Contains(j.Waits, labels) {
			t.Errorf("all labels should be in doubt: %s, %s", j.State, j.Waits)
		}
	}
	wantDropped(long, "labels 1 to ")
	if err := agent.Process.Cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	harness.Until(ctx, t, "the agent exits", func() bool { return !agent.Process.Running() })
	if err := agent.Start(); err != nil {
		t.Fatal(err)
	}
	wantDropped(short, "label")
}

// listenWithoutReading returns the address of a printer that takes only a few kilobytes on each connection.
func listenWithoutReading(ctx context.Context, t *testing.T) string {
	config := net.ListenConfig{Control: func(_, _ string, raw syscall.RawConn) error {
		return raw.Control(func(fd uintptr) { syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 4096) })
	}}
	config.SetMultipathTCP(false)
	l, err := config.Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l.Addr().String()
}
