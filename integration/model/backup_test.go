package model

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// This file has the moves of rule R13: a new cluster is made of a backup, and a person gets it printing again.

// makesCluster makes the moves of a backup and of its restore. The backup stays, so it can be restored again, unless
// the new cluster replaces it by one of its own.
func (m *model) makesCluster(s *state, emit emit) {
	if s.newClusters == 0 || s.restored > 0 {
		return
	}
	if (s.saved == nil || s.saved.cluster() != s.cluster()) && m.noticed(s) {
		t := *s
		t.saved = &state{node: s.node, entitlements: s.entitlements, successor: s.successor}
		emit(m.say("somebody makes a backup"), true, &t)
	}
	if s.saved == nil {
		return
	}
	t := *s
	if t.newClusters--; t.newClusters == 0 {
		t.saved = nil
	}
	var skipped uint64
	t.node, skipped = m.library.restore(s.saved.node, m.newClusters-t.newClusters)
	t.drivers, t.late, t.torn, t.entitlements = nil, nil, make([]uint64, len(m.trays)), nil
	t.trays = nil
	for _, old := range s.trays {
		tray := *old
		tray.paper = slices.Clone(old.paper)
		for i := range tray.paper {
			tray.paper[i].forget(t.node)
		}
		t.trays = append(t.trays, &tray)
	}
	t.successor = m.succeed(s, t.node, skipped)
	if next := t.successor.skippedJobs + uint64(len(t.node.jobs)) + 1; next <= t.successor.lastJob {
		t.wrong("R13: the next job is number %d, and %d was given", next, t.successor.lastJob)
	}
	m.begin(&t)
	emit(m.say("cluster %s is made of the backup; a leader of term %d", t.cluster(), t.node.term), true, &t)
}

// noticed reports whether all devices have answered since the disks were put back, if they were. A backup from before
// that cannot tell its own jobs from those of the log that is gone.
func (m *model) noticed(s *state) bool {
	return m.restored == 0 || !slices.ContainsFunc(s.node.drives, func(d queue.Drive) bool { return !d.Resumed && d.Renew == "" })
}

// resumeAll returns the state in which the devices have answered their first claims, one after the other.
func (m *model) resumeAll(s *state) *state {
	for i := range s.drivers {
		for !s.node.drives[i].Resumed {
			m.drives(s, i, s.drivers[i], func(_ string, fault bool, next *state) {
				if !fault {
					s = next
				}
			})
		}
	}
	return s
}

func (s *state) cluster() string { return s.node.drives[0].Cluster }

// A restoration is what State.Restore made of a node.
type restoration struct {
	*node
	skipped uint64
}

// restore returns the first node of the nth new cluster, and how many job numbers it has skipped. The search finds jobs
// by their numbers, so the node goes on counting without the gap.
func (l *library) restore(n *node, nth int) (*node, uint64) {
	if r, ok := n.restorations[nth]; ok {
		return r.node, r.skipped
	}
	s, err := queue.Load(n.each)
	must(err)
	last := s.LastJob()
	_, err = s.Restore(queue.Restoration{Cluster: fmt.Sprint("c", nth), Member: 1, FromBackup: true, Now: time.Unix(int64(nth), clock)}, n)
	must(err)
	r := restoration{skipped: s.LastJob() - last}
	if l.bug == noJump {
		r.skipped = 0
	}
	records := &node{records: maps.Clone(n.records)}
	records.write(s.Drain())
	edit(records, queue.Meta, func(m *queuepb.Meta) { m.NextJob, m.Gaps = last+1, nil })
	l.breakRestore(records)
	s, err = queue.Load(records.each)
	must(err)
	r.node = l.node(records, s, nil)
	if n.restorations == nil {
		n.restorations = map[int]restoration{}
	}
	n.restorations[nth] = r
	return r.node, r.skipped
}

// breakRestore changes the records of a new cluster as the bug demands.
func (m *model) breakRestore(n *node) {
	switch m.bug {
	case notHeld:
		edit(n, queue.Live, func(j *queue.Job) { j.State, j.Reason, j.Restored = uint32(queue.Pending), "", nil })
	case notStopped:
		edit(n, queue.Printers, func(p *queue.Printer) { p.Restored = false })
	case ownDevicesOnly:
		edit(n, queue.Live, func(j *queue.Job) {
			j.Restored.Unanswered = slices.DeleteFunc(j.Restored.Unanswered, func(id uint64) bool { return id == 0 })
		})
	case heldUnprinted:
		edit(n, queue.Live, func(j *queue.Job) { j.Printed, j.Start = 0, 0 })
	case renewForgotten:
		edit(n, queue.Devices, func(d *queue.Device) { d.Renew = "" })
	}
	n.sum()
}

// recovers emits what a person may do after a restore: adopt and resume printers, and let held jobs go on.
func (m *model) recovers(s *state, emit emit) {
	if s.successor == nil {
		return
	}
	var list commands
	for _, p := range s.node.printers {
		waits := func(j *queue.Job) bool { return j.Printer == p.Name && queue.JobState(j.State) == queue.Pending }
		switch {
		case m.orderly && !slices.ContainsFunc(s.node.jobs, waits):
		case p.Restored, slices.ContainsFunc(s.node.drives, func(d queue.Drive) bool { return d.Printer == p.Name && d.Stopped }):
			list = append(list, adopt(p.Name))
		case p.Paused:
			list = append(list, unpause(p.Name))
		}
	}
	for _, j := range s.node.jobs {
		switch {
		case queue.JobState(j.State) != queue.Held:
		case j.Reason == "in-doubt":
			list = append(list, resolvePrinted(j.Id, j.Printed))
		case queue.Finding(j.Restored.GetFinding()) == queue.PartlyPrinted:
			list = append(list, startOver(j.Id))
		case j.Restored == nil || queue.FindingOf(j.Restored) != queue.Unanswered || m.impatient:
			list = append(list, release(j.Id))
		}
	}
	for _, c := range list {
		if t := *s; m.commit(&t, c) {
			emit(m.say("a person asks: %s%s", said{c}, findingText{s.node.job(c.GetRelease().GetJob())}), false, &t)
		}
	}
}

type findingText struct{ *queue.Job }

func (j findingText) String() string {
	if j.GetRestored() == nil {
		return ""
	}
	return ", which is " + queue.FindingOf(j.Restored).String()
}

// nameRestore adds the backup, and what is expected after a restore.
func (s *state) nameRestore(d *ident) {
	d.flag(s.saved != nil)
	if b := s.saved; b != nil {
		d.add(&b.node.ident)
		for _, e := range b.entitlements {
			d.text(string(e.times))
		}
		b.successor.name(d)
	}
	s.successor.name(d)
}
