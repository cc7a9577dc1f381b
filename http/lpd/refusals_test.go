package lpd

import (
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

func TestRepeatWindowOutlastsRefusals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, window, began := refusals{jobs: map[refusedJob]refusedTimes{}}, 10*time.Minute, time.Now()
		j := refusedJob{"host", "labels", "cfA007host"}
		for i := range 2 * maxRefusals {
			r.firstTry(j, true, window)
			r.firstTry(refusedJob{firstFile: strconv.Itoa(i)}, true, window)
			time.Sleep(time.Second)
		}
		if got := r.firstTry(j, false, window); !got.Equal(began) || len(r.jobs) > maxRefusals {
			t.Errorf("the first try was at %v, want %v; %d jobs are remembered", got, began, len(r.jobs))
		}
		time.Sleep(window)
		if got := r.firstTry(j, false, window); !got.Equal(time.Now()) {
			t.Errorf("after a pause, the first try was at %v", got)
		}
	})
}
