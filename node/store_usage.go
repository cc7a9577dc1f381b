package node

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"printq/node/audit/usage"
	"printq/queue"
)

// The summary is a compact copy of the lines of type usage. It is derived from the stored lines alone, and is no part of
// the queue's state or its digest. See docs/internals/decisions.md#usage-is-a-copy-of-log-lines.
//
// The records of a group of lines are written and deleted in the same transaction as the group. So the summary travels with snapshots and
// backups, and keeps no name longer than the log does. A member builds what is missing when it opens or receives a store.
var (
	// summaryBucket holds the buckets and the key below. Its sequence is the seq of the last line that it has seen.
	summaryBucket = []byte("usage-1")
	// groupsBucket has a usage.Group for each group of lines with any records, under the same key.
	groupsBucket = []byte("groups")
	// marksBucket has a line for each upgrade and each restore, by seq.
	marksBucket = []byte("marks")
	// keyLost has the time of the newest record that was deleted.
	keyLost = []byte("lost")
)

// A summary is the summary within a transaction.
type summary struct{ root, groups, marks *bbolt.Bucket }

// summaryOf returns the summary. It exists after summarize.
func summaryOf(tx *bbolt.Tx) summary {
	root := tx.Bucket(summaryBucket)
	s := summary{root, root.Bucket(groupsBucket), root.Bucket(marksBucket)}
	s.groups.FillPercent = 0.95
	return s
}

// add adds a group of lines.
func (s summary) add(lines []queue.Line) error {
	group, marks := usage.Pack(lines)
	for _, l := range marks {
		if err := s.marks.Put(lineKey(l.Seq), l.JSON); err != nil {
			return err
		}
	}
	if len(group) > 0 {
		if err := s.groups.Put(lineKey(lines[0].Seq), group); err != nil {
			return err
		}
	}
	return s.root.SetSequence(lines[len(lines)-1].Seq)
}

// remove deletes the records of the groups of lines with these seqs, which ascend.
func (s summary) remove(seqs []uint64) error {
	var last []byte
	for _, seq := range seqs {
		if group := s.groups.Get(lineKey(seq)); group != nil {
			last = group
			if err := s.groups.Delete(lineKey(seq)); err != nil {
				return err
			}
		}
	}
	if records, _ := usage.Group(last).AppendRecords(nil); len(records) > 0 { // a corrupt group must not stop the member
		return s.setLost(records[len(records)-1].Time)
	}
	return nil
}

func (s summary) setLost(t time.Time) error {
	text, err := t.MarshalText()
	return errors.Join(err, s.root.Put(keyLost, text))
}

// summarizeGroups is how many groups of lines one transaction of summarize reads.
const summarizeGroups = 16 << 10

// summarize brings the summary up to the stored lines. It is missing or behind if an older program has written them.
func (s *boltStore) summarize() error {
	for !s.summarized {
		var done bool
		if err := s.update(func(tx *bbolt.Tx) (err error) { done, err = summarizeSome(tx); return err }); err != nil {
			return fmt.Errorf("summarize usage in %q: %w", s.db.Path(), err)
		}
		s.summarized = done
	}
	return nil
}

func summarizeSome(tx *bbolt.Tx) (done bool, err error) {
	root, err := tx.CreateBucketIfNotExists(summaryBucket)
	if err != nil {
		return false, err
	}
	_, errGroups := root.CreateBucketIfNotExists(groupsBucket)
	_, errMarks := root.CreateBucketIfNotExists(marksBucket)
	stored := tx.Bucket([]byte(queue.Lines))
	if err := errors.Join(errGroups, errMarks); err != nil || stored == nil {
		return true, err
	}
	s := summaryOf(tx)
	c := stored.Cursor()
	seen := root.Sequence()
	oldest, _ := c.First()
	key, record := c.Seek(lineKey(seen + 1))
	for n := 0; key != nil && n < summarizeGroups; n++ {
		lines, err := decodeLines(record)
		if err == nil && len(lines) > 0 { // lines that cannot be read are an error for their readers only
			if bytes.Equal(key, oldest) && lineSeq(key) > seen+1 { // lines were deleted unseen, and any may have been a record
				err = s.setLost(timeOf(lines[0]))
			}
			if err := errors.Join(err, s.add(lines)); err != nil {
				return false, err
			}
		}
		key, record = c.Next()
	}
	return key == nil, nil
}

