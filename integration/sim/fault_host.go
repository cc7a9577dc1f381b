package sim

import (
	"math/rand/v2"
	"slices"
	"time"

	"printq/queue"
)

// In a plan with DeadHosts, the machine of a member loses power or freezes. Its connections stay open at the printers, and what it
// had not transmitted never arrives. Such a connection ends at the printer's idle timeout, or when a successor reclaims it.

const (
	// longIdleTimeout replaces linkIdleTimeout. It outlasts an election and several attempts to connect.
	longIdleTimeout = 20 * time.Second
	// hostFaultGap is the least time between two of these faults, so that most successors get to print.
	hostFaultGap = 5 * time.Second
)

// hostFaults is the state of this fault. It has its own random sequence, and draws nothing in other plans.
type hostFaults struct {
	random *rand.Rand
	next   time.Duration // no host fails before
}

func (f *hostFaults) oneIn(n int) bool { return f.random.IntN(n) == 0 }

func (f *hostFaults) between(low, high time.Duration) time.Duration {
	return low + time.Duration(f.random.Int64N(int64(high-low)+1))
}

// A transmission says how much of what a member has sent over a link reaches the printer. It counts the calls of link.send.
type transmission struct {
	sent, arrived int
	abandoned     bool   // the member's host has failed
	transmitted   int    // how many had left the host by then
	partialUnit   func() // delivers the unit of which the printer has only a part; nil: there is none
}

func (p *Plan) idleTimeout() time.Duration {
	if p.DeadHosts {
		return longIdleTimeout
	}
	return linkIdleTimeout
}

// threatenHost now and then lets the host of m fail soon after m has sent a unit to p.
func (w *World) threatenHost(m *member, p *plainPrinter) {
	f := &w.hostFaults
	if !w.plan.DeadHosts || w.now < f.next || !f.oneIn(4) {
		return
	}
	f.next = w.now + hostFaultGap
	within := 10 * time.Millisecond // the unit is probably under way
	if f.oneIn(2) {
		within = 100 * time.Millisecond
	}
	m.after(f.between(0, within), func() { w.failHost(m, p) })
}

// failHost cuts the power of a host, or freezes it. The printer often runs out of paper, too, so that the successor finds data in it.
func (w *World) failHost(m *member, p *plainPrinter) {
	if w.healed {
		return
	}
	f := &w.hostFaults
	if f.oneIn(2) {
		p.tray.inject(Step{Kind: OutOfPaper, For: f.between(2*time.Second, 6*time.Second)})
	}
	lasts := f.between(500*time.Millisecond, 8*time.Second)
	if f.oneIn(2) {
		w.counts.add("dead host: power cut")
		m.stop(true)
		m.startAfter(lasts)
		return
	}
	w.counts.add("dead host: frozen")
	w.trace.logf(w.now, "m%d freezes for %v", m.id, lasts)
	m.abandonLinks()
	m.pause(lasts)
}

// abandonLinks silences the connections of a host that fails. A frozen member finds them broken when it thaws.
func (m *member) abandonLinks() {
	w := m.w
	if !w.plan.DeadHosts {
		return
	}
	var links []*link
	for _, id := range m.driver.deviceIDs() {
		links = append(links, m.driver.handlers[id].link) // the printer may not know of it yet
	}
	for _, t := range w.trays {
		if t.plain != nil {
			links = append(links, t.plain.openLinks()...)
		}
	}
	for _, l := range links {
		if l == nil || l.member != m || l.abandoned || l.closedByPrinter || l.p.class == queue.WholeJob {
			continue
		}
		l.abandoned = true
		l.transmitted = l.arrived + w.hostFaults.random.IntN(l.sent-l.arrived+1)
		l.failAfter(w.hostFaults.between(time.Millisecond, time.Second))
		w.trace.logf(w.now, "m%d leaves its connection to device %d open", m.id, l.p.tray.number)
	}
}

// openLinks returns the connections that wait, and then the one that is served.
func (p *plainPrinter) openLinks() []*link {
	links := slices.Clone(p.waiting)
	if p.serving != nil {
		links = append(links, p.serving)
	}
	return links
}

// leftHost reports whether the next thing that is due at the printer was transmitted.
func (l *link) leftHost() bool {
	l.arrived++
	return !l.abandoned || l.arrived <= l.transmitted
}

// withholdUnit handles a unit that its host has not transmitted in full. The printer may have a part of the first such unit.
func (l *link) withholdUnit(r request, i printedUnit) {
	w := l.p.w
	w.counts.add("dead host: unit not transmitted")
	w.trace.logf(w.now, "m%d has not transmitted job %d unit %d", l.member.id, i.job, i.unit)
	if l.arrived == l.transmitted+1 && l.p.serving == l && w.hostFaults.oneIn(2) {
		l.partialUnit = func() { l.takeUnit(r, i) }
		return
	}
	l.inFlight--
	r.execution.inFlight--
}

// endAbandoned is called before the printer closes its end. The part of a unit then comes out as a torn page, or is discarded.
func (l *link) endAbandoned(how string) {
	if !l.abandoned {
		return
	}
	p, w := l.p, l.p.w
	w.counts.add("dead host: connection " + how)
	w.trace.logf(w.now, "device %d: the connection of m%d is %s", p.tray.number, l.member.id, how)
	if l.partialUnit != nil {
		w.counts.add("dead host: part of a unit")
		p.nextDeliveries = slices.Insert(p.nextDeliveries, 0, []delivery{lost, torn}[w.hostFaults.random.IntN(2)])
		l.partialUnit()
	}
}
