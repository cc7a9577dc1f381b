package model

import (
	"hash/maphash"
	"reflect"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// A state is one state of the search. What its pointers and slices refer to never changes; a move copies it first.
type state struct {
	node *node
	// One for each term and device, in order. Old ones never stop.
	drivers []*driver
	trays   []*tray
	// By device: the attempt that was moved by force, as long as more of it may come out.
	torn         []uint64
	entitlements []*entitled // by job
	late         []request   // requests for whose answer nobody waits
	backup       *node       // the copy of all disks that may be put back
	saved        *state      // the backup that a new cluster may be made of
	successor    *successor  // nil in the first cluster
	// How often each fault may still happen.
	remainingFaults

	asked uint // a bit for each fact that has happened
	fault string
}

// remainingFaults is how often each fault may still happen: see bounds.
type remainingFaults struct {
	duplicated, lost, reclaims, wipes, damaged, foreignPages, becomeBlind, aborts, restored, newClusters, restarts, drops, repeats int

	cuts, kills, renewals, rollbacks, lapses int
}

func (l remainingFaults) list() []int {
	return []int{l.duplicated, l.lost, l.reclaims, l.wipes, l.damaged, l.foreignPages, l.becomeBlind, l.aborts, l.restored, l.newClusters, l.restarts, l.drops, l.repeats, l.cuts, l.kills, l.renewals, l.rollbacks, l.lapses}
}

func (l remainingFaults) sum() (n int) {
	for _, k := range l.list() {
		n += k
	}
	return n
}

// A request is sent to a device, which it names by its number in the log. For a window, it is one unit.
type request struct {
	device int
	*printer.Operation
	unit int
}

// A driver is the core of one device in one term, with everything that it has sent.
type driver struct {
	core    printer.Core
	term    uint64
	device  int // in the log, from 1
	pending []*queuepb.Command
	op      *printer.Operation
	// op began before the leader started again, so its result is ignored.
	void bool
	// op has to end without another byte.
	aborted bool
	// op waits at an agent.
	arrived bool
	// How far its clock is past late.
	paused time.Duration
	// Committed entries that it has not seen yet, if lag is set.
	unseen []queue.Drive
	// The mark that a driver with the bug oldMark resumes with.
	oldMark device.Mark
	// Its connection to a device that takes streams, or zero. sent and heard count the units of the current window
	// that were sent and reported as out. halted means that no more are wanted.
	connection  queue.Token
	sent, heard int
	stopping    bool
	to          int  // the last unit of the window; the core has it, too
	passes      bool // the window is to make way for the next job
	run         run
	// For drivers with a bug: the last id that a device made for it, whether it ever sent, and what it was last told.
	remoteID string
	used     bool
	shown    queue.Drive
	ident    *ident
}

// The core's clock stands still, and every wait is over at the next step: results arrive at early, steps happen at
// late.
var early, late = time.Unix(0, 0), time.Unix(3600, 0)

// The pause between two offers to an agent counts from a step, so the clock has to move for it.
const longestPause = 100 * time.Millisecond

func (m *model) step(l *driver) {
	m.once(l)
	switch m.bug {
	case intentLate, intentHasty, documentEarly, planHasty: // it continues with what it has only proposed
		m.tell(l, l.shown)
		m.once(l)
	}
}

func (m *model) once(l *driver) {
	now := late.Add(l.paused)
	todo := l.core.Step(now)
	for _, c := range todo.Decisions {
		same := func(p *queuepb.Command) bool { return proto.Equal(p, c) }
		if c.GetReport() == nil && !slices.ContainsFunc(l.pending, same) {
			l.pending = append(l.pending[:len(l.pending):len(l.pending)], c)
		}
	}
	if m.bug == yieldsAnnounced || m.bug == lastRemote {
		l.adds(todo.Decisions)
	}
	if todo.Operation != nil {
		l.op, l.void = todo.Operation, false
		l.sent, l.heard, l.stopping = 0, todo.Operation.From, false
		l.to = todo.Operation.To
		if k := l.op.Kind; (k == printer.SendWindow || k == printer.AwaitAhead) && l.op.Follows != (len(l.run.units) > 0) {
			l.disconnect()
		}
	}
	l.passes = l.passes || l.op != nil && todo.Pass == l.op.ID
	l.to = max(l.to, todo.Extend)
	if l.op != nil && todo.Stop == l.op.ID {
		l.stopping = true
	}
	if l.op != nil && todo.Abort == l.op.ID && m.bug != noAbort {
		l.aborted = true
	}
	l.ident = nil
	if pause := todo.Wake.Sub(now); m.site && l.op == nil && pause > 0 && pause <= longestPause {
		l.paused += pause
		m.once(l)
	}
}

// driver returns a copy of a driver, to be changed.
func (s *state) driver(i int) *driver {
	l := *s.drivers[i]
	s.drivers = slices.Clone(s.drivers)
	s.drivers[i] = &l
	return &l
}

// tray returns a copy of a device's tray, to be changed.
func (m *model) tray(s *state, device int) *tray {
	i := m.trays[device-1]
	t := *s.trays[i]
	s.trays = slices.Clone(s.trays)
	s.trays[i] = &t
	return &t
}

// old reports whether the driver's term is over.
func (s *state) old(l *driver) bool { return l.term < s.node.term }

// spent reports whether the device will refuse everything with that token (R8). Decisions of its leader are void, too
// (R1). With brief set, states that differ only there are equal.
func (m *model) spent(s *state, device int, t queue.Token) bool {
	return m.skipSpent && !m.streams && s.wipes == 0 && t.Less(s.trays[m.trays[device-1]].High)
}

// over reports whether the driver can have no effect any more: its tokens are spent or, at a site or a device that ignores
// tokens, its term is over and nothing is under way.
func (m *model) over(s *state, l *driver) bool {
	if (m.streams || m.site) && m.bug != noTag && s.old(l) && l.op == nil && len(l.unseen) == 0 {
		return true
	}
	return m.spent(s, l.device, queue.Token{Term: l.term + 1})
}

func (m *model) identOf(l *driver) *ident {
	if l.ident != nil {
		return l.ident
	}
	d := m.naming.reset(m.group(l.device))
	m.encoder.value(d, reflect.ValueOf(&l.core).Elem())
	d.flag(l.void)
	d.flag(l.arrived)
	if m.streams {
		l.addStream(d)
	}
	d.num(uint64(len(l.pending)))
	for _, c := range l.pending {
		command(d, c)
	}
	d.num(uint64(len(l.unseen)))
	for i := range l.unseen {
		m.encoder.value(d, reflect.ValueOf(&l.unseen[i]).Elem())
	}
	if m.bug == oldMark {
		m.encoder.value(d, reflect.ValueOf(l.oldMark))
	}
	l.ident = &ident{slices.Clone(d.bytes), slices.Clone(d.indexes), d.group}
	return l.ident
}

// addStream adds what matters for a device without a fence. There the number of failures decides whether a job is given
// back.
func (l *driver) addStream(d *ident) {
	d.num(l.connection.Term)
	d.index(l.connection.Index)
	d.num(uint64(l.sent))
	d.num(uint64(l.heard))
	d.flag(l.stopping)
	d.text(l.remoteID)
	d.flag(l.used)
	d.num(l.run.due)
	d.num(l.run.lost)
	d.num(uint64(len(l.run.units)))
	for _, r := range l.run.units {
		d.index(r.Work.Attempt)
	}
	failed := reflect.ValueOf(&l.core).Elem().FieldByName("retry").FieldByName("count").Int()
	d.num(uint64(min(failed, 2)))
}

func (m *model) hash(s *state) uint64 {
	d := m.hashing.reset(0)
	d.add(&s.node.ident)
	for _, l := range s.drivers {
		if m.over(s, l) {
			d.num(0)
		} else {
			d.add(m.identOf(l))
		}
	}
	for i, t := range s.trays {
		d.group = uint64(i + 1)
		t.name(d, m.encoder)
		if m.atSite(i + 1) {
			t.agent.name(d)
		}
	}
	for _, e := range s.entitlements {
		d.text(string(e.times))
		d.num(uint64(e.missing))
		d.num(uint64(e.doubted))
		d.num(uint64(len(e.announced)))
		for _, a := range e.announced {
			d.group = m.group(a.device)
			d.index(a.attempt)
			d.num(uint64(a.units))
		}
	}
	for i, attempt := range s.torn {
		d.group = m.group(i + 1)
		d.index(attempt)
	}
	for _, r := range s.late {
		if m.spent(s, r.device, r.Token) {
			continue
		}
		d.num(uint64(r.unit))
		d.group = m.group(r.device)
		d.num(uint64(r.device))
		m.encoder.value(d, reflect.ValueOf(r.Operation).Elem())
	}
	for _, n := range s.list() {
		d.num(uint64(n))
	}
	d.num(uint64(s.asked))
	s.nameRestore(d)
	if m.restored == 0 {
		return maphash.Bytes(m.seed, d.canonical())
	}
	// Two logs that have each gone their own way are compared by their indexes, not only by their order.
	d.num(s.node.index)
	if s.backup != nil {
		d.num(s.backup.index)
		d.add(&s.backup.ident)
	}
	return maphash.String(m.seed, d.exact())
}

func (m *model) initial() *state {
	s := &state{remainingFaults: m.faults(), torn: make([]uint64, len(m.trays))}
	for i := range slices.Max(m.trays) + 1 {
		t := &tray{Fence: device.NewFence(first, "c"), memory: memory{class: m.classes[i], counter: firstCounter}}
		if m.newClusters > 0 && m.lists(i) {
			t.ledger = []ledgerLine{{epoch: t.Epoch, cluster: t.Cluster}}
		}
		s.trays = append(s.trays, t)
	}
	s.node = &node{records: map[string][]byte{}, after: map[string]*node{}}
	for _, c := range slices.Concat(commands{nil}, m.setup(), m.jobs) {
		before := s.node
		s.node = m.library.apply(before, 1, c)
		m.entitle(s, before, c)
	}
	m.begin(s)
	if m.orderly {
		return m.resumeAll(s)
	}
	return s
}

// begin creates the drivers of the current term's leader.
func (m *model) begin(s *state) {
	for d := range m.trays {
		l := &driver{core: *printer.NewCore(1, 1), term: s.node.term, device: d + 1, oldMark: s.trays[m.trays[d]].Mark}
		l.shown = s.node.drives[d]
		l.core.Lead(l.term, m.shown(l, l.shown))
		m.step(l)
		s.drivers = append(s.drivers[:len(s.drivers):len(s.drivers)], l)
	}
}
