package tunnel

import (
	"context"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/wait"
)

const (
	// freeBytes of each request's body are sent at once.
	freeBytes = 16 << 10
	// The bytes that may be on the line before the rest of a body has to wait.
	minWindow, firstWindow, maxWindow = 16 << 10, 64 << 10, agentBuffer
	// queueTime is how long bytes should queue on a line, or one round trip if that is longer.
	queueTime = 150 * time.Millisecond
	// remeasureAfter is the least time between two pauses in which the empty line is timed.
	remeasureAfter = 10 * time.Second
)

// A pacer lets small requests pass large ones. Nothing overtakes the bytes that kernels, proxies and routers have queued, so it holds bodies
// back until the line is about to need them. It learns what has arrived from probes, which are empty requests. Any answer will do, so agents
// need not know them.
type pacer struct {
	next    http.RoundTripper
	written *atomic.Int64 // bytes given to the line
	news    chan struct{} // holds a token if a probe has ended

	turn     chan struct{} // holds a token while a body is admitted; guards probed and measured
	probed   int64         // written, at the last probe
	measured time.Time

	mu        sync.Mutex // guards what follows
	arrived   int64      // of written
	window    int64
	roundTrip time.Duration // of the empty line; 0: not known
}

func newPacer(next http.RoundTripper, written *atomic.Int64) *pacer {
	return &pacer{next: next, written: written, news: make(chan struct{}, 1), turn: make(chan struct{}, 1), window: firstWindow}
}

func (p *pacer) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body != nil && r.Body != http.NoBody {
		r = r.WithContext(r.Context())
		r.Body = &pacedBody{ReadCloser: r.Body, pacer: p, request: r}
	}
	before, began := p.written.Load(), time.Now()
	response, err := p.next.RoundTrip(r)
	if err == nil {
		p.answered(before, time.Since(began))
	}
	return response, err
}

// answered records that the bytes before a request have arrived.
func (p *pacer) answered(before int64, took time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.arrived = max(p.arrived, before)
	if p.roundTrip == 0 || took < p.roundTrip {
		p.roundTrip = took
	}
}

// resize adapts the window to the time that a probe took behind some bytes.
func (p *pacer) resize(ahead int64, took time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	aim := p.roundTrip + max(p.roundTrip, queueTime)
	fits := int64(float64(ahead) * min(2, float64(aim)/float64(max(took, 1))))
	if took < aim { // the window may not have been full
		fits = max(fits, p.window)
	}
	p.window = min(max(fits, p.window/2, minWindow), maxWindow)
}

func (p *pacer) load() (onLine, window int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.written.Load() - p.arrived, p.window
}

// probe returns when a probe is on the line. The channel is closed when that has ended, at the latest with the tunnel. One that fails
// counts as answered, so that pacing alone never stops a body. The caller has the turn.
func (p *pacer) probe(ctx context.Context) <-chan struct{} {
	before, began := p.written.Load(), time.Now()
	ahead, _ := p.load()
	p.probed = before
	sent, ended := make(chan struct{}, 1), make(chan struct{})
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), pingAfter+pingTimeout)
		defer cancel()
		ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: func() { wait.Signal(sent) }})
		r, _ := http.NewRequestWithContext(ctx, http.MethodHead, "http://"+Host+"/", nil) // the URL is valid
		if response, err := p.next.RoundTrip(r); err == nil {
			_ = response.Body.Close() // it is empty
		}
		p.answered(before, time.Since(began))
		p.resize(ahead, time.Since(began))
		wait.Signal(sent)
		wait.Signal(p.news)
		close(ended)
	}()
	_ = wait.For(ctx, sent)
	return ended
}

// remeasure lets the line run empty, and times it anew. A line that others have made slower would otherwise keep the smallest window.
// The caller has the turn.
func (p *pacer) remeasure(ctx context.Context) {
	if wait.For(ctx, p.probe(ctx)) != nil {
		return
	}
	p.mu.Lock()
	p.roundTrip = 0
	p.mu.Unlock()
	p.probe(ctx)
	p.measured = time.Now()
}

// admit waits until the line has room, and returns for how many bytes. Bodies take turns.
func (p *pacer) admit(ctx context.Context) (int64, error) {
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	if _, window := p.load(); window == minWindow && time.Since(p.measured) > remeasureAfter {
		p.remeasure(ctx)
	}
	for ctx.Err() == nil {
		onLine, window := p.load()
		if p.written.Load()-p.probed >= window/4 {
			p.probe(ctx)
		}
		if onLine < window {
			return window / 4, nil
		}
		_ = wait.For(ctx, p.news)
	}
	return 0, ctx.Err()
}

// A pacedBody relies on net/http to write what it has read before it reads again.
type pacedBody struct {
	io.ReadCloser
	pacer   *pacer
	request *http.Request
	read    int64
}

func (b *pacedBody) Read(p []byte) (n int, err error) {
	room := freeBytes - b.read
	if room <= 0 && b.read == b.request.ContentLength { // only its end is left
		room = 1
	} else if room <= 0 {
		if room, err = b.pacer.admit(b.request.Context()); err != nil {
			return 0, err
		}
	}
	n, err = b.ReadCloser.Read(p[:min(int64(len(p)), room)])
	b.read += int64(n)
	return n, err
}
