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
)

// An idleConnection carries one request, and gives no proof that the response was read.
type idleConnection struct {
	*httptest.ResponseRecorder
	broken  bool
	reset   bool
	arrives time.Time
}

func (c *idleConnection) WhenSeen(func()) {}

func (c *idleConnection) InTransit() func() (yes, broken bool) {
	return func() (bool, bool) { return time.Now().Before(c.arrives), c.reset }
}

func (c *idleConnection) FlushError() error {
	if c.broken {
		return io.ErrClosedPipe
	}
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
		for _, op := range []goipp.Op{goipp.OpPrintJob, goipp.OpSendDocument} {
			t.Run(name+"/"+op.String(), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					n := newNode("office")
					h, m := handler(t, n), message(op, "office")
					if op == goipp.OpSendDocument {
						wantStatus(t, ask(t, h, goipp.OpCreateJob, "office"), goipp.StatusOk)
						m = message(op, "office", integers("job-id", 1), boolean("last-document", false))
					}
					raw, err := m.EncodeBytes()
					if err != nil {
						t.Fatal(err)
					}
					if !c.dies {
						go func(ctx context.Context, h *Handler) { _ = h.Run(ctx) }(t.Context(), h)
					}
					sendOver := func(w *idleConnection) {
						w.ResponseRecorder = httptest.NewRecorder()
						h.ServeHTTP(w, httptest.NewRequest(nethttp.MethodPost, "/", strings.NewReader(string(raw)+"label")))
					}
					sendOver(&idleConnection{broken: c.broken, reset: c.reset, arrives: time.Now().Add(c.transit)})
					if time.Sleep(c.pause); c.elsewhere {
						h = handler(t, n)
					}
					began := time.Now()
					sendOver(new(idleConnection))
					if waited := time.Since(began); name == "delivered" && op == goipp.OpPrintJob && waited > 0 {
						t.Errorf("the repeat waited for %v", waited)
					}
					prints := 0
					for _, j := range jobs(n) {
						if j.DuplicateOf == 0 {
							prints++
						}
					}
					want := c.prints
					if c.reset && op == goipp.OpSendDocument {
						want = 1
					}
					if prints != want {
						t.Errorf("%d jobs print, want %d", prints, want)
					}
				})
			})
		}
	}
}
