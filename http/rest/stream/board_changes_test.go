package stream

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/access"
	"printq/http/nodetest"
	"printq/http/rest/view"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// A countingNode counts the printers that are read.
type countingNode struct {
	*nodetest.Node
	read int
}

func (n *countingNode) ChangedPrinters(index uint64) ([]node.PrinterStatus, bool, error) {
	list, all, err := n.Node.ChangedPrinters(index)
	n.read += len(list)
	return list, all, err
}

func (n *countingNode) board() *board {
	return &board{node: n, leftBehind: func() error { return nil }, siteJobs: func() view.SiteJobs { jobs, _ := n.WaitingAtSites(); return jobs }}
}

func nextSnapshot(t *testing.T, b *board) *snapshot {
	t.Helper()
	time.Sleep(WatchEvery)
	v, err := b.look()
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestBoardReadsOnlyChangedPrinters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &countingNode{Node: nodetest.New()}
		for i := range 50 {
			n.SetPrinter(fmt.Sprint("p", i), &queuepb.PrinterSettings{Devices: []string{fmt.Sprint("tray:/p", i)}})
		}
		b := n.board()
		nextSnapshot(t, b)
		n.read = 0
		n.AddJobs("p7", "ann", queue.Pending)
		if v := nextSnapshot(t, b); n.read != 1 || len(v.fresh) != 1 {
			t.Errorf("read %d printers, and a stream compares %d", n.read, len(v.fresh))
		}
	})
}

// A board that follows the changes equals a new one, and a stream gets every change, even if it skips snapshots.
func TestBoardFollowsChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, random, caller := &countingNode{Node: nodetest.New()}, rand.New(rand.NewPCG(1, 2)), access.From(t.Context())
		key := bytes.Repeat([]byte("k"), sha256.Size)
		n.Commit(&queuepb.Command{Body: &queuepb.Command_InviteSite{InviteSite: &queuepb.InviteSite{Name: "ward", Sha256: key, Expires: math.MaxInt64}}})
		b, seen := n.board(), new(snapshot)
		for step := range 300 {
			i := random.IntN(5)
			name := fmt.Sprint("p", i)
			switch p, _ := n.Printer(name); {
			case step == 150:
				n.Commit(&queuepb.Command{Body: &queuepb.Command_JoinSite{JoinSite: &queuepb.JoinSite{Sha256: key, Key: key}}})
			case p == nil && i%2 == 0:
				n.SetPrinter(name, &queuepb.PrinterSettings{Devices: []string{"socket://" + name + ".invalid?site=ward"}})
			case p == nil:
				n.SetPrinter(name, &queuepb.PrinterSettings{Devices: []string{"tray:/" + name}})
			case i == 1:
				n.Commit(&queuepb.Command{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: name}}})
			default:
				n.AddJobs(name, "ann", queue.Pending)
			}
			got, want := nextSnapshot(t, b), nextSnapshot(t, n.board())
			if !maps.EqualFunc(got.printers, want.printers, func(a, b *shownPrinter) bool { return bytes.Equal(a.whole, b.whole) }) {
				t.Fatalf("step %d: the board differs from a new one", step)
			}
			if random.IntN(3) == 0 {
				continue
			}
			message := got.since(seen, caller)
			for _, news := range slices.Concat(changed(got.printers, seen.printers, caller), gone(got.printers, seen.printers)) {
				if !bytes.Contains(message, news) {
					t.Fatalf("step %d: %s lacks %s", step, message, news)
				}
			}
			seen = got
		}
	})
}
