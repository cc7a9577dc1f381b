package node

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"printq/internal/wait"
	"printq/node/consensus"
	"printq/queue"
	"printq/queue/queuepb"
)

// All members have the same lines, so a damaged group can be replaced by a copy (R35).

const (
	// searchGroupsAtOnce are checked in one transaction.
	searchGroupsAtOnce = 100
	// maxGroupLines is more than a group holds: each line has a hash of 64 digits.
	maxGroupLines = groupBytes / 64
	// maxCopyBytes and copyTimeout bound the response of another member.
	maxCopyBytes = 16 << 20
	copyTimeout  = 2 * time.Second
	// maxUnrepaired groups without a copy end a repair, since a snapshot may be waiting for it.
	maxUnrepaired = 8
)

// A hole is the place of a damaged group.
type hole struct {
	key         uint64
	first, last uint64     // the seqs that belong there
	previous    queue.Line // zero: deleted, or damaged too
}

// repairLines replaces the damaged groups for which it finds a sound copy. It pauses between transactions. The scrub announces
// what it leaves.
func (n *Node) repairLines(ctx context.Context, s *boltStore, pause time.Duration) error {
	repaired, unrepaired := 0, 0
	defer func() {
		if repaired > 0 {
			n.logger.Warn("replaced damaged lines of the audit log by sound copies", "file", s.path, "groups", repaired)
		}
	}()
	for from, more := uint64(0), true; more && unrepaired < maxUnrepaired; {
		var h *hole
		if h, from, more = s.findHole(from); h != nil {
			if lines := n.soundLines(ctx, h); lines == nil {
				unrepaired++
			} else if err := s.fillHole(h, lines); err != nil {
				return fmt.Errorf("repair the audit log in %s: %w", s.path, err)
			} else {
				repaired++
			}
		}
		if err := wait.Sleep(ctx, pause); err != nil {
			return err
		}
	}
	return nil
}

// findHole checks some groups from a key on, up to the first damaged one. If there are more, next is the key to go on with.
// A page that cannot be read ends the search.
func (s *boltStore) findHole(from uint64) (h *hole, next uint64, more bool) {
	_ = s.db.ViewBucket([]byte(queue.Lines), func(b *bbolt.Bucket) error {
		c := b.Cursor()
		key, record := c.Seek(lineKey(from))
		for i := 0; key != nil && h == nil && i < searchGroupsAtOnce; i++ {
			if _, err := readGroup(b, key, record); err != nil {
				h = holeAt(b, lineSeq(key))
			}
			key, record = c.Next()
		}
		if key != nil {
			next, more = lineSeq(key), lineSeq(key) > from
		}
		return nil
	})
	return h, next, more
}

// holeAt takes the bounds of a group from its neighbors, since its key may be what is damaged.
func holeAt(b *bbolt.Bucket, key uint64) *hole {
	h := &hole{key: key, first: key, previous: lineBefore(b, key)}
	if h.previous.Seq != 0 {
		h.first = h.previous.Seq + 1
	}
	if next, _ := b.Cursor().Seek(lineKey(key + 1)); next != nil {
		h.last = lineSeq(next) - 1
	} else if meta := new(queuepb.Meta); proto.Unmarshal(metaRecord(b.Tx()), meta) == nil {
		h.last = meta.GetSeq()
	}
	return h
}

// fit returns the lines of a copy that belong into the hole, or nil if they do not fill it or break the hash chain. A copy is
// longer than the hole where a restore has skipped seqs.
func (h *hole) fit(lines []queue.Line) []queue.Line {
	if len(lines) == 0 || lines[0].Seq > h.last || lines[len(lines)-1].Seq < h.last || consensus.CheckLines(h.previous, lines) != nil {
		return nil
	}
	return slices.DeleteFunc(lines, func(l queue.Line) bool { return l.Seq > h.last })
}

func (s *boltStore) fillHole(h *hole, lines []queue.Line) error {
	record, err := encodeLines(lines)
	if err != nil {
		return err
	}
	return s.update(func(tx *bbolt.Tx) error {
		b := tx.Bucket([]byte(queue.Lines))
		if b.Get(lineKey(h.key)) == nil { // it is no longer kept
			return nil
		}
		return errors.Join(b.Delete(lineKey(h.key)), b.Put(lineKey(lines[0].Seq), record))
	})
}

// soundLines returns the lines that fill a hole, or nil. This member may have them itself: in memory, or in the store that a
// snapshot is about to replace.
func (n *Node) soundLines(ctx context.Context, h *hole) []queue.Line {
	own, _ := n.groupLines(h.first, h.last)
	if lines := h.fit(own); lines != nil {
		return lines
	}
	others, _ := n.others()
	for _, id := range others {
		copied, _ := n.fetchLines(ctx, id, h.first, h.last)
		if lines := h.fit(copied); lines != nil {
			return lines
		}
	}
	return nil
}

func (n *Node) groupLines(first, last uint64) ([]queue.Line, error) {
	return n.tail.read(first, int(min(last-first+1, maxGroupLines)))
}

// fetchLines asks another member for lines. The request is two keys, and the response a group.
func (n *Node) fetchLines(ctx context.Context, from, first, last uint64) ([]queue.Line, error) {
	ctx, cancel := context.WithTimeout(ctx, copyTimeout)
	defer cancel()
	record, err := n.fetch(ctx, from, slices.Concat([]byte{streamLines}, lineKey(first), lineKey(last)), maxCopyBytes)
	if err != nil {
		return nil, err
	}
	return decodeLines(record)
}

// serveLines answers fetchLines.
func (n *Node) serveLines(request []byte, w io.Writer) error {
	var seqs struct{ First, Last uint64 }
	if _, err := binary.Decode(request, binary.BigEndian, &seqs); err != nil {
		return fmt.Errorf("read the request for lines: %w", err)
	}
	lines, err := n.groupLines(seqs.First, seqs.Last)
	if err != nil {
		return err
	}
	record, err := encodeLines(lines)
	if err == nil {
		_, err = w.Write(record)
	}
	return err
}
