package render

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync"
	"time"

	"printq/printer/render/failure"
)

// Options configure a Renderer. Zero values select the defaults given with each field.
type Options struct {
	// Command is a program that calls [Serve], with its arguments. Required.
	Command []string
	// Children is how many pages are drawn at the same time. More have to wait. Default: 2.
	Children int
	// PageTimeout is how long a page may take to draw, or a hundred pages to extract. On Linux this is processor time, so a busy
	// machine makes no page too slow. Default: 30 s.
	PageTimeout time.Duration
	// IdleTimeout is how long a child without work is kept. Default: 1 min.
	IdleTimeout time.Duration
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

// A Renderer draws pages in child processes, which it starts when they are needed. Its methods may be called from any
// goroutine.
type Renderer struct {
	options Options
	life    context.Context // of all children
	end     context.CancelFunc

	places   chan struct{} // one for each child that may run
	starting sync.Mutex    // held while a child starts: the first one compiles PDFium for the others

	mu   sync.Mutex // guards idle
	idle []*child
}

// New returns a renderer without children.
func New(o Options) (*Renderer, error) {
	if len(o.Command) == 0 || o.Children < 0 || o.PageTimeout < 0 || o.IdleTimeout < 0 {
		return nil, errors.New("render: the option Command is required, and the others must not be negative")
	}
	o.Children = cmp.Or(o.Children, 2)
	o.PageTimeout = cmp.Or(o.PageTimeout, 30*time.Second)
	o.IdleTimeout = cmp.Or(o.IdleTimeout, time.Minute)
	o.Logger = cmp.Or(o.Logger, slog.Default())
	r := &Renderer{options: o, places: make(chan struct{}, o.Children)}
	r.life, r.end = context.WithCancel(context.Background())
	return r, nil
}

// Close ends all children, also those that are drawing, and returns when they have ended. It may be called again.
func (r *Renderer) Close() {
	r.end()
	for range cap(r.places) {
		r.places <- struct{}{}
	}
	r.killIdle()
	for range cap(r.places) {
		<-r.places
	}
}

// Prepare compiles PDFium if that has not been done yet, which takes some seconds. Without it, the first page does.
func (r *Renderer) Prepare(ctx context.Context) error {
	c, err := r.take(ctx, nil)
	if err == nil {
		r.put(c)
	}
	return err
}

// maxPages is how many pages a child draws before it is replaced, because PDFium leaks some memory.
const maxPages = 200

// ask has a child answer a request about a document, and writes the result to w. If the child dies before it has sent any of
// the result, another one gets the request: the system may have killed an idle child because memory was short. If a child has
// crashed, the page needs more memory than a child may have. To try it forever would stop the printer.
func (r *Renderer) ask(ctx context.Context, d *Document, q request, w io.Writer) (answer, error) {
	out := &output{Writer: w, limit: 2*d.size + maxMemory}
	a, err := r.askOne(ctx, d, q, out)
	if (errors.Is(err, failure.Broken) || errors.Is(err, failure.TooLarge)) && out.written == 0 {
		// A child keeps the memory that earlier documents took, so only a new one can tell that a page is too large.
		r.killIdle()
		a, err = r.askOne(ctx, d, q, out)
	}
	if errors.Is(err, errCrashed) {
		err = failure.TooLarge
	}
	return a, err
}

// errCrashed means that a child has exited as Go programs do after a panic, or when they run out of memory.
var errCrashed = fmt.Errorf("%w: it crashed", failure.Broken)

func (r *Renderer) askOne(ctx context.Context, d *Document, q request, w *output) (answer, error) {
	c, err := r.take(ctx, d)
	if err != nil {
		return answer{}, err
	}
	a, err := c.askWithin(ctx, r.options.PageTimeout*time.Duration(1+len(q.Extract)/100), d, q, w)
	if c.pages++; c.pages == maxPages || !harmless(err) {
		c.kill()
		if errors.Is(err, failure.Broken) && r.life.Err() == nil {
			r.options.Logger.Warn("a renderer ended while it drew a page", "state", c.command.ProcessState, "said", c.said.String())
			if c.command.ProcessState.ExitCode() == 2 {
				err = errCrashed
			}
		}
		c = nil
	}
	r.put(c)
	return a, err
}

// harmless reports whether the child can go on after an error. After any other one, PDFium's state is not known.
func harmless(err error) bool {
	code, _ := errors.AsType[failure.Code](err)
	return err == nil || slices.Contains([]failure.Code{failure.NoPage, failure.Unknown, failure.Locked, failure.Form}, code)
}

// take returns a child for the caller alone, preferably one that has the document open.
func (r *Renderer) take(ctx context.Context, d *Document) (*child, error) {
	select {
	case r.places <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if c := r.takeIdle(d); c != nil {
		return c, nil
	}
	r.starting.Lock()
	defer r.starting.Unlock()
	c, err := start(r.life, r.options.Command) // even if the caller has given up: the next one profits from what is compiled
	if err == nil && c.compiled {              // the heap that this took counts for its memory limit
		c.kill()
		c, err = start(r.life, r.options.Command)
	}
	if err != nil {
		<-r.places
		if r.life.Err() == nil {
			r.options.Logger.Warn("cannot start a renderer", "error", err)
		}
		return nil, failure.Broken
	}
	return c, nil
}

func (r *Renderer) takeIdle(d *Document) *child {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.idle) == 0 {
		return nil
	}
	i := max(0, slices.IndexFunc(r.idle, func(c *child) bool { return c.document == d }))
	c := r.idle[i]
	r.idle = slices.Delete(r.idle, i, i+1)
	c.rest.Stop()
	return c
}

func (r *Renderer) killIdle() {
	for c := r.takeIdle(nil); c != nil; c = r.takeIdle(nil) {
		c.kill()
	}
}

// put gives back the place of a child and, unless it has been killed (nil), the child.
func (r *Renderer) put(c *child) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if c != nil {
		r.idle = append(r.idle, c)
		c.rest = time.AfterFunc(r.options.IdleTimeout, func() { r.dismiss(c) })
	}
	<-r.places
}

// dismiss ends a child unless somebody has taken it.
func (r *Renderer) dismiss(c *child) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if i := slices.Index(r.idle, c); i >= 0 {
		r.idle = slices.Delete(r.idle, i, i+1)
		c.kill()
	}
}
