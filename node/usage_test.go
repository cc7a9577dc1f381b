package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/raft/v3/raftpb"

	"printq/node/audit/usage"
	"printq/node/consensus"
	"printq/queue"
	"printq/queue/queuepb"
)

// timeOfSeq is the time of a made-up line. Four lines share each second.
func timeOfSeq(seq uint64) time.Time { return time.Unix(1e9+int64(seq/4), 0).UTC() }

func usageLine(r usage.Record) queue.Line {
	text, _ := json.Marshal(struct {
		Type string `json:"type"`
		usage.Record
	}{"usage", r})
	return queue.Line{Seq: r.Seq, Job: r.Job, Printer: r.Printer, JSON: text}
}

// madeUpLog returns the lines 1 to n and the records among them, which fill several slices. A long stretch has none.
func madeUpLog(n uint64) (lines []queue.Line, records []usage.Record) {
	for seq := uint64(1); seq <= n; seq++ {
		if seq%3 != 0 || seq > 200 && seq < 300 {
			text := fmt.Appendf(nil, `{"seq":%d,"time":%q,"type":"submit","options":{"type":"usage"}}`, seq, timeOfSeq(seq).Format(time.RFC3339))
			lines = append(lines, queue.Line{Seq: seq, JSON: text})
			continue
		}
		r := usage.Record{Seq: seq, Time: timeOfSeq(seq), Printer: "p", Job: seq, Sides: seq, Name: strings.Repeat("n", 1000)}
		lines, records = append(lines, usageLine(r)), append(records, r)
	}
	return lines, records
}

func commitLines(t testing.TB, s *boltStore, lines []queue.Line, trim uint64) {
	t.Helper()
	if err := s.Commit(&consensus.Batch{Head: consensus.Head{Conf: &raftpb.ConfState{}}, Lines: lines, TrimLines: trim}); err != nil {
		t.Fatal(err)
	}
}

// tailOf returns a tail of lines, of which the first are stored.
func tailOf(t *testing.T, lines []queue.Line, stored int) *tail {
	tail, store := newTail(), storeOfLines(t, 0)
	commitLines(t, store, lines[:stored], 0)
	tail.reset(store, uint64(stored))
	if stored < len(lines) {
		tail.append(lines[stored:])
	}
	return tail
}

// walked returns up to limit records of a walk.
func walked(t *testing.T, tail *tail, kept, g usage.Range, limit int) (records []usage.Record, c usage.Coverage) {
	t.Helper()
	c, err := tail.usage(t.Context(), queue.Version, kept, g, func(r *usage.Record) bool {
		records = append(records, *r)
		return len(records) < limit
	})
	if err != nil {
		t.Fatal(err)
	}
	return records, c
}

func TestUsageWalksAnyRange(t *testing.T) {
	const n = 700
	lines, all := madeUpLog(n)
	ranges, seqs := []usage.Range{{}}, []uint64{1, 4, 250, 399, 400, 690, n + 9}
	for _, a := range seqs {
		for _, b := range seqs {
			ranges = append(ranges, usage.Range{From: a, Before: b}, usage.Range{Since: timeOfSeq(a), Until: timeOfSeq(b)})
		}
	}
	for stored, ranges := range map[int][]usage.Range{0: ranges[:5], 680: ranges, n: ranges[len(ranges)-20:]} {
		tail := tailOf(t, lines, stored)
		for _, g := range ranges {
			want := slices.DeleteFunc(slices.Clone(all), func(r usage.Record) bool {
				return !reflect.ValueOf(g).IsZero() && (r.Seq < g.From || r.Seq >= g.Before) && (r.Time.Before(g.Since) || !r.Time.Before(g.Until))
			})
			for _, g.Newest = range []bool{false, true} {
				for _, limit := range []int{2, n} {
					got, gaps := walked(t, tail, usage.Range{}, g, limit)
					if !slices.Equal(got, want[:min(limit, len(want))]) || len(gaps) > 0 {
						t.Fatalf("%d stored, %+v, limit %d: %d of %d records, gaps %v", stored, g, limit, len(got), len(want), gaps)
					}
				}
				slices.Reverse(want)
			}
		}
	}
}

// A batch may arrive in the middle of a walk. It would wait forever if the walk held a transaction while state.db grows.
func TestUsageIsNotCountedTwiceWhileBatchesArrive(t *testing.T) {
	lines, all := madeUpLog(3000)
	tail := tailOf(t, lines, 700)
	var got []usage.Record
	_, err := tail.usage(t.Context(), queue.Version, usage.Range{}, usage.Range{}, func(r *usage.Record) bool {
		if len(got) == 0 {
			commitLines(t, tail.store, lines[700:], 0)
			tail.stored(3000)
		}
		got = append(got, *r)
		return true
	})
	if err != nil || !slices.Equal(got, all) {
		t.Errorf("%d of %d records, %v", len(got), len(all), err)
	}
}

