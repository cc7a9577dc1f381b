package agent

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
)

// A lineRig is a head behind a line that counts the bytes of units, in virtual time.
type lineRig struct {
	*testing.T
	printer  heldPrinter
	server   *Server
	device   *Device
	state    device.State
	claim    uint64
	crossed  int
	breaksAt int64         // in each request; 0: never
	silent   chan struct{} // if set, the head notices no break, and gets junk when this is closed
}

// A heldPrinter knows whether the head has a connection to it.
type heldPrinter struct {
	fakePrinter
	held, empty atomic.Bool
}

func (p *heldPrinter) Release() error { p.held.Store(false); return nil }

func onLine(t *testing.T, name string, test func(*lineRig)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			x := &lineRig{T: t}
			x.printer.at = func(step string) error {
				if step == "ready" {
					x.printer.held.Store(true)
				}
				if x.printer.empty.Load() {
					return &device.Trouble{Reason: "media-empty"}
				}
				return nil
			}
			var err error
			if x.server, err = NewServer("", Options{Dir: t.TempDir(), Printer: &x.printer, Open: func(string) (device.Stream, error) { return &x.printer, nil }}); err != nil {
				t.Fatal(err)
			}
			defer x.server.Close()
			x.newLeader()
			test(x)
		})
	})
}

func (x *lineRig) newLeader() {
	x.claim++
	x.device = AtSite(Site{Agent: x, Describe: func([]string, string) device.State { return device.State{} }})
	var err error
	if x.state, err = x.device.Open(x.Context(), opening(x.claim)); err != nil {
		x.Fatal(err)
	}
}

func (x *lineRig) Write(p []byte) (int, error) { x.crossed += len(p); return len(p), nil }

type lateJunk struct{ broke, silent chan struct{} }

func (l lateJunk) Read(p []byte) (int, error) {
	close(l.broke)
	if l.silent == nil {
		return 0, io.ErrUnexpectedEOF
	}
	<-l.silent
	return copy(p, "junk"), io.ErrUnexpectedEOF
}

func (x *lineRig) RoundTrip(r *http.Request) (*http.Response, error) {
	w, broke, done := httptest.NewRecorder(), make(chan struct{}), make(chan struct{})
	if r = r.Clone(r.Context()); r.URL.Path == "/v1/print" {
		body := io.TeeReader(r.Body, x)
		if x.breaksAt > 0 && r.ContentLength > x.breaksAt {
			body = io.MultiReader(io.LimitReader(body, x.breaksAt), lateJunk{broke, x.silent})
		}
		r.Body = io.NopCloser(body)
	}
	go func() { x.server.ServeHTTP(w, r); close(done) }()
	select {
	case <-done:
		return w.Result(), nil
	case <-broke:
		synctest.Wait()
		return nil, io.ErrUnexpectedEOF
	}
}

func (x *lineRig) print(n int, text string) error {
	return x.device.Print(x.Context(), page(x.state, x.claim, 1, n, text))
}

func (x *lineRig) expect(crossed, files int, paper ...string) {
	x.Helper()
	synctest.Wait()
	left, _ := filepath.Glob(filepath.Join(x.server.options.Dir, "unit-*"))
	if right := slices.Equal(x.printer.out(), paper); x.crossed != crossed || len(left) != files || !right {
		x.Errorf("%d bytes have crossed, want %d; %d files, want %d; right paper: %v", x.crossed, crossed, len(left), files, right)
	}
}

var largePage = strings.Repeat("abcdefg", 15_000)[:100_000]

func TestUnitCrossesTheLineOnce(t *testing.T) {
	onLine(t, "no paper", func(x *lineRig) {
		x.printer.empty.Store(true)
		for range 5 {
			if trouble, ok := errors.AsType[*device.Trouble](x.print(1, largePage)); !ok || trouble.Reason != "media-empty" {
				x.Fatal(trouble)
			}
		}
		x.printer.empty.Store(false)
		x.print(1, largePage)
		x.expect(100_005, 0, largePage)
	})
	onLine(t, "resets", func(x *lineRig) {
		x.breaksAt = 30_000
		for range 4 {
			x.print(1, largePage)
		}
		x.expect(100_000, 0, largePage)
	})
	onLine(t, "leaders that vanish", func(x *lineRig) {
		x.breaksAt, x.silent = 30_000, make(chan struct{})
		late := x.silent
		for range 2 {
			x.print(1, largePage)
			x.newLeader()
		}
		x.silent = nil
		x.print(1, largePage)
		close(late)
		synctest.Wait()
		x.print(1, largePage)
		x.expect(100_000, 0, largePage)
	})
	onLine(t, "another rendering", func(x *lineRig) {
		x.breaksAt = 30_000
		x.print(1, largePage)
		x.newLeader()
		x.breaksAt = 0
		other := "X" + largePage[1:]
		if err := x.print(1, other); !errors.As(err, new(device.Underway)) {
			x.Error(err)
		}
		x.print(1, other)
		x.expect(130_000, 0, other)
	})
}

func TestPartsAreErased(t *testing.T) {
	for name, end := range map[string]func(*lineRig){
		"called off": func(x *lineRig) {
			x.device.Close(x.Context(), device.Closing{Token: opening(1).Token, Epoch: x.state.Epoch, Attempt: 1, Discard: true})
		},
		"called off by the next leader": func(x *lineRig) {
			o, unwanted := opening(2), make(chan struct{})
			close(unwanted)
			o.Discard = unwanted
			x.device.Open(x.Context(), o)
		},
		"forgotten": func(*lineRig) { time.Sleep(keepTime) },
		"dismissed": func(x *lineRig) { x.server.Dismiss(x.Context()) },
		"stopped":   func(x *lineRig) { x.server.Close() },
	} {
		onLine(t, name, func(x *lineRig) {
			x.breaksAt = 30_000
			x.print(1, largePage)
			x.expect(30_000, 1)
			end(x)
			x.expect(30_000, 0)
		})
	}
	onLine(t, "too many", func(x *lineRig) {
		put := func(u Unit) {
			f, _ := os.CreateTemp(x.server.options.Dir, "unit-")
			x.server.shelf.put(u, f, 0)
		}
		for page := range maxParts + 5 {
			put(Unit{Page: page, Size: 1})
		}
		x.expect(0, maxParts)
		put(Unit{Size: maxUnit})
		x.expect(0, 1)
	})
}

func TestUnusedPrinterIsReleased(t *testing.T) {
	onLine(t, "between pages", func(x *lineRig) {
		for n := range 2 {
			x.print(n+1, "a")
			if time.Sleep(unusedTime - time.Second); !x.printer.held.Load() {
				x.Error("released early, or not connected again")
			}
			if time.Sleep(2 * time.Second); x.printer.held.Load() {
				x.Error("not released")
			}
		}
		x.expect(2, 0, "a", "a")
	})
}
