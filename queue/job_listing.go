package queue

import (
	"iter"
	"slices"
	"sort"
)

// An endedIndex has the ids of the ended jobs in ascending order: by the printer that a job was sent to, by the printer at which it
// printed, and all of them under "". It is derived data that is built when the state is loaded. No rule reads it.
type endedIndex map[string][]uint64

func (f *finished) indexKeys() []string {
	if f.printsAt == "" || f.printsAt == f.printer {
		return []string{"", f.printer}
	}
	return []string{"", f.printer, f.printsAt}
}

// add is fast because jobs end roughly in the order of their ids.
func (x endedIndex) add(f *finished) {
	for _, key := range f.indexKeys() {
		i, _ := slices.BinarySearch(x[key], f.id)
		x[key] = slices.Insert(x[key], i, f.id)
	}
}

// remove moves the older ids instead of the newer ones, because the oldest jobs are deleted first.
func (x endedIndex) remove(f *finished) {
	for _, key := range f.indexKeys() {
		ids := x[key]
		i, _ := slices.BinarySearch(ids, f.id)
		copy(ids[1:], ids[:i])
		x[key] = ids[1:]
		if len(ids) == 1 {
			delete(x, key)
		}
	}
}

// JobIDs yields the ids below before, newest first, of all jobs that have not ended, and whether the job has ended. With ended, it
// also yields the ended jobs that were sent to the printer or printed at it, or all of them if printer is empty.
// It reads no records, and is valid only until the next Apply.
func (s *State) JobIDs(before uint64, ended bool, printer string) iter.Seq2[uint64, bool] {
	return func(yield func(uint64, bool) bool) {
		var past []uint64
		if ended {
			n, _ := slices.BinarySearch(s.ended.ids[printer], before)
			past = s.ended.ids[printer][:n]
		}
		live := s.order[:sort.Search(len(s.order), func(i int) bool { return s.order[i].Id >= before })]
		for more := true; more && len(live)+len(past) > 0; {
			if l, p := len(live)-1, len(past)-1; l < 0 || p >= 0 && past[p] > live[l].Id {
				more, past = yield(past[p], true), past[:p]
			} else {
				more, live = live[l].state().Ended() || yield(live[l].Id, false), live[:l]
			}
		}
	}
}
