package node

import (
	"slices"
	"testing"
	"testing/synctest"

	"printq/integration/testsize"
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
