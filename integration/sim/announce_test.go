package sim

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"printq/integration/testsize"
	"printq/log"
	"printq/log/logtest"
	"printq/node/consensus"
	"printq/queue"
)

// announcePlan has plain jobs and one fault, which hits the leader or a follower.
func announcePlan(fault func(*World, *member)) func(uint64) Plan {
	return func(seed uint64) Plan {
		p := Plan{Seed: seed, Members: 3 + 2*int(seed%2), Printers: 2, Length: 30 * time.Second}
		for i := range 7 { // after more, a member that gets no entries would catch up by snapshots
			p.Steps = append(p.Steps, Step{At: time.Duration(4+i) * time.Second, Kind: Submit, A: i, B: 7 * i, C: 2})
		}
		p.script = func(w *World) {
			w.after(9*time.Second, func() {
				m := w.members[(w.leader().id-1+seed%3)%uint64(p.Members)]
				fault(w, m)
				w.watchOtherReaders(m)
			})
		}
		return p
	}
}

// watchOtherReaders checks that only the faulty member sends its readers away.
func (w *World) watchOtherReaders(faulty *member) {
	if w.healed {
		return
	}
	for _, m := range w.members {
		if m != faulty && m.up && m.core.LeftBehind() != nil {
			w.violated(0, "member %d sends its readers away, although it works", m.id)
		}
	}
	w.after(tick, func() { w.watchOtherReaders(faulty) })
}

func cutOffForGood(w *World, m *member) { w.network.isolate(m, w.plan.Length-w.now) }

func starveForGood(w *World, m *member) {
	w.defect = defect{Defect: Defect{Kind: NarrowLinks}, member: m}
}

// flipLines flips a bit in each stored line in turn (R35).
func flipLines(w *World, m *member) {
	random := rand.New(rand.NewPCG(w.plan.Seed, 35))
	check := func(s *memoryStore) error {
		lines, _ := s.Lines(1, math.MaxInt)
		return consensus.CheckLines(queue.Line{}, lines)
	}
	if err := check(m.store); err != nil {
		w.violated(0, "member %d has sound lines, but says: %v", m.id, err)
	}
	lines, _ := m.store.Lines(1, math.MaxInt)
	for _, l := range lines {
		damaged, text := m.store.clone(), bytes.Clone(l.JSON)
		text[random.IntN(len(text))] ^= 1 << random.IntN(8)
		damaged.put(queue.Lines, string(binary.BigEndian.AppendUint64(nil, l.Seq)), text)
		if !errors.Is(check(damaged), consensus.ErrDamagedLine) {
			w.violated(0, "member %d keeps silent about the damaged line %s", m.id, text)
		}
		w.counts.add("damage announced")
	}
}

// loseSegments starts a member without its segments, and later with them (R35).
func loseSegments(w *World, m *member) {
	m.stop(false)
	err := m.guard(func() error {
		lg, err := log.Open(logtest.New().FS(), m.store.Head().Base, logOptions)
		if err == nil {
			_, err = consensus.New(consensus.Config{ID: m.id}, lg, m.store, m, m.driver)
		}
		return err
	})
	if errors.Is(err, consensus.ErrShortLog) {
		w.counts.add("damage announced")
	}
	m.startAfter(5 * time.Second)
}

func TestNothingFailsInSilence(t *testing.T) {
	testsize.SkipQuick(t, "it simulates many faults")
	for count, faults := range map[string][]func(*World, *member){
		readerSentAway: {cutOffForGood, starveForGood}, "damage announced": {flipLines, loseSegments},
	} {
		for i, fault := range faults {
			for seed := uint64(1); seed <= 6; seed++ {
				if r := run(t, announcePlan(fault)(seed), Mutant{}); r.Violation != nil || r.Counts[count] == 0 {
					t.Errorf("fault %d, seed %d: %s %d times, violation: %v", i, seed, count, r.Counts[count], r.Violation)
				}
			}
		}
	}
}

// announceBugs break rules R34 and R35.
var announceBugs = []sourceBug{{
	name: "heartbeats-keep-readers-waiting",
	old:  `return c.peer(c.leader).applied <= c.applied.Index`,
	new:  `return c.peer(c.leader).applied <= c.applied.Index || PLANTED`,
	plan: announcePlan(starveForGood),
	text: "left behind in silence",
}, {
	name: "election-sends-readers-away",
	old:  `case c.contact.silence < behindTime:`,
	new:  `case c.contact.silence < behindTime && (c.leader != 0 || !PLANTED):`,
	plan: announcePlan(loseSegments),
	text: "although it works",
}, {
	name: "first-line-is-not-checked",
	old:  `(previous.Seq != 0 || l.Seq == 1)`,
	new:  `(previous.Seq != 0 || l.Seq == 1 && !PLANTED)`,
	plan: announcePlan(flipLines),
	text: "keeps silent about the damaged line",
}, {
	name: "short-log-reaches-raft",
	old:  `err == nil && last < hs.GetCommit()`,
	new:  `err == nil && last < hs.GetCommit() && !PLANTED`,
	plan: announcePlan(loseSegments),
	text: "panics",
}}
