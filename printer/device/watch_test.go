package device

import (
	"testing"
	"time"
)

func TestWatch(t *testing.T) {
	since := time.Unix(1000, 0)
	for _, c := range []struct {
		signs []time.Duration // seconds after since
		on    bool
	}{
		{nil, false},
		{[]time.Duration{2}, true},
		{[]time.Duration{10}, false},
		{[]time.Duration{2, 9, 16, 23}, true},
		{[]time.Duration{2, 9, 19, 20}, false},
		{[]time.Duration{-60, 2}, true},
		{[]time.Duration{-1}, false},
	} {
		var w Watch
		for _, s := range c.signs {
			w.Seen(since.Add(s * time.Second))
		}
		if got := w.OnSince(since); got != c.on || w.OnSince(time.Time{}) {
			t.Errorf("signs at %d: on is %v, want %v; since an unknown time: %v", c.signs, got, c.on, w.OnSince(time.Time{}))
		}
	}
}
