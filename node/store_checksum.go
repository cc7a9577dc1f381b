package node

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"

	"go.etcd.io/bbolt"

	"printq/internal/disk/boltfile"
	"printq/queue"
)

// keyChecksum protects the head and the meta record, which the queue's digest does not cover. With a wrong applied index a member
// would skip entries, and with wrong voters it would count another majority.
//
// The value is the id of the transaction that wrote it, then a CRC-32. It is valid only for that transaction, because older
// releases change the records and leave this key as it is.
var keyChecksum = []byte("checksum")

var errHeadChecksum = errors.New("its log position, list of voters or meta record has a wrong checksum")

// update is Update with a check of the checksum before, so that damage never gets a new one. After an error it writes no more,
// since it is not known what the disk has: see renew.
func (s *boltStore) update(fn func(*bbolt.Tx) error) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	if s.failed != nil {
		return s.failed
	}
	s.failed = s.db.Update(func(tx *bbolt.Tx) error {
		if err := checkHead(tx, tx.ID()-1); err != nil {
			return boltfile.Damaged(s.path, err)
		}
		if err := fn(tx); err != nil || tx.Bucket(raftBucket) == nil {
			return err
		}
		return tx.Bucket(raftBucket).Put(keyChecksum, headChecksum(tx, tx.ID()))
	})
	return s.failed
}

// checkHead compares the checksum, if the last committed transaction wrote one.
func checkHead(tx *bbolt.Tx, committed int) error {
	stored, want := valueOf(tx, raftBucket, keyChecksum), headChecksum(tx, committed)
	if id := want[:8]; bytes.HasPrefix(stored, id) && !bytes.Equal(stored, want) {
		return errHeadChecksum
	}
	return nil
}

func headChecksum(tx *bbolt.Tx, id int) []byte {
	sum := crc32.NewIEEE()
	for _, key := range [][]byte{keyApplied, keyBase, keyConf} {
		sum.Write(valueOf(tx, raftBucket, key))
	}
	sum.Write(metaRecord(tx))
	return sum.Sum(binary.BigEndian.AppendUint64(nil, uint64(id)))
}

func metaRecord(tx *bbolt.Tx) []byte { return valueOf(tx, []byte(queue.Meta), []byte(queue.Meta)) }
