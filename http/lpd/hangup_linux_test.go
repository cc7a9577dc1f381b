package lpd_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/http/intake"
	"printq/http/lpd"
	"printq/http/nodetest"
	"printq/http/tcpserver/tcpservertest"
	"printq/internal/wait"
	"printq/node"
	"printq/queue/queuepb"
)

type lostJobs chan string

func (lostJobs) ResultIgnored(string) {}

func (lostJobs) Waiting(_, _ string, _ time.Time) func() { return func() {} }

func (l lostJobs) Track(host, _ string) func(error) { return func(error) { l <- host } }

// The port closes during a commit, after the client has left without the last acknowledgement.
func TestClosedPortAfterClientLeft(t *testing.T) {
	for name, c := range map[string]struct {
		waits    time.Duration
		repeated bool
		err      error
		alarms   int
	}{
		"quorum returns":    {},
		"quorum stays lost": {err: node.ErrNoQuorum, alarms: 1},
		"retried elsewhere": {repeated: true, alarms: 1},
		"client gave up":    {waits: 700 * time.Millisecond, err: context.Canceled, alarms: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, lost, closed := tcpservertest.New("labels"), make(lostJobs, 1), make(chan struct{})
			committed := make(chan bool, 2)
			n.OnPropose = func(ctx context.Context, cmd *queuepb.Command, commit func() (node.Answer, error)) (node.Answer, error) {
				if <-closed; cmd.GetSubmit() == nil {
					return commit()
				}
				if c.waits > 0 {
					<-ctx.Done()
				}
				if err := wait.Sleep(ctx, 100*time.Millisecond); err != nil {
					return node.Answer{}, err
				}
				if c.err != nil || c.repeated {
					return node.Answer{Repeated: c.repeated}, c.err
				}
				committed <- true
				return commit()
			}
			s, err := lpd.New(lpd.Options{Node: n, Access: nodetest.Open(n), CommitTimeout: time.Hour, Tracker: lost, Logger: slog.New(slog.DiscardHandler)})
			if err != nil {
				t.Fatal(err)
			}
			l, ended := tcpservertest.ServeListener(t, s.Serve)
			client := dial(t, l.Addr().String())
			client.begin("labels")
			client.wantFile(2, "cfA001host", labelControl(1))
			client.send("\x036 dfA001host\n")
			client.wantOctet(0, "the data file")
			client.send("^XA^XZ\x00")
			time.Sleep(c.waits)     // the kernel measures this
			_ = client.SetLinger(5) // Close waits until the server's host has acknowledged it
			client.Close()
			l.Close()
			close(closed)
			ended()
			if len(lost) != c.alarms || len(committed) != 1-c.alarms {
				t.Errorf("%d alarms and %d jobs, want %d and %d", len(lost), len(committed), c.alarms, 1-c.alarms)
			}
		})
	}
}

// A client closes while it waits for the last acknowledgement, and sends the same job to the same member.
func TestSentAgainAfterLateClose(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]int{"timed out": 1, "still reads": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, closed := tcpservertest.New("labels"), make(chan struct{})
			n.OnPropose = func(_ context.Context, _ *queuepb.Command, commit func() (node.Answer, error)) (node.Answer, error) {
				<-closed
				return commit()
			}
			addr, _ := serve(t, n, nil)
			c := dial(t, addr)
			c.begin("labels")
			c.wantFile(2, "cfA007host", labelControl(7))
			c.send("\x031 dfA007host\n")
			c.wantOctet(0, "the data file")
			c.send("x\x00")
			time.Sleep(700 * time.Millisecond) // the kernel measures this
			if want == 1 {
				_ = c.SetLinger(5) // Close waits until the server's host has acknowledged it
				c.Close()
				close(closed)
			} else {
				c.CloseWrite()
				close(closed)
				c.wantOctet(0, "the job")
				c.end()
			}
			c = dial(t, addr)
			c.label(7, "x")
			if c.end(); n.Count() != want {
				t.Errorf("%d jobs, want %d", n.Count(), want)
			}
		})
	}
}

