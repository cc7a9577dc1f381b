package sim

import (
	"bytes"
	"slices"
)

// A lostLog is what was committed after all disks were copied. The copies may hold its first entries all the same, saved
// but not yet committed. If these commit again, so do their attempts, and what these have printed counts.
type lostLog struct {
	entries []entry // that have not been committed again
	paper   *paper
	sheets  []sheet // of attempts that began in these entries, and that their devices remember
}

// noteLost takes the run whose disks are put back.
func (p *paper) noteLost(before *World) {
	kept := before.backup.entries
	p.lost = lostLog{entries: before.committed.entries[kept:], paper: &before.paper}
	for i, s := range before.paper.sheets {
		if s.attempt > uint64(kept)+1 && i >= before.trays[s.tray].firstSheet {
			p.lost.sheets = append(p.lost.sheets, s)
		}
	}
}

// entryCommitted takes over the paper of the attempts that began at this index, if the log is still the same as before
// the disks were put back.
func (p *paper) entryCommitted(index uint64, e entry) {
	l := &p.lost
	if len(l.entries) == 0 || l.entries[0].term != e.term || !bytes.Equal(l.entries[0].data, e.data) {
		*l = lostLog{}
		return
	}
	l.entries = l.entries[1:]
	for key, units := range l.paper.out {
		if key.attempt == index {
			p.out[key] = units
			p.w.counts.add("race: disks put back with an attempt that was not committed")
		}
	}
	for _, s := range l.sheets {
		stillLost := func(o sheet) bool { return o.attempt > index && o.tray == s.tray && o.job == s.job && o.unit == s.unit }
		if s.attempt == index && !slices.ContainsFunc(l.sheets, stillLost) {
			delete(p.w.trays[s.tray].printedBefore, pageKey{s.job, s.unit})
		}
	}
}
