package sim

import (
	"container/heap"
	"fmt"
	"math/rand/v2"
	"time"

	"printq/queue/queuepb"
)

// A World is one simulated run. All of it happens in the goroutine that called Run.
type World struct {
	plan             Plan
	mutant           Mutant
	random           *rand.Rand
	now              time.Duration // since the start of the run
	events           events
	nextEvent        uint64
	members          []*member
	trays            []*tray
	sites            []*site
	network          network
	clients          clients
	committed        committedLog
	paper            paper
	histories        clientHistories
	trace            trace
	counts           Counts
	healed           bool
	lastSlowUnit     time.Duration      // when a printer with mechanics last put out a unit
	medianHolds      bool               // at most one clock was ever wrong, and no member started with a wrong one: the median of the clocks is the true time
	misled           bool               // misleadClocks has struck
	maxBehind        time.Duration      // the most that a believed clock was behind
	maxAhead         time.Duration      // the most that a believed clock was ahead
	clocksAgree      bool               // no clock is far off
	agreementChanged time.Duration      // when clocksAgree last changed
	recentDecisions  []*queuepb.Command // the newest decisions of drivers, for StaleDecision
	forgeries        []forgery
	lastMarks        map[uint64]*queuepb.Mark // what the mutant resume-with-an-old-mark remembers, by device
	backup           *backup                  // of all disks; nil: none
	successor        *successor               // nil unless the cluster was made of a backup
	rollback         *rollback                // of one disk; nil: none
	defect           defect
	hostFaults       hostFaults
	flood            *flood // nil: none
	vigil            *vigil // non-nil during endure
	unattended       bool   // there is no administrator
	neglected        bool   // the administrator looks only after the members
	coreSeed         uint64 // seeds the cores; each start of a member gets its own
}

// epoch is the wall-clock time at which a run starts.
var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// An event happens at a point in virtual time. Events of the same time happen in the order in which they were
// scheduled.
type event struct {
	at  time.Duration
	seq uint64
	do  func()
}

type events []event

func (e events) Len() int { return len(e) }
func (e events) Less(i, j int) bool {
	return e[i].at < e[j].at || e[i].at == e[j].at && e[i].seq < e[j].seq
}
func (e events) Swap(i, j int) { e[i], e[j] = e[j], e[i] }
func (e *events) Push(x any)   { *e = append(*e, x.(event)) }
func (e *events) Pop() any {
	last := len(*e) - 1
	x := (*e)[last]
	(*e)[last] = event{}
	*e = (*e)[:last]
	return x
}

// after schedules do, whichever members are up by then.
func (w *World) after(d time.Duration, do func()) {
	w.nextEvent++
	heap.Push(&w.events, event{w.now + max(d, 0), w.nextEvent, do})
}

// runUntil runs all events up to end, and sets the clock to it.
func (w *World) runUntil(end time.Duration) {
	for len(w.events) > 0 && w.events[0].at <= end {
		e := heap.Pop(&w.events).(event)
		w.now = e.at
		e.do()
	}
	w.now = end
}

// between draws a duration from low to high.
func (w *World) between(low, high time.Duration) time.Duration {
	return low + time.Duration(w.random.Int64N(int64(high-low)+1))
}

// oneIn is true once in n times.
func (w *World) oneIn(n int) bool { return w.random.IntN(n) == 0 }

// A Violation says that an invariant does not hold. Invariant is its number in docs/internals/rules.md; 0 stands for a promise
// that a package makes.
type Violation struct {
	Invariant int
	Text      string
	At        time.Duration
}

func (v *Violation) Error() string {
	return fmt.Sprintf("invariant %d, at %v: %s", v.Invariant, v.At, v.Text)
}

// violated ends the run with a Violation. After a rollback of one disk, only the invariant about that counts.
func (w *World) violated(invariant int, format string, args ...any) {
	if !w.mutant.HistoriesOnly && (!w.rolledBack() || invariant == rollbackInvariant) {
		panic(&Violation{invariant, fmt.Sprintf(format, args...), w.now})
	}
}

// crashed ends the run because a member panics or ends without a reason.
func (w *World) crashed(format string, args ...any) {
	w.violated(0, format, args...)
	w.violated(rollbackInvariant, format, args...)
}

// violatedHistory ends the run because the answers that clients got contradict each other.
func (w *World) violatedHistory(format string, args ...any) {
	panic(&Violation{13, fmt.Sprintf(format, args...), w.now})
}

// A Result describes how a run ended.
type Result struct {
	Violation *Violation
	Hash      uint64
	Counts    Counts
	Entries   int
	Pages     int
	Virtual   time.Duration
	// Transcript is the text of the run, if Plan.Transcript asked for it.
	Transcript []byte
}

// Run runs a plan, with a planted bug or the zero Mutant. The caller must first seed crypto/rand with the plan's seed.
func Run(p Plan, m Mutant) (r Result) {
	w := newWorld(p, m)
	defer func() {
		switch x := recover().(type) {
		case nil:
		case *Violation:
			r.Violation = x
			w.trace.logf(w.now, "VIOLATION: %v", x)
		default:
			panic(x)
		}
		r.Hash, r.Counts, r.Transcript = w.trace.sum(), w.counts, w.trace.text
		r.Entries, r.Pages, r.Virtual = len(w.committed.entries), len(w.paper.sheets), w.now
	}()
	w.run()
	return r
}

func newWorld(p Plan, m Mutant) *World {
	w := &World{plan: p, mutant: m, medianHolds: true, clocksAgree: true, random: rand.New(rand.NewPCG(p.Seed, 0x5eed))}
	w.trace.enabled = p.Transcript
	w.hostFaults.random = rand.New(rand.NewPCG(p.Seed, 0xdead))
	w.coreSeed = p.Seed << 20
	w.committed.init(w)
	w.paper.init(w)
	w.histories.init(w)
	w.clients.init(w)
	w.network.init(w)
	for i := range p.Sites {
		w.sites = append(w.sites, newSite(w, i+1))
	}
	trays := p.Printers
	if p.Pool {
		trays++
	}
	for i := range trays {
		w.addTray(p.deviceKind(i))
	}
	for i := range p.Members {
		w.members = append(w.members, newMember(w, uint64(i+1)))
	}
	return w
}

// run starts the members, plays the plan, heals the world and checks how everything ended.
func (w *World) run() {
	for _, m := range w.members {
		m.after(w.between(0, 20*time.Millisecond), m.start)
	}
	for i, s := range w.plan.Steps {
		if !w.plan.Dropped[i] {
			w.after(s.At, func() { w.execute(s) })
		}
	}
	w.after(100*time.Millisecond, w.clients.configure)
	w.after(time.Second, w.clients.attend)
	if w.plan.Checks {
		w.after(time.Second, w.clients.checkPrinters)
	}
	w.after(time.Second, w.watchExpiry)
	w.after(time.Second, w.watchWaits)
	w.after(time.Second, w.watchStalls)
	w.after(time.Second, w.watchLearners)
	w.startSites()
	w.startFlood()
	w.watchReaders(map[uint64]reader{})
	if w.plan.script != nil {
		w.plan.script(w)
	}
	w.startDefect()
	w.runUntil(w.plan.Length)
	if w.rollback != nil {
		w.finishRollback()
		return
	}
	w.heal()
	w.endure()
	w.outlast()
	w.drain()
	w.finalReads()
	if !w.mutant.HistoriesOnly {
		w.checkEnd()
	}
	w.histories.check()
	if w.backup != nil && !w.mutant.HistoriesOnly {
		w.restore()
	}
}
