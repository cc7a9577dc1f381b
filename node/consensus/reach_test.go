package consensus

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/node/nodepb"
	"printq/queue/queuepb"
)

// probing is the state of a member's probes.
type probing struct {
	misses   func(uri string) bool // nil: none
	failTest func()                // what a self-test does instead of passing
	probes   []probeUnderWay
	probed   int

	fileLimit uint64
	exhausted func() bool // nil: never
}

type probeUnderWay struct {
	until time.Duration
	done  func()
}

func (m *member) Probe(targets []Target, done func([]*nodepb.Finding)) {
	var found []*nodepb.Finding
	until := m.w.now.Steady
	for _, t := range targets {
		f := &nodepb.Finding{Device: t.Device, Result: nodepb.Finding_OPEN}
		if m.misses != nil && m.misses(t.URI) {
			f.Result, f.Error, until = nodepb.Finding_MISSED, "i/o timeout", m.w.now.Steady+2500*time.Millisecond
		}
		found = append(found, f)
	}
	m.probed += len(targets)
	m.probes = append(m.probes, probeUnderWay{until, func() { done(found) }})
}

func (m *member) SelfTest(done func(bool)) {
	m.probes = append(m.probes, probeUnderWay{m.w.now.Steady, func() {
		if m.failTest != nil {
			m.failTest()
		}
		done(m.failTest == nil)
	}})
}

func (m *member) OpenFiles() (uint64, bool) { return m.fileLimit, m.exhausted != nil && m.exhausted() }

func (m *member) endProbes() bool {
	i := slices.IndexFunc(m.probes, func(p probeUnderWay) bool { return p.until <= m.w.now.Steady })
	if i >= 0 {
		done := m.probes[i].done
		m.probes = slices.Delete(m.probes, i, i+1)
		done()
	}
	return i >= 0
}

func (m *member) miss(hosts ...string) {
	m.misses = func(uri string) bool { return slices.Contains(hosts, strings.TrimPrefix(uri, "socket://")) }
}

func (m *member) alarmed(text string) bool {
	return strings.Contains(strings.Join(m.core.Alarms(), "\n"), text)
}

// ward returns a cluster with the printers x, y and z, where a job waits for x.
func ward(t *testing.T) (w *world, leader, a, b *member) {
	w, leader, a, b = three(t)
	for _, m := range w.members {
		m.driver.idle = true
	}
	for _, name := range []string{"x", "y", "z"} {
		leader.must(setPrinter(name, "socket://"+name), nil)
	}
	leader.must(submit("x", "", []byte("d")), []byte("d"))
	return w, leader, a, b
}

func (w *world) movesTo(m *member, seconds int) {
	w.t.Helper()
	if w.run(seconds * statusTicks); w.leader() != m {
		w.t.Fatalf("after %d s member %d leads, want %d", seconds, w.leader().id, m.id)
	}
	w.staysLeader(m)
}

func TestLeadershipGoesToWhoReachesMore(t *testing.T) {
	w, old, a, b := ward(t)
	old.miss("x", "z")
	a.miss("y", "z")
	b.miss("z")
	w.movesTo(b, 20)
	want := fmt.Sprintf("member %d is unfit to lead: it cannot reach printers that other members reach, such as x (i/o timeout)", old.id)
	if !b.alarmed(want) || old.core.Hindrance() == nil {
		t.Errorf("alarms %q, hindrance %v", b.core.Alarms(), old.core.Hindrance())
	}
	old.miss("z")
	if w.staysLeader(b); b.alarmed("unfit") || old.core.Hindrance() != nil {
		t.Errorf("after the repair: alarms %q, hindrance %v", b.core.Alarms(), old.core.Hindrance())
	}
}

func TestPrinterThatIsOffMovesNothing(t *testing.T) {
	for on := range 24 { // whenever it is switched on again
		w, leader, _, _ := ward(t)
		at := w.now.Steady + time.Duration(on)*700*time.Millisecond
		for _, m := range w.members {
			m.misses = func(string) bool { return w.now.Steady < at }
		}
		for range 25 {
			if w.run(statusTicks); w.leader() != leader || leader.alarmed("unfit") {
				t.Fatalf("case %d: member %d leads, alarms %q", on, w.leader().id, leader.core.Alarms())
			}
		}
	}
}

