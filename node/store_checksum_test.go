package node

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"printq/internal/disk/boltfile"
	"printq/log"
	"printq/node/consensus"
	"printq/queue"
)

const testMeta = "the meta record"

func storeWithHead(t *testing.T) *boltStore {
	t.Helper()
	s, err := openStore(filepath.Join(t.TempDir(), "state.db"))
	noError(t, err)
	t.Cleanup(func() { _ = s.Close() })
	noError(t, s.Commit(&consensus.Batch{
		Head:    consensus.Head{Applied: Position{Index: 901, Term: 7}, Base: log.Base{Index: 801, Term: 6}, Conf: &raftpb.ConfState{Voters: []uint64{1, 2, 3}}},
		Changes: []queue.Change{{Bucket: queue.Meta, Key: []byte(queue.Meta), Value: []byte(testMeta)}},
	}))
	return s
}

// flipLastBit damages each occurrence of a text in a file, in place.
func flipLastBit(t *testing.T, path string, text []byte) {
	t.Helper()
	content, err := os.ReadFile(path)
	noError(t, err)
	if !bytes.Contains(content, text) {
		t.Fatalf("%s lacks %q", path, text)
	}
	flipped := bytes.Clone(text)
	flipped[len(flipped)-1] ^= 1
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	noError(t, err)
	_, err = f.Write(bytes.ReplaceAll(content, text, flipped))
	noError(t, errors.Join(err, f.Close()))
}

func TestDamagedHeadIsRefused(t *testing.T) {
	conf, err := proto.Marshal(&raftpb.ConfState{Voters: []uint64{1, 2, 3}})
	noError(t, err)
	for name, text := range map[string][]byte{
		"applied index": lineKey(901),
		"applied term":  encodePosition(Position{Index: 901, Term: 7}),
		"base":          lineKey(801),
		"voters":        conf,
		"key of voters": keyConf,
		"meta":          []byte(testMeta),
	} {
		t.Run(name, func(t *testing.T) {
			s := storeWithHead(t)
			flipLastBit(t, s.path, text)
			var snapshot bytes.Buffer
			copied := filepath.Join(t.TempDir(), "copy.db")
			noError(t, s.writeTo(&snapshot))
			noError(t, os.WriteFile(copied, snapshot.Bytes(), 0o600))
			if err := s.Commit(&consensus.Batch{Head: s.Head()}); !errors.Is(err, boltfile.ErrDamaged) {
				t.Errorf("commit: %v", err)
			}
			noError(t, s.Close())
			for _, path := range []string{s.path, copied} {
				if _, err := openStore(path); !errors.Is(err, boltfile.ErrDamaged) {
					t.Errorf("open %s: %v", filepath.Base(path), err)
				}
			}
		})
	}
}

// An older release changes the head and leaves the checksum as it is.
func TestHeadAfterARollback(t *testing.T) {
	s := storeWithHead(t)
	head := s.Head()
	head.Applied.Index = 951
	noError(t, errors.Join(s.db.Update(func(tx *bbolt.Tx) error { return putHead(tx, head) }), s.Close()))
	s, err := openStore(s.path)
	noError(t, err)
	noError(t, errors.Join(s.renew(), s.summarize(), s.Close()))

	flipLastBit(t, s.path, lineKey(951))
	if _, err := openStore(s.path); !errors.Is(err, boltfile.ErrDamaged) {
		t.Errorf("damage after the next start: %v", err)
	}
}
