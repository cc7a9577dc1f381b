package queue

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"printq/queue/queuepb"
)

// A submitMutant is a member that breaks its side of the rule for duplicates.
type submitMutant struct{ keepsStreak, reportsLost, neverReports bool }

// surplusJobs lets clients print the same label at three members, and retry when an answer is lost. It returns how many more jobs
// print than were wanted.
func surplusJobs(t *testing.T, seed uint64, mutant submitMutant) int {
	type answer struct {
		job    uint64
		member int
	}
	const wanted = 5
	w, dice := traysAt(t, Version), rand.New(rand.NewPCG(seed, 0))
	streaks := []uint64{1, 2, 3}
	var answers []answer
	var last uint64
	for unsent := wanted; unsent > 0 || len(answers) > 0; w.drain() {
		i := dice.IntN(unsent + len(answers))
		if i >= len(answers) {
			c, member := submit("p", 1, 1), dice.IntN(len(streaks))
			c.GetSubmit().UnseenFor, c.GetSubmit().Streak = int64(time.Minute), streaks[member]
			w.packed([]byte("x"), c)
			last++
			answers = append(answers, answer{last, member})
			unsent--
			continue
		}
		a, lost := answers[i], dice.IntN(3) == 0
		answers = slices.Delete(answers, i, i+1)
		if lost {
			if unsent++; !mutant.keepsStreak {
				streaks[a.member] += uint64(len(streaks))
			}
		}
		if (!lost || mutant.reportsLost) && !mutant.neverReports {
			w.must(seen(a.job))
		}
	}
	prints := 0
	for id := range last {
		if w.job(id+1).Reason != reasonDuplicate {
			prints++
		}
	}
	return prints - wanted
}

func TestRetriedSubmitsPrintAsOftenAsWanted(t *testing.T) {
	for seed := range uint64(150) {
		if n := surplusJobs(t, seed, submitMutant{}); n != 0 {
			t.Fatalf("seed %d: %+d jobs print", seed, n)
		}
	}
	for _, m := range []submitMutant{{keepsStreak: true}, {reportsLost: true}, {neverReports: true}} {
		for seed := uint64(0); surplusJobs(t, seed, m) == 0; seed++ {
			if seed == 300 {
				t.Fatalf("the mutant %+v survives", m)
			}
		}
	}
}

// The retry of a job has been committed and canceled before the job itself arrives.
func TestOriginalAfterItsRetry(t *testing.T) {
	for name, c := range map[string]struct {
		version     uint32
		within      time.Duration
		duplicateOf uint64
	}{
		"marked":      {Version, time.Minute, 1},
		"not marked":  {Version, 0, 0},
		"old cluster": {paperVersion, time.Minute, 0},
	} {
		w := traysAt(t, c.version)
		w.packed([]byte("x"), submit("p", 1, 1))
		w.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1}}})
		w.drain()
		original := submit("p", 1, 1)
		original.GetSubmit().RetriedWithin = int64(c.within)
		w.packed([]byte("x"), original)
		if got := w.job(2).DuplicateOf; got != c.duplicateOf {
			t.Errorf("%s: duplicate of %d, want %d", name, got, c.duplicateOf)
		}
	}
}

// A job between the retry and its original has been deleted.
func TestRetryBeforeADeletedJob(t *testing.T) {
	w := traysAt(t, Version)
	w.packed([]byte("x"), submit("p", 1, 1))
	w.packed([]byte("y"), submit("p", 1, 1))
	w.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 2}}})
	w.now = w.now.Add(25 * time.Hour)
	w.expire(t)
	original := submit("p", 1, 1)
	original.GetSubmit().RetriedWithin = int64(26 * time.Hour)
	w.packed([]byte("x"), original)
	if got := w.job(3).DuplicateOf; got != 1 {
		t.Errorf("duplicate of %d, want 1", got)
	}
}