func (m *member) putAtSite(printer string) {
	code := make([]byte, 32)
	m.must(&queuepb.Command{Body: &queuepb.Command_InviteSite{InviteSite: &queuepb.InviteSite{Name: "s", Sha256: code, Expires: 1 << 62}}}, nil)
	m.must(&queuepb.Command{Body: &queuepb.Command_JoinSite{JoinSite: &queuepb.JoinSite{Sha256: code, Key: code}}}, nil)
	m.must(setPrinter(printer, "socket://"+printer+"?site=s"), nil)
}

func TestSiteThatReachesTheLeaderLast(t *testing.T) {
	for late, moves := range map[time.Duration]bool{10 * time.Second: false, time.Hour: true} {
		w, leader, a, b := ward(t)
		leader.putAtSite("x")
		back := w.now.Steady + 3*time.Second
		for m, at := range map[*member]time.Duration{a: back, b: back, leader: back + late} {
			m.misses = func(uri string) bool { return strings.Contains(uri, "site=") && w.now.Steady < at }
		}
		if w.run(28 * statusTicks); (w.leader() != leader) != moves {
			t.Errorf("the leader's tunnel is %v late, and member %d leads", late, w.leader().id)
		}
	}
}

// A survey about a site takes long. Meanwhile a printer that nobody reached at first comes back, but only for the leader.
func TestPrinterThatReturnsDuringASurveyIsNotTraded(t *testing.T) {
	w, leader, a, b := ward(t)
	leader.putAtSite("x")
	leader.must(submit("y", "", []byte("e")), []byte("e"))
	leader.miss("x?site=s", "y")
	a.miss("y")
	b.miss("y")
	w.run(12 * statusTicks)
	leader.miss("x?site=s")
	w.staysLeader(leader)
}

func TestNoPrinterIsTradedForAnother(t *testing.T) {
	w, leader, a, b := ward(t)
	for i := range 300 {
		leader.must(setPrinter(fmt.Sprint("p", i), fmt.Sprint("socket://p", i)), nil)
	}
	leader.miss("x")
	a.miss("y")
	b.miss("z")
	if w.staysLeader(leader); !leader.alarmed("such as x") || !a.alarmed("others lack printers that it reaches") {
		t.Errorf("alarms: %q", leader.core.Alarms())
	}
	if a.probed > 400 {
		t.Errorf("%d probes: the whole fleet is probed again and again", a.probed)
	}
	a.miss()
	w.movesTo(a, 20)
}

func TestPinnedLeaderWithoutPrintersAlarms(t *testing.T) {
	w, leader, a, b := ward(t)
	w.pin(time.Hour)
	leader.miss("x")
	b.miss("x")
	if w.staysLeader(leader); !a.alarmed("such as x") || !leader.alarmed("printq leader unpin") || !a.alarmed("printq leader unpin") {
		t.Errorf("alarms: %q and %q", a.core.Alarms(), leader.core.Alarms())
	}
	if leader.core.Hindrance() == nil || a.core.Hindrance() != nil {
		t.Errorf("hindrance of the leader: %v; of a fit member: %v", leader.core.Hindrance(), a.core.Hindrance())
	}
	w.pin(time.Millisecond)
	w.movesTo(a, 20)
}

func TestFaultThatFollowsTheLeader(t *testing.T) {
	w, leader, _, _ := ward(t)
	for _, m := range w.members {
		m.misses = func(string) bool { return m.core.leader == m.id }
	}
	term := leader.core.term
	w.run(1200 * statusTicks)
	if n := w.leader().core.term - term; n > 12 {
		t.Errorf("%d handovers in 20 minutes", n)
	}
}

