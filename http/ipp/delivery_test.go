package ipp

import (
	"context"
	"io"
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/wire"
)

// An idleConnection carries one request, and stays open.
type idleConnection struct {
	*httptest.ResponseRecorder
	broken  bool // the response cannot be written
	reset   bool // when left ends
	left    context.Context
	resets  bool // after the response
	flushed bool
	arrives time.Time
}

func (c *idleConnection) hangup() wire.Hangup {
	reset := c.reset && c.left.Err() != nil || c.resets && c.flushed
	return wire.Hangup{Reset: reset, InTransit: c.flushed && (reset || time.Now().Before(c.arrives))}
}

func (c *idleConnection) serve(h *Handler, r *nethttp.Request) {
	h.ServeIPP(c, r, wire.Client{Hangup: c.hangup})
}

func (c *idleConnection) FlushError() error {
	if c.broken {
		return io.ErrClosedPipe
	}
	c.flushed = true
	return nil
}

// The same document comes twice. It prints twice if the first response was delivered.
func TestRepeatOrRetry(t *testing.T) {
	for name, c := range map[string]struct {
		broken, reset, dies, elsewhere bool
		transit, pause                 time.Duration
		prints                         int
	}{
		"delivered":                 {prints: 2},
		"delivered, other member":   {elsewhere: true, prints: 2},
		"slow":                      {transit: 2 * time.Second, pause: time.Second, prints: 2},
		"not written":               {broken: true, prints: 1},
		"not written, other member": {broken: true, elsewhere: true, prints: 1},
		"never acknowledged":        {transit: time.Hour, pause: time.Second, prints: 1},
		"reset":                     {reset: true, prints: 2},
		"member dies":               {dies: true, elsewhere: true, prints: 1},
	} {
		for _, how := range []string{"Print-Job", "further document", "last document"} {
			t.Run(name+"/"+how, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					n := newNode("office")
					h, job := handler(t, n), 0
					if !c.dies {
						go func(ctx context.Context, h *Handler) { _ = h.Run(ctx) }(t.Context(), h)
					}
					sendOver := func(w *idleConnection) {
						m := message(goipp.OpPrintJob, "office")
						if how == "last document" || how == "further document" && job == 0 {
							wantStatus(t, ask(t, h, goipp.OpCreateJob, "office"), goipp.StatusOk)
							job++
						}
						if job != 0 {
							m = message(goipp.OpSendDocument, "office", integers("job-id", job), boolean("last-document", how == "last document"))
						}
						raw, err := m.EncodeBytes()
						if err != nil {
							t.Fatal(err)
						}
						w.ResponseRecorder = httptest.NewRecorder()
						w.serve(h, httptest.NewRequest(nethttp.MethodPost, "/", strings.NewReader(string(raw)+"label")))
					}
					sendOver(&idleConnection{broken: c.broken, resets: c.reset, arrives: time.Now().Add(c.transit)})
					if time.Sleep(c.pause); c.elsewhere {
						h = handler(t, n)
					}
					began := time.Now()
					sendOver(new(idleConnection))
					if waited := time.Since(began); name == "delivered" && how == "Print-Job" && waited > 0 {
						t.Errorf("the repeat waited for %v", waited)
					}
					prints := 0
					for _, j := range jobs(n) {
						if j.DuplicateOf == 0 {
							prints++
						}
					}
					if prints != c.prints {
						t.Errorf("%d jobs print, want %d", prints, c.prints)
					}
				})
			})
		}
	}
}
