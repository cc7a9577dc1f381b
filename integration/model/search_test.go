package model

import (
	"fmt"
	"hash/maphash"
	"time"

	"printq/queue"
)

// bounds say what may happen, and how often.
type bounds struct {
	terms    int
	printers []layout // default: one printer p with one tray
	jobs     commands // submitted at the start
	facts    commands // each once, at any time
	// The numbers of proposals and requests that arrive twice, of answers and requests that are lost, of leaders that
	// start again in their term, of devices that forget their mark, and of documents that cannot be read.
	duplicated, lost, reclaims, wipes, damaged int
	// For devices without a fence, the numbers of pages that others print, of devices that become blind, and of jobs
	// that end without a request.
	foreignPages, becomeBlind, aborts int
	// The number of times that a counted device restarts, and may lose counts.
	restarts int
	// The number of times that all disks are put back to a copy.
	restored int
	// The number of times that a new cluster is made of a backup (R13).
	newClusters int
	// Fenced trays that keep only their mark, and no list of what they have printed.
	heads []int
	// After a restore, a person may release a job before the devices have answered.
	impatient bool
	// Fewer orders of events around a restore: the search begins when all devices have answered, facts happen before the
	// restore, and a person adopts a printer only for a job that waits.
	orderly bool
	// Also check jobs that were moved to a device which cannot list them.
	anyMove bool
	// A device serves one connection at a time.
	exclusive bool
	// Pages of two attempts must not mix, even if exclusive is not set.
	unmixed bool
	// The number of units that a device gets at once; 0 means all.
	window int
	// The window of a counted device may slide.
	slides bool
	// Devices keep up to window sheets in a buffer.
	mechanism mechanism
	// The numbers of sheets that they drop silently, and of labels that they spoil, count and repeat.
	drops, repeats int
	// A broken connection may take sheets with it that the device has acknowledged.
	tears bool
	// The search must reach a state with this many jobs ahead at one device.
	ahead int
	// The first device is behind the agent of a site. With a window, that takes units ahead; with slides, it reads a page counter.
	site bool
	// The numbers of times that its line is cut, and that the agent restarts: as it was, with new data, and from a copy of its disk.
	cuts, kills, renewals, rollbacks int
	// The number of times that it drops the units that it holds.
	lapses int
	// The leader may record that the site is absent while its line is cut.
	absence bool
	// The copy may lack only units that the log has not recorded.
	anyRollback bool
	// Trays that answer but cannot begin a job.
	broken []int
	// A leader may see committed entries late.
	lag bool
	// Do not check tokens and ended attempts directly, only the paper.
	paperOnly bool
	// Check only that completed jobs have all their units.
	missingOnly bool
	// Leave out requests that a device will always refuse.
	skipSpent bool
	// The number of states after which the search stops.
	states int
}

func (b *bounds) faults() remainingFaults {
	return remainingFaults{b.duplicated, b.lost, b.reclaims, b.wipes, b.damaged, b.foreignPages, b.becomeBlind, b.aborts, b.restored, b.newClusters, b.restarts, b.drops, b.repeats, b.cuts, b.kills, b.renewals, b.rollbacks, b.lapses}
}

type model struct {
	bounds
	bug     bug
	trays   []int               // by device of the log
	classes map[int]queue.Class // by tray
	streams bool                // some devices have no fence
	library library
	encoder encoder
	seed    maphash.Seed
	tracing bool
	// Buffers for the idents of a state and of a driver.
	hashing, naming ident
}

func newModel(b bounds, bug bug) *model {
	if b.printers == nil {
		b.printers = []layout{{name: "p", trays: []int{0}}}
	}
	m := &model{bounds: b, bug: bug, encoder: encoder{}, classes: map[int]queue.Class{}, seed: maphash.MakeSeed()}
	m.library = library{model: m, nodes: map[string]*node{}}
	for _, p := range b.printers {
		m.trays = append(m.trays, p.trays...)
		for _, t := range p.trays {
			m.classes[t] = p.class
			m.streams = m.streams || p.class != queue.Fenced
		}
	}
	return m
}

// group returns the group of the indexes that are compared at a device.
func (m *model) group(device int) uint64 { return uint64(m.trays[device-1]) + 1 }

// A report is the result of a search.
type report struct {
	states, moves, depth, nodes int
	capped                      bool
	fault                       string
	stuck                       int // states from which the jobs cannot end
	// The facts that happened in some state.
	asked uint
	least int // the smallest number of faults that were left
	// The most jobs ahead, and the most sheets in a buffer.
	ahead, buffered int
	trace           []string
	took            time.Duration
}