// A client that closes with unread acknowledgements resets the connection, and may assume success.
func TestIncompleteJob(t *testing.T) {
	for name, c := range map[string]struct {
		began, reset bool
		alarms       int
	}{
		"cut off by a reset": {began: true, reset: true, alarms: 1},
		"canceled":           {began: true},
		"health check":       {reset: true},
	} {
		t.Run(name, func(t *testing.T) {
			n, lost, logged := tcpservertest.New("labels"), make(lostJobs, 2), make(logLines, 8)
			s, err := lpd.New(lpd.Options{Node: n, Access: nodetest.Open(n), Tracker: lost, Logger: slog.New(slog.NewTextHandler(logged, nil))})
			if err != nil {
				t.Fatal(err)
			}
			l, _ := tcpservertest.ServeListener(t, s.Serve)
			client := dial(t, l.Addr().String())
			client.begin("labels")
			if c.began {
				client.send("\x036 dfA001host\n")
				client.wantOctet(0, "the data file")
				client.send("^XA")
			}
			if c.reset {
				_ = client.SetLinger(0)
			}
			client.Close()
			if line := <-logged; len(lost) != c.alarms || n.Count() != 0 {
				t.Errorf("%d alarms and %d jobs, want %d and 0: %s", len(lost), n.Count(), c.alarms, line)
			}
		})
	}
}

type failures chan error

func (failures) ResultIgnored(string) {}

func (failures) Waiting(_, _ string, _ time.Time) func() { return func() {} }

func (f failures) Track(_, _ string) func(error) { return func(err error) { f <- err } }

func TestFailureSaysWhenSentAndWhetherItMayPrint(t *testing.T) {
	for cause, mayPrint := range map[error]bool{node.ErrNoQuorum: false, node.ErrUnknown: true} {
		n, failed, proposed := tcpservertest.New("labels"), make(failures, 1), make(chan time.Time)
		n.OnPropose = func(context.Context, *queuepb.Command, func() (node.Answer, error)) (node.Answer, error) {
			proposed <- time.Now()
			return node.Answer{}, cause
		}
		addr, _ := serve(t, n, func(o *lpd.Options) { o.Tracker = failed })
		c := dial(t, addr)
		c.send("\x02labels\n\x02%d cfA001host\n%s\x00\x036 dfA001host\n^XA^XZ\x00", len(labelControl(1)), labelControl(1))
		c.CloseWrite()
		at := <-proposed
		f := (<-failed).(*intake.Failure)
		if age := at.Sub(f.Sent); age < 0 || age > time.Minute || f.MayPrint != mayPrint {
			t.Errorf("%v: sent %v before its proposal; may print: %v", cause, age, f.MayPrint)
		}
	}
}

// waitingJobs closes waiting when a job is recorded as waiting.
type waitingJobs struct {
	failures
	waiting chan struct{}
}

func (w waitingJobs) Waiting(_, _ string, _ time.Time) func() {
	close(w.waiting)
	return func() {}
}

