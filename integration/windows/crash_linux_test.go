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
)

func awaitState(ctx context.Context, c *harness.Cluster, id uint64, state string) (j api.Job) {
	c.T.Helper()
	harness.Until(ctx, c.T, "the job is "+state, func() bool {
		return c.Client.Call(ctx, http.MethodGet, fmt.Sprint("/v1/jobs/", id), nil, &j) == nil && j.State == state
	})
	return j
}

// A crash resets the connection, so the printer may have dropped labels that counted as sent.
func TestCrashDoubtsSentLabels(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, time.Minute)
	c := harness.StartSingle(ctx, t)
	a := siteagent.New(c, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	p := a.Serve(ctx, press.Socket(t, "labels", "?speaks=zpl", press.Small(emulator.ZebraZT410, 50*time.Millisecond), false).WithLabels())
	p.Submit(ctx, c, 100)
	harness.Until(ctx, t, "labels come out", func() bool { return len(p.Pages()) > 2 })
	a.Kill()
	if err := a.Start(); err != nil {
		t.Fatal(err)
	}
	j := awaitState(ctx, c, p.Jobs[0], "held")
	if j.InDoubt == nil || !strings.Contains(fmt.Sprint(j.Warnings), "pages-dropped") {
		t.Errorf("the doubt is %+v, with the warnings %v", j.InDoubt, j.Warnings)
	}
}

// A held or moved job continues after the labels that were sent, so its attempt must not end while a crash could destroy them.
func TestHoldWaitsUntilThePrinterCloses(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 2*time.Minute)
	c := checkout{Cluster: harness.StartSingle(ctx, t)}
	a := siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	address, open := listenWithoutClosing(t)
	c.mustAddPrinter(ctx, "till", "socket://"+address+"?speaks=zpl")
	c.mustAddPrinter(ctx, "spare", "file:COM40?speaks=zpl")
	c.run(ctx, "printer", "pause", "spare")
	move := map[string]string{"printer": "spare"}
	for _, step := range []struct {
		action string
		body   any
		end    string
	}{{"hold", nil, "close"}, {"hold", nil, "reset"}, {"move", move, "reset"}, {"hold", nil, "crash"}, {"move", move, "crash"}} {
		d := &harness.Document{Printer: "till", Key: step.action + step.end, Copies: 100, Data: harness.InMemory([]byte("^XA^FDlabel^FS^XZ"))}
		d.Pages = []harness.Body{d.Data}
		c.MustSubmit(ctx, c.Client, d)
		c.await(ctx, sale{job: d.Job}, func(j *api.Job) bool { return j.Printed > 0 })
		if err := c.Client.Call(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/%s", d.Job, step.action), step.body, nil); err != nil {
			t.Fatal(err)
		}
		harness.Until(ctx, t, "the agent has closed its side", func() bool { return open.Load() != nil })
		harness.Sleep(ctx, 3*time.Second) // so that the socket closes in the background
		switch step.end {
		case "reset":
			open.Load().SetLinger(0)
		case "crash":
			a.Kill()
			if err := a.Start(); err != nil {
				t.Fatal(err)
			}
		}
		open.Swap(nil).Close()
		if j := awaitState(ctx, c.Cluster, d.Job, "held"); (j.InDoubt != nil) != (step.end != "close") {
			t.Errorf("%+v: the doubt is %+v, with the warnings %v", step, j.InDoubt, j.Warnings)
		}
		c.cancel(ctx, sale{job: d.Job})
	}
}

// listenWithoutClosing starts a mock printer that reads each job. The test must close the job's connection.
func listenWithoutClosing(t *testing.T) (address string, open *atomic.Pointer[net.TCPConn]) {
	open = new(atomic.Pointer[net.TCPConn])
	return listen(t, func(conn *net.TCPConn) {
		if n, _ := io.Copy(io.Discard, conn); n == 0 {
			conn.Close()
		} else {
			open.Store(conn)
		}
	}), open
}

// listen starts a mock printer that serves one connection at a time.
func listen(t *testing.T, serve func(*net.TCPConn)) (address string) {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for conn, err := l.AcceptTCP(); err == nil; conn, err = l.AcceptTCP() {
			serve(conn)
		}
	}()
	return l.Addr().String()
}

// After a failover, the agent closes its side of the connection. The job must wait until the printer has closed the other side.
func TestFailoverWaitsUntilThePrinterCloses(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 3*time.Minute)
	c := checkout{Cluster: harness.StartCluster(ctx, t)}
	siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	address, open := listenWithoutClosing(t)
	c.mustAddPrinter(ctx, "till", "socket://"+address+"?speaks=zpl")
	for _, end := range []string{"reset", "close"} {
		s := sale{job: submitLabels(ctx, c, "till", end, "^XA^FDlabel^FS^XZ", 100)}
		c.await(ctx, s, func(j *api.Job) bool { return j.Printed > 0 })
		c.Transfer(ctx, c.Others(c.Leader(ctx))[0])
		harness.Until(ctx, t, "the agent has closed its side", func() bool { return open.Load() != nil })
		sent := c.await(ctx, s, func(*api.Job) bool { return true }).Printed + 1 // the log may lack the last label
		j := c.await(ctx, s, func(j *api.Job) bool { return j.Printed > sent+1 || strings.Contains(j.Waits, "has not read") })
		if j.Printed > sent+1 {
			t.Fatal("the job has continued on another connection")
		}
		if end == "reset" {
			open.Load().SetLinger(0)
		}
		open.Swap(nil).Close()
		j = c.await(ctx, s, func(j *api.Job) bool { return j.Printed > sent+1 || j.InDoubt != nil })
		if (j.InDoubt != nil) != (end == "reset") {
			t.Errorf("%s: the doubt is %+v, with the warnings %v", end, j.InDoubt, j.Warnings)
		}
		c.cancel(ctx, s)
	}
}
