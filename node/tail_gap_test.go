package node

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"printq/node/consensus"
	"printq/queue"
)

const restoreGap = 100_000_000

// restoredSeqs are those of a log that was restored three times, the last two without a line in between.
var restoredSeqs = []uint64{3, 4, 5, restoreGap, restoreGap + 1, restoreGap + 2, 2 * restoreGap, 3 * restoreGap, 3*restoreGap + 1}

// restoredTail returns a tail of restoredSeqs whose first lines are stored. The time of line i is i seconds.
func restoredTail(t *testing.T, stored int) *tail {
	var lines []queue.Line
	for i, seq := range restoredSeqs {
		kind := `"job-reordered","after":0`
		if i > 0 && seq != restoredSeqs[i-1]+1 {
			kind = fmt.Sprintf(`"restored","after":%d`, restoredSeqs[i-1])
		}
		at := time.Unix(int64(i), 0).Format(time.RFC3339)
		lines = append(lines, queue.Line{Seq: seq, JSON: fmt.Appendf(nil, `{"seq":%d,"time":%q,"type":%s}`, seq, at, kind)})
	}
	tail, store := newTail(), storeOfLines(t, 0)
	for batch := range slices.Chunk(lines[:stored], 2) { // gaps lie within groups, and between them
		if err := store.Commit(&consensus.Batch{Head: consensus.Head{Conf: &raftpb.ConfState{}}, Lines: batch}); err != nil {
			t.Fatal(err)
		}
	}
	tail.reset(store, restoredSeqs[stored-1])
	if stored < len(lines) {
		tail.append(lines[stored:])
	}
	return tail
}

func TestTailReadsAcrossGaps(t *testing.T) {
	for stored := 1; stored <= len(restoredSeqs); stored++ {
		tail := restoredTail(t, stored)
		for _, from := range []uint64{3, 5, 6, 7, restoreGap - 1, restoreGap, restoreGap + 3, 2 * restoreGap, 2*restoreGap + 1, 3*restoreGap + 2} {
			var got []uint64
			for next := from; ; next = got[len(got)-1] + 1 {
				lines, err := tail.read(next, 3)
				if err != nil {
					t.Fatalf("%d stored, from %d: %v", stored, next, err)
				} else if len(lines) == 0 {
					break
				}
				for _, l := range lines {
					got = append(got, l.Seq)
				}
			}
			if i, _ := slices.BinarySearch(restoredSeqs, from); !slices.Equal(got, restoredSeqs[i:]) {
				t.Errorf("%d stored, from %d: %v", stored, from, got)
			}
		}
		if _, err := tail.read(2, 1); !errors.Is(err, ErrTrimmed) {
			t.Errorf("%d stored, before the oldest: %v", stored, err)
		}
		for i, want := range append(slices.Clone(restoredSeqs), 3*restoreGap+2) {
			if got, err := tail.firstSince(time.Unix(int64(i), 0)); got != want || err != nil {
				t.Errorf("%d stored: the first line since %d s is %d, %v; want %d", stored, i, got, err, want)
			}
		}
	}
}

// If the lines before a gap are trimmed, a reader who had all of them has still missed nothing.
func TestTailTrimmedToAGap(t *testing.T) {
	tail := restoredTail(t, len(restoredSeqs))
	if err := tail.store.Commit(&consensus.Batch{Head: consensus.Head{Conf: &raftpb.ConfState{}}, TrimLines: 2 * restoreGap}); err != nil {
		t.Fatal(err)
	}
	if oldest, newest := tail.bounds(); oldest != 2*restoreGap || newest != 3*restoreGap+1 {
		t.Errorf("lines %d to %d", oldest, newest)
	}
	if _, err := tail.read(restoreGap+2, 1); !errors.Is(err, ErrTrimmed) {
		t.Errorf("the last line before the gap: %v", err)
	}
	if lines, err := tail.read(restoreGap+3, 1); err != nil || lines[0].Seq != 2*restoreGap {
		t.Errorf("the line after it: %v, %v", lines, err)
	}
}
