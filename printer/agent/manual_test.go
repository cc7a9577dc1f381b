package agent

import (
	"context"
	"errors"
	"os"
	"testing"
	"testing/synctest"

	"printq/printer/device"
	"printq/queue"
)

// A manualPrinter blocks in Send, so that a test can call the window's functions and choose the result.
type manualPrinter struct {
	noPort
	state               device.State
	ready               device.Readiness
	readyErr            error
	watches, unreported bool
	onOpen              func()

	window    device.Window // of the latest Send
	results   chan sendResult
	connected bool // the connection of the latest Send is still open
}

type sendResult struct {
	sent device.Sent
	err  error
}

func (p *manualPrinter) Open(context.Context, device.Opening) (device.State, error) {
	if p.onOpen != nil {
		p.onOpen()
	}
	return p.state, p.Release()
}

func (p *manualPrinter) Ready(context.Context, device.Job) (device.Readiness, error) {
	return p.ready, p.readyErr
}

func (p *manualPrinter) Send(_ context.Context, w device.Window) (device.Sent, error) {
	p.window, p.connected = w, true
	r := <-p.results
	return r.sent, r.err
}

func (p *manualPrinter) Release() error {
	p.connected = false
	return nil
}

func (p *manualPrinter) Watches(uint64) bool { return p.watches && p.connected }

func (p *manualPrinter) LeftBehind(uint64) (unreported, endangered bool) { return p.unreported, false }

// A manualRig is a Server with a manualPrinter. Its methods return when the server has nothing left to do.
type manualRig struct {
	manualPrinter
	t     *testing.T
	s     *Server
	epoch string
}

var olderToken, currentToken, newerToken = Token{1, 4}, Token{1, 5}, Token{1, 6}

// runManual runs a subtest in virtual time. Cluster "c" has opened the server with currentToken.
func runManual(t *testing.T, name string, test func(*testing.T, *manualRig)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			r := &manualRig{t: t}
			r.state.Window, r.ready, r.results = 4, device.Readiness{Counts: true, Follows: true}, make(chan sendResult)
			var err error
			r.s, err = NewServer("id", Options{Dir: t.TempDir(), Printer: r, Open: func(string) (device.Stream, error) { return r, nil }})
			r.must(err)
			defer r.s.Close()
			defer close(r.results)
			r.claim()
			test(t, r)
		})
	})
}

func (r *manualRig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *manualRig) claim() {
	r.t.Helper()
	state, err := r.s.open(r.t.Context(), Open{Token: currentToken, Cluster: "c"}, "")
	r.must(err)
	r.s.noteUse()
	r.epoch = state.Epoch
}

func (r *manualRig) unit(attempt uint64, page, pages int) Unit {
	return Unit{
		Token: currentToken, Epoch: r.epoch, Attempt: attempt, Copy: 1, Page: page, PerCopy: pages, First: page == 1, Last: page == pages,
		Run: device.Run{Copies: 1, Pages: 1},
	}
}

// offer gives a unit to the server.
func (r *manualRig) offer(u Unit) *task {
	r.t.Helper()
	f, err := os.CreateTemp(r.s.options.Dir, "unit-")
	r.must(err)
	task, err := r.s.begin(u, reading{}, f)
	r.must(err)
	synctest.Wait()
	return task
}

// deliver is offer, after which the printer takes the unit.
func (r *manualRig) deliver(u Unit) *task {
	r.t.Helper()
	task := r.offer(u)
	_, err := r.window.Next(r.t.Context())
	r.must(err)
	return task
}

// endSend makes Send return.
func (r *manualRig) endSend(sent device.Sent, err error) {
	r.results <- sendResult{sent, err}
	synctest.Wait()
}

func (*manualPrinter) Traits() queue.Traits { return 0 }

func (*manualPrinter) Poll(context.Context) (*queue.Condition, error) {
	return nil, errors.ErrUnsupported
}
