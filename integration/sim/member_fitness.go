package sim

import (
	"errors"
	"syscall"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"printq/node/consensus"
	"printq/node/nodepb"
	"printq/printer"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/render/failure"
	"printq/queue"
)

// This file stands in for the goroutines by which node.Node and printer.Driver find out whether a member is fit to lead. They run
// only in plans with a Defect, and have production's timeouts.
const (
	probeTimeout = 2500 * time.Millisecond
	readTimeout  = 5 * time.Second
	readsUnfit   = 20 * time.Second
)

// symptoms are what a process has noticed.
type symptoms struct {
	unmade    bool            // it could not render or store a page
	hungAt    time.Duration   // when a read began that hangs; 0: none does
	hungFetch *raftpb.Message // announced the snapshot of which nothing arrives
	shortDisk bool
	syncs     int // since the last look
	syncTotal time.Duration
	slowLooks int // how many looks have found slow syncs
}

// MissingFile implements consensus.Shell. No plan deletes the files of a running member.
func (m *member) MissingFile() string { return "" }

// OpenFiles implements consensus.Shell. No plan limits them.
func (m *member) OpenFiles() (limit uint64, exhausted bool) { return 0, false }

// Probe implements consensus.Shell.
func (m *member) Probe(targets []consensus.Target, done func([]*nodepb.Finding)) {
	var found []*nodepb.Finding
	takes := m.w.between(time.Millisecond, 20*time.Millisecond)
	for _, target := range targets {
		f := &nodepb.Finding{Device: target.Device, Error: "no answer"}
		switch t := m.w.trayAt(target.URI); {
		case t.site != nil:
			if m.driver.hub.tunnels[t.site.name] != nil {
				f.Result = nodepb.Finding_OPEN
			}
		case t.owner != 0 && t.owner != m.id:
		case t.off || m.cutFrom(t):
			takes = probeTimeout
		case t.starting():
			f.Result = nodepb.Finding_REFUSED
		default:
			f.Result = nodepb.Finding_OPEN
		}
		m.w.trace.logf(m.w.now, "m%d probes %s: %v", m.id, target.URI, f.Result)
		found = append(found, f)
	}
	m.inLoop(takes, func() error { done(found); return nil })
}

// SelfTest implements consensus.Shell.
func (m *member) SelfTest(done func(passed bool)) {
	m.inLoop(m.w.between(10*time.Millisecond, 3*time.Second), func() error {
		m.symptoms.unmade = m.has(NoPages) || m.has(NoRenderer)
		done(!m.symptoms.unmade && !m.has(HangingReads))
		return nil
	})
}

// watchFitness tells the core every second what the process has noticed.
func (m *member) watchFitness() {
	if m.w.plan.Defect == nil {
		return
	}
	m.after(time.Second, m.watchFitness)
	m.inLoop(0, func() error {
		s := &m.symptoms
		m.core.SetPagesUnwritable(s.unmade && m.has(NoPages))
		m.core.SetNoRenderer(s.unmade && m.has(NoRenderer))
		m.core.SetReadHangs(s.hungAt > 0 && m.w.now-s.hungAt >= readsUnfit && m.has(HangingReads))
		if short := m.has(ShortDisk); short || s.shortDisk {
			s.shortDisk = short
			m.reportShortDisk(short)
		}
		if s.syncs > 0 {
			m.core.NoteSyncs(s.syncTotal / time.Duration(s.syncs))
			if s.syncs, s.syncTotal = 0, 0; m.has(SlowSyncs) {
				s.slowLooks++
			}
		}
		return nil
	})
}

func (m *member) reportShortDisk(short bool) {
	const limit = 1 << 30
	switch {
	case !m.w.plan.Defect.Reserve:
		m.core.SetLowDisk(short)
	case short:
		m.core.SetDisk(limit*9/10, limit, m.applied)
	default:
		m.core.SetDisk(4*limit, limit, m.applied)
	}
}

// errUnmade has the effect of the driver's own error for a page that it could not make: nothing was sent.
var errUnmade = errors.Join(failure.Broken, device.ErrUnreachable, syscall.ENOSPC)

// render fails if a defect keeps the member from making the pages of a document.
func (m *member) render(w *queue.Work) error {
	if w.Format != document.PDF || !m.has(NoPages) && !m.has(NoRenderer) {
		return nil
	}
	m.symptoms.unmade = true
	return errUnmade
}

// readDelay returns how long an operation waits for a read that hangs, before its document comes from another member.
func (m *member) readDelay(op *printer.Operation) time.Duration {
	if op.Work == nil || !m.has(HangingReads) {
		return 0
	}
	if m.symptoms.hungAt == 0 {
		m.symptoms.hungAt = m.w.now
	}
	return max(0, m.symptoms.hungAt+readTimeout-m.w.now)
}
