package node

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"printq/internal/disk/boltfile"
	"printq/internal/memlimit"
	"printq/log"
	"printq/node/consensus"
	"printq/queue"
)

// boltStore is state.db. It has a bbolt bucket for each of the queue's, and one named "raft" for the head, and the summary of usage.
type boltStore struct {
	db     *boltfile.DB
	path   string
	head   consensus.Head
	mapped int64 // the least size of the memory map, in bytes

	summarized bool                  // the summary of usage has seen all stored lines
	damage     atomic.Pointer[error] // the first that was found in the lines

	writing sync.Mutex // guards failed
	failed  error      // of the last update
}

var (
	raftBucket = []byte("raft")
	keyApplied = []byte("applied")
	keyBase    = []byte("base")
	keyConf    = []byte("conf")
)

// openStore opens state.db, or creates it. A new store has no head before its first Commit.
func openStore(path string) (*boltStore, error) {
	mapped := mapRoom()
	if info, err := os.Stat(path); err == nil {
		mapped = min(mapped+info.Size(), math.MaxInt)
	}
	if runtime.GOOS == "windows" { // there the file would be as large as the map, and it is only opened to verify a backup
		mapped = 0
	}
	db, err := boltfile.Open(path, bbolt.Options{
		InitialMmapSize: int(mapped),
		Timeout:         time.Second,
		NoFreelistSync:  true,
		FreelistType:    bbolt.FreelistMapType,
	})
	if errors.Is(err, boltfile.ErrDamaged) {
		return nil, err
	} else if err != nil {
		return nil, fmt.Errorf("open state %q: %w", path, err)
	}
	s := &boltStore{db: db, path: path, mapped: mapped}
	if err := db.View(s.readHead); err != nil {
		_ = db.Close()
		return nil, boltfile.Damaged(path, err)
	}
	return s, nil
}

// renew makes durable what was read at open, before anything is built on it. If the last process ended because a sync
// failed, the kernel may show a meta page that it will never write. The next commit would then reuse pages that the
// meta page on the disk still points to. An empty commit writes the meta page again, in the other of its two places.
// It must write no other page, so the checksum is out of date until summarize, which follows it.
func (s *boltStore) renew() error {
	if err := s.db.Update(func(*bbolt.Tx) error { return nil }); err != nil {
		return fmt.Errorf("make state %q durable: %w", s.db.Path(), err)
	}
	return nil
}

func (s *boltStore) readHead(tx *bbolt.Tx) error {
	b := tx.Bucket(raftBucket)
	if b == nil {
		return nil
	}
	if err := checkHead(tx, tx.ID()); err != nil {
		return err
	}
	h := consensus.Head{Conf: new(raftpb.ConfState)}
	base, err := decodePosition(b.Get(keyBase))
	if err != nil {
		return err
	}
	h.Base = log.Base{Index: base.Index, Term: base.Term}
	if h.Applied, err = decodePosition(b.Get(keyApplied)); err != nil {
		return err
	}
	if err := proto.Unmarshal(b.Get(keyConf), h.Conf); err != nil {
		return fmt.Errorf("read configuration: %w", err)
	}
	s.head = h
	return nil
}

func encodePosition(p Position) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, p.Index), p.Term)
}

func decodePosition(b []byte) (Position, error) {
	if len(b) != 16 {
		return Position{}, fmt.Errorf("a log position has 16 bytes, not %d", len(b))
	}
	return Position{Index: binary.BigEndian.Uint64(b), Term: binary.BigEndian.Uint64(b[8:])}, nil
}

// Head returns the head of the last batch. Conf is nil if there was none.
func (s *boltStore) Head() consensus.Head { return s.head }

// Get returns the value of a key, or nil if there is none.
func (s *boltStore) Get(bucket queue.Bucket, key []byte) (value []byte, err error) {
	err = s.db.View(func(tx *bbolt.Tx) error {
		value = bytes.Clone(valueOf(tx, []byte(bucket), key))
		return nil
	})
	return value, err
}

func valueOf(tx *bbolt.Tx, bucket, key []byte) []byte {
	if b := tx.Bucket(bucket); b != nil {
		return b.Get(key)
	}
	return nil
}

// Each calls fn for every record of a bucket, in the order of the keys. It fails before loading the records would exhaust memory.
func (s *boltStore) Each(bucket queue.Bucket, fn func(key, value []byte) error) error {
	const checkBytes = 256 << 10
	unchecked := 0
	return s.db.ViewBucket([]byte(bucket), func(b *bbolt.Bucket) error {
		return b.ForEach(func(key, value []byte) error {
			if unchecked += len(key) + len(value); unchecked > checkBytes {
				unchecked = 0
				if err := memlimit.Get().Check(); err != nil {
					return err
				}
			}
			return fn(key, value)
		})
	})
}

// Commit writes a batch in one transaction and syncs it.
func (s *boltStore) Commit(b *consensus.Batch) error {
	if err := s.summarize(); err != nil {
		return err
	}
	err := s.update(func(tx *bbolt.Tx) error {
		return errors.Join(putHead(tx, b.Head), putChanges(tx, b.Changes), putLines(tx, b.Lines, b.TrimLines))
	})
	if err != nil {
		return fmt.Errorf("write state: %w", err)
	}
	s.head = b.Head
	return nil
}

func putHead(tx *bbolt.Tx, h consensus.Head) error {
	b, err := tx.CreateBucketIfNotExists(raftBucket)
	if err != nil {
		return err
	}
	conf, err := proto.Marshal(h.Conf)
	if err != nil {
		return err
	}
	return errors.Join(
		b.Put(keyApplied, encodePosition(h.Applied)),
		b.Put(keyBase, encodePosition(Position{Index: h.Base.Index, Term: h.Base.Term})),
		b.Put(keyConf, conf),
	)
}

func putChanges(tx *bbolt.Tx, changes []queue.Change) (err error) {
	var b *bbolt.Bucket
	for i, c := range changes {
		if i == 0 || c.Bucket != changes[i-1].Bucket {
			if b, err = tx.CreateBucketIfNotExists([]byte(c.Bucket)); err != nil {
				return err
			}
			b.FillPercent = 0.9 // most keys are ids, which grow: pages can be filled
		}
		if c.Value == nil && c.Bucket == queue.AccessTokens {
			if err := keepFormerToken(tx, b.Get(c.Key)); err != nil {
				return err
			}
		}
		if c.Value == nil {
			err = b.Delete(c.Key)
		} else {
			err = b.Put(c.Key, c.Value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// freeze returns a read-only store that stays as s is now, until it is closed or ctx ends.
func (s *boltStore) freeze(ctx context.Context) (*boltStore, error) {
	db, err := s.db.Freeze(ctx)
	if err != nil {
		return nil, err
	}
	frozen := &boltStore{db: db, path: s.path}
	if err := db.View(frozen.readHead); err != nil {
		return nil, errors.Join(fmt.Errorf("read state %q: %w", s.path, err), db.Close())
	}
	return frozen, nil
}

// writeTo writes a consistent copy of the whole store.
func (s *boltStore) writeTo(w io.Writer) error {
	return s.db.View(func(tx *bbolt.Tx) error {
		_, err := tx.WriteTo(w)
		return err
	})
}

// size returns how many bytes writeTo writes.
func (s *boltStore) size() (bytes int64) {
	_ = s.db.View(func(tx *bbolt.Tx) error { bytes = tx.Size(); return nil })
	return bytes
}

// Close closes the store. Reads that are under way fail.
func (s *boltStore) Close() error { return s.db.Close() }
