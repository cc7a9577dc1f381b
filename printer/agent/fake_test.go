package agent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/reach"
	"printq/queue"
)

// A fakePrinter is blind, or counts its pages. It calls at before each step.
type fakePrinter struct {
	noPort
	traits queue.Traits

	mu     sync.Mutex
	paper  []string
	counts bool
	empty  bool // like a receipt printer without paper
	sides  int  // of each unit; 0: 1
	at     func(step string) error

	drawing device.Drawing
	uptime  time.Duration
}

func (p *fakePrinter) step(name string) error {
	if p.at == nil {
		return nil
	}
	return p.at(name)
}

func (p *fakePrinter) out() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]string(nil), p.paper...)
}

func (p *fakePrinter) Open(_ context.Context, o device.Opening) (device.State, error) {
	if p.empty && o.InFlight {
		return device.State{}, &device.Trouble{Reason: "media-empty"}
	}
	class := queue.Blind
	if p.counts {
		class = queue.Counted
	}
	return device.State{
		Class: class, Counts: p.counts, Counter: p.counter(), About: "a fake printer", Drawing: p.drawing,
		MayHaveRestarted: o.InFlight && o.Since.IsZero(), Uptime: p.uptime,
	}, nil
}

func (p *fakePrinter) counter() uint64 { return uint64(len(p.out()) * max(1, p.sides)) }

func (p *fakePrinter) Ready(context.Context, device.Job) (device.Readiness, error) {
	return device.Readiness{Counts: p.counts, Counter: p.counter()}, p.step("ready")
}

func (p *fakePrinter) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	if err := p.step("before"); err != nil {
		return device.Sent{}, err
	}
	piece, err := w.Next(ctx)
	if err != nil {
		return device.Sent{}, err
	}
	b, err := io.ReadAll(piece.Body)
	if err != nil || int64(len(b)) != piece.Size {
		return device.Sent{}, fmt.Errorf("%w: %d bytes of %d: %w", device.ErrUnclear, len(b), piece.Size, err)
	}
	p.mu.Lock()
	p.paper = append(p.paper, string(b))
	p.mu.Unlock()
	if err := p.step("after"); err != nil {
		return device.Sent{}, err
	}
	return device.Sent{Whole: w.To, Out: w.To}, nil
}

func (p *fakePrinter) Traits() queue.Traits { return p.traits }

func (*fakePrinter) Poll(context.Context) (*queue.Condition, error) {
	return nil, errors.ErrUnsupported
}

func (p *fakePrinter) Release() error { return nil }

// start starts a head in dir and returns it with a device that reaches it over HTTPS.
func start(t *testing.T, dir string, p device.Stream) (*Server, *Device) {
	t.Helper()
	certificate, identity, err := LoadKey(dir)
	if err != nil {
		t.Fatal(err)
	}
	s, err := NewServer(identity, Options{Dir: dir, Printer: p, Secret: "s"})
	if err != nil {
		t.Fatal(err)
	}
	s.sleep.paused = func() time.Duration { return 0 } // unlike the driver, these tests do not repeat an offer after a pause
	h := httptest.NewUnstartedServer(s)
	h.TLS = TLSConfig(certificate)
	h.StartTLS()
	d := New(strings.TrimPrefix(h.URL, "https://"), "s", identity, reach.Unlimited())
	t.Cleanup(func() {
		_ = d.Release()
		h.Close()
		_ = s.Close()
	})
	return s, d
}

func opening(index uint64) device.Opening {
	return device.Opening{Token: queue.Token{Term: 1, Index: index}, Cluster: "c"}
}

func page(s device.State, index, attempt uint64, n int, text string) device.Unit {
	return device.Unit{
		Token: queue.Token{Term: 1, Index: index}, Epoch: s.Epoch, Attempt: attempt, Job: attempt, Copy: 1, Page: n, PerCopy: 3,
		First: n == 1, Last: n == 3, Size: int64(len(text)), Body: strings.NewReader(text),
	}
}