func TestUsageAgreesWheneverMembersTrim(t *testing.T) {
	lines, all := madeUpLog(700)
	for _, kept := range []usage.Range{{From: 400}, {Since: timeOfSeq(400)}} {
		want := all[slices.IndexFunc(all, func(r usage.Record) bool { return r.Seq > 400 }):]
		wantGaps := usage.Coverage{{Reason: usage.Trimmed, Until: timeOfSeq(399).Add(time.Microsecond)}}
		tail := tailOf(t, lines, 600)
		for _, trim := range []uint64{0, 100, 400} {
			commitLines(t, tail.store, nil, trim)
			if got, gaps := walked(t, tail, kept, usage.Range{}, 700); !slices.Equal(got, want) || !reflect.DeepEqual(gaps, wantGaps) {
				t.Errorf("kept %+v, trimmed to %d: %d of %d records, gaps %v", kept, trim, len(got), len(want), gaps)
			}
		}
		// Higher limits bring nothing back.
		got, gaps := walked(t, tail, usage.Range{}, usage.Range{}, 700)
		lost := all[len(all)-len(got)-1]
		if oldest := tail.store.oldestLine(); got[0].Seq < oldest || lost.Seq >= oldest || len(gaps) != 1 || !gaps[0].Until.Equal(lost.Time.Add(time.Microsecond)) {
			t.Errorf("the oldest line is %d, the oldest record %d, gaps %v", oldest, got[0].Seq, gaps)
		}
	}
}

func TestUsageSummaryIsRebuilt(t *testing.T) {
	lines, all := madeUpLog(700)
	lines[0].JSON = fmt.Appendf(nil, `{"seq":1,"time":%q,"type":"version","version":10}`, timeOfSeq(1).Format(time.RFC3339))
	reopen := func(s *boltStore, change func(*bbolt.Tx) error) {
		s.summarized = false
		if err := s.db.Update(change); err != nil {
			t.Fatal(err)
		}
		if err := s.summarize(); err != nil {
			t.Fatal(err)
		}
	}
	remove := func(tx *bbolt.Tx) error { return tx.DeleteBucket(summaryBucket) }
	tail := tailOf(t, lines, 400)
	check := func(name string, want []usage.Record, gap usage.Gap) {
		if got, gaps := walked(t, tail, usage.Range{}, usage.Range{}, 700); !slices.Equal(got, want) || !reflect.DeepEqual(gaps, usage.Coverage{gap}) {
			t.Errorf("%s: %d of %d records, gaps %v", name, len(got), len(want), gaps)
		}
	}
	reopen(tail.store, func(tx *bbolt.Tx) error {
		record, _ := encodeLines(lines[400:])
		return tx.Bucket([]byte(queue.Lines)).Put(lineKey(401), record)
	})
	tail.reset(tail.store, 700)
	check("behind", all, usage.Gap{Reason: usage.Upgrade, Until: timeOfSeq(1)})
	reopen(tail.store, remove)
	check("missing", all, usage.Gap{Reason: usage.Upgrade, Until: timeOfSeq(1)})
	commitLines(t, tail.store, nil, 401)
	reopen(tail.store, remove)
	check("missing after a trim", all[len(all)-100:], usage.Gap{Reason: usage.Trimmed, Until: timeOfSeq(401).Add(time.Microsecond)})
}

func TestUsageFollowsTheLogOnAllMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.opts = func(o *Options) { o.Tick = time.Second } // an hour passes
		c.all()
		defer c.end()
		propose := func(cmd *queuepb.Command) {
			if _, err := c.h.nodes[1].Propose(t.Context(), cmd, nil); err != nil {
				t.Fatal(err)
			}
		}
		endJob := func() uint64 {
			job := c.print(c.h.nodes[1], "p", []byte("x"))
			propose(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job}}})
			return job
		}
		check := func(when string, gaps int, want ...uint64) {
			for id, n := range c.h.nodes {
				var jobs []uint64
				_, errBarrier := n.Barrier(t.Context())
				coverage, err := n.Usage(t.Context(), usage.Range{}, func(r *usage.Record) bool { jobs = append(jobs, r.Job); return true })
				if err := errors.Join(errBarrier, err); err != nil || !slices.Equal(jobs, want) || len(coverage) != gaps {
					t.Errorf("%s, member %d: jobs %v, gaps %v, %v; want %v", when, id, jobs, coverage, err, want)
				}
			}
		}
		propose(setPrinter("p", "tray:/p"))
		propose(&queuepb.Command{Body: &queuepb.Command_SetLog{SetLog: &queuepb.SetLog{Keep: int64(time.Hour)}}})
		first := endJob()
		check("at once", 0, first)
		c.restart()
		time.Sleep(30 * time.Minute) // virtual
		second := endJob()
		check("after a restart", 0, first, second)
		time.Sleep(31 * time.Minute)
		check("after an hour", 1, second)
	})
}

func TestUsageOfOnePrinterSkipsOthers(t *testing.T) {
	var lines []queue.Line
	for seq := uint64(1); seq <= 5000; seq++ {
		r := usage.Record{Seq: seq, Time: timeOfSeq(seq), Printer: "busy", Job: seq}
		if seq == 700 {
			r.Printer = "quiet"
		} else if seq == 4000 {
			r.At = "quiet"
		}
		lines = append(lines, usageLine(r))
	}
	got, _ := walked(t, tailOf(t, lines, len(lines)), usage.Range{}, usage.Range{Newest: true, Texts: []string{"nowhere", "quiet"}}, len(lines))
	decoded := len(got)
	got = slices.DeleteFunc(got, func(r usage.Record) bool { return r.Printer != "quiet" && r.At != "quiet" })
	if len(got) != 2 || decoded > len(lines)/5 {
		t.Errorf("decoded %d records, and found %d", decoded, len(got))
	}
}