func TestSharedShortageMovesNothing(t *testing.T) {
	for _, set := range []func(*Core, bool){(*Core).SetPagesUnwritable, (*Core).SetNoRenderer, (*Core).SetReadHangs, (*Core).SetDriverStalled} {
		w, leader, a, b := three(t)
		a.failTest, b.failTest = func() { set(a.core, true) }, func() { set(b.core, true) }
		set(leader.core, true)
		w.staysLeader(leader)
		for _, m := range w.members {
			if err := m.core.Hindrance(); err != nil || !m.alarmed("no other member is fit") {
				t.Errorf("member %d has the hindrance %v and the alarms %q", m.id, err, m.core.Alarms())
			}
		}
		a.failTest = nil
		set(a.core, false)
		w.movesTo(a, 12)
	}
}

func TestDeviceOfOneMember(t *testing.T) {
	w, old, a, b := ward(t)
	host := fmt.Sprint("x?member=", a.id)
	old.must(setPrinter("x", "socket://"+host), nil)
	old.miss(host)
	b.miss(host)
	if w.movesTo(a, 20); a.alarmed("unfit") {
		t.Errorf("alarms: %q", a.core.Alarms())
	}
	for range paceSamples {
		old.core.NoteSyncs(time.Millisecond)
		b.core.NoteSyncs(time.Millisecond)
		a.core.NoteSyncs(time.Second)
	}
	if w.staysLeader(a); !a.alarmed("its disk syncs") || !b.alarmed("no other member drives") {
		t.Errorf("alarms: %q", a.core.Alarms())
	}
}

func TestSlowDisk(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		leader []time.Duration
		a, b   time.Duration
		moves  bool
	}{
		{[]time.Duration{400 * ms}, ms, 20 * ms, true},
		{[]time.Duration{400 * ms}, 300 * ms, 100 * ms, false},
		{[]time.Duration{400 * ms}, ms, 400 * ms, false},
		{[]time.Duration{100 * ms}, ms, ms, false},
		{[]time.Duration{900 * ms, 900 * ms, 900 * ms, ms}, ms, ms, false},
	} {
		w, leader, a, b := three(t)
		for i := range 12 {
			leader.core.NoteSyncs(c.leader[i%len(c.leader)])
			a.core.NoteSyncs(c.a)
			b.core.NoteSyncs(c.b)
			w.run(statusTicks)
		}
		if moved := w.leader() != leader; moved != c.moves || a.alarmed("its disk syncs") != c.moves {
			t.Errorf("%v: moved %v, alarms %q", c, moved, a.core.Alarms())
		}
	}
}

func TestFloodHidesNoOtherShortage(t *testing.T) {
	for _, fault := range []func(*member){func(m *member) { m.miss("x") }, func(m *member) { m.core.SetPagesUnwritable(true) }} {
		w, leader, a, b := ward(t)
		a.measure(testLimit - 1)
		b.measure(1)
		w.run(statusTicks)
		leader.measure(testLimit - 1)
		fault(leader)
		w.movesTo(a, 20)
		if w.staysLeader(a); !a.alarmed("is unfit to lead") {
			t.Errorf("alarms: %q", a.core.Alarms())
		}
	}
}

func TestLowDiskIsBetterThanNoPrinter(t *testing.T) {
	w, leader, a, b := ward(t)
	a.miss("x")
	b.miss("x")
	leader.measure(testLimit - 1)
	w.run(60 * statusTicks)
	w.staysLeader(leader)
}

// No heir reaches x. The surveys about it must not hold up a job for y that just misses the first of them.
// Another printer is switched off, so that every step waits for a timeout.
func TestLastingDifferenceDelaysNoOther(t *testing.T) {
	for late := range 6 {
		w, leader, a, b := ward(t)
		leader.must(setPrinter("off", "socket://off"), nil)
		leader.miss("x", "y", "off")
		a.miss("x", "off")
		b.miss("z", "off")
		w.run(late * statusTicks / 2)
		leader.must(submit("y", "", []byte("d")), []byte("d"))
		w.movesTo(a, 28)
	}
}
