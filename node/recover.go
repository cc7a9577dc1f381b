package node

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"printq/log"
	"printq/node/authority"
	"printq/node/consensus"
	"printq/queue"
	"printq/queue/queuepb"
)

// ErrOthersRun: a member of the old cluster is not gone.
var ErrOthersRun = errors.New("another member still runs")

// Recover makes a stopped member the only one of a new cluster, as Restore does with a backup. It takes the member's whole
// log: the last job that was acknowledged may lie above the commit index that this member knew. The member keeps its id
// and its key, so the others believe it when it refuses them for good. That must not happen to a working cluster: Recover
// asks runs about each of them first.
func Recover(ctx context.Context, path string, runs func(*queue.Member) bool) (_ *Restored, err error) {
	if _, err := (&dir{path: path}).manifest(); errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s is not the data directory of a member: it has no MANIFEST", path)
	}
	d, err := openDir(path)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	v, err := d.openSurvivor()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, v.log.Close(), v.store.Close()) }()
	key, err := d.loadKey(false)
	if err != nil {
		return nil, err
	}
	old := v.manifest
	next := manifest{Generation: old.Generation + 1, HTTP: old.HTTP, Peer: old.Peer}
	report, err := d.succeed(next, queue.Restoration{Member: old.Member, Key: key.Public().(ed25519.PublicKey)}, func(path string) (*snapshot, error) {
		s, err := v.snapshot(ctx, path)
		if err != nil {
			return nil, err
		}
		for _, m := range s.state.Members() {
			if m.GetId() != old.Member && queue.Belongs(m) && runs(m) {
				return nil, errors.Join(fmt.Errorf("%w: member %d answers at %s: start this member again, or stop that one first",
					ErrOthersRun, m.GetId(), m.GetPeer()), s.store.Close())
			}
		}
		s.authority = d.namedAuthority(s.state.Access().Authority())
		return s, nil
	})
	if err != nil {
		return nil, err
	}
	report.Damaged = v.damaged
	return report, nil
}

// namedAuthority returns the certificate authority with the hash that the log names, or nil if the directory lacks it.
func (d *dir) namedAuthority(named []byte) *authority.Authority {
	for _, file := range []string{authorityFile, nextAuthorityFile} {
		if a, err := d.readAuthority(file); err == nil {
			if hash := a.Hash(); bytes.Equal(named, hash[:]) || len(named) == 0 && file == authorityFile {
				return a
			}
		}
	}
	return nil
}

// A survivor is the generation that counts in a stopped member's directory.
type survivor struct {
	manifest *manifest
	store    *boltStore
	log      *log.Log
	damaged  []uint64 // jobs
}

func (d *dir) openSurvivor() (*survivor, error) {
	m, err := d.manifest()
	if err != nil {
		return nil, err
	}
	store, lg, err := d.open(m.Generation, Options{LogFS: log.OSDir})
	if err != nil {
		return nil, err
	}
	if store.Head().Applied.Index == 0 {
		return nil, errors.Join(fmt.Errorf("member %d has joined, but has not received the cluster's data", m.Member), lg.Close(), store.Close())
	}
	return &survivor{manifest: m, store: store, log: lg}, nil
}

// snapshot copies the store to path, and applies the rest of the log to the copy.
func (v *survivor) snapshot(ctx context.Context, path string) (*snapshot, error) {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(v.store.writeTo(f), f.Sync(), f.Close()); err != nil {
		return nil, err
	}
	s, err := loadSnapshot(path)
	if err != nil {
		return nil, err
	}
	if err := v.replay(ctx, s); err != nil {
		return nil, errors.Join(err, s.store.Close())
	}
	needed := slices.Sorted(maps.Keys(neededBytes(s.state)))
	s.documents = func(add func(*raftpb.Entry) error) error { return v.copyDocuments(ctx, s.state, needed, add) }
	return s, nil
}

// replayBytes is how much of the log is applied in one transaction.
const replayBytes = 16 << 20

func (v *survivor) replay(ctx context.Context, s *snapshot) error {
	last, err := v.log.LastIndex()
	for head := s.store.Head(); err == nil && head.Applied.Index < last; head = s.store.Head() {
		var entries []*raftpb.Entry
		if entries, err = v.log.Entries(head.Applied.Index+1, last+1, replayBytes); err == nil {
			err = errors.Join(ctx.Err(), s.apply(entries))
		}
	}
	return err
}

// apply applies entries to the snapshot's state, and writes them to its store.
func (s *snapshot) apply(entries []*raftpb.Entry) error {
	b := &consensus.Batch{Head: s.store.Head()}
	for _, e := range entries {
		entry, _, err := consensus.Split(e)
		if err != nil {
			return fmt.Errorf("entry %d: %w", e.GetIndex(), err)
		}
		res, err := s.state.Apply(entry, s.store)
		if err != nil {
			return err
		}
		b.Applied, b.Lines = Position{Index: entry.Index, Term: entry.Term}, append(b.Lines, res.Lines...)
	}
	b.Changes = s.state.Drain()
	return s.store.Commit(b)
}

// copyDocuments passes on the entries with these indexes. A damaged one costs only its jobs, which it notes.
func (v *survivor) copyDocuments(ctx context.Context, state *queue.State, indexes []uint64, add func(*raftpb.Entry) error) error {
	damaged := map[uint64]bool{}
	for _, index := range indexes {
		v.log.Retain(index, 0)
		e, err := v.log.ReadEntry(index)
		if _, is := errors.AsType[*log.DamageError](err); is || errors.Is(err, log.ErrNotFound) {
			damaged[index] = true
			continue
		}
		if err == nil {
			err = errors.Join(ctx.Err(), add(e))
		}
		if err != nil {
			return err
		}
	}
	for j := range state.LiveJobs(0) {
		if slices.ContainsFunc(j.GetDocument(), func(x *queuepb.Extent) bool { return damaged[x.GetIndex()] }) {
			v.damaged = append(v.damaged, j.GetId())
		}
	}
	slices.Sort(v.damaged)
	return nil
}
