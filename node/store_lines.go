package node

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"printq/node/consensus"
	"printq/node/nodepb"
	"printq/queue"
)

// The lines of the job log lie in state.db in groups, each under the seq of its first line. One record for each line
// would cost a fifth of a member's CPU under load.

// groupBytes is the size up to which lines are grouped. The last page is written again with each batch, so larger
// groups would cost more when few lines arrive at a time.
const groupBytes = 8 << 10

// trimGroups is how many more groups a batch may delete than it adds. A lower limit on lines can leave millions to delete,
// and the next batch waits for this one.
const trimGroups = 4096

// putLines adds lines, and deletes groups whose lines all have a seq below trim. The summary of usage follows.
func putLines(tx *bbolt.Tx, lines []queue.Line, trim uint64) error {
	b, err := tx.CreateBucketIfNotExists([]byte(queue.Lines))
	if err != nil {
		return err
	}
	b.FillPercent = 0.95
	most, sum := trimGroups, summaryOf(tx)
	for ; len(lines) > 0; most++ {
		n := groupLength(lines)
		record, err := encodeLines(lines[:n])
		if err != nil {
			return err
		}
		if err := errors.Join(b.Put(lineKey(lines[0].Seq), record), sum.add(lines[:n])); err != nil {
			return err
		}
		lines = lines[n:]
	}
	old := groupsBelow(b, trim, most)
	for _, seq := range old {
		if err := b.Delete(lineKey(seq)); err != nil {
			return err
		}
	}
	return sum.remove(old)
}

// groupsBelow returns the oldest groups whose lines all have a seq below trim. The newest group is never among them.
func groupsBelow(b *bbolt.Bucket, trim uint64, most int) (seqs []uint64) {
	c := b.Cursor()
	for group, _ := c.First(); group != nil && len(seqs) < most; {
		next, _ := c.Next()
		if next == nil || lineSeq(next) > trim {
			break
		}
		seqs, group = append(seqs, lineSeq(group)), next
	}
	return seqs
}

// canTrim reports whether a batch would delete any line below trim.
func (s *boltStore) canTrim(trim uint64) (can bool) {
	_ = s.db.ViewBucket([]byte(queue.Lines), func(b *bbolt.Bucket) error {
		can = len(groupsBelow(b, trim, 1)) > 0
		return nil
	})
	return can
}

// groupLength returns how many of the lines make the next group, at least one.
func groupLength(lines []queue.Line) int {
	bytes := 0
	for i, l := range lines {
		bytes += len(l.JSON)
		if i > 0 && bytes > groupBytes {
			return i
		}
	}
	return len(lines)
}

func encodeLines(lines []queue.Line) ([]byte, error) {
	m := &nodepb.Lines{Lines: make([]*nodepb.Line, len(lines))}
	all := make([]nodepb.Line, len(lines)) // one allocation
	for i, l := range lines {
		all[i] = nodepb.Line{Seq: l.Seq, Job: l.Job, Printer: l.Printer, Json: l.JSON}
		m.Lines[i] = &all[i]
	}
	record := make([]byte, 0, proto.Size(m)+1+crc32.Size)
	record, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(record, m)
	return binary.LittleEndian.AppendUint32(append(record, checksumTag), crc32.ChecksumIEEE(record)), err
}

// checksumTag begins the last five bytes of a group: a CRC-32 of the rest, as protobuf field 15, which older programs skip. It is
// cheaper to check than the hash chain, and also covers what filters go by. Older groups have a digit of a hash in that place.
const checksumTag = 15<<3 | byte(protowire.Fixed32Type)

// cutChecksum splits a group. sum is nil if it has none.
func cutChecksum(record []byte) (rest, sum []byte) {
	if at := len(record) - 5; at >= 0 && record[at] == checksumTag {
		return record[:at], record[at+1:]
	}
	return record, nil
}

// readGroup returns the lines of a group, or consensus.ErrDamagedLine.
func readGroup(b *bbolt.Bucket, key, record []byte) ([]queue.Line, error) {
	lines, err := decodeLines(record)
	if err != nil || len(lines) == 0 || lines[0].Seq != lineSeq(key) {
		return nil, fmt.Errorf("%w: the group that begins with line %d is corrupt", consensus.ErrDamagedLine, lineSeq(key))
	}
	if _, sum := cutChecksum(record); sum != nil {
		return lines, nil
	}
	return lines, consensus.CheckLines(lineBefore(b, lineSeq(key)), lines)
}

// lineBefore returns the last line of the group before a key. It is zero if there is none that can be read.
func lineBefore(b *bbolt.Bucket, key uint64) queue.Line {
	_, record := seekBelow(b.Cursor(), key)
	if lines, _ := decodeLines(record); len(lines) > 0 {
		return lines[len(lines)-1]
	}
	return queue.Line{}
}

func decodeLines(record []byte) ([]queue.Line, error) {
	record, sum := cutChecksum(record)
	if sum != nil && binary.LittleEndian.Uint32(sum) != crc32.ChecksumIEEE(record) {
		return nil, errors.New("read stored lines: wrong checksum")
	}
	m := new(nodepb.Lines)
	if err := proto.Unmarshal(record, m); err != nil {
		return nil, fmt.Errorf("read stored lines: %w", err)
	}
	lines := make([]queue.Line, len(m.GetLines()))
	for i, l := range m.GetLines() {
		lines[i] = queue.Line{Seq: l.GetSeq(), Job: l.GetJob(), Printer: l.GetPrinter(), JSON: l.GetJson()}
	}
	return lines, nil
}

func lineKey(seq uint64) []byte { return binary.BigEndian.AppendUint64(nil, seq) }

func lineSeq(key []byte) uint64 { return binary.BigEndian.Uint64(key) }

// Lines returns up to limit lines, from seq on. Damage among them is a consensus.ErrDamagedLine.
func (s *boltStore) Lines(seq uint64, limit int) (lines []queue.Line, err error) {
	err = s.db.ViewBucket([]byte(queue.Lines), func(b *bbolt.Bucket) error {
		c := b.Cursor()
		for k, v := seekGroup(c, seq); k != nil && len(lines) < limit; k, v = c.Next() {
			group, err := readGroup(b, k, v)
			if err != nil {
				return err
			}
			for _, l := range group {
				if l.Seq >= seq && len(lines) < limit {
					lines = append(lines, l)
				}
			}
		}
		return nil
	})
	return lines, s.noteDamage(err)
}

// seekGroup moves to the group that holds the line, or else to the first one after it.
func seekGroup(c *bbolt.Cursor, seq uint64) (key, record []byte) {
	key, record = c.Seek(lineKey(seq))
	if key == nil {
		return c.Last()
	}
	if lineSeq(key) == seq {
		return key, record
	}
	if before, record := c.Prev(); before != nil {
		return before, record
	}
	return c.First()
}

// oldestLine returns the seq of the oldest line; 0: there is none.
func (s *boltStore) oldestLine() (seq uint64) {
	_ = s.db.ViewBucket([]byte(queue.Lines), func(b *bbolt.Bucket) error {
		if k, _ := b.Cursor().First(); k != nil {
			seq = lineSeq(k)
		}
		return nil
	})
	return seq
}
