package check

import (
	"context"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/integration/emulator"
)

// A wire is a listener in memory, so that a printer runs in virtual time.
type wire struct {
	waiting chan net.Conn
	closed  chan struct{}
	once    sync.Once
}

func (w *wire) Accept() (net.Conn, error) {
	select {
	case c := <-w.waiting:
		return c, nil
	case <-w.closed:
		return nil, net.ErrClosed
	}
}

func (w *wire) Close() error   { w.once.Do(func() { close(w.closed) }); return nil }
func (w *wire) Addr() net.Addr { return &net.UnixAddr{} }

// An engine is what all emulators have.
type engine interface {
	Pages() []emulator.Page
	Wait(context.Context, func([]emulator.Page) bool) ([]emulator.Page, error)
	PaperOut()
	PaperIn()
	OpenCover()
	CloseCover()
	AfterPages(int, func())
	DuringPage(int, func())
}

// An owner is a simulated person. They do to an emulator what the questions say, and know only its paper.
type owner struct {
	turnedOn atomic.Bool // Dial reads it while the owner acts

	p      *emulator.JetDirect // nil at an IPP printer
	engine engine
	// drawn has the numbers of the rendered sheets that the owner can read, by a part of their data.
	drawn   map[string]int
	options emulator.Options
	printer Printer
	// instead replaces what the owner does at a question, by its ID.
	instead map[string]func(context.Context) (string, error)

	heard      strings.Builder
	read, last int // pages that the owner has read, now and before the last look
	booted     time.Time
	open       int // connections
}

// thinkTime is how long the owner takes to do anything.
const thinkTime = 2 * time.Second

func (o *owner) dial(w *wire) func(context.Context) (io.ReadWriteCloser, error) {
	return func(ctx context.Context) (io.ReadWriteCloser, error) {
		here, there := net.Pipe()
		select {
		case w.waiting <- there:
			o.open++
			return &counted{Conn: here, open: &o.open}, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// A counted is a connection that says when it is closed.
type counted struct {
	net.Conn
	once sync.Once
	open *int
}

func (c *counted) Close() error {
	c.once.Do(func() { *c.open-- })
	return c.Conn.Close()
}

func (o *owner) Tell(text string) { fmt.Fprintf(&o.heard, "%s\n", text) }

// says lets the owner give these answers to a question without doing anything, and then behave.
func (o *owner) says(id string, lines ...string) {
	o.instead[id] = func(context.Context) (string, error) {
		line := lines[0]
		if lines = lines[1:]; len(lines) == 0 {
			delete(o.instead, id)
		}
		return line, nil
	}
}

func (o *owner) Ask(ctx context.Context, q Question) (a Answer, err error) {
	if f := o.instead[q.ID]; f != nil {
		a.Text, err = f(ctx)
	} else {
		a.Text = o.obey(ctx, q)
	}
	fmt.Fprintf(&o.heard, "%s\n[%s] %s\n\n", q.Text, q.Hint, a.Text)
	return a, err
}

func (o *owner) obey(ctx context.Context, q Question) string {
	if q.ID == askOut {
		ctx, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()
		_, _ = o.engine.Wait(ctx, func(paper []emulator.Page) bool { return len(paper) > o.read })
		time.Sleep(700 * time.Millisecond)
		return ""
	}
	time.Sleep(thinkTime)
	switch q.ID {
	case askSeen:
		time.Sleep(3 * o.options.PageTime)
		o.last, o.read = o.read, len(o.engine.Pages())
		return list(o.numbersOn(o.engine.Pages()[o.last:]))
	case askRendered:
		o.read = len(o.engine.Pages())
	case askStart:
		if slices.Contains(q.Choices, AllSteps) {
			return AllSteps
		}
	case askRoll:
		return yes
	case askRunOut:
		o.engine.AfterPages(1, o.engine.PaperOut)
	case askSoFar:
		return list(o.numbersOn(slices.DeleteFunc(o.engine.Pages()[o.read:], func(p emulator.Page) bool { return p.Torn })))
	case askInOrder:
		return yesOrNo(slices.IsSorted(o.numbersOn(o.engine.Pages()[o.last:])))
	case askIntact:
		time.Sleep(3 * o.options.PageTime)
		return yesOrNo(len(o.engine.Pages()) == o.read+1)
	case askStray:
		return yesOrNo(o.drawn == nil && slices.ContainsFunc(o.engine.Pages()[o.last:], isStray))
	case askBothSides:
		paper := o.engine.Pages()[o.last:]
		return yesOrNo(len(paper) == 2 && paper[0].Sheet == paper[1].Sheet)
	case askCameOut:
		return yesOrNo(len(o.engine.Pages()) > o.read)
	case askFeed:
		o.p.Feed()
		time.Sleep(2 * o.options.PageTime)
		o.read = len(o.engine.Pages())
	case askPaperOut:
		o.engine.PaperOut()
	case askPaperIn, askAttend:
		o.engine.PaperIn()
	case askOpen:
		o.engine.OpenCover()
	case askInterrupt:
		o.engine.DuringPage(2, o.engine.OpenCover)
	case askClose:
		time.Sleep(5 * time.Second)
		o.engine.CloseCover()
	case askUnplug:
		o.p.PowerOff()
	case askPlugIn, askTurnOn:
		time.Sleep(15 * time.Second)
		o.booted = time.Now()
		o.turnedOn.Store(true)
		_ = o.p.PowerOn() // fails only with a real port
	}
	return ""
}

func yesOrNo(b bool) string { return map[bool]string{true: "Yes", false: "n"}[b] }

var (
	number  = regexp.MustCompile(`number (\d+)`)
	queries = regexp.MustCompile("@PJL|getvar|~H|pq\\d\\d|\x10\x04|\x1b!S")
)

func (o *owner) numbersOn(paper []emulator.Page) (numbers []int) {
	for _, page := range paper {
		for part, n := range o.drawn {
			if strings.Contains(string(page.Data), part) {
				numbers = append(numbers, n)
			}
		}
		for _, m := range number.FindAllSubmatch(page.Data, -1) {
			var n int
			fmt.Sscan(string(m[1]), &n)
			numbers = append(numbers, n)
		}
	}
	return numbers
}

func isStray(page emulator.Page) bool {
	return queries.Match(page.Data) || len(page.Data) > 0 && !number.Match(page.Data)
}

// withOwner runs f in virtual time with an owner at a printer. The URI is never dialed.
func withOwner(t *testing.T, options emulator.Options, uri string, f func(*testing.T, *owner)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		if options.PageTime == 0 {
			options.PageTime = time.Second
		}
		o := &owner{
			p: emulator.NewJetDirect(options), options: options, booted: time.Now().Add(-time.Hour),
			instead: map[string]func(context.Context) (string, error){},
		}
		o.engine = o.p
		w := &wire{waiting: make(chan net.Conn, 4), closed: make(chan struct{})}
		o.printer = Printer{URI: uri, Dial: o.dial(w), Uptime: func(context.Context) time.Duration { return time.Since(o.booted) }}
		o.printer.Drawing = mustOpen(t, uri).Describe(nil, "").Drawing
		if !o.printer.Drawing.Roll() {
			o.printer.Drawing.DPI = 75 // saves time
		}
		go o.p.Serve(w)
		defer o.p.Close()
		f(t, o)
		if o.open != 0 {
			t.Errorf("%d connections are still open", o.open)
		}
	})
}

func (o *owner) run(t *testing.T) (Record, error) { return Run(t.Context(), o.printer, o) }
