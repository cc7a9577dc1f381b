package lpd_test

import (
	"context"
	"runtime"
	"strings"
	"testing"
	"time"

	"printq/http/tcpserver/tcpservertest"
	"printq/node"
	"printq/queue/queuepb"
)

// The acknowledgement of job 7 is lost in different ways, and the client sends the job again.
func TestSentAgain(t *testing.T) {
	t.Parallel()
	n := tcpservertest.New("labels")
	one, stopOne := serve(t, n, nil)
	two, _ := serve(t, n, nil)
	want := func(jobs int, after string) {
		t.Helper()
		if n.Count() != jobs {
			t.Fatalf("%d jobs %s, want %d", n.Count(), after, jobs)
		}
	}
	c := dial(t, one)
	c.label(7, "x")
	c.vanish()
	want(1, "at first")

	c = dial(t, two)
	c.label(7, "x")
	c.vanish()
	want(1, "sent again through another member")

	c = dial(t, one)
	c.label(7, "x")
	c.end()
	want(1, "sent again through the first")

	c = dial(t, one)
	c.label(7, "x")
	c.vanish()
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
	addr, _ := serve(t, n, nil)
	for _, control := range []string{
		"Hvm\nPada\nJt\nldfA754vm\nUdfA754vm\nNt\n",
		"Hvm\nPada\nJt\nUdfA754vm\nNt\n",
	} {
		c := dial(t, addr)
		c.begin("labels")
		c.wantFile(2, "cfA754vm", control)
		c.wantFile(3, "dfA754vm", "^XA^FDhello^FS^XZ")
		c.vanish()
	}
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
	addr, _ := serve(t, n, nil)
	c := dial(t, addr)
	c.label(7, "x")
	c.vanish()

	n.Fail("Ready", node.ErrDiskFull)
	c = dial(t, addr)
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
