package consensus

import (
	"fmt"
	"testing"
	"time"

	"printq/queue"
)

// The connections of a process that stands still stay open.
func TestPausedMembersAreNotConnected(t *testing.T) {
	w := newWorld(t, 3)
	m := w.follower()
	w.run(2 * statusTicks)
	check := func(when string, want bool) {
		t.Helper()
		for _, other := range m.core.Cluster().Members {
			if other.ID != m.id && (other.Connected != want || other.Lag >= 0 != want) {
				t.Errorf("%s: %+v", when, other)
			}
		}
	}
	check("all run", true)
	for range silentTicks + 1 { // for this member only
		w.now = w.now.Add(50 * time.Millisecond)
		if err := m.core.Tick(w.now); err != nil {
			t.Fatal(err)
		}
	}
	check("the others are paused", false)
	w.run(2 * statusTicks)
	check("they go on", true)
}

func TestMembersTellTheirPrograms(t *testing.T) {
	w := newWorld(t, 3)
	for id, m := range w.members {
		m.core.cfg.Software = fmt.Sprint("1.", id)
	}
	m := w.follower()
	w.run(2 * statusTicks)
	for _, other := range m.core.Cluster().Members {
		if other.Software != fmt.Sprint("1.", other.ID) || other.KnowsVersion != queue.Version {
			t.Errorf("%+v", other)
		}
	}
}
