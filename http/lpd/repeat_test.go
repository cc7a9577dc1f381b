package lpd_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/http/lpd"
	"printq/http/nodetest"
	"printq/http/tcpserver/tcpservertest"
	"printq/node"
	"printq/queue/queuepb"
)

// A lossyLine breaks a connection instead of carrying an acknowledgement.
type lossyLine struct{ losesNext atomic.Bool }

type lossyListener struct {
	net.Listener
	line *lossyLine
}

func (l lossyListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return lossyConn{c.(*net.TCPConn), l.line}, nil
}

type lossyConn struct {
	*net.TCPConn
	line *lossyLine
}

func (c lossyConn) Write(p []byte) (int, error) {
	if c.line.losesNext.Swap(false) {
		c.Close()
	}
	return c.TCPConn.Write(p)
}

// serve runs a server behind the line.
func (line *lossyLine) serve(t *testing.T, n *tcpservertest.Node) (addr string, stop func()) {
	s, err := lpd.New(lpd.Options{Node: n, Access: nodetest.Open(n), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	return tcpservertest.Serve(t, func(ctx context.Context, l net.Listener) error { return s.Serve(ctx, lossyListener{l, line}) })
}

// send sends a job whose last acknowledgement is lost.
func (line *lossyLine) send(t *testing.T, addr string, number int, control, text string) {
	t.Helper()
	c := dial(t, addr)
	c.begin("labels")
	c.wantFile(2, fmt.Sprintf("cfA%03dhost", number), control)
	c.send("\x03%d dfA%03dhost\n", len(text), number)
	c.wantOctet(0, "the data file")
	line.losesNext.Store(true)
	c.send("%s\x00", text)
	if octet, err := c.octet(); err == nil {
		t.Fatalf("the octet %d has arrived", octet)
	}
}

// HAProxy's option nolinger ends every connection with a reset.
func TestWantedAgainAfterReset(t *testing.T) {
	t.Parallel()
	n := tcpservertest.New("labels")
	addr, _ := serve(t, n, nil)
	for range 5 {
		c := dial(t, addr)
		c.label(1, "x")
		c.vanish()
	}
	jobs, err := n.Jobs(node.JobFilter{Limit: 9})
	if held := slices.ContainsFunc(jobs, func(j *node.JobStatus) bool { return j.DuplicateOf != 0 }); len(jobs) != 5 || held || err != nil {
		t.Errorf("%d jobs, want 5; one is held: %t (%v)", len(jobs), held, err)
	}
}

// The acknowledgement of job 7 is lost in different ways, and the client sends the job again.
func TestSentAgain(t *testing.T) {
	t.Parallel()
	n := tcpservertest.New("labels")
	var line lossyLine
	one, stopOne := line.serve(t, n)
	two, _ := line.serve(t, n)
	want := func(jobs int, after string) {
		t.Helper()
		if n.Count() != jobs {
			t.Fatalf("%d jobs %s, want %d", n.Count(), after, jobs)
		}
	}
	line.send(t, one, 7, labelControl(7), "x")
	want(1, "at first")

	line.send(t, two, 7, labelControl(7), "x")
	want(1, "sent again through another member")

	c := dial(t, one)
	c.label(7, "x")
	c.end()
	want(1, "sent again through the first")

	line.send(t, one, 7, labelControl(7), "x")
	want(2, "sent as a new one under the same number, by a client that had its acknowledgement")

	c = dial(t, one)
	c.label(7, "x")
	c.end()
	want(2, "and that one again")

	c = dial(t, one)
	c.label(7, "y")
	c.end()
	want(3, "with another document")

	c = dial(t, one)
	c.label(8, "x")
	c.end()
	want(4, "under another number")

	stopOne()
	for id := range uint64(4) {
		n.Age(id+1, 11*time.Minute)
	}
	c = dial(t, two)
	c.label(8, "x")
	c.end()
	want(5, "after the window")
}

// TestSentAgainByCUPS: when CUPS's backend (2.4.2) sends a job again, it omits the print line.
func TestSentAgainByCUPS(t *testing.T) {
	t.Parallel()
	n := tcpservertest.New("labels")
	var line lossyLine
	addr, _ := line.serve(t, n)
	line.send(t, addr, 754, "Hvm\nPada\nJt\nldfA754host\nUdfA754host\nNt\n", "^XA^FDhello^FS^XZ")
	line.send(t, addr, 754, "Hvm\nPada\nJt\nUdfA754host\nNt\n", "^XA^FDhello^FS^XZ")
	if n.Count() != 1 {
		t.Errorf("%d jobs", n.Count())
	}
}

// TestSentAgainOnOneConnection: a client that continues has received the acknowledgement, so the next job is a new one.
func TestSentAgainOnOneConnection(t *testing.T) {
	n := tcpservertest.New("labels")
	addr, _ := serve(t, n, nil)
	c := dial(t, addr)
	c.begin("labels")
	for range 3 {
		c.wantFile(2, "cfA001host", labelControl(1))
		c.wantFile(3, "dfA001host", "x")
	}
	c.end()
	if n.Count() != 3 {
		t.Errorf("%d jobs", n.Count())
	}
}

// TestUnknown: a job that was committed although its client got an error is recognised when it is sent again, even if
// only some of its files were committed.
func TestUnknown(t *testing.T) {
	t.Parallel()
	n := tcpservertest.New("labels")
	calls := 0
	n.OnPropose = func(_ context.Context, _ *queuepb.Command, commit func() (node.Answer, error)) (node.Answer, error) {
		a, err := commit()
		if calls++; calls == 2 {
			return node.Answer{}, node.ErrUnknown
		}
		return a, err
	}
	addr, _ := serve(t, n, nil)
	for _, octet := range []int{1, 0} {
		c := dial(t, addr)
		c.begin("labels")
		c.wantFile(3, "dfA1h", "one")
		c.wantFile(3, "dfB1h", "two")
		if got := c.file(2, "cfA1h", "Hh\nldfA1h\nldfB1h\n"); got != octet {
			t.Errorf("octet %d, want %d", got, octet)
		}
		c.vanish()
	}
	if n.Count() != 2 {
		t.Errorf("%d jobs", n.Count())
	}
}

// A client that always uses the same number wants a label each time, whichever member it reaches.
func TestWantedAgainAtAnotherMember(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the system does not report what was acknowledged")
	}
	n := tcpservertest.New("labels")
	one, _ := serve(t, n, nil)
	two, _ := serve(t, n, nil)
	for _, label := range []string{"x", strings.Repeat("large\n", 1<<16)} {
		for _, addr := range []string{one, two, one, two} {
			c := dial(t, addr)
			c.label(7, label)
			c.Close()
		}
	}
	if n.Count() != 8 {
		t.Errorf("%d jobs, want 8", n.Count())
	}
}

// A client that gives up closes its connection in good order, too.
func TestGivenUpAndSentToAnotherMember(t *testing.T) {
	t.Parallel()
	n := tcpservertest.New("labels")
	arrived, closed := make(chan struct{}, 8), make(chan struct{})
	n.OnPropose = func(_ context.Context, _ *queuepb.Command, commit func() (node.Answer, error)) (node.Answer, error) {
		arrived <- struct{}{}
		<-closed
		return commit()
	}
	one, _ := serve(t, n, nil)
	two, _ := serve(t, n, nil)
	c := dial(t, one)
	c.begin("labels")
	c.wantFile(2, "cfA007host", labelControl(7))
	c.send("\x031 dfA007host\nx\x00")
	if _, err := c.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	<-arrived
	c.Close()
	close(closed)
	if err := n.WaitLines(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	c = dial(t, two)
	c.label(7, "x")
	c.end()
	if n.Count() != 1 {
		t.Errorf("%d jobs, want 1", n.Count())
	}
}

func TestSentAgainAfterAShortage(t *testing.T) {
	t.Parallel()
	n := tcpservertest.New("labels")
	var line lossyLine
	addr, _ := line.serve(t, n)
	line.send(t, addr, 7, labelControl(7), "x")

	n.Fail("Ready", node.ErrDiskFull)
	c := dial(t, addr)
	c.begin("labels")
	if octet := c.file(2, "cfA007host", labelControl(7)); octet != 1 {
		t.Fatalf("the control file is answered with %d", octet)
	}
	j, err := n.Job(1)
	if err != nil {
		t.Fatal(err)
	}
	n.Age(1, 10*time.Minute-time.Since(time.Unix(0, j.Submitted.Time))) // its window ends now
	n.Fail("Ready", nil)

	c = dial(t, addr)
	c.label(7, "x")
	if c.end(); n.Count() != 1 {
		t.Errorf("%d jobs", n.Count())
	}
}
