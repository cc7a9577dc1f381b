package wait

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestPulseNoticesSleepOnEitherClock(t *testing.T) {
	for name, c := range map[string]struct{ monotonic, wall, want time.Duration }{
		"awake":                          {},
		"clock set back":                 {0, -time.Hour, 0},
		"Linux sleeps":                   {0, time.Hour, time.Second},
		"Windows sleeps":                 {time.Hour, time.Hour, time.Second},
		"Windows wakes with a bad clock": {time.Hour, -time.Hour, time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := StartPulse(t.Context(), time.Second)
			time.Sleep(time.Minute)
			p.mu.Lock()
			p.monotonic, p.wall = p.monotonic.Add(-c.monotonic), p.wall.Add(-c.wall)
			p.mu.Unlock()
			if began := time.Now(); p.Settle(t.Context(), time.Second) != nil || time.Since(began) != c.want {
				t.Errorf("%s: waited %v, want %v", name, time.Since(began), c.want)
			}
		})
	}
}
