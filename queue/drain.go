package queue

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"sort"

	"printq/queue/queuepb"
)

// Drain returns the records that have changed since the last Drain, sorted by bucket and key as [Find] requires. It also evicts ended
// jobs and their idempotency keys from memory, so from then on the View must be able to return their records.
func (s *State) Drain() []Change {
	if s.written == s.index && len(s.dirty) == 0 {
		return nil
	}
	changes := make([]Change, 0, len(s.dirty)+len(s.dirty)/2+1)
	for _, k := range s.dirty {
		changes = s.write(changes, k)
	}
	clear(s.dirty)
	s.dirty = s.dirty[:0]
	s.written = s.index
	if len(s.order)-s.live > s.live/16 { // prune s.order, whose pointers keep ended jobs in memory
		s.order = slices.DeleteFunc(s.order, func(j *job) bool { return j.state().Ended() })
	}
	return sorted(append(changes, Change{Meta, []byte(Meta), s.meta()}))
}

// sorted sorts changes by bucket and key. The sort is stable, because a record may have been deleted and then created under the same
// key.
func sorted(changes []Change) []Change {
	slices.SortStableFunc(changes, func(a, b Change) int { return compareChange(a, b.Bucket, b.Key) })
	return changes
}

func compareChange(c Change, bucket Bucket, key []byte) int {
	return cmp.Or(cmp.Compare(c.Bucket, bucket), bytes.Compare(c.Key, key))
}

// Find returns the last change of a record among the changes of one Drain. A nil value means that the record was
// deleted.
func Find(changes []Change, bucket Bucket, key []byte) (value []byte, found bool) {
	after := sort.Search(len(changes), func(i int) bool { return compareChange(changes[i], bucket, key) > 0 })
	if after == 0 || compareChange(changes[after-1], bucket, key) != 0 {
		return nil, false
	}
	return changes[after-1].Value, true
}

// write appends the changes that bring the store up to date with k.
func (s *State) write(changes []Change, k kept) []Change {
	r := k.rec()
	key := k.key()
	bucket := k.bucket()
	r.dirty = false
	if r.stored != "" && (r.gone || r.stored != bucket) {
		changes = append(changes, Change{r.stored, key, nil})
		r.stored = ""
	}
	value := s.updateDigest(k, key)
	if !r.gone {
		changes = append(changes, Change{bucket, key, value})
		r.stored = bucket
	}
	switch k := k.(type) {
	case *job:
		if k.state().Ended() && s.jobs[k.Id] == k {
			delete(s.jobs, k.Id)
		}
	case *usedKey:
		if r.gone {
			delete(s.keySums, k.name)
		} else {
			s.keySums[k.name] = r.sum
		}
		if s.usedKeys[k.name] == k {
			delete(s.usedKeys, k.name)
		}
	}
	return changes
}

// updateDigest updates k's contribution to the digest, and returns k's encoded record, or nil if k was deleted.
func (s *State) updateDigest(k kept, key []byte) (value []byte) {
	r := k.rec()
	s.digest -= r.sum
	r.sum = 0
	if !r.gone {
		value = marshal(k)
		if inDigest(k.bucket()) {
			r.sum = recordSum(k.bucket(), key, value)
			s.digest += r.sum
		}
		s.noteSum(k)
	}
	return value
}

// noteSum saves an ended job's contribution to the digest, so that deleteJob can subtract it without reading the record.
func (s *State) noteSum(k kept) {
	if j, ok := k.(*job); ok && j.state().Ended() {
		if f := s.ended.byID[j.Id]; f != nil {
			f.sum = j.sum
		}
	}
}

// inDigest reports whether the records of a bucket are part of the digest.
func inDigest(b Bucket) bool { return b != Meta && b != Times }

// Digest returns a checksum of all records, except for the meta record and the printers' timestamps. Members that have applied the same
// entries have the same digest, regardless of when they called Drain.
func (s *State) Digest() uint64 {
	for _, k := range s.dirty {
		s.updateDigest(k, k.key())
	}
	return s.digest
}

// recordSum returns what a record adds to the digest.
func recordSum(b Bucket, key, value []byte) uint64 {
	text := make([]byte, 0, 512)
	text = append(text, b...)
	text = append(text, 0, byte(len(key)>>8), byte(len(key)))
	text = append(text, key...)
	text = append(text, value...)
	sum := sha256.Sum256(text)
	return binary.LittleEndian.Uint64(sum[:])
}

func (s *State) meta() []byte {
	chain := s.Chain()
	return marshal(&queuepb.Meta{
		Cluster: s.cluster, Version: s.version, VersionHeld: s.versionHeld, Authority: s.authority,
		Index: s.index, Term: s.term, Time: s.time, Seq: s.seq, Chain: chain[:], Digest: s.digest, Void: s.void,
		NextJob: s.nextJob, NextDevice: s.nextDevice, NextSubscription: s.nextSubscription, NextAccessToken: s.nextAccessToken,
		NextMember: s.nextMember, Pinned: s.pinned, SpareUsed: s.spareUsed, DroppedAttempt: s.droppedAttempt, UnconfirmedFrom: s.unconfirmed,
		Backup: s.backup, Gaps: s.gaps, SignOutsForgotten: s.signOutsForgotten,
		ClockDoubt: s.clockDoubt.by, ClockDoubtBefore: s.clockDoubt.before, ClockJump: s.clockJump,
		LogKeep: s.log.keep, LogLines: s.log.lines, LogHidesNames: s.log.hideNames,
	})
}
