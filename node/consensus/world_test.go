package consensus

import (
	"encoding/hex"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"printq/log"
	"printq/log/logtest"
	"printq/queue"
	"printq/queue/queuepb"
)

// world is a cluster of cores in one goroutine: its network, its disks and its clock are the test's to bend.
type world struct {
	t       *testing.T
	members map[uint64]*member
	packets []packet
	now     Instant
	// cut reports that nothing gets from one member to another.
	cut  func(from, to uint64) bool
	seed uint64
	cfg  func(*Config)
	// seen is told of each packet that arrives; nil: nobody.
	seen func(packet)
	// lost reports that a packet does not arrive; nil: all do.
	lost func(packet) bool
	// rewrite returns what arrives in place of a packet; nil: the packet itself.
	rewrite func(packet) packet
}

type packet struct {
	from, to uint64
	kind     byte
	body     []byte
}

type member struct {
	w      *world
	id     uint64
	disk   *logtest.Disk
	store  *memStore
	core   *Core
	log    *log.Log
	driver *testDriver
	lines  [][]byte
	lead   uint64
	known  []*queue.Member // as the core told last
	// What the core asked for and the world has not done yet.
	write        *Batch
	fetch        *raftpb.Message
	fetchHangs   bool
	fetchError   error // fails each fetch
	fetchAborted bool
	staged       *memStore
	fresh        *logtest.Disk
	// stalled keeps batches from being written.
	stalled bool
	wrong   time.Duration // its clock minus the true time
	probing
}

func newWorld(t *testing.T, size int) *world { return newWorldAt(t, size, queue.Version) }

// newWorldAt returns a world whose cluster begins with the given version.
func newWorldAt(t *testing.T, size int, version uint32) *world {
	w := &world{t: t, members: map[uint64]*member{}, now: Instant{Wall: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}, cut: func(_, _ uint64) bool { return false }}
	var founders []*queue.Member
	for id := range uint64(size) {
		founders = append(founders, &queue.Member{Id: id + 1})
	}
	for _, f := range founders {
		id := f.Id
		m := &member{w: w, id: id, disk: logtest.New(), store: newMemStore()}
		if err := m.store.Commit(FirstBatch("c1", founders, version)); err != nil {
			t.Fatal(err)
		}
		w.members[id] = m
		m.start()
	}
	return w
}

func (m *member) start() {
	m.w.t.Helper()
	lg, err := log.Open(m.disk.FS(), m.store.Head().Base, log.Options{SegmentBytes: 64 << 10, WriteAheadBytes: -1})
	if err != nil {
		m.w.t.Fatal(err)
	}
	m.w.seed++
	cfg := Config{ID: m.id, Seed: m.w.seed}
	if m.w.cfg != nil {
		m.w.cfg(&cfg)
	}
	m.log, m.driver = lg, &testDriver{m: m}
	m.lines, m.probes = m.lines[:0], nil
	if m.core, err = New(cfg, lg, m.store, m, m.driver); err != nil {
		m.w.t.Fatal(err)
	}
}

// kill ends the process; what was not synced may be lost.
func (m *member) kill(r *rand.Rand) {
	m.core.endLeadership()
	m.core, m.write, m.fetch, m.staged = nil, nil, nil, nil
	m.disk.Crash(r)
	for id := range m.w.members {
		if other := m.w.members[id]; other.core != nil && other != m {
			other.core.Disconnected(m.id, true)
		}
	}
}

func (m *member) Send(to uint64, f Frame) bool {
	if m.w.cut(m.id, to) || m.w.members[to] == nil || m.w.members[to].core == nil {
		return false
	}
	m.w.packets = append(m.w.packets, packet{m.id, to, f.Kind, encode(f)})
	return true
}
func (m *member) Write(b *Batch)            { m.write = b }
func (m *member) Fetch(msg *raftpb.Message) { m.fetch = msg }
func (m *member) Staged()                   { m.staged = nil }
func (m *member) Members(l []*queue.Member) { m.known = l }
func (m *member) MissingFile() string       { return "" }
func (m *member) Loaded(uint64)             {}
func (m *member) Access(*queue.Access)      {}
func (m *member) Leader(lead, _ uint64)     { m.lead = lead }
func (m *member) Publish(lines []queue.Line) {
	for _, l := range lines {
		m.lines = append(m.lines, l.JSON)
	}
}

