package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"printq/integration/testsize"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestJobsReachTheOldest(t *testing.T) {
	newer := 3 * scanStretch
	if testsize.Long() {
		newer = 401_000
	}
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		n, doc := c.h.nodes[1], []byte("x")
		for _, name := range []string{"old", "new"} {
			if _, err := n.Propose(t.Context(), setPrinter(name, "tray:/"+name), nil); err != nil {
				t.Fatal(err)
			}
		}
		oldest := c.print(n, "old", doc)
		for made := 0; made < newer; made += 1000 {
			commands := make([]*queuepb.Command, 1000)
			for i := range commands {
				commands[i] = submit("new", doc)
			}
			if _, errs := n.ProposeAll(t.Context(), commands, slices.Repeat([][]byte{doc}, len(commands))); slices.Compact(errs)[0] != nil {
				t.Fatal(errs[0])
			}
		}
		if found, err := n.Jobs(JobFilter{Printer: "old", Limit: 10}); err != nil || len(found) != 1 || found[0].Id != oldest {
			t.Errorf("%d jobs, %v", len(found), err)
		}
	})
}

// The cost of a listing follows its result, and not the number of ended jobs. That also holds after a restart.
func TestListingsSkipHistory(t *testing.T) {
	const history = 300
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		keys := 0
		add := func(printer string, ends bool) uint64 {
			command := submit(printer, []byte("x"))
			command.By = "owner of " + printer
			keys++
			command.GetSubmit().Key = fmt.Sprint("shop/", printer, "/", keys)
			a, err := c.leader().Propose(t.Context(), command, []byte("x"))
			if err != nil {
				t.Fatal(err)
			}
			id := a.Job
			if ends {
				c.cancel(id)
			}
			return id
		}
		c.must(setPrinter("quiet", "tray:/quiet"))
		c.must(setPrinter("busy", "tray:/busy"))
		ended, waiting := add("quiet", true), add("quiet", false)
		all := []uint64{waiting, ended}
		for range history {
			all = slices.Insert(all, 0, add("busy", true))
		}
		check := func(n *Node) {
			for _, tt := range []struct {
				filter JobFilter
				want   []uint64
			}{
				{JobFilter{States: []queue.JobState{queue.Pending, queue.Held}, Limit: 50}, []uint64{waiting}},
				{JobFilter{EndedAt: "quiet", Limit: 50}, []uint64{waiting, ended}},
				{JobFilter{EndedAt: "quiet", Before: waiting, Limit: 50}, []uint64{ended}},
				{JobFilter{EndedAt: "qu*", Limit: 50}, []uint64{waiting, ended}},
				{JobFilter{EndedOf: []string{"nobody", "owner of quiet"}, Limit: 50}, []uint64{waiting, ended}},
				{JobFilter{EndedUnder: "shop/quiet/1", Limit: 50}, []uint64{waiting, ended}},
				{JobFilter{EndedUnder: "shop/quiet/", Limit: 50}, []uint64{waiting, ended}},
				{JobFilter{Printer: "busy", Limit: 50}, all[:50]},
				{JobFilter{Limit: 2 * history}, all},
			} {
				read := 0
				tt.filter.Visible = func(*queue.Job) bool { read++; return true }
				found, err := n.Jobs(tt.filter)
				var got []uint64
				for _, j := range found {
					got = append(got, j.Id)
				}
				if err != nil || !slices.Equal(got, tt.want) || read != len(tt.want) {
					t.Errorf("%+v: read %d records and found %v, want %v: %v", tt.filter, read, got, tt.want, err)
				}
			}
			// A search that has to read many records stops with its context. Others need only one stretch, which always runs.
			gone, cancel := context.WithCancel(t.Context())
			cancel()
			if _, err := n.Jobs(JobFilter{Limit: 2 * history, Context: gone}); !errors.Is(err, context.Canceled) {
				t.Errorf("a search outlived its context: %v", err)
			}
			if found, err := n.Jobs(JobFilter{User: "owner of quiet", Limit: 50, Context: gone}); err != nil || len(found) != 2 {
				t.Errorf("by owner: %d jobs, want 2: %v", len(found), err)
			}
			if found, err := n.Jobs(JobFilter{States: []queue.JobState{queue.Aborted}, Limit: 50, Context: gone}); err != nil || len(found) != 0 {
				t.Errorf("by state: %d jobs, want 0: %v", len(found), err)
			}
		}
		check(c.leader())
		c.restart()
		check(c.leader())
	})
}

func TestPrintersAreReadInSlices(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		n, commands := c.leader(), make([]*queuepb.Command, 2*printerSlice+1)
		for i := range commands {
			commands[i] = setPrinter(fmt.Sprintf("p%03d", i), fmt.Sprint("tray:/p", i))
		}
		if _, errs := n.ProposeAll(t.Context(), commands, make([][]byte, len(commands))); errors.Join(errs...) != nil {
			t.Fatal(errors.Join(errs...))
		}
		// Each read in the loop takes a place in muchRead and gives it back. The test hands out the places, and counts them.
		places := n.muchRead
		n.muchRead = make(chan struct{})
		defer func() { n.muchRead = places }()
		var list []PrinterStatus
		done := make(chan error)
		go func() {
			var err error
			list, err = n.Printers()
			done <- err
		}()
		for reads := 0; ; reads++ {
			select {
			case <-n.muchRead:
				n.muchRead <- struct{}{}
				continue
			case err := <-done:
				sorted := slices.IsSortedFunc(list, func(a, b PrinterStatus) int { return cmp.Compare(a.Name, b.Name) })
				if err != nil || len(list) != len(commands) || !sorted || reads < 3 {
					t.Errorf("%d printers in %d reads, sorted: %v: %v", len(list), reads, sorted, err)
				}
			}
			return
		}
	})
}
