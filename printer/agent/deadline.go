package agent

import (
	"context"
	"encoding/json"
	"math"
	"net/http"
	"time"
)

// A time to live must hold however long a unit is on the line, and whatever the head's clock says. So each response has a reading of
// the head's stopwatch. The driver adds the time that was left when that arrived, and sends the sum with the unit. Any delay makes
// this deadline earlier, never later. If it was too early, the driver tries again.
const (
	stopwatchHeader = "Printq-Stopwatch"
	deadlineHeader  = "Printq-Deadline"
)

// A reading is a time since a Server was made. It has both clocks: one may be set back, and the other stands while the host sleeps.
type reading struct {
	Run       string        `json:"run"` // differs for each Server; empty: no reading
	Monotonic time.Duration `json:"monotonic"`
	Wall      time.Duration `json:"wall"`
}

func readingIn(h http.Header, name string) (r reading) {
	if json.Unmarshal([]byte(h.Get(name)), &r) != nil || len(r.Run) > maxWord {
		return reading{}
	}
	return r
}

func (r reading) put(h http.Header, name string) {
	text, _ := json.Marshal(r) // it has only a string and numbers
	h.Set(name, string(text))
}

type stopwatch struct {
	run     string
	started time.Time
}

func (w stopwatch) read() reading {
	return reading{w.run, time.Since(w.started), time.Since(w.started.Round(0))}
}

// until returns the time that is left until a deadline. One from before a restart has passed.
func (w stopwatch) until(deadline reading) time.Duration {
	switch now := w.read(); deadline.Run {
	case "":
		return math.MaxInt64
	case now.Run:
		return min(deadline.Monotonic-now.Monotonic, deadline.Wall-now.Wall)
	}
	return 0
}

func (d *Device) readStopwatch(h http.Header) {
	if r := readingIn(h, stopwatchHeader); r.Run != "" {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.reading, d.readAt = r, time.Now()
	}
}

// putDeadline adds a unit's deadline to its request, unless it has none or the head is too old for that.
func (d *Device) putDeadline(ctx context.Context, h http.Header, name string, expires time.Time) error {
	d.mu.Lock()
	readAt := d.readAt
	d.mu.Unlock()
	if expires.IsZero() || readAt.IsZero() {
		return nil
	}
	if time.Since(readAt) > freshAnswer { // clocks drift
		if err := d.ping(ctx); err != nil {
			return err
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	left := expires.Sub(d.readAt)
	reading{d.reading.Run, d.reading.Monotonic + left, d.reading.Wall + left}.put(h, name)
	return nil
}
