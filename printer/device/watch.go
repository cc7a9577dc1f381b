package device

import "time"

// BootTime is less than any printer takes from losing its power to serving a connection again.
const BootTime = 10 * time.Second

// A Watch rules out that a printer has restarted, by signs of life that are less than BootTime apart (rule R20). The
// zero Watch has seen none.
type Watch struct {
	first, last time.Time // of the latest signs that came without such a gap
}

// Seen records a sign of life.
func (w *Watch) Seen(now time.Time) {
	if w.last.IsZero() || now.Sub(w.last) >= BootTime {
		w.first = now
	}
	w.last = now
}

// OnSince reports whether the printer has had power from t to its last sign of life. A zero t is unknown.
func (w *Watch) OnSince(t time.Time) bool {
	return !t.IsZero() && !w.last.Before(t) && w.first.Sub(t) < BootTime
}
