package queue

import (
	"testing"
	"time"

	"printq/queue/queuepb"
)

// checkOldestWaiting compares OldestWaiting with a look at every job.
func checkOldestWaiting(r interface{ Fatalf(string, ...any) }, s *State) {
	var want time.Time
	waiting := 0
	for j := range s.LiveJobs(0) {
		if state := JobState(j.State); state == Pending || state == Stopped {
			if since := timeOf(max(j.Submitted.GetTime(), j.Released)); want.IsZero() || since.Before(want) {
				want = since
			}
			waiting++
		}
	}
	waiting -= len(s.released)
	for _, n := range s.waitingBlocks {
		waiting -= n
	}
	if got := s.OldestWaiting(); !got.Equal(want) || waiting != 0 {
		r.Fatalf("the oldest waiting job is from %v, want %v; %d are not counted", got, want, waiting)
	}
}

func TestOldestWaiting(t *testing.T) {
	w := newWorld(t)
	w.must(setPrinter("p0", &queuepb.PrinterSettings{Devices: []string{"tray:/0"}}))
	var submitted []time.Time // of the jobs 1, blockIDs+1, ...
	for block := range 3 {
		w.now = w.now.Add(time.Hour)
		submitted = append(submitted, w.now)
		var cmds []Packed
		for i := range blockIDs {
			cmds = append(cmds, Packed{Encode(kib(block*blockIDs+i+1, 1)), make([]byte, 1000)})
		}
		w.apply(cmds)
	}
	want := func(when string, at time.Time) {
		t.Helper()
		if got := w.OldestWaiting(); !got.Equal(at) {
			t.Errorf("%s: %v, want %v", when, got, at)
		}
	}
	want("all wait", submitted[0])
	var cmds []Packed
	for id := range uint64(2 * blockIDs) {
		cmds = append(cmds, Packed{Encode(holdJob(id + 1)), nil})
	}
	w.apply(cmds)
	want("the older ones are held", submitted[2])
	w.apply([]Packed{{Encode(releaseJob(blockIDs + 1)), nil}})
	want("one is released", submitted[1])
}

func BenchmarkOverview(b *testing.B) {
	if testing.Short() {
		b.Skip("short")
	}
	w := crowd(b, 6000, 1_000_000)
	b.Run("printers", func(b *testing.B) {
		for b.Loop() {
			w.PrinterCounts()
		}
	})
	b.Run("alarms", func(b *testing.B) {
		for b.Loop() {
			for name := range w.printers {
				w.Alarms(name)
			}
		}
	})
	b.Run("mail", func(b *testing.B) {
		for b.Loop() {
			w.StoppedPrinters()
			w.DoubtfulJobs()
			w.StuckJobs()
		}
	})
	b.Run("oldest", func(b *testing.B) {
		for b.Loop() {
			w.OldestWaiting()
		}
	})
}
