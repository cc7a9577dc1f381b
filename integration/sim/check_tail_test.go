package sim

import (
	"slices"
	"testing"
	"testing/cryptotest"
	"time"
)

// All disks are copied when every one has the entry that begins an attempt, and no member knows that it is committed. After
// the copies are put back it commits again, and the pages that came out meanwhile complete the job.
func TestDisksPutBackWithAnUncommittedAttempt(t *testing.T) {
	plan := Plan{Seed: 1, Members: 3, Printers: 1, Length: 10 * time.Second, Steps: []Step{{At: 5 * time.Second, Kind: Submit, B: 1, C: 1}}}
	play := func(prepare func(*World)) *World {
		defer func() {
			if v := recover(); v != nil {
				t.Fatal(v)
			}
		}()
		cryptotest.SetGlobalRandom(t, plan.Seed)
		w := newWorld(plan, Mutant{})
		prepare(w)
		w.run()
		return w
	}
	attempt := play(func(*World) {}).paper.sheets[0].attempt
	w := play(func(w *World) {
		var watch func()
		watch = func() {
			lacks := func(m *member) bool { last, _ := m.log.LastIndex(); return last < attempt }
			if slices.ContainsFunc(w.members, lacks) {
				w.after(100*time.Microsecond, watch)
			} else if w.backUp() {
				w.backup.entries = int(attempt) - 2 // in case a majority was quicker than the last member
			}
		}
		w.after(5*time.Second, watch)
	})
	if w.counts["race: disks put back with an attempt that was not committed"] != 1 {
		t.Errorf("attempt %d did not commit again", attempt)
	}
}
