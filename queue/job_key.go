package queue

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"strings"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// A usedKey is the idempotency key of an ended job. It is in memory until it is drained.
type usedKey struct {
	record
	queuepb.Key
	name string
}

func (k *usedKey) bucket() Bucket { return Keys }

func (k *usedKey) key() []byte { return []byte(k.name) }

// A keyEnd records when the job of a key ended, to expire keys in that order.
type keyEnd struct {
	key   string
	job   uint64
	ended int64
}

func (k keyEnd) number() uint64 { return k.job }

// fingerprint distinguishes a repeated request from a different one under the same key.
func (s *State) fingerprint(j *job) []byte {
	s.request = Job{
		Printer: j.Printer, Sha256: j.Sha256, Format: j.Format, Name: j.Name, User: j.User, Bytes: j.Bytes, Copies: j.Copies,
		Priority: j.Priority, Hold: j.Hold, Ttl: j.Ttl, Of: j.Of, Start: j.Start, Options: j.Options, Owner: j.Owner,
		StartPiece: j.StartPiece, HoldUntil: j.HoldUntil, ChecksDevice: j.ChecksDevice,
	}
	sum := sha256.Sum256(marshal(&s.request))
	return sum[:]
}

// From FleetVersion on, each user has keys of its own, and all clients without a name count as one user. Before, all shared
// them. A shared key stays in use until it expires, so that a retry prints once even if the version is raised in between.

// ownedKey returns the name under which a user's key is kept. No shared key has that name: they cannot contain a zero byte.
func ownedKey(owner, key string) string { return owner + "\x00" + key }

// countKey adds n to the numbers of keys of ended jobs.
func (s *State) countKey(name, printer string, n int) {
	bytes := int64(n * (keyMemory + allocated(len(name))))
	s.memory += bytes
	if printer != "" {
		s.ended.of(printer).keyMemory += bytes
	}
	s.keys += n
	if !strings.Contains(name, "\x00") {
		s.sharedKeys += n
	}
}

// keyName returns the name under which the job's key is kept.
func (j *job) keyName() string {
	if j.KeyOwner == nil {
		return j.Key
	}
	return ownedKey(*j.KeyOwner, j.Key)
}

// madeBefore returns the job that an earlier request made under the key of j; 0: there was none.
func (t *transition) madeBefore(j *job) (id uint64, err error) {
	if j.Key == "" {
		return 0, nil
	}
	j.Fingerprint = t.fingerprint(j)
	if t.version >= FleetVersion {
		j.KeyOwner = new(t.origin.By) // a reprint's owner may be somebody else
	}
	id, print := t.jobOfKey(j.keyName())
	if id == 0 && j.KeyOwner != nil && (t.sharedKeys > 0 || t.liveKeys[j.Key] != nil) { // otherwise it would read the store in vain
		if id, print = t.jobOfKey(j.Key); id != 0 && t.madeByOther(id, *j.KeyOwner) {
			return 0, nil
		}
	}
	if id != 0 && !bytes.Equal(print, j.Fingerprint) {
		return id, refuse("key-reused", j.Key, id)
	}
	return id, nil
}

// madeByOther reports whether it is certain that another user made a job. The owner of a reprint may not have made it, and
// the first release recorded no owners.
func (t *transition) madeByOther(id uint64, user string) bool {
	j := t.find(id)
	return j != nil && j.Of == 0 && j.Owner != "" && j.Owner != user
}

// JobOfKey returns the id of the job that a user has made under an idempotency key; 0: none. The key may outlive its job.
func (s *State) JobOfKey(user, key string, v View) (uint64, error) {
	t := &transition{State: s, view: v}
	id, _ := t.jobOfKey(ownedKey(user, key))
	if id == 0 {
		id, _ = t.jobOfKey(key)
		if j := t.find(id); j != nil && j.Owner != user {
			id = 0
		}
	}
	return id, t.broken
}

// jobOfKey returns the job of the key that is kept under a name.
func (t *transition) jobOfKey(name string) (id uint64, fingerprint []byte) {
	if j := t.liveKeys[name]; j != nil {
		return j.Id, j.Fingerprint
	}
	if k := t.usedKey(name); k != nil {
		return k.Job, k.Fingerprint
	}
	return 0, nil
}

// usedKey returns the key of an ended job; nil if there is none.
func (t *transition) usedKey(key string) *usedKey {
	if k := t.usedKeys[key]; k != nil {
		if k.gone {
			return nil
		}
		return k
	}
	sum, stored := t.keySums[key]
	if !stored || t.view == nil {
		return nil
	}
	raw := t.get(Keys, []byte(key))
	if recordSum(Keys, []byte(key), raw) != sum { // to go on could print the job again
		t.broken = cmp.Or(t.broken, fmt.Errorf("state.db is damaged: the record of key %q is missing or has changed; check the disk, and replace this member", key))
		return nil
	}
	k := &usedKey{name: key, record: record{stored: Keys, sum: sum}}
	if err := proto.Unmarshal(raw, k); err != nil {
		t.broken = fmt.Errorf("record of key %q: %w", key, err)
		return nil
	}
	return k
}

// endKey turns the key of a live job into that of an ended one.
func (t *transition) endKey(j *job) {
	if j.Key == "" {
		return
	}
	k := &usedKey{name: j.keyName(), Key: queuepb.Key{Job: j.Id, Fingerprint: j.Fingerprint, Ended: j.Ended}}
	if t.version >= OwnerVersion {
		k.Printer = j.Printer
	}
	delete(t.liveKeys, k.name)
	t.usedKeys[k.name] = k
	t.keyEnds.push(keyEnd{k.name, k.Job, k.Ended})
	t.countKey(k.name, k.Printer, +1)
	t.touch(k)
}

// dropKey deletes the key of an ended job.
func (t *transition) dropKey(k *usedKey) {
	t.usedKeys[k.name] = k
	t.keyEnds.remove(k.Job)
	t.countKey(k.name, k.Printer, -1)
	t.erase(k)
}