func (m *member) Install(_ *raftpb.SnapshotMetadata, hs *raftpb.HardState) (Log, Store, error) {
	lg, err := log.Open(m.fresh.FS(), m.staged.Head().Base, log.Options{SegmentBytes: 64 << 10, WriteAheadBytes: -1})
	if err != nil {
		return nil, nil, err
	}
	m.disk, m.store, m.log = m.fresh, m.staged, lg
	return lg, m.store, errors.Join(lg.Save(hs, nil), lg.Sync())
}

func encode(f Frame) []byte {
	b, err := proto.Marshal(f.Message)
	if err != nil {
		panic(err)
	}
	return b
}

func (m *member) receive(p packet) error {
	message, err := Decode(p.kind, p.body)
	if err != nil {
		return err
	}
	return m.core.Receive(set(m.w.now, m.wrong), p.from, message)
}

// step lets the core do all there is to do.
func (m *member) step(now Instant) error {
	for {
		if more, err := m.core.Step(now); err != nil || !more {
			return err
		}
	}
}

// HandOver does what the shell does once the driver has finished.
func (m *member) HandOver(to uint64) { m.core.Transfer(to) }

// takeSnapshot is what the shells do with a stream, between two members in memory.
func (m *member) takeSnapshot() error {
	leader := m.w.members[m.fetch.GetFrom()]
	if m.fetchError != nil {
		m.fetch = nil
		m.core.FetchFailed(m.fetchError)
		return nil
	}
	if leader.core == nil || m.w.cut(leader.id, m.id) {
		m.core.FetchFailed(errors.New("cut off"))
		return nil
	}
	m.staged, m.fresh = leader.store.clone(), logtest.New()
	head := m.staged.Head()
	head.Base = log.Base{Index: head.Applied.Index, Term: head.Applied.Term}
	m.staged.head = head
	state, err := queue.Load(m.staged.Each)
	if err != nil {
		return err
	}
	lg, err := log.Open(m.fresh.FS(), head.Base, log.Options{SegmentBytes: 64 << 10})
	if err != nil {
		return err
	}
	cw, err := lg.NewCarry()
	if err != nil {
		return err
	}
	indexes := map[uint64]bool{}
	for e := range state.Documents() {
		indexes[e.Index] = true
	}
	for _, i := range slices.Sorted(maps.Keys(indexes)) {
		e, err := leader.log.ReadEntry(i)
		if err != nil {
			return err
		}
		if err := cw.Add(e); err != nil {
			return err
		}
	}
	if err := cw.Commit(); err != nil {
		return err
	}
	m.fetch = nil
	return m.core.Fetched(&raftpb.SnapshotMetadata{ConfState: head.Conf, Index: &head.Applied.Index, Term: &head.Applied.Term})
}

// work lets everyone do what can be done without time passing.
func (w *world) work() {
	w.t.Helper()
	for range 10_000 {
		busy := false
		for _, id := range slices.Sorted(maps.Keys(w.members)) {
			m := w.members[id]
			if m.core == nil {
				continue
			}
			if err := m.step(set(w.now, m.wrong)); err != nil {
				w.t.Fatalf("member %d: %v", id, err)
			}
			if m.write != nil && !m.stalled {
				b := m.write
				m.write = nil
				if err := m.store.Commit(b); err != nil {
					w.t.Fatal(err)
				}
				if err := m.core.Written(); err != nil {
					w.t.Fatal(err)
				}
				busy = true
			}
			busy = m.endProbes() || busy
			if m.fetch != nil && !m.fetchHangs {
				busy = true
				if err := m.takeSnapshot(); err != nil {
					w.t.Fatal(err)
				}
			}
		}
		packets := w.packets
		w.packets = nil
		for _, p := range packets {
			busy = true
			to := w.members[p.to]
			if to.core == nil || w.cut(p.from, p.to) || w.lost != nil && w.lost(p) {
				continue
			}
			if w.rewrite != nil {
				p = w.rewrite(p)
			}
			if w.seen != nil {
				w.seen(p)
			}
			if err := to.receive(p); err != nil {
				w.t.Fatalf("member %d receives %d from %d: %v", p.to, p.kind, p.from, err)
			}
		}
		if !busy {
			return
		}
	}
	w.t.Fatal("the members never come to rest")
}

