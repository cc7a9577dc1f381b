package lpd_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/http/tcpserver/tcpservertest"
	"printq/integration/testsize"
	"printq/node"
	"printq/queue/queuepb"
)

// A client leaves a member that is stalled, and sends the same label to another member.
func TestSameLabelAfterLeaving(t *testing.T) {
	testsize.NeedFull(t, "it waits for real timeouts")
	const long = 600 * time.Millisecond
	var cases sync.WaitGroup // they mostly sleep
	defer cases.Wait()
	for name, c := range map[string]struct {
		gap, waits   time.Duration // before and after the last bytes
		reset        bool
		number       int // of the second job; the first has 7
		prints, held int
	}{
		"timeout":                  {waits: long, number: 7, prints: 1},
		"timeout, new number":      {waits: long, number: 8, prints: 1, held: 1},
		"queued close":             {gap: long, number: 7, prints: 1},
		"queued close, new number": {gap: long, number: 8, prints: 1, held: 1},
		"reset":                    {waits: long, reset: true, number: 7, prints: 1},
		"reset, new number":        {reset: true, number: 8, prints: 1, held: 1},
		"never waits":              {number: 8, prints: 2},
	} {
		for _, first := range []string{"original", "retry"} {
			test := func(t *testing.T) {
				n, stalled, resumed := tcpservertest.New("labels"), make(chan struct{}), make(chan struct{})
				stall := sync.OnceFunc(func() { close(stalled); <-resumed })
				n.OnPropose = func(_ context.Context, _ *queuepb.Command, commit func() (node.Answer, error)) (node.Answer, error) {
					stall()
					return commit()
				}
				one, stopOne := serve(t, n, nil)
				two, _ := serve(t, &tcpservertest.Node{Node: n.Node}, nil)
				resume := sync.OnceFunc(func() { close(resumed); stopOne() })
				defer resume()

				client, began := dial(t, one), time.Now()
				label := "x"
				if c.gap > 0 { // more than the buffers hold, so that its end arrives after the member has resumed reading
					label = strings.Repeat("x", 1<<19)
					_ = client.SetWriteBuffer(64 << 10)
				}
				client.begin("labels")
				client.wantFile(2, "cfA007host", labelControl(7))
				client.send("\x03%d dfA007host\n", len(label))
				client.wantOctet(0, "the data file")
				time.Sleep(c.gap)
				client.send("%s\x00", label)
				time.Sleep(c.waits) // the kernel measures this
				if c.reset {
					<-stalled
					client.vanish()
				} else {
					_ = client.SetLinger(5) // Close waits until the server's host has acknowledged it
					client.Close()
				}
				if <-stalled; c.prints == 2 && time.Since(began) > long/2 {
					t.Skip("the machine is too busy for a prompt close")
				}
				if first == "original" {
					resume()
				}
				client = dial(t, two)
				if octet := client.label(c.number, label); octet != 0 {
					t.Errorf("the last octet is %d", octet)
				}
				client.end()
				resume()

				jobs, err := n.Jobs(node.JobFilter{Limit: 3})
				held := 0
				for _, j := range jobs {
					if j.DuplicateOf != 0 {
						held++
					}
				}
				if err != nil || len(jobs)-held != c.prints || held != c.held {
					t.Errorf("%d jobs print and %d are held (%v), want %d and %d", len(jobs)-held, held, err, c.prints, c.held)
				}
			}
			cases.Go(func() { t.Run(name+"/"+first+" first", test) })
		}
	}
}
