package queue

import "slices"

// A printer indexes those of its jobs that may need a person and are not in its queue, so that R18 never has to look at all jobs.
// No rule reads the index.

// A shelf is a part of that index.
type shelf uint8

const (
	noShelf    shelf = iota
	shelfBound       // at a device
	shelfInDoubt
	shelfFailed
	shelfRestored
	shelfDuplicate
	shelves
)

func byID(*job) sortKey { return sortKey{} }

func shelfSlot(j *job) *int32 { return &j.shelfSlot }

// shelve follows a change of the job's state or reason.
func (j *job) shelve() {
	to := reasonOf(j.state(), j.Reason).shelf
	if to == j.shelf {
		return
	}
	if j.shelf != noShelf {
		j.printer.shelved[j.shelf].remove(j)
	}
	j.shelf = to
	if to != noShelf {
		h := &j.printer.shelved[to]
		h.key, h.slot = byID, shelfSlot
		h.push(j)
	}
}

// firstFew returns the first n jobs in order. It takes time in n, not in the size of the heap.
func (h *jobHeap) firstFew(n int) (jobs []*job) {
	for next := []int{0}; len(jobs) < min(n, len(h.list)); {
		best := 0
		for i, at := range next {
			if h.list[at].before(h.list[next[best]]) {
				best = i
			}
		}
		at := next[best]
		jobs, next = append(jobs, h.list[at].job), slices.Delete(next, best, best+1)
		for c := heapChildren*at + 1; c <= heapChildren*at+heapChildren && c < len(h.list); c++ {
			next = append(next, c)
		}
	}
	return jobs
}
