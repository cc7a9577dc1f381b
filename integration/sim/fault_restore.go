package sim

import (
	"maps"
	"time"

	"printq/log/logtest"
	"printq/queue"
)

// A backup is a copy of all members' disks at one moment.
type backup struct {
	members []*member // only what is on their disks
	entries int       // committed by then
}

// pageKey names a unit of a job.
type pageKey struct {
	job  uint64
	unit int
}

// backUp copies all disks, which are put back at the end of the run. Only devices with a fence notice that.
func (w *World) backUp() bool {
	if w.backup != nil || len(w.members) != w.plan.Members {
		return false
	}
	b := &backup{entries: len(w.committed.entries)}
	for _, t := range w.trays {
		if t.plain != nil {
			return false
		}
	}
	for _, m := range w.members {
		if m.gone || m.corrupted || m.wipes > 0 || m.dismissed || m.birthRecord == nil {
			return false
		}
		c := &member{id: m.id, disk: logtest.New(), store: m.store.clone(), birthRecord: m.birthRecord}
		for name, data := range m.disk.Files() {
			c.disk.SetFile(name, data)
		}
		b.members = append(b.members, c)
	}
	w.backup = b
	return true
}

// restore puts the copy back. The log then forgets what it has printed since, but the devices keep their marks: no page
// may come out of a device twice before somebody adopts it (rule R10). Then everything must finish.
func (w *World) restore() {
	w.trace.logf(w.now, "ALL DISKS ARE PUT BACK")
	next := newWorld(w.plan, w.mutant)
	next.now, next.trace, next.counts, next.coreSeed = w.now, w.trace, w.counts, w.coreSeed
	defer func() { w.now, w.trace, w.counts = next.now, next.trace, next.counts }()
	next.replay(w)
	for i, c := range w.backup.members {
		m := next.members[i]
		m.disk, m.store, m.birthRecord = c.disk, c.store, c.birthRecord
	}
	next.unattended = true
	next.startSites()
	next.heal()
	next.runUntil(next.now + 20*time.Second)
	for _, d := range next.committed.drives {
		if d.Reason == queue.HistoryLost {
			next.counts.add("device has printed for a log that is gone")
		}
	}
	next.unattended = false
	next.drain()
}

// replay takes over from another run what was committed when its disks were copied, and the devices with their paper.
func (w *World) replay(before *World) {
	last := uint64(before.backup.entries) + 1
	w.clients.pools = before.clients.pools
	w.takeSites(before)
	for i, old := range before.trays {
		if i == len(w.trays) {
			w.addTray(old.kind)
		}
		t := w.trays[i]
		t.carryOver(old)
		t.fence, t.timesForgotten, t.lastJob, t.printedBefore = old.fence, old.timesForgotten, old.lastJob, map[pageKey]bool{}
		for _, s := range before.paper.sheets[old.firstSheet:] {
			if s.tray == i && s.attempt > last {
				t.printedBefore[pageKey{s.job, s.unit}] = true
			}
		}
	}
	w.paper.open = maps.Clone(before.paper.open)
	w.paper.noteLost(before)
	for key, units := range before.paper.out {
		if key.attempt <= last {
			w.paper.out[key] = units
		}
	}
	w.mutant.HistoriesOnly = true // these entries were checked before
	for _, e := range before.committed.entries[:before.backup.entries] {
		w.committed.entries = append(w.committed.entries, e)
		w.committed.apply(e)
	}
	w.mutant.HistoriesOnly = before.mutant.HistoriesOnly
}
