package wait

import (
	"errors"
	"fmt"
	"io"
	"testing"
	"time"
)

func TestPause(t *testing.T) {
	for name, c := range map[string]struct {
		earlier int // failures before this one
		err     error
		want    time.Duration
	}{
		"first failure":      {0, io.EOF, 100 * time.Millisecond},
		"fourth failure":     {3, io.EOF, 800 * time.Millisecond},
		"long outage":        {1000, io.EOF, time.Minute},
		"refusal":            {0, fmt.Errorf("sign in: %w", Refused(io.EOF)), 15 * time.Minute},
		"asked for a pause":  {0, RetryAfter(io.EOF, 30*time.Second), 30 * time.Second},
		"asked for a year":   {0, RetryAfter(io.EOF, 365*24*time.Hour), time.Hour},
		"asked for no pause": {1000, RetryAfter(io.EOF, -time.Second), time.Minute},
	} {
		var s Retries
		for range c.earlier {
			s.Pause(io.EOF)
		}
		seen := map[time.Duration]bool{}
		for range 20 {
			next := s
			got := next.Pause(c.err)
			if got < c.want || got > c.want+c.want/4 {
				t.Errorf("%s: pause is %v, want %v and up to a quarter more", name, got, c.want)
			}
			seen[got] = true
		}
		if len(seen) == 1 {
			t.Errorf("%s: the pause does not vary", name)
		}
		if !errors.Is(c.err, io.EOF) {
			t.Errorf("%s: the mark hides the error", name)
		}
	}
}
