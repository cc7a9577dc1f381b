package raw_test

import (
	"context"
	"errors"
	"io"
	"os"
	"testing"
	"time"

	"printq/http/raw"
	"printq/http/tcpserver/tcpservertest"
	"printq/integration/field"
	"printq/node"
	"printq/queue/queuepb"
)

func TestConnectionStaysOpen(t *testing.T) {
	const idle = 100 * time.Millisecond
	n, committed := tcpservertest.New("labels"), make(chan error, 1)
	n.OnPropose = func(_ context.Context, _ *queuepb.Command, commit func() (node.Answer, error)) (node.Answer, error) {
		a, err := commit()
		committed <- err
		return a, err
	}
	addr, stop := serve(t, n, func(o *raw.Options) { o.End, o.IdleTimeout = raw.EndAtCut, idle })
	c := dial(t, addr)
	for range 2 {
		if _, err := c.Write(field.Input(t, "labels/init.escpos")); err != nil {
			t.Fatal(err)
		}
		_ = c.SetReadDeadline(time.Now().Add(3 * idle))
		if _, err := io.ReadAll(c); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatalf("the idle connection has ended: %v", err)
		}
		if err := <-committed; err != nil {
			t.Fatal(err)
		}
	}
	stop()
}
