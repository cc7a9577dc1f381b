package raw_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"printq/http/raw"
	"printq/http/tcpserver/tcpservertest"
	"printq/node"
	"printq/queue/queuepb"
)

// A batchingNode takes all jobs that it is offered, up to the first refusal.
type batchingNode struct{ *tcpservertest.Node }

func (n batchingNode) ProposeInOrder(ctx context.Context, cmds []*queuepb.Command, payloads [][]byte) (answers []node.Answer, errs []error) {
	for i, cmd := range cmds {
		a, err := n.Propose(ctx, cmd, payloads[i])
		if answers, errs = append(answers, a), append(errs, err); err != nil {
			break
		}
	}
	return answers, errs
}

func sendOnly(t *testing.T, addr, text string) net.Conn {
	c := dial(t, addr)
	io.WriteString(c, text)
	c.CloseWrite()
	return c
}

func TestJobsKeepTheirOrder(t *testing.T) {
	for name, c := range map[string]struct {
		end     raw.End
		refused int32 // which proposal finds the disks full
	}{"one job each": {}, "several jobs each": {end: raw.EndAtLabel}, "waiting for space": {refused: 3}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := tcpservertest.New("labels")
			var proposals atomic.Int32
			n.OnPropose = func(_ context.Context, _ *queuepb.Command, do func() (node.Answer, error)) (node.Answer, error) {
				if proposals.Add(1) == c.refused {
					return node.Answer{}, node.ErrDiskFull
				}
				return do()
			}
			addr, _ := serve(t, n, func(o *raw.Options) { o.Node, o.End = batchingNode{n}, c.end })
			dial(t, addr)
			unfinished := dial(t, addr)
			defer unfinished.Close()
			io.WriteString(unfinished, "^XA^FDunfinished")
			var sent, stored strings.Builder
			var last net.Conn
			for i := range 60 {
				text := strings.Repeat(fmt.Sprintf("^XA^FD%d^FS^XZ", i), 1+i%3)
				sent.WriteString(text)
				last = sendOnly(t, addr, text)
			}
			if _, err := io.ReadAll(last); err != nil {
				t.Fatal(err)
			}
			for id := range n.Count() {
				stored.Write(n.Document(uint64(id + 1)))
			}
			if stored.String() != sent.String() {
				t.Errorf("stored %s", &stored)
			}
		})
	}
}

// A signalingNode reports each document that it has received.
type signalingNode struct {
	*tcpservertest.Node
	received chan bool
}

func (n signalingNode) Upload(ctx context.Context, r io.Reader, limit int64) (*node.Document, error) {
	defer func() { n.received <- true }()
	return n.Node.Upload(ctx, r, limit)
}

func TestCancelBehindJobThatWaitsForSpace(t *testing.T) {
	t.Parallel()
	n, full := signalingNode{tcpservertest.New("labels"), make(chan bool, 2)}, true
	n.OnPropose = func(_ context.Context, _ *queuepb.Command, do func() (node.Answer, error)) (node.Answer, error) {
		if !full {
			return do()
		}
		full, _, _ = false, <-n.received, <-n.received
		n.Commit(&queuepb.Command{Body: &queuepb.Command_CancelUnstored{CancelUnstored: &queuepb.CancelUnstored{Printer: "labels"}}})
		return node.Answer{}, node.ErrDiskFull
	}
	addr, _ := serve(t, n.Node, func(o *raw.Options) { o.Node = n })
	sendOnly(t, addr, "^XA^XZ")
	if _, err := print(t, addr, []byte("^XA^XZ")); !isReset(err) || n.Count() != 0 {
		t.Errorf("%d jobs; the second sender saw %v", n.Count(), err)
	}
}