// A client sends jobs without reading acknowledgements. The commit of the first lasts until that job is on record.
func TestWaitingJobAndThoseBehindIt(t *testing.T) {
	const many = 600 // more than the server reads at once
	for name, c := range map[string]struct {
		jobs int
		err  error
	}{
		"one job":                         {1, node.ErrUnknown},
		"three jobs":                      {3, node.ErrUnknown},
		"reset, and the first commits":    {3, nil},
		"the close is behind unread data": {many, node.ErrUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, w, proposed := tcpservertest.New("labels"), waitingJobs{make(failures, 1), make(chan struct{})}, make(chan bool, 1)
			closed := make(chan struct{})
			n.OnPropose = func(_ context.Context, cmd *queuepb.Command, commit func() (node.Answer, error)) (node.Answer, error) {
				if cmd.GetSubmit() == nil {
					return commit()
				}
				proposed <- true
				if <-closed; c.err != nil {
					return node.Answer{}, c.err
				}
				return commit()
			}
			addr, _ := serve(t, n, func(o *lpd.Options) { o.Tracker = w })
			client := dial(t, addr)
			job := fmt.Sprintf("\x02%d cfA001host\n%s\x00\x036 dfA001host\n^XA^XZ\x00", len(labelControl(1)), labelControl(1))
			client.send("\x02labels\n%s", strings.Repeat(job, c.jobs))
			if c.err == nil {
				<-proposed
				_ = client.SetLinger(0)
				client.Close()
			} else if c.jobs != many {
				client.CloseWrite()
			}
			select {
			case <-w.waiting:
			case <-time.After(10 * time.Second):
				t.Error("the waiting job is not on record")
			}
			if c.jobs == many {
				client.CloseWrite()
			}
			close(closed)
			select {
			case err := <-w.failures:
				if later := errors.Is(err, intake.ErrLaterJobs); later != (c.jobs > 1) {
					t.Errorf("later jobs are reported: %t", later)
				}
			case <-time.After(10 * time.Second):
				t.Error("no failure is reported")
			}
		})
	}
}

type logLines chan string

func (l logLines) Write(p []byte) (int, error) {
	l <- string(p)
	return len(p), nil
}

// ignoredResults records whether a client has left without its result.
type ignoredResults struct {
	failures
	seen atomic.Bool
}

func (r *ignoredResults) ResultIgnored(protocol string) { r.seen.Store(protocol == "LPD") }

// A job that commits at once is never on record by itself, so the member has to remember that such clients exist.
func TestClientThatIgnoresTheResultIsRemembered(t *testing.T) {
	for _, leaves := range []bool{false, true} {
		n, r, sent := tcpservertest.New("labels"), &ignoredResults{failures: make(failures, 1)}, make(chan struct{})
		n.OnPropose = func(_ context.Context, _ *queuepb.Command, commit func() (node.Answer, error)) (node.Answer, error) {
			<-sent
			return commit()
		}
		addr, _ := serve(t, n, func(o *lpd.Options) { o.Tracker = r })
		client := dial(t, addr)
		client.send("\x02labels\n\x02%d cfA001host\n%s\x00\x036 dfA001host\n^XA^XZ\x00", len(labelControl(1)), labelControl(1))
		if leaves {
			client.CloseWrite()
		}
		close(sent)
		if _, err := io.ReadFull(client, make([]byte, 5)); err != nil {
			t.Fatal(err)
		}
		client.CloseWrite()
		_, _ = io.Copy(io.Discard, client)
		if r.seen.Load() != leaves {
			t.Errorf("the client leaves early: %v, and is remembered: %v", leaves, r.seen.Load())
		}
	}
}

// A proxyListener makes its connections look like those of a load balancer.
type proxyListener struct{ net.Listener }

type proxiedConn struct{ *net.TCPConn }

func (proxiedConn) Proxied() {}

func (l proxyListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return proxiedConn{c.(*net.TCPConn)}, nil
}

// A proxy turns the reset of a crashed member into an orderly close, which CUPS takes for success.
func TestClientBehindProxyIsRemembered(t *testing.T) {
	n, r := tcpservertest.New("labels"), &ignoredResults{failures: make(failures, 1)}
	s, err := lpd.New(lpd.Options{Node: n, Access: nodetest.Open(n), Tracker: r, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	addr, _ := tcpservertest.Serve(t, func(ctx context.Context, l net.Listener) error { return s.Serve(ctx, proxyListener{l}) })
	client := dial(t, addr)
	client.send("\x02labels\n\x02%d cfA001host\n%s\x00\x036 dfA001host\n^XA^XZ\x00", len(labelControl(1)), labelControl(1))
	if _, err := io.ReadFull(client, make([]byte, 5)); err != nil {
		t.Fatal(err)
	}
	if !r.seen.Load() {
		t.Error("a crash would raise no alarm")
	}
	if len(r.failures) > 0 {
		t.Errorf("a stored job raises an alarm: %v", <-r.failures)
	}
}
