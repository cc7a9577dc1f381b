package ipp

import (
	"context"
	"log/slog"
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/OpenPrinting/goipp"

	httpwire "printq/http/internal/wire"
	"printq/http/nodetest"
	"printq/internal/wait"
	"printq/node"
	"printq/queue/queuepb"
)

// An electingNode has no leader for a time after each proposal. It also counts alarms.
type electingNode struct {
	*nodetest.Node
	outage time.Duration
	alarms int
}

func (n *electingNode) Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	if wait.Sleep(ctx, n.outage) != nil {
		return node.Answer{}, node.ErrNoQuorum
	}
	return n.Node.Propose(ctx, cmd, payload)
}

func (n *electingNode) Track(_, _ string) func(error) { return func(error) { n.alarms++ } }

// The same label comes twice, and its client leaves before the response each time.
func TestClientLeavesBeforeResponse(t *testing.T) {
	for name, c := range map[string]struct {
		waits, outage            time.Duration
		reset, elsewhere, expect bool
		cause                    error
		prints, logged, alarms   int
	}{
		"never waits":             {prints: 2},
		"other member":            {elsewhere: true, prints: 1},
		"long outage":             {outage: time.Hour, logged: 2, alarms: 2},
		"gives up":                {waits: time.Second, logged: 2},
		"reset":                   {reset: true, logged: 2},
		"unread continue":         {reset: true, expect: true, outage: -4900 * time.Millisecond, prints: 1},
		"unread continue, outage": {reset: true, expect: true, logged: 2, alarms: 2},
		"port closes":             {cause: httpwire.ErrPortClosed, logged: 2},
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
					if c.expect {
						r.Header.Set("Expect", "100-continue")
					}
					h.ServeHTTP(&idleConnection{ResponseRecorder: httptest.NewRecorder(), reset: c.reset}, r)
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
