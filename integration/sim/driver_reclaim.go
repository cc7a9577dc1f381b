package sim

import (
	"time"

	"printq/printer"
)

// This file does for the connection of a failed host what packages stream and reach do in production.

// maxReclaims is how often in a term a driver ends the connections of earlier leaders.
const maxReclaims = 3

// A socket is what a driver remembers of its Opens at one printer.
type socket struct {
	term     uint64 // of the last Open
	reclaims int    // that are left in this term
	failed   bool   // the last Open of this term has failed
}

func (s *socket) opened(err error) {
	if s.failed = err != nil; !s.failed {
		s.reclaims = 0
	}
}

// answers reports whether the printer says on its connection what it has printed.
func (p *plainPrinter) answers() bool { return p.confirms() || p.uncountedLaser() }

// reclaim ends the connections that others have left at a printer, before an Open. It spares a silent printer, because the data
// that such a printer has acknowledged counts as sent.
func (s *simDriver) reclaim(h *deviceHandler, p *plainPrinter, op *printer.Operation) {
	w, k := s.w, &h.socket
	if !w.plan.DeadHosts || op.Kind != printer.OpenDevice {
		return
	}
	if k.term != op.Term {
		*k = socket{term: op.Term, reclaims: maxReclaims}
	}
	allowed := p.answers() || w.mutant.ReclaimsSilent
	needed := op.Opening.Busy || k.failed
	if !allowed || !needed || k.reclaims == 0 {
		return
	}
	k.reclaims--
	if s.m.cutFrom(p.tray) || p.tray.down || p.tray.hung {
		return
	}
	for _, l := range p.openLinks() {
		if s.canReclaim(l) {
			l.endByReclaim()
		}
	}
}

// canReclaim reports whether this host has the source address of a connection, and does not know that connection. With a shared
// address, that includes the connection of an earlier leader that is alive.
func (s *simDriver) canReclaim(l *link) bool {
	if l.member == s.m {
		return l.abandoned && l.incarnation != s.m.incarnation
	}
	return s.w.plan.SharedAddress
}

// endByReclaim resets a connection at the printer.
func (l *link) endByReclaim() {
	p, w := l.p, l.p.w
	if p.dropUnread(l) {
		l.partialUnit = nil // it came after the dropped units
	}
	if !l.abandoned {
		w.counts.add("dead host: connection of a living host reclaimed")
	} else if !w.plan.SharedAddress {
		w.counts.add("dead host: reclaimed after a restart")
	}
	l.endAbandoned("reclaimed")
	l.endAtPrinter()
	l.failAfter(w.hostFaults.between(time.Millisecond, time.Second))
	if !p.blocked() {
		p.notifyIdle()
	}
}

// dropUnread drops some of the last units of a connection, which the printer had acknowledged but not read. It reports whether
// there were any. Unlike after a power failure, the checks excuse no page that is lost in this way.
func (p *plainPrinter) dropUnread(l *link) bool {
	w, read := p.w, len(p.buffer)
	for read > 0 && p.buffer[read-1].link == l && !p.hasBegun(read-1) && !w.hostFaults.oneIn(4) {
		read--
	}
	unread := p.buffer[read:]
	if len(unread) == 0 {
		return false
	}
	for _, i := range unread {
		w.counts.add("dead host: unread unit dropped, " + p.dialect())
		w.trace.logf(w.now, "device %d drops job %d unit %d unread", p.tray.number, i.job, i.unit)
	}
	p.buffer, p.countDue = p.buffer[:read], unread[0].dueBefore
	return true
}

// hasBegun reports whether the printer has begun to print the unit at this place in its buffer.
func (p *plainPrinter) hasBegun(place int) bool {
	b := p.buffer[place].batch
	return place == 0 && p.printing || b != nil && b.out > 0
}

// dialect names the kind of printer for the counts.
func (p *plainPrinter) dialect() string {
	switch {
	case p.countsReceipts():
		return "receipts"
	case p.uncountedLaser():
		return "uncounted laser"
	}
	return p.model()
}
