package raw_test

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"printq/http/intake"
	"printq/http/raw"
	"printq/http/tcpserver/tcpservertest"
	"printq/integration/testsize"
	"printq/internal/memlimit"
	"printq/node"
	"printq/queue/queuepb"
)

const smallLabel = "^XA^FDx^FS^XZ"

var largeLabel = "^XA^FD" + strings.Repeat("x", 2*intake.SmallJob) + "^FS^XZ"

// A crowdedPort has no free memory. The jobs of other hosts take its guaranteed share until resume is called.
type crowdedPort struct {
	*tcpservertest.Node
	addr         string
	resume, stop func()
	// For the jobs of 127.0.0.1.
	began  chan bool
	failed chan error
}

func newCrowdedPort(t *testing.T, end raw.End, hosts int, label string) *crowdedPort {
	t.Cleanup(memlimit.Exhaust())
	resumed, proposed := make(chan bool), make(chan bool, 1000)
	p := &crowdedPort{Node: tcpservertest.New("labels"), began: make(chan bool, 1000), failed: make(chan error, 10)}
	p.resume = sync.OnceFunc(func() { close(resumed) })
	p.OnPropose = func(ctx context.Context, _ *queuepb.Command, commit func() (node.Answer, error)) (node.Answer, error) {
		proposed <- true
		select {
		case <-resumed:
			return commit()
		case <-ctx.Done():
			time.Sleep(50 * time.Millisecond) // lets a stopping server reset its other connections first, which is the harder case
			return node.Answer{}, ctx.Err()
		}
	}
	p.addr, p.stop = serve(t, p.Node, func(o *raw.Options) { o.End, o.Tracker, o.DrainTimeout = end, p, time.Nanosecond })
	for i := range hosts {
		c, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 1, byte(i+1))}}).Dial("tcp", p.addr)
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(c, label)
		c.Close()
		<-proposed
	}
	return p
}

func (p *crowdedPort) Track(host, _ string) func(error) {
	if host != "127.0.0.1" {
		return func(error) {}
	}
	p.began <- true
	return func(err error) {
		if err != nil {
			p.failed <- err
		}
	}
}

// wantAlarm stops the port after one failure of 127.0.0.1, and checks how many jobs of that host are stored.
func (p *crowdedPort) wantAlarm(t *testing.T, stored int) (err error) {
	t.Helper()
	select {
	case err = <-p.failed:
	case <-time.After(10 * time.Second):
		t.Error("no alarm")
	}
	p.stop()
	if jobs, _ := p.Jobs(node.JobFilter{User: "127.0.0.1", Limit: 10}); len(jobs) != stored || len(p.failed) > 0 {
		t.Errorf("%d jobs and %d further alarms, want %d and 0", len(jobs), len(p.failed), stored)
	}
	return err
}

// The sender's kernel drops the connection, because the receive window stays closed.
func TestKernelGivesUpWhileJobWaitsForMemory(t *testing.T) {
	testsize.NeedFull(t, "it waits for a TCP timeout")
	p := newCrowdedPort(t, "", intake.GuaranteedJobs, largeLabel)
	c := dial(t, p.addr)
	socket, _ := c.SyscallConn()
	socket.Control(func(fd uintptr) { unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, 300) })
	if _, err := io.WriteString(c, strings.Repeat(largeLabel, 5000)); !errors.Is(err, syscall.ETIMEDOUT) {
		t.Fatalf("the sender saw %v, want a timeout", err)
	}
	p.resume()
	if f, ok := p.wantAlarm(t, 0).(*intake.Failure); !ok || f.MayPrint {
		t.Errorf("not reported as certainly lost: %v", f)
	}
}

// guaranteedConns is how many connections a port serves without free memory.
const guaranteedConns = 128

func TestResetWhileWaitingForMemory(t *testing.T) {
	testsize.NeedFull(t, "it opens hundreds of connections")
	for name, c := range map[string]struct {
		end    raw.End
		sent   string
		stored int
	}{
		"inside a label":                {sent: smallLabel + "^XA^FD"},
		"between labels":                {sent: smallLabel},
		"between labels, after a query": {sent: "~HS" + smallLabel},
		"between jobs":                  {end: raw.EndAtLabel, sent: smallLabel, stored: 1},
		"between jobs, after a query":   {end: raw.EndAtLabel, sent: "~HS" + smallLabel, stored: 1},
	} {
		t.Run(name, func(t *testing.T) {
			p := newCrowdedPort(t, c.end, guaranteedConns, smallLabel)
			conn := dial(t, p.addr)
			io.WriteString(conn, c.sent)
			<-p.began
			conn.SetLinger(0)
			conn.Close()
			p.resume()
			p.wantAlarm(t, c.stored)
		})
	}
}

func TestConnectionWaitsForMemory(t *testing.T) {
	delayed := func(t *testing.T) *crowdedPort {
		p := newCrowdedPort(t, "", guaranteedConns, smallLabel)
		sendOnly(t, p.addr, largeLabel)
		<-p.began
		return p
	}
	t.Run("stored in order", func(t *testing.T) {
		p := delayed(t)
		last := sendOnly(t, p.addr, smallLabel)
		p.resume()
		_, err := io.ReadAll(last)
		jobs, _ := p.Jobs(node.JobFilter{User: "127.0.0.1", Limit: 10})
		if err != nil || len(jobs) != 2 || string(p.Document(jobs[1].Id)) != largeLabel {
			t.Errorf("%v; the sender saw %v", jobs, err)
		}
	})
	t.Run("canceled", func(t *testing.T) {
		p := delayed(t)
		p.Commit(&queuepb.Command{Body: &queuepb.Command_CancelUnstored{CancelUnstored: &queuepb.CancelUnstored{Printer: "labels"}}})
		p.resume()
		if err := p.wantAlarm(t, 0); !errors.Is(err, node.ErrWaitCanceled) {
			t.Errorf("failed with %v", err)
		}
	})
	t.Run("member stops", func(t *testing.T) {
		p := delayed(t)
		p.stop()
		p.wantAlarm(t, 0)
	})
}
