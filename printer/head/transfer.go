package head

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"printq/printer/device"
	"printq/printer/internal/motion"
)

// smallUnit is the size in bytes up to which a unit crosses any line in a moment.
const smallUnit = 16 << 10

// A transfer is the body of a unit's request. It breaks off when the unit expires, and a head prints no unit that is incomplete.
type transfer struct {
	ctx     context.Context
	expires time.Time
	// flush, if set, waits until the line has delivered what it holds. The last byte waits for that, since a cancel cannot
	// overtake the others in a tunnel.
	flush func(context.Context) error

	mu   sync.Mutex // guards body: net/http may still read when the request has returned
	body io.LimitedReader
}

func (d *Device) newTransfer(ctx context.Context, u device.Unit) *transfer {
	t := &transfer{ctx: ctx, expires: u.Expires, body: io.LimitedReader{R: motion.Reader(ctx, u.Body), N: u.Size}}
	if d.site != nil && u.Size > smallUnit && (u.First || u.PerCopy == 1) {
		t.flush = d.ping
	}
	return t
}

func (t *transfer) expired() bool { return !t.expires.IsZero() && !time.Now().Before(t.expires) }

func (t *transfer) Read(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch left := t.body.N; {
	case left == 0:
		return 0, io.EOF
	case t.flush == nil:
	case left > 1:
		p = p[:min(int64(len(p)), left-1)]
	default:
		if err := t.flush(t.ctx); err != nil {
			return 0, err
		}
	}
	if t.expired() {
		return 0, device.ErrExpired
	}
	return t.body.Read(p)
}

// end gives the document back to the caller. The context must have ended.
func (t *transfer) end() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.body.N = 0
}

// offer makes the request to print a unit.
func (d *Device) offer(ctx context.Context, u device.Unit, unit Unit) error {
	d.mu.Lock()
	waiting := d.waiting
	d.mu.Unlock()
	header, err := json.Marshal(unit)
	if err != nil {
		return fmt.Errorf("encode the unit: %w", err)
	}
	reads, cancel := context.WithCancel(ctx)
	body := d.newTransfer(reads, u)
	defer body.end()
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, d.base+"/v1/print", body)
	if err != nil {
		return fmt.Errorf("print at the head: %w", err)
	}
	r.ContentLength = u.Size
	r.Header.Set("Printq-Unit", string(header))
	if err := d.putDeadline(ctx, r.Header, u.Expires); err != nil {
		return err
	}
	if waiting == string(header) || body.expired() {
		r.Header.Set("Expect", "100-continue") // the head does not ask for the bytes of a unit that it is printing
	}
	err = d.do(r, nil)
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.waiting = ""; errors.As(err, new(*device.Trouble)) {
		d.waiting = string(header)
	} else if err == nil {
		d.answered = time.Now()
	}
	return err
}
