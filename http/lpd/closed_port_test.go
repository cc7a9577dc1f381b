package lpd_test

import (
	"context"
	"log/slog"
	"net"
	"testing"
	"time"

	"printq/http/lpd"
	"printq/http/nodetest"
	"printq/http/tcpserver/tcpservertest"
	"printq/node"
	"printq/queue/queuepb"
)

// When the port closes, a job that waits for its commit is refused by an octet. CUPS would take a reset for success.
func TestClosedPortRefusesJobs(t *testing.T) {
	n := tcpservertest.New("labels")
	listener := make(chan net.Listener, 1)
	n.OnPropose = func(ctx context.Context, _ *queuepb.Command, _ func() (node.Answer, error)) (node.Answer, error) {
		(<-listener).Close()
		<-ctx.Done()
		return node.Answer{}, node.ErrNoQuorum
	}
	s, err := lpd.New(lpd.Options{Node: n, Access: nodetest.Open(n), CommitTimeout: time.Hour, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	l, wait := tcpservertest.ServeListener(t, s.Serve)
	listener <- l
	if octet := dial(t, l.Addr().String()).label(1, "^XA^XZ"); octet != 1 {
		t.Errorf("the last octet is %d", octet)
	}
	wait()
}

// A client that does not wait for the last acknowledgement still learns of a shortage.
func TestShortageRefusesBeforeTheData(t *testing.T) {
	n := tcpservertest.New("labels")
	n.Fail("Ready", node.ErrDiskFull)
	addr, _ := serve(t, n, nil)
	c := dial(t, addr)
	c.begin("labels")
	if octet := c.file(2, "cfA001host", labelControl(1)); octet != 1 {
		t.Errorf("the control file is answered with %d", octet)
	}
}