func (r report) String() string {
	whole := "complete"
	switch {
	case r.fault != "":
		whole = "stopped at a fault"
	case r.capped:
		whole = "CAPPED"
	}
	return fmt.Sprintf("%8d states %9d moves, depth %3d, %6d queue states, %6.2fs, %s",
		r.states, r.moves, r.depth, r.nodes, r.took.Seconds(), whole)
}

// A search is breadth first, so that it finds a shortest counterexample.
type search struct {
	*model
	seen map[uint64]uint32
	// By state: the state from which it was first reached, by which of that one's moves, and whether all jobs have
	// ended.
	parent []uint32
	move   []uint16
	ended  []bool
	// Moves that are not faults, as pairs, for liveness.
	from, to []uint32
	report   report
}

func (m *model) search() report {
	begun := time.Now()
	s := &search{model: m, seen: map[uint64]uint32{}}
	first := m.initial()
	s.report.least = m.faults().sum()
	s.number(first, 0, 0)
	for front := []*state{first}; len(front) > 0 && s.report.fault == "" && !s.report.capped; {
		front = s.layer(front)
	}
	r := &s.report
	r.states, r.nodes = len(s.parent), len(m.library.nodes)
	if r.fault == "" && !r.capped {
		s.liveness()
	}
	r.took = time.Since(begun)
	return *r
}

// layer makes all moves of all states of one depth.
func (s *search) layer(front []*state) (next []*state) {
	s.report.depth++
	at := uint32(len(s.parent) - len(front))
	for _, from := range front {
		if s.report.fault != "" {
			return nil
		}
		if len(s.parent) >= s.bounds.states {
			s.report.capped = true
			return nil
		}
		move := uint16(0)
		s.next(from, func(_ string, fault bool, t *state) {
			s.report.moves++
			id, fresh := s.number(t, at, move)
			if fresh {
				next = append(next, t)
			}
			if !fault {
				s.from, s.to = append(s.from, at), append(s.to, id)
			}
			move++
		})
		at++
	}
	return next
}

// number returns a state's number, and checks the state if it is new.
func (s *search) number(t *state, parent uint32, move uint16) (id uint32, fresh bool) {
	if s.missingOnly {
		t.fault = ""
	}
	h := s.hash(t)
	if id, ok := s.seen[h]; ok && t.fault == "" {
		return id, false
	}
	id = uint32(len(s.parent))
	s.seen[h] = id
	s.parent, s.move, s.ended = append(s.parent, parent), append(s.move, move), append(s.ended, t.ended())
	for i, d := range t.node.drives {
		s.report.ahead = max(s.report.ahead, len(d.Ahead()))
		s.report.buffered = max(s.report.buffered, len(t.trays[s.trays[i]].buffer), t.trays[s.trays[i]].sent)
	}
	s.report.asked |= t.asked
	s.report.least = min(s.report.least, t.sum())
	if fault := s.check(t); fault != "" && s.report.fault == "" {
		s.report.fault, s.report.trace = fault, s.trace(id)
	}
	return id, true
}

// trace repeats the moves that lead to a state, and describes them.
func (s *search) trace(id uint32) (lines []string) {
	var moves []uint16
	for ; id != 0; id = s.parent[id] {
		moves = append(moves, s.move[id])
	}
	s.tracing = true
	defer func() { s.tracing = false }()
	at := s.initial()
	for i := len(moves) - 1; i >= 0; i-- {
		n, from := uint16(0), at
		s.next(from, func(label string, _ bool, t *state) {
			if n == moves[i] {
				at = t
				lines = append(lines, label)
			}
			n++
		})
	}
	return append(lines, "then: "+at.String())
}

// liveness checks invariant 14: from every state the jobs can end without another fault.
func (s *search) liveness() {
	back := make([][]uint32, len(s.parent))
	for i, to := range s.to {
		back[to] = append(back[to], s.from[i])
	}
	var todo []uint32
	for id, ended := range s.ended {
		if ended {
			todo = append(todo, uint32(id))
		}
	}
	for len(todo) > 0 {
		id := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		for _, from := range back[id] {
			if !s.ended[from] {
				s.ended[from] = true
				todo = append(todo, from)
			}
		}
	}
	for id, ended := range s.ended {
		if ended {
			continue
		}
		if s.report.stuck == 0 {
			s.report.trace = s.trace(uint32(id))
		}
		s.report.stuck++
	}
}
