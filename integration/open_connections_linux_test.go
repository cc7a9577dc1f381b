package integration

import (
	"bufio"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// closeLimit is how long HAProxy may keep a connection to a dead member. It needs about 4 seconds on an idle machine.
const closeLimit = 15 * time.Second

// HAProxy acknowledges whatever a client writes, so it must close the connections to a member that no longer answers.
func TestLoadBalancerClosesConnectionsAfterPowerLoss(t *testing.T) {
	t.Parallel()
	s := newBalancedRack(t)
	victim := s.serving()
	labels := s.dial("9100")
	s.printLabels(labels, "before", 1)
	idle := map[string]net.Conn{"HTTP": s.dialHTTP("8631"), "IPP": s.dialHTTP("631"), "LPD": s.dialLPD()}

	s.cutPower(victim)
	began := time.Now()
	// Unacknowledged data turns TCP keepalive off, so only the health check can end this connection.
	s.write(labels, label("lost", 0))
	s.wantClosed("raw", labels, began)
	for name, c := range idle {
		s.wantClosed(name, c, began)
	}
	s.printLabels(s.dial("9100"), "after", 10)
}

// The host of a member that hangs still acknowledges packets.
func TestLoadBalancerClosesRawConnectionAfterHang(t *testing.T) {
	t.Parallel()
	s := newBalancedRack(t)
	victim := s.serving()
	labels := s.dial("9100")
	s.printLabels(labels, "before", 1)

	s.members[victim].Pause(t)
	s.wantClosed("raw", labels, time.Now())
	s.printLabels(s.dial("9100"), "after", 10)
}

// Each needless close can cost a label, so an election must not make HAProxy give up the members that still run.
func TestLoadBalancerKeepsRawConnectionDuringElection(t *testing.T) {
	t.Parallel()
	s := newBalancedRack(t)
	serving := s.serving()
	leader := (serving + 1) % len(s.members)
	s.admin(leader, fmt.Sprintf("leader transfer --to %d", leader+1))
	labels := s.dial("9100")
	s.printLabels(labels, "before", 1)

	s.cutPower(leader)
	s.printLabels(labels, "during", 1)
	s.awaitBalancerStatus(leader, "DOWN")
	s.printLabels(labels, "after", 1)
}

// A member takes a close for the end of a job, so HAProxy must not close the connections of a member that is only stopping.
func TestLoadBalancerLetsStoppingMemberFinishRawJob(t *testing.T) {
	t.Parallel()
	s := newBalancedRack(t)
	stopping := s.serving()
	c := s.dial("9100")
	s.printLabels(c, "before", 1)
	first, rest := label("slow", 0)[:8], label("slow", 0)[8:]
	s.write(c, "~HS"+first)
	if _, err := c.Read(make([]byte, 1)); err != nil { // the answer shows that the job's first bytes have arrived
		s.t.Fatal(err)
	}

	s.members[stopping].Terminate()
	s.awaitBalancerStatus(stopping, "DOWN")
	s.write(c, rest)
	harness.Until(s.ctx, t, "the label has printed whole", func() bool {
		harness.Sleep(s.ctx, pause)
		return s.printed()[label("slow", 0)] == 1
	})
	s.printLabels(s.dial("9100"), "after", 1)
}

// newBalancedRack starts members whose raw jobs end at each label, behind the shipped configuration of HAProxy.
func newBalancedRack(t *testing.T) *rack {
	t.Helper()
	flags := "--host " + oneAddress + " --proxy " + oneAddress + " --raw :9100=office,end=label"
	s := newRack(harness.Within(t, 90*time.Second), t, flags, []string{"haproxy"}, oneAddress)
	balancer := s.byAddr[oneAddress]
	s.take(balancer, `printf '%s\n' 'frontend stats' 'mode http' 'bind 127.0.0.1:8404' 'stats uri /' >stats.cfg`)
	s.daemon(balancer, urgent+"haproxy -db -f "+example(t, "haproxy.cfg")+" -f stats.cfg")
	for i := range s.members {
		s.awaitBalancerStatus(i, "UP") // until its first check has passed, a single failure would mark a member as down
	}
	return s
}

// awaitBalancerStatus waits until HAProxy's health checks have given a member this status.
func (s *rack) awaitBalancerStatus(i int, status string) {
	s.t.Helper()
	query := fmt.Sprintf("curl -s 'http://127.0.0.1:8404/;csv' | grep -q '^http,member%d,.*,%s,'", i+1, status)
	harness.Until(s.ctx, s.t, fmt.Sprintf("member %d is %s at HAProxy", i+1, status), func() bool {
		harness.Sleep(s.ctx, pause)
		return s.works(s.byAddr[oneAddress], query)
	})
}

// dial connects the computer to a port of the one address.
func (s *rack) dial(port string) net.Conn {
	s.t.Helper()
	var c net.Conn
	err := s.byAddr[computer].do(func() (err error) {
		c, err = net.DialTimeout("tcp", net.JoinHostPort(oneAddress, port), closeLimit)
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { c.Close() })
	deadline, _ := s.ctx.Deadline()
	if err := c.SetDeadline(deadline); err != nil {
		s.t.Fatal(err)
	}
	return c
}

// dialHTTP returns a connection that is idle after its first response.
func (s *rack) dialHTTP(port string) net.Conn {
	s.t.Helper()
	c := tls.Client(s.dial(port), &tls.Config{InsecureSkipVerify: true})
	s.write(c, "HEAD /livez HTTP/1.1\r\nHost: "+oneAddress+"\r\n\r\n")
	response, err := http.ReadResponse(bufio.NewReader(c), &http.Request{Method: http.MethodHead})
	if err != nil || response.StatusCode != http.StatusOK || response.Close {
		s.t.Fatalf("port %s keeps no connection: %+v, %v", port, response, err)
	}
	return c
}

// dialLPD returns a connection on which a member has agreed to receive a job.
func (s *rack) dialLPD() net.Conn {
	s.t.Helper()
	c := s.dial("515")
	s.write(c, "\x02office\n")
	var answer [1]byte
	if _, err := c.Read(answer[:]); err != nil || answer[0] != 0 {
		s.t.Fatalf("LPD answers %v, %v", answer, err)
	}
	return c
}

func (s *rack) write(c net.Conn, text string) {
	s.t.Helper()
	if _, err := io.WriteString(c, text); err != nil {
		s.t.Fatal(err)
	}
}

// wantClosed ends the test unless a connection is closed or reset within closeLimit of a fault.
func (s *rack) wantClosed(name string, c net.Conn, fault time.Time) {
	s.t.Helper()
	if err := c.SetReadDeadline(fault.Add(closeLimit)); err != nil {
		s.t.Fatal(err)
	}
	if _, err := io.Copy(io.Discard, c); errors.Is(err, os.ErrDeadlineExceeded) {
		s.t.Fatalf("the %s connection is still open after %v", name, closeLimit)
	}
	s.t.Logf("the %s connection was closed within %v", name, harness.Since(fault))
}

func label(series string, n int) string { return fmt.Sprintf("^XA^FD%s %d^FS^XZ", series, n) }

// printLabels writes labels to an open connection, and waits until each has printed once.
func (s *rack) printLabels(c net.Conn, series string, count int) {
	s.t.Helper()
	for n := range count {
		s.write(c, label(series, n))
	}
	for n := range count {
		harness.Until(s.ctx, s.t, label(series, n)+" has printed once", func() bool {
			harness.Sleep(s.ctx, pause)
			return s.printed()[label(series, n)] == 1
		})
	}
}
