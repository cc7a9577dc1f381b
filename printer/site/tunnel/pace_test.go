package tunnel

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A slowLine queues any number of bytes, and answers a request when its last one has arrived.
type slowLine struct {
	bits    int64 // in a second
	written atomic.Int64

	mu        sync.Mutex
	roundTrip time.Duration
	empty     time.Time
}

func (l *slowLine) timeFor(bytes int) time.Duration {
	return time.Duration(int64(bytes) * 8e9 / l.bits)
}

func (l *slowLine) write(n int) (answered time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.written.Add(int64(n))
	l.empty = time.Now().Add(max(0, time.Until(l.empty)) + l.timeFor(n))
	return l.empty.Add(l.roundTrip)
}

func (l *slowLine) RoundTrip(r *http.Request) (*http.Response, error) {
	answered := l.write(50)
	if trace := httptrace.ContextClientTrace(r.Context()); trace != nil {
		trace.WroteHeaders()
	}
	for frame := make([]byte, maxFrame); r.Body != nil; {
		n, err := r.Body.Read(frame)
		if err == io.EOF {
			break
		}
		answered = l.write(n)
	}
	time.Sleep(time.Until(answered))
	return &http.Response{Body: http.NoBody}, nil
}

func TestReceiptPassesLargeJobs(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		bits                 int64
		first, then, receipt time.Duration // round trips of the line, and the limit for two requests
		jobs, size           int
	}{
		"slow":               {1e6, 100 * ms, 100 * ms, 800 * ms, 1, 4 << 20},
		"very slow":          {256e3, 100 * ms, 100 * ms, 2000 * ms, 2, 1 << 20},
		"fast and far":       {10e6, 600 * ms, 600 * ms, 3000 * ms, 1, 40 << 20},
		"has become distant": {2e6, 10 * ms, 500 * ms, 2600 * ms, 1, 20 << 20},
	} {
		synctest.Test(t, func(t *testing.T) {
			line := &slowLine{bits: c.bits, roundTrip: c.first}
			p := newPacer(line, &line.written)
			post := func(size int) time.Duration {
				began := time.Now()
				r, _ := http.NewRequest(http.MethodPost, "/", bytes.NewReader(make([]byte, size)))
				p.RoundTrip(r)
				return time.Since(began)
			}
			post(100)
			line.roundTrip = c.then
			var jobs sync.WaitGroup
			for range c.jobs {
				jobs.Go(func() {
					if took, least := post(c.size), line.timeFor(c.jobs*c.size); took*85/100 > least {
						t.Errorf("%s: a large job took %v on a line that needs %v", name, took, least)
					}
				})
			}
			for range 5 {
				time.Sleep(3 * time.Second)
				if took := post(2) + post(1000); took > c.receipt {
					t.Errorf("%s: a receipt took %v", name, took)
				}
			}
			jobs.Wait()
			time.Sleep(time.Minute) // for the last probes
		})
	}
}
