package queue

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// Jobs end and are deleted in any order, and the index always yields what a scan finds.
func TestEndedIndex(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	s, jobs := New("c1"), make([]*Job, 200)
	x := s.ended.ids
	keys := []string{"", "", "k", "k/", "kk", "/k", "k/1", "k//1", "k/1/a", "k/1/b", "k/2/a/x"}
	for range 5000 {
		if id := 1 + random.IntN(len(jobs)-1); jobs[id] == nil {
			jobs[id] = &Job{
				Id: uint64(id), Printer: pick("a", "ab", "b", fmt.Sprint("many", id)), PrintsAt: pick("", "a"), State: uint32(Canceled) + random.Uint32N(3),
				User: pick("", "ann", "bob"), Owner: pick("", "ann", "p-1"), OwnerName: pick("", "bob", "eve"),
				Key: pick(keys...), OfKey: pick(keys...),
			}
			x.add(finishedOf(jobs[id]))
		} else {
			x.remove(finishedOf(jobs[id]))
			jobs[id] = nil
		}
		before, printer := random.Uint64N(220), pick("", "*", "a", "a*", "b", "c", "c*", "many*", "many1*")
		user := pick("", "ann", "bob", "eve", "p-1", "nobody")
		states := [][]JobState{nil, {Held}, {Aborted}, {Pending, Canceled, Completed, Canceled}}[random.IntN(4)]
		under := pick(pick(keys...), "", "/", "k/1/", "k/2/a")
		isUnder := func(key string) bool {
			return under == "" || strings.HasPrefix(key+"/", strings.TrimSuffix(under, "/")+"/")
		}
		var want []uint64
		for _, j := range slices.Backward(jobs) {
			if j == nil || j.Id >= before {
				continue
			}
			hasPrinter := printer == "" || Matches(printer, j.Printer) || Matches(printer, j.PrintsAt)
			hasUser := user == "" || slices.Contains([]string{j.User, j.Owner, j.OwnerName}, user)
			if hasPrinter && hasUser && (isUnder(j.Key) || j.OfKey != "" && isUnder(j.OfKey)) && (states == nil || slices.Contains(states, JobState(j.State))) {
				want = append(want, j.Id)
			}
		}
		var got []uint64
		for id := range s.JobIDs(before, EndedFilter{printer, strings.Fields(user), under, states}) {
			got = append(got, id)
		}
		if printer == "many*" { // it may match too many printers to narrow the search
			got = slices.DeleteFunc(got, func(id uint64) bool { return !Matches(printer, jobs[id].Printer) })
		}
		if !slices.Equal(got, want) {
			t.Fatalf("before %d, printer %q, user %q, under %q, states %v: got %v, want %v", before, printer, user, under, states, got, want)
		}
	}
	for _, j := range jobs {
		if j != nil {
			x.remove(finishedOf(j))
		}
	}
	if len(x.byPrinter)+len(x.byName)+len(x.byKey)+len(x.byState) > 0 {
		t.Errorf("without jobs, the index has %v", x)
	}
}

// Where two sets alternate for long, the search yields a few other ids on its way, and misses none.
func TestAlternatingSets(t *testing.T) {
	odd, even := []uint64{1}, []uint64{1}
	for id := uint64(2); id < 1000; id += 2 {
		even, odd = append(even, id), append(odd, id+1)
	}
	var got []uint64
	for id := range New("c1").jobIDs(1000, []idUnion{{odd}, {even}}) {
		got = append(got, id)
	}
	if len(got) < 2 || len(got) > 1000/maxLeaps || got[len(got)-1] != 1 {
		t.Errorf("got %v, want a few ids that end with 1", got)
	}
}