func timeOf(line queue.Line) time.Time {
	var l struct {
		Time time.Time `json:"time"`
	}
	_ = json.Unmarshal(line.JSON, &l) // a member wrote it
	return l.Time
}

// sliceBytes is how much of the summary one transaction reads. While it is open, state.db cannot grow, and batches wait.
const sliceBytes = 64 << 10

// usageSlice returns the next records of a walk in ascending order, and the key of the last group that it has read. after
// is that of the slice before; nil: this is the first. At the end there are no records.
func (s *boltStore) usageSlice(g usage.Range, after []byte, records []usage.Record) (_ []usage.Record, last []byte, err error) {
	var groups [][]byte
	var slice usage.Group
	err = s.db.View(func(tx *bbolt.Tx) error {
		c := summaryOf(tx).groups.Cursor()
		step := c.Next
		if g.Newest {
			step = c.Prev
		}
		key, group := seekSlice(c, g, after)
		for size := 0; key != nil && size < sliceBytes; key, group = step() {
			// Searching is much faster than decoding. The first group stays, so that the walk sees how far it has come.
			has := func(text string) bool { return bytes.Contains(group, []byte(text)) }
			if size == 0 || len(g.Texts) == 0 || slices.ContainsFunc(g.Texts, has) {
				groups = append(groups, group)
			}
			last, size = key, size+len(group)
		}
		if g.Newest {
			slices.Reverse(groups)
		}
		slice, last = usage.Group(bytes.Join(groups, nil)), bytes.Clone(last)
		return nil
	})
	if err != nil {
		return nil, nil, err
	}
	records, err = slice.AppendRecords(records)
	return records, last, err
}

// seekSlice moves to the first group of a slice.
func seekSlice(c *bbolt.Cursor, g usage.Range, after []byte) (key, group []byte) {
	switch {
	case after == nil && g.Newest:
		return seekBelow(c, searchGroups(c, func(first *usage.Record) bool { return g.Place(first) > 0 }))
	case after == nil:
		if key, group = seekBelow(c, searchGroups(c, func(first *usage.Record) bool { return g.Place(first) >= 0 })); key == nil {
			return c.First()
		}
		return key, group
	case g.Newest:
		return seekBelow(c, lineSeq(after))
	}
	return c.Seek(lineKey(lineSeq(after) + 1))
}

// seekBelow moves to the last group whose key is below seq.
func seekBelow(c *bbolt.Cursor, seq uint64) (key, group []byte) {
	if key, _ = c.Seek(lineKey(seq)); key == nil {
		return c.Last()
	}
	return c.Prev()
}

// searchGroups returns the lowest seq from which on the first record of each group is reached, by binary search.
func searchGroups(c *bbolt.Cursor, reached func(first *usage.Record) bool) uint64 {
	last, _ := c.Last()
	if last == nil {
		return 0
	}
	low, high := uint64(0), lineSeq(last)+1
	for low < high {
		middle := low + (high-low)/2
		key, group := c.Seek(lineKey(middle))
		// The walk reports a corrupt group if it comes to it.
		if records, _ := usage.Group(group).AppendRecords(nil); len(records) > 0 && reached(&records[0]) {
			high = middle
		} else {
			low = lineSeq(key) + 1
		}
	}
	return low
}

// usageKept returns the marks up to a seq, and the time of the newest record that was deleted.
func (s *boltStore) usageKept(seq uint64) (marks []queue.Line, lost time.Time, err error) {
	err = s.db.View(func(tx *bbolt.Tx) error {
		sum := summaryOf(tx)
		c := sum.marks.Cursor()
		for key, line := c.First(); key != nil && lineSeq(key) <= seq; key, line = c.Next() {
			marks = append(marks, queue.Line{Seq: lineSeq(key), JSON: bytes.Clone(line)})
		}
		if text := sum.root.Get(keyLost); text != nil {
			return lost.UnmarshalText(text)
		}
		return nil
	})
	return marks, lost, err
}
