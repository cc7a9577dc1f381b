package lpd

import (
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/node"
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

func TestAlarmForRepeatedRefusals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Server
		try := func(host string, times int, result error) {
			for range times {
				s.refused.noteResult(host, "labels", result)
				time.Sleep(time.Second)
			}
		}
		want := func(alarms int, when string) {
			t.Helper()
			if got := s.Alarms(); len(got) != alarms {
				t.Fatalf("%s: want %d alarms, got %q", when, alarms, got)
			}
		}
		try("ward", alarmTries-1, node.ErrFormat)
		try("ward", alarmTries, node.ErrNoQuorum)
		want(0, "few refusals, and an outage")
		try("ward", 100, node.ErrFormat)
		try("lab", 1, nil)
		want(1, "many refusals")
		if got := s.Alarms()[0]; !strings.Contains(got, "from ward for labels") || !strings.Contains(got, node.ErrFormat.Error()) {
			t.Errorf("the alarm is %q", got)
		}
		try("ward", 1, nil)
		want(0, "after an accepted job")
		for i := range 2 * maxSenders {
			try(strconv.Itoa(i), alarmTries, node.ErrTooLarge)
		}
		want(maxSenders, "many senders")
		time.Sleep(alarmSilence)
		try(strconv.Itoa(maxSenders), 1, node.ErrTooLarge)
		want(0, "after a pause")
	})
}
