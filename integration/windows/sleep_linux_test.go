package windows

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/internal/siteagent"
	"printq/integration/internal/wine"
	"printq/internal/wait"
)

// lineTo returns an address that leads to a member. While down is set, the member's data is delayed.
func lineTo(t *testing.T, address string, down *atomic.Bool) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close(); down.Store(false) })
	relay := func(agent net.Conn) {
		defer agent.Close()
		member, err := net.Dial("tcp", address)
		if err != nil {
			return
		}
		go func() { _, _ = io.Copy(member, agent); member.Close() }()
		for buffer := make([]byte, 4096); err == nil; {
			var n int
			for n, err = member.Read(buffer); down.Load(); {
				time.Sleep(10 * time.Millisecond)
			}
			_, _ = agent.Write(buffer[:n])
		}
	}
	go func() {
		for agent, err := l.Accept(); err == nil; agent, err = l.Accept() {
			go relay(agent)
		}
	}()
	return l.Addr().String()
}

// SIGSTOP stands in for sleep: as on Windows, the monotonic clock keeps running. The sleep is too short to end the tunnel or a lease.
func TestSleepingTill(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, time.Minute)
	c := harness.StartSingle(ctx, t)
	var down atomic.Bool
	a := siteagent.New(c, till, "prn.north", "--device-net", "127.0.0.1").Enroll(ctx, lineTo(t, c.Leader(ctx).Addr, &down))
	serve := func(name, options string) *press.Press {
		return a.Serve(ctx, press.Socket(t, name, options, press.Small(emulator.ZebraZT410, 300*time.Millisecond), false).WithLabels())
	}
	wanted, canceled, expired := serve("wanted", "?status=zpl&count=on"), serve("canceled", "?speaks=zpl"), serve("expired", "?status=zpl")
	awaitEnd := func(id uint64) (j api.Job) {
		harness.Until(ctx, t, "the job ends", func() bool {
			return c.Client.Call(ctx, http.MethodGet, fmt.Sprint("/v1/jobs/", id), nil, &j) == nil && api.Ended(j.State)
		})
		return j
	}

	expired.Printer.PaperOut()
	wanted.Submit(ctx, c, 12)
	canceled.Submit(ctx, c, 100)
	harness.Until(ctx, t, "both jobs print", func() bool { return len(wanted.Pages()) > 0 && len(canceled.Pages()) > 0 })
	late := harness.TextOf(expired.Name, "late", 1, 1)
	late.Data = harness.InMemory([]byte("^XA^FDlate^XZ"))
	r := late.Request()
	r.Query.Set("ttl", "3s")
	if _, err := late.SendAs(ctx, c.Client, r); err != nil {
		t.Fatal(err)
	}
	asleep := make(chan struct{})
	canceled.Printer.DuringPage(1, func() { a.Process.Pause(t); close(asleep) }) // the agent holds the next labels
	harness.Until(ctx, t, "the till sleeps", func() bool { return wait.Closed(asleep) })

	down.Store(true)
	expired.Printer.PaperIn()
	c.Post(ctx, fmt.Sprintf("/v1/jobs/%d/cancel", canceled.Jobs[0]))
	harness.Sleep(ctx, 3500*time.Millisecond)
	harness.Until(ctx, t, "the printer rests", func() bool { return canceled.Printer.Status().Display == "00 READY" })
	before := len(canceled.Pages())
	a.Process.Wake()
	harness.Sleep(ctx, 1500*time.Millisecond) // the till reaches its printers before it reaches the cluster
	down.Store(false)

	stopped, aborted := awaitEnd(canceled.Jobs[0]), awaitEnd(late.Job)
	if press.Reckon(ctx, c, []*press.Press{wanted}); wanted.Doubts > 0 {
		t.Error("the wanted job was in doubt")
	}
	if n := len(canceled.Pages()); n != before || stopped.State != "canceled" || int(stopped.Printed) != n {
		t.Errorf("%d labels before waking, and %d after\n%s", before, n, c.Describe(canceled.Jobs))
	}
	if n := len(expired.Pages()); n > 0 || aborted.State != "aborted" {
		t.Errorf("%d labels after the time to live\n%s", n, c.Describe([]uint64{late.Job}))
	}
}

func TestWarningsAndSecondAgent(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 30*time.Second)
	c := harness.StartSingle(ctx, t)
	a := siteagent.New(c, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	for command, want := range map[string]string{
		"site show shop": "windows",
		"printer add p socket://127.0.0.1?speaks=zpl --site shop --dry-run": "about one label or page a second",
	} {
		out := harness.Command(ctx, t, append(strings.Fields(command), "--server", c.Leader(ctx).Addr)...)
		if !strings.Contains(out.Stdout+out.Stderr, want) {
			t.Errorf("%s does not say %q: %+v", command, want, out)
		}
	}
	harness.WantFailure(t, till.Run(till.Printq(ctx, "site", "run", "--data", till.Path(a.Dir))), 1, "another agent runs there")
}

// The till sleeps in the middle of two documents that cannot be split, for longer than an overloaded computer would pause.
func TestSleepInsideADocument(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, time.Minute)
	c := harness.StartSingle(ctx, t)
	var down atomic.Bool
	a := siteagent.New(c, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx, lineTo(t, c.Leader(ctx).Addr, &down))
	const size = 4 << 20
	begin := func(name string) (job uint64, printer net.Conn) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		context.AfterFunc(ctx, func() { l.Close() })
		harness.Command(ctx, t, "printer", "add", name, fmt.Sprintf("socket://%s?pjl=off", l.Addr()), "--site", "shop", "--server", c.Leader(ctx).Addr)
		d := harness.TextOf(name, name, 1, 1)
		d.Data = harness.InMemory([]byte("\x1bE" + strings.Repeat("x", size)))
		if _, err := d.Send(ctx, c.Client); err != nil {
			t.Fatal(err)
		}
		for {
			conn, err := l.Accept()
			if err != nil {
				t.Fatal(err)
			}
			context.AfterFunc(ctx, func() { conn.Close() })
			if _, err := io.CopyN(io.Discard, conn, 2); err == nil {
				return d.Job, conn
			}
		}
	}
	wantedJob, wanted := begin("wanted")
	canceledJob, canceled := begin("canceled")
	a.Process.Pause(t)
	down.Store(true)
	c.Post(ctx, fmt.Sprintf("/v1/jobs/%d/cancel", canceledJob))
	time.AfterFunc(11*time.Second, a.Process.Wake)
	time.AfterFunc(13*time.Second, func() { down.Store(false) })
	if n, _ := io.Copy(io.Discard, canceled); n > size/2 {
		t.Errorf("the printer got %d bytes of the canceled document, which is more than the system buffers", n)
	}
	if n, err := io.Copy(io.Discard, wanted); n != size {
		t.Errorf("the printer got %d bytes of the wanted document: %v", n, err)
	}
	wanted.Close()
	awaitState(ctx, c, wantedJob, "completed")
	awaitState(ctx, c, canceledJob, "canceled")
}
