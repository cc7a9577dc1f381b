package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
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
	t := &transfer{ctx: ctx, expires: u.Expires, body: io.LimitedReader{R: device.MotionReader(ctx, u.Body), N: u.Size}}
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

// offer makes the request to print a unit, without the bytes that the head has.
func (d *Device) offer(ctx context.Context, u device.Unit, unit Unit) error {
	header, err := json.Marshal(unit)
	if err != nil {
		return fmt.Errorf("encode the unit: %w", err)
	}
	rest := &io.LimitedReader{R: u.Body, N: u.Size}
	u.Body = rest
	err = d.post(ctx, u, string(header), 0)
	if has, ok := errors.AsType[hasError](err); ok && rest.N == u.Size && u.Size > 0 { // else the next try asks before it sends
		err = d.post(ctx, u, string(header), min(int64(has), u.Size-1)) // the last byte is what lets it print
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.waiting = ""
	if errors.As(err, new(*device.Trouble)) || err != nil && u.Size >= minPart {
		d.waiting = string(header)
	} else if err == nil {
		d.answered = time.Now()
	}
	return err
}

// post sends a unit from one of its bytes on.
func (d *Device) post(ctx context.Context, u device.Unit, header string, from int64) (err error) {
	d.mu.Lock()
	again := d.waiting == header
	d.mu.Unlock()
	reads, cancel := context.WithCancel(ctx)
	body := d.newTransfer(reads, u)
	defer body.end()
	defer cancel()
	var sum string
	if from > 0 {
		if sum, err = sumOf(wait.Reader(ctx, &body.body), from); err != nil {
			return fmt.Errorf("read the unit: %w", err)
		}
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, d.base+"/v1/print", body)
	if err != nil {
		return fmt.Errorf("send to the print agent: %w", err)
	}
	r.ContentLength = u.Size - from
	r.Header.Set("Printq-Unit", header)
	r.Header.Set(resumeHeader, strings.TrimSpace(fmt.Sprint(from, " ", sum)))
	if err := cmp.Or(d.putDeadline(ctx, r.Header, deadlineHeader, u.Expires), d.putPulse(r, u.Pulse)); err != nil {
		return err
	}
	if again && from == 0 || body.expired() {
		r.Header.Set("Expect", "100-continue") // the head does not ask for bytes that it has
	}
	return d.do(r, nil)
}
