package consensus

import (
	"errors"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"

	"printq/node/nodepb"
)

// runPolling lets seconds pass, in each of which the members poll the silent ones that they can dial, as their shells do.
func (w *world) runPolling(seconds int) {
	for range seconds {
		w.run(statusTicks)
		for _, m := range w.members {
			if m.core == nil {
				continue
			}
			for _, id := range m.core.Silent() {
				if other := w.members[id]; other.core != nil && !w.cut(m.id, id) {
					m.core.NoteHealth(id, other.core.Health())
				}
			}
		}
	}
}

func TestReserveOfMembersThatAreDown(t *testing.T) {
	for _, c := range []struct{ voters, up, want int }{{1, 1, 0}, {2, 2, 0}, {2, 1, -1}, {3, 3, 1}, {3, 2, 0}, {3, 1, -1}, {4, 4, 1}, {5, 5, 2}, {5, 1, -2}} {
		w := newWorld(t, c.voters)
		w.leader()
		w.run(2 * silentTicks)
		for id := c.up + 1; id <= c.voters; id++ {
			w.members[uint64(id)].kill(rand.New(rand.NewPCG(1, 1)))
		}
		if got := w.members[1].core.Cluster().Tolerates; got != c.want {
			t.Errorf("%d of %d are up: the reserve is %d, want %d", c.up, c.voters, got, c.want)
		}
	}
}

// Whichever direction is blocked, all members give the same picture.
func TestOneMemberIsCutOff(t *testing.T) {
	for name, blocked := range map[string]func(m, from, to, leader uint64) bool{
		"inbound":         func(m, _, to, _ uint64) bool { return to == m },
		"outbound":        func(m, from, _, _ uint64) bool { return from == m },
		"from the leader": func(m, from, to, leader uint64) bool { return from == m && to == leader || from == leader && to == m },
	} {
		t.Run(name, func(t *testing.T) {
			w, leader, _, cut := three(t)
			w.cut = func(from, to uint64) bool { return blocked(cut.id, from, to, leader.id) }
			w.runPolling(8)
			for _, m := range w.members {
				s := m.core.Cluster()
				if s.Tolerates != 0 || max(s.Leader, s.OthersLeader) != leader.id {
					t.Errorf("member %d: reserve %d, leader %d, the others' leader %d", m.id, s.Tolerates, s.Leader, s.OthersLeader)
				}
				for _, o := range s.Members {
					if !o.Running || o.CutOff != (o.ID == cut.id) {
						t.Errorf("member %d says: %+v", m.id, o)
					}
				}
				if err := m.core.Hindrance(); errors.Is(err, ErrNoQuorum) != (m == cut) {
					t.Errorf("hindrance of member %d: %v", m.id, err)
				}
			}
			w.cut = func(_, _ uint64) bool { return false }
			w.runPolling(3)
			for _, m := range w.members {
				if s := m.core.Cluster(); s.Tolerates != 1 || m.core.Hindrance() != nil {
					t.Errorf("afterwards, member %d: reserve %d, hindrance %v", m.id, s.Tolerates, m.core.Hindrance())
				}
			}
		})
	}
}

func TestFollowersWithoutALinkAreNoReserve(t *testing.T) {
	w, leader, a, b := three(t)
	w.cut = func(from, to uint64) bool { return from == a.id && to == b.id }
	w.runPolling(8)
	for _, m := range w.members {
		s := m.core.Cluster()
		if s.Tolerates != 0 || s.Members[b.id-1].CutOff || !slices.Equal(s.BrokenLinks, []Link{{a.id, b.id}}) {
			t.Errorf("member %d says: %+v", m.id, s)
		}
	}
	leader.kill(rand.New(rand.NewPCG(1, 1)))
	w.runPolling(20)
	if a.core.leader != 0 || b.core.leader != 0 || b.core.Cluster().Tolerates != -1 {
		t.Errorf("without the leader: leaders %d and %d, reserve %d", a.core.leader, b.core.leader, b.core.Cluster().Tolerates)
	}
}

// A member whose program sends no health is a reserve as long as it follows a leader.
func TestReserveWithAnOlderProgram(t *testing.T) {
	w, leader, _, old := three(t)
	reserve := func() int {
		w.run(2 * linkTicks)
		s := old.core.status()
		s.Health, s.History = nil, old.core.historyFor(leader.id)
		if err := leader.core.Receive(w.now, old.id, s); err != nil {
			t.Fatal(err)
		}
		return leader.core.Cluster().Tolerates
	}
	if got := reserve(); got != 1 {
		t.Errorf("all are linked: the reserve is %d", got)
	}
	w.cut = func(_, to uint64) bool { return to == old.id }
	if got := reserve(); got != 0 {
		t.Errorf("nobody reaches the older one: the reserve is %d", got)
	}
}

// For all links among three and among five voters, the reserve is compared with trying out every set of failures.
func TestReserveIsNeverTooHigh(t *testing.T) {
	for _, n := range []int{3, 5} {
		w := newWorld(t, n)
		w.leader()
		c := w.members[1].core
		for graph := range 1 << (n * (n - 1) / 2) {
			links := linksOf(n, graph)
			for i := 1; i < n; i++ {
				h := new(nodepb.Health)
				for other := range n {
					if links[i]&(1<<other) != 0 {
						h.Receives = append(h.Receives, uint64(other+1))
					}
				}
				c.peer(uint64(i+1)).connected, c.peer(uint64(i+1)).activeAt = true, c.ticks
				c.NoteHealth(uint64(i+1), h)
			}
			got, want := c.tolerates(), naiveReserve(links)
			if got > want || got < 0 != (want < 0) || n == 3 && got != want {
				t.Fatalf("links %05b: the reserve is %d, and in fact %d", links, got, want)
			}
		}
	}
}

// linksOf returns for each of n members a set of those that it is linked to. The bits of graph stand for the pairs.
func linksOf(n, graph int) []uint {
	links := make([]uint, n)
	for a := range n {
		links[a] |= 1 << a
		for b := range a {
			if graph&1 != 0 {
				links[a] |= 1 << b
				links[b] |= 1 << a
			}
			graph >>= 1
		}
	}
	return links
}

// naiveReserve returns one less than the fewest failures after which no member is linked to a majority.
func naiveReserve(links []uint) int {
	fewest := len(links)
	for failed := range uint(1) << len(links) {
		electable := false
		for i, l := range links {
			electable = electable || failed&(1<<i) == 0 && bits.OnesCount(l&^failed) > len(links)/2
		}
		if !electable {
			fewest = min(fewest, bits.OnesCount(failed))
		}
	}
	return fewest - 1
}
