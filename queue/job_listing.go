package queue

import (
	"hash/crc32"
	"iter"
	"slices"
	"sort"
	"strings"
	"time"
)

// An endedIndex finds ended jobs without reading their records. It is not stored, but rebuilt when the state is loaded. No decision of
// Apply depends on it.
type endedIndex struct {
	byPrinter idLists[string] // the printer that a job was sent to, the printer at which it printed, and "" for all jobs
	byName    idLists[uint16] // see nameHash
	byKey     idLists[uint16] // see keyHashes
	byState   idLists[uint8]
}

func newEndedIndex() endedIndex {
	return endedIndex{idLists[string]{}, idLists[uint16]{}, idLists[uint16]{}, idLists[uint8]{}}
}

// nameHash returns the index key for a user or owner name. Clients choose their user names, so the hash is short to bound the number
// of keys. If two names collide, a listing only reads a few extra records and discards them.
func nameHash(name string) uint16 { return uint16(crc32.ChecksumIEEE([]byte(name))) }

// keyDepth is how many parts of an idempotency key are indexed. Slashes separate the parts.
const keyDepth = 3

// keyHashes returns the index keys for the beginnings of an idempotency key: a, a/b and a/b/c for a/b/c/d. A key with fewer parts repeats its last hash.
func keyHashes(key string) (hashes [keyDepth]uint16) {
	end := 0
	for i := range hashes {
		part, _, _ := strings.Cut(key[min(end, len(key)):], "/")
		end += len(part) + 1
		hashes[i] = nameHash(key[:min(end-1, len(key))])
	}
	return hashes
}

func (x endedIndex) add(f *finished) {
	x.byPrinter.add(f.id, "", f.printer, f.printsAt)
	x.byName.add(f.id, f.names[:]...)
	x.byKey.add(f.id, f.keys[0][:]...)
	x.byKey.add(f.id, f.keys[1][:]...)
	x.byState.add(f.id, f.state)
}

func (x endedIndex) remove(f *finished) {
	x.byPrinter.remove(f.id, "", f.printer, f.printsAt)
	x.byName.remove(f.id, f.names[:]...)
	x.byKey.remove(f.id, f.keys[0][:]...)
	x.byKey.remove(f.id, f.keys[1][:]...)
	x.byState.remove(f.id, f.state)
}

// An idLists maps each key to a list of job ids in ascending order. Passing the same key twice to add or remove is harmless.
type idLists[K comparable] map[K][]uint64

// add inserts id into the list of each key. That is fast, because jobs end roughly in the order of their ids.
func (x idLists[K]) add(id uint64, keys ...K) {
	for _, key := range keys {
		if i, found := slices.BinarySearch(x[key], id); !found {
			x[key] = slices.Insert(x[key], i, id)
		}
	}
}

// remove deletes id from the list of each key. It shifts the older ids, not the newer ones, because the oldest jobs are deleted first.
func (x idLists[K]) remove(id uint64, keys ...K) {
	for _, key := range keys {
		ids := x[key]
		i, found := slices.BinarySearch(ids, id)
		if !found {
			continue
		}
		copy(ids[1:], ids[:i])
		x[key] = ids[1:]
		if len(ids) == 1 {
			delete(x, key)
		}
	}
}

// An idUnion is the set of the ids in any of its ascending lists.
type idUnion [][]uint64

// atMost returns the highest id of the set that is not above limit, or 0.
func (u idUnion) atMost(limit uint64) (id uint64) {
	for _, ids := range u {
		if n, _ := slices.BinarySearch(ids, limit+1); n > 0 {
			id = max(id, ids[n-1])
		}
	}
	return id
}

// These limits bound the time that it takes to find one id.
const (
	maxLeaps       = 16
	maxUnionLength = 32
)

// nextCommon returns the highest id up to limit that is in all sets, or 0. If it finds none within maxLeaps rounds, it returns the id
// that it has reached. That id need not be in all sets, but no match is skipped by continuing from there.
func nextCommon(sets []idUnion, limit uint64) uint64 {
	for range maxLeaps {
		start := limit
		for _, set := range sets {
			limit = set.atMost(limit)
		}
		if limit == start {
			break
		}
	}
	return limit
}

// atPrinters returns the ended jobs of the printers that match a pattern. If too many printers match, it returns all ended jobs.
func (x endedIndex) atPrinters(pattern string) (u idUnion) {
	if !strings.HasSuffix(pattern, "*") {
		return idUnion{x.byPrinter[pattern]}
	}
	for printer, ids := range x.byPrinter {
		if Matches(pattern, printer) {
			u = append(u, ids)
		}
		if len(u) > maxUnionLength {
			return idUnion{x.byPrinter[""]}
		}
	}
	return u
}

// An EndedJob is the summary of a job that has ended.
type EndedJob struct {
	ID    uint64
	State JobState
	Ended time.Time
}

// LastEnded returns the newest ended job that was sent to printer or printed there. Its ID is 0 if the queue has no such job.
func (s *State) LastEnded(printer string) EndedJob {
	ids := s.ended.ids.byPrinter[printer]
	if len(ids) == 0 {
		return EndedJob{}
	}
	f := s.ended.byID[ids[len(ids)-1]]
	return EndedJob{ID: f.id, State: JobState(f.state), Ended: timeOf(f.ended)}
}

// An EndedFilter says which ended jobs a listing needs. A zero field matches all jobs.
type EndedFilter struct {
	// Printer is the printer that a job was sent to or printed at. It may be a pattern.
	Printer string
	// Names has a job's User, Owner or OwnerName.
	Names []string
	// Under is a job's Key or OfKey, or its beginning up to a slash.
	Under  string
	States []JobState
}

// JobIDs yields the job ids that are less than the parameter before, newest first, each with a flag that says whether the job has
// ended. The iterator reads no records, and is valid only until the next Apply.
//
// It yields all live jobs, and the ended jobs that match the filter. It may let other ended jobs through, so the caller must check
// each record.
func (s *State) JobIDs(before uint64, f EndedFilter) iter.Seq2[uint64, bool] {
	x := s.ended.ids
	sets := []idUnion{x.atPrinters(f.Printer)}
	if len(f.Names) > 0 && len(f.Names) <= maxUnionLength {
		var named idUnion
		for _, name := range f.Names {
			named = append(named, x.byName[nameHash(name)])
		}
		sets = append(sets, named)
	}
	if f.Under != "" {
		sets = append(sets, idUnion{x.byKey[keyHashes(strings.TrimSuffix(f.Under, "/"))[keyDepth-1]]})
	}
	if len(f.States) > 0 {
		var inStates idUnion
		for state, ids := range x.byState {
			if slices.Contains(f.States, JobState(state)) {
				inStates = append(inStates, ids)
			}
		}
		sets = append(sets, inStates)
	}
	return s.jobIDs(before, sets)
}

// jobIDs merges the jobs that have not ended with the ended jobs that nextCommon finds.
func (s *State) jobIDs(before uint64, sets []idUnion) iter.Seq2[uint64, bool] {
	return func(yield func(uint64, bool) bool) {
		past := nextCommon(sets, max(before, 1)-1)
		live := s.order[:sort.Search(len(s.order), func(i int) bool { return s.order[i].Id >= before })]
		for more := true; more && (len(live) > 0 || past > 0); {
			if l := len(live) - 1; l < 0 || past > live[l].Id {
				more, past = yield(past, true), nextCommon(sets, past-1)
			} else {
				more, live = live[l].state().Ended() || yield(live[l].Id, false), live[:l]
			}
		}
	}
}
