package node

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"printq/node/consensus"
	"printq/queue"
	"printq/queue/queuepb"
)

func setLog(m *queuepb.SetLog) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_SetLog{SetLog: m}}
}

// All sleeps are in virtual time.
func TestLinesGoByTheClustersSettings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.opts = func(o *Options) { o.Tick = time.Second / 2 }
		c.all()
		defer c.end()
		wantOldest := func(least, most uint64) {
			t.Helper()
			for id, n := range c.h.nodes {
				oldest := n.Stats().OldestLine
				if oldest < least || oldest > most {
					t.Errorf("the oldest line of member %d is %d, want %d to %d", id, oldest, least, most)
				}
				if _, err := n.Lines(oldest-1, 1); oldest > 1 && !errors.Is(err, ErrTrimmed) {
					t.Errorf("the line before it: %v", err)
				}
			}
		}
		var commands []*queuepb.Command
		for i := range queue.MinLogLines + 1000 {
			commands = append(commands, setLog(&queuepb.SetLog{JobNames: new(i%2 == 1)}))
		}
		for ; len(commands) > 0; commands = commands[500:] {
			if _, errs := c.leader().ProposeAll(t.Context(), commands[:500], make([][]byte, 500)); errors.Join(errs...) != nil {
				t.Fatal(errors.Join(errs...))
			}
		}
		time.Sleep(time.Minute)
		wantOldest(1, 1)

		c.must(setLog(&queuepb.SetLog{Lines: queue.MinLogLines, Keep: int64(time.Hour)}))
		time.Sleep(50 * time.Minute)
		newest, group := c.leader().Stats().Lines, uint64(groupBytes/100)
		wantOldest(newest-queue.MinLogLines-group, newest-queue.MinLogLines+1)

		c.restart()
		time.Sleep(11 * time.Minute) // and nothing happens
		wantOldest(newest, c.leader().Stats().Lines)
	})
}

func TestManyLinesGoInSteps(t *testing.T) {
	s, err := openStore(t.TempDir() + "/state.db")
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	commit := func(lines []queue.Line, trim uint64) {
		if err := s.Commit(&consensus.Batch{Head: consensus.Head{Conf: &raftpb.ConfState{}}, Lines: lines, TrimLines: trim}); err != nil {
			t.Fatal(err)
		}
	}
	const last = trimGroups + 10
	lines, text := make([]queue.Line, last), make([]byte, groupBytes/2+1) // one in each group
	for i := range lines {
		lines[i] = queue.Line{Seq: uint64(i + 1), JSON: text}
	}
	commit(lines, 0)
	for _, want := range []uint64{trimGroups + 1, last} {
		if !s.canTrim(last + 1) {
			t.Error("there are lines to delete")
		}
		if commit(nil, last+1); s.oldestLine() != want {
			t.Errorf("the oldest line is %d, want %d", s.oldestLine(), want)
		}
	}
	if s.canTrim(last + 1) {
		t.Error("the newest group stays")
	}
}
