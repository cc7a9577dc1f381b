package ipp

import (
	"context"
	"log/slog"
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/nodetest"
	"printq/http/wire"
	"printq/internal/wait"
	"printq/node"
	"printq/queue/queuepb"
)

// An electingNode has no leader for a time after each proposal. It also counts alarms.
type electingNode struct {
	*nodetest.Node
	outage  time.Duration
	alarms  int
	waiting atomic.Int32
}

func (n *electingNode) Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	if wait.Sleep(ctx, n.outage) != nil {
		return node.Answer{}, node.ErrNoQuorum
	}
	return n.Node.Propose(ctx, cmd, payload)
}

func (n *electingNode) Track(_, _ string) func(error) { return func(error) { n.alarms++ } }

func (*electingNode) ResultIgnored(string) {}

func (n *electingNode) Waiting(_, _ string, _ time.Time) func() {
	n.waiting.Add(1)
	return func() { n.waiting.Add(-1) }
}

// The member may stop at any time, so a job is on record while it waits, unless its client would notice the failure.
func TestWaitingJobIsOnRecord(t *testing.T) {
	for waits, want := range map[time.Duration]int32{time.Millisecond: 1, time.Hour: 0} {
		for _, outage := range []time.Duration{5 * time.Second, time.Hour} {
			synctest.Test(t, func(t *testing.T) {
				n := &electingNode{Node: newNode("office"), outage: outage}
				h, err := New(Options{Node: n, Access: nodetest.Open(n.Node), Tracker: n, Logger: slog.New(slog.DiscardHandler)})
				if err != nil {
					t.Fatal(err)
				}
				raw, _ := message(goipp.OpPrintJob, "office").EncodeBytes()
				ctx, leave := context.WithTimeout(t.Context(), waits)
				defer leave()
				during := make(chan int32, 1)
				time.AfterFunc(time.Second, func() { during <- n.waiting.Load() })
				r := httptest.NewRequestWithContext(ctx, nethttp.MethodPost, "/", strings.NewReader(string(raw)+"label"))
				conn := &idleConnection{ResponseRecorder: httptest.NewRecorder()}
				conn.serve(h, r)
				if got, after := <-during, n.waiting.Load(); got != want || after != 0 {
					t.Errorf("the client waits %v of %v: %d jobs on record and then %d, want %d and 0", waits, outage, got, after, want)
				}
			})
		}
	}
}

// The same label comes twice, and its client leaves before the response each time.
func TestClientLeavesBeforeResponse(t *testing.T) {
	for name, c := range map[string]struct {
		waits, outage          time.Duration
		reset, elsewhere       bool
		cause                  error
		prints, logged, alarms int
	}{
		"never waits":         {prints: 2},
		"other member":        {elsewhere: true, prints: 1},
		"long outage":         {outage: time.Hour, logged: 2, alarms: 2},
		"gives up":            {waits: time.Second, logged: 2},
		"reset":               {reset: true, prints: 1},
		"reset, long outage":  {reset: true, outage: time.Hour, logged: 2, alarms: 2},
		"reset after waiting": {reset: true, waits: time.Second, logged: 2},
		"port closes":         {cause: wire.ErrPortClosed, logged: 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := &electingNode{Node: newNode("office"), outage: c.outage + 5*time.Second}
				raw, err := message(goipp.OpPrintJob, "office").EncodeBytes()
				var log strings.Builder
				var h *Handler
				for range 2 {
					if err == nil && (h == nil || c.elsewhere) {
						h, err = New(Options{Node: n, Access: nodetest.Open(n.Node), Tracker: n, Logger: slog.New(slog.NewTextHandler(&log, nil))})
					}
					if err != nil {
						t.Fatal(err)
					}
					ctx, leave := context.WithCancelCause(t.Context())
					time.AfterFunc(c.waits, func() { leave(c.cause) })
					r := httptest.NewRequestWithContext(ctx, nethttp.MethodPost, "/", strings.NewReader(string(raw)+"label"))
					conn := &idleConnection{ResponseRecorder: httptest.NewRecorder(), reset: c.reset, left: ctx}
					conn.serve(h, r)
				}
				prints := 0
				for _, j := range jobs(n.Node) {
					if j.DuplicateOf == 0 {
						prints++
					}
				}
				if prints != c.prints || n.alarms != c.alarms || strings.Count(log.String(), "host=192.0.2.1") != c.logged {
					t.Errorf("%d jobs print with %d alarms, want %+v\n%s", prints, n.alarms, c, &log)
				}
			})
		})
	}
}

// While one member cannot commit a label, another commits the same label and delivers its response.
func TestIdenticalJobCommitsFirst(t *testing.T) {
	for name, c := range map[string]struct {
		waits       time.Duration
		reset       bool
		duplicateOf uint64
	}{
		"reset during the commit": {waits: time.Millisecond, reset: true, duplicateOf: 1},
		"reset at once":           {reset: true, duplicateOf: 1},
		"never waits":             {waits: time.Millisecond},
		"still waits":             {waits: time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newNode("office")
				slow, err := New(Options{Node: &electingNode{Node: n, outage: 5 * time.Second}, Access: nodetest.Open(n)})
				if err != nil {
					t.Fatal(err)
				}
				raw, _ := message(goipp.OpPrintJob, "office").EncodeBytes()
				send := func(h *Handler, waits time.Duration, reset bool) {
					ctx, leave := context.WithTimeout(t.Context(), waits)
					defer leave()
					r := httptest.NewRequestWithContext(ctx, nethttp.MethodPost, "/", strings.NewReader(string(raw)+"label"))
					conn := &idleConnection{ResponseRecorder: httptest.NewRecorder(), reset: reset, left: ctx}
					conn.serve(h, r)
				}
				other := handler(t, n)
				go func() { _ = other.Run(t.Context()) }()
				time.AfterFunc(time.Second, func() { send(other, time.Hour, false) })
				send(slow, c.waits, c.reset)
				if all := jobs(n); len(all) != 2 || all[0].DuplicateOf != 0 || all[1].DuplicateOf != c.duplicateOf {
					t.Errorf("want two jobs, the second a duplicate of %d, got %v", c.duplicateOf, all)
				}
			})
		})
	}
}