// run lets ticks pass.
func (w *world) run(ticks int) {
	w.t.Helper()
	for range ticks {
		w.now = w.now.Add(50 * time.Millisecond)
		for _, id := range slices.Sorted(maps.Keys(w.members)) {
			if m := w.members[id]; m.core != nil {
				for other, o := range w.members {
					m.core.peer(other).connected = o.core != nil && !w.cut(other, id)
				}
				if err := m.core.Tick(set(w.now, m.wrong)); err != nil {
					w.t.Fatal(err)
				}
			}
		}
		w.work()
	}
}

// leader waits until the members that can reach a majority agree on one.
func (w *world) leader() *member {
	w.t.Helper()
	for range 400 {
		for _, m := range w.members {
			if m.core != nil && m.core.lead.active {
				return m
			}
		}
		w.run(1)
	}
	w.t.Fatal("no leader")
	return nil
}

func (w *world) follower() *member {
	leader := w.leader()
	for _, id := range slices.Sorted(maps.Keys(w.members)) {
		if m := w.members[id]; m != leader && m.core != nil {
			return m
		}
	}
	w.t.Fatal("no follower")
	return nil
}

// until lets time pass until a condition holds.
func (w *world) until(what string, cond func() bool) {
	w.t.Helper()
	for range 2000 {
		if cond() {
			return
		}
		w.run(1)
	}
	w.t.Fatalf("never: %s", what)
}

// A call is a request that was made, and how it ended.
type call struct {
	ended   bool
	answer  Answer
	err     error
	abandon func()
}

func (m *member) propose(cmd *queuepb.Command, payload []byte) *call {
	m.w.t.Helper()
	c := new(call)
	r := m.core.Propose(cmd, payload, func(a Answer, err error) {
		if c.ended {
			m.w.t.Error("a request was answered twice")
		}
		c.ended, c.answer, c.err = true, a, err
	})
	c.abandon = func() { m.core.Cancel(r) }
	return c
}

func (m *member) must(cmd *queuepb.Command, payload []byte) Answer {
	m.w.t.Helper()
	c := m.propose(cmd, payload)
	m.w.until("the request is answered", func() bool { return c.ended })
	if c.err != nil {
		m.w.t.Fatalf("%v: %v", cmd, c.err)
	}
	return c.answer
}

func setPrinter(name, device string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{
		Name: name, Settings: &queuepb.PrinterSettings{Devices: []string{device}},
	}}}
}

func submit(printer, key string, doc []byte) *queuepb.Command {
	sum := sha(doc)
	return &queuepb.Command{Body: &queuepb.Command_Submit{Submit: &queuepb.Submit{
		Printer: printer, Key: key, Bytes: uint64(len(doc)), Sha256: sum[:], Format: "text/plain", Pages: 1, Units: 1, Copies: 1,
	}}}
}

// converged fails where two members that applied the same entries are not in the same state.
func (w *world) converged() {
	w.t.Helper()
	type position struct {
		index uint64
		chain string
	}
	seen := map[uint64]string{}
	for id, m := range w.members {
		if m.core == nil {
			continue
		}
		chain := m.core.queue.Chain()
		at := position{m.core.applied.Index, hex.EncodeToString(chain[:])}
		if other, ok := seen[at.index]; ok && other != at.chain {
			w.t.Fatalf("member %d has chain %s at entry %d, another %s", id, at.chain, at.index, other)
		}
		seen[at.index] = at.chain
	}
}
