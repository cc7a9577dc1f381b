package sim

import (
	"maps"
	"slices"

	"printq/printer"
	"printq/queue"
)

// Counts says how often each fault, each race and each recovery occurred.
type Counts map[string]int

func (c *Counts) add(what string) {
	if *c == nil {
		*c = Counts{}
	}
	(*c)[what]++
}

// Merge adds the counts of another run.
func (c *Counts) Merge(other Counts) {
	for _, k := range slices.Sorted(maps.Keys(other)) {
		if *c == nil {
			*c = Counts{}
		}
		(*c)[k] += other[k]
	}
}

// Races are the races that must occur in every long range of seeds.
var Races = []string{
	"race: old leader's page arrives after its term",
	"race: leader change in the middle of a page",
	"race: page printed but not recorded when the term ended",
	"race: crash between device write and commit",
	"race: all members restart at once",
	"race: device unreachable at takeover",
	"race: entry of an older term committed by a new leader",
	"race: decision proposed in a later term",
	"race: decision committed in a later term",
	"race: leader again two terms later, old goroutines alive",
	"race: submit retried over a leader change",
	"race: cancel against a page under way",
	"race: leadership transfer timed out",
	"race: slow member sees a stale claim",
	"race: second printer on one device refused",
	"race: leader whose clock jumped raises an alarm",
	"race: job expired in time under a clock that jumped",
}

// countOldGoroutines counts a process that leads again while operations from an earlier term of its own are still
// under way.
func (w *World) countOldGoroutines(m *member, term uint64) {
	for _, h := range m.driver.handlers {
		if h.previous != nil && (h.previous.inFlight > 0 || !h.previous.done) && h.previous.op.Term+2 <= term {
			w.counts.add("race: leader again two terms later, old goroutines alive")
			return
		}
	}
}

// countUnrecordedPages counts pages that were out but not recorded when a new term began.
func (w *World) countUnrecordedPages(old []queue.Drive) {
	for _, d := range old {
		if d.Work != nil && w.paper.lastUnit(d.Work.Job, d.Work.Attempt) > d.Work.Printed {
			w.counts.add("race: page printed but not recorded when the term ended")
		}
	}
}

// countLatePages counts pages that arrive at a fenced device after their leader's term.
func (w *World) countLatePages(t *tray, r request) {
	if r.op.Kind != printer.PrintUnit {
		return
	}
	if r.op.Term < w.committed.state.Term() {
		w.counts.add("race: old leader's page arrives after its term")
		if t.site != nil {
			w.counts.add("site: old leader's page arrives after its term")
		}
	}
	d := w.committed.drive(t.deviceID())
	if d != nil && d.Work != nil && d.Work.Attempt == r.op.Unit.Attempt && d.Work.Stopping {
		w.counts.add("race: cancel against a page under way")
	}
}

// countStaleClaims counts drivers that are told of a claim which is no longer live.
func (w *World) countStaleClaims(m *member, d queue.Drive) {
	now := w.committed.drive(d.Device)
	if now != nil && d.Token != (queue.Token{}) && d.Token != now.Token && d.Token.Term == m.driver.term {
		w.counts.add("race: slow member sees a stale claim")
	}
}

// countLateUnits counts units that arrive at a printer without a fence after their leader's term.
func (w *World) countLateUnits(t *tray, r request, i printedUnit) {
	if r.op.Term < w.committed.state.Term() {
		w.counts.add("race: old leader's unit arrives after its term, " + t.plain.class.String())
	}
	d := w.committed.drive(t.deviceID())
	if d != nil && d.Work != nil && d.Work.Attempt == i.attempt && d.Work.Stopping {
		w.counts.add("race: cancel against a unit under way, " + t.plain.class.String())
	}
}

// Required returns everything that must occur in a long range of seeds: every kind of fault, every race and every
// recovery. Rarer things are counted and shown only.
func Required() []string {
	all := slices.Concat(Races, defectsRequired(), []string{floodRefused, floodSpares, readerSentAway})
	for k := firstFault + 1; k < lastFault; k++ {
		all = append(all, "fault: "+k.String())
	}
	for _, k := range []Kind{Cancel, Hold, Release, Move, Reprint, ForceMove, SetPrinter} {
		all = append(all, "client: "+k.String())
	}
	for k := SetPrinter + 1; k < lastKind; k++ {
		if k.byClient() {
			all = append(all, "client: "+k.String())
		} else if k != RollBack && k != Fork { // see TestRollbacks
			all = append(all, "fault: "+k.String())
		}
	}
	for m := Head; m < deviceKinds; m++ {
		for x := faultKill; x < midUnitFaults; x++ {
			all = append(all, "fault: "+x.String()+", "+m.String()+" at work")
		}
		if m == Head {
			continue
		}
		for _, what := range []string{"job in doubt, ", "torn page, ", "unit on paper, ", "unit in doubt printed twice, "} {
			all = append(all, what+m.class().String())
		}
		for f := lost; f <= torn; f++ {
			all = append(all, "fault: "+deliveryNames[f]+", "+m.class().String())
		}
	}
	return append(all,
		"fault: head crashed in the middle of a unit", "fault: printer lost its power with units in its buffer, blind",
		"fault: printer lost its power with units in its buffer, counted", "fault: member ended with an open connection, blind",
		"fault: member ended with an open connection, counted", "race: new leader's connection waits for the old one's",
		"printer ends a silent connection", "printer in use", "window waits for paper", "counter went back", "spooler forgot its jobs",
		"job found at a spooler by its name", "job in doubt resolved by looking at the paper",
		"history checked", "answer sent again", "job goes on behind another", "job goes on before a waiting one",
		"one key acknowledged twice", "read answered", "line tailed", "job in doubt", "job expired",
		"frame lost", "frame duplicated", "frame delayed", "frame lost in a partition", "frame lost with its connection",
		"request to a device duplicated", "request to a device delayed", "device's reply lost", "repeated page not printed again",
		"device crashed between printing and answering", "device crashed before it printed",
		"power loss that lost data", "power loss: truncated file", "power loss: torn write",
		"power off while saving", "power off while saving a hard state alone", "power off while installing a snapshot",
		"process ends while a batch is written to state.db", "frame overtaken by a later one", "snapshot under a partition",
		"sync on a stalled disk", "paused for longer than an election",
		"member ends: power", "member ends: sync", "member ends: full",
		"device of another cluster", "device of another identity", "device adopted",
		"wiped member refused",
		"operation aborted", "forced cancel", "forced hold", "job at a dead device: forced cancel", "job at a dead device: forced hold",
		"attempt ended at a broken device: yielded", "attempt ended at a broken device: in-doubt", "job expired after it was given to a device",
		"job begins at another printer's device", "job begins after its release at a printer", "job not collected", "further document begins",
		"job needs a person: in-doubt", "job needs a person: cannot-stop", "job needs a person: printer-stopped", "job needs a person: no-device",
		"alias promoted", "rename interrupted", "rename refused: device-busy", "rename refused: device-reserved", "rename refused: promote-redirected",
		"rename refused: promote-unadopted", "job comes to a printer that limits copies", "job comes to a printer that enforces its offers",
		"snapshot begun", "snapshot installed", "snapshot aborted", "document taken from another member",
	)
}
