package sim

import (
	"bytes"
	"errors"
	"maps"
	"time"

	"printq/log"
	"printq/log/logtest"
	"printq/node/consensus"
	"printq/queue"
)

// exit ends the process because of an error that production returned.
func (m *member) exit(err error) {
	if errors.Is(err, consensus.ErrRolledBack) {
		m.refused(err)
		return
	}
	if m.diskFault == "" && !m.corrupted {
		m.w.crashed("member %d ends: %v", m.id, err)
	}
	m.w.counts.add("member ends: " + m.diskFault)
	m.w.trace.logf(m.w.now, "m%d ends: %v", m.id, err)
	if errors.Is(err, logtest.ErrPower) {
		m.w.counts.add("power off while " + m.diskStep)
		m.stop(true)
	} else {
		m.stop(false)
	}
	m.startAfter(m.w.between(50*time.Millisecond, 4*time.Second))
}

// stop ends the process. With power, the disk also loses what was not synced.
func (m *member) stop(power bool) {
	if !m.up {
		return
	}
	if m.writing {
		m.w.counts.add("process ends while a batch is written to state.db")
	}
	m.w.trace.mix(1, m.id, uint64(m.w.now))
	m.w.trace.logf(m.w.now, "m%d is down (power %v)", m.id, power)
	m.w.paper.countUnrecorded(m)
	m.up, m.leadingTerm, m.writing = false, 0, false
	if power {
		m.abandonLinks()
	}
	for _, t := range m.w.trays {
		if t.plain != nil {
			t.plain.memberStopped(m, !power)
		}
	}
	m.incarnation++
	m.core, m.stagedStore, m.stagedDisk, m.deferred, m.paused, m.busyUntil = nil, nil, nil, nil, false, 0
	m.inbox = nil
	m.calls = nil // the clients' timeouts answer them
	m.store.unwritten = nil
	switch {
	case m.records.quarantine != "":
	case power || m.diskFault != "":
		m.linesKept = 0
	default:
		m.linesKept = len(m.history)
	}
	if power {
		m.losePower()
	} else {
		m.disk.Kill()
		m.disk.FailSync(0)
		m.disk.PowerOffAt(0)
	}
	m.w.network.memberStopped(m, !power)
}

// losePower makes the disk lose some or all of what was not synced.
func (m *member) losePower() {
	if m.w.oneIn(2) {
		m.records.promises, m.records.witnessed = nil, nil
	}
	before := m.disk.Files()
	m.disk.Crash(m.w.random)
	after := m.disk.Files()
	if !maps.EqualFunc(before, after, bytes.Equal) {
		m.w.counts.add("power loss that lost data")
	}
	for name, b := range after {
		switch was := before[name]; {
		case bytes.Equal(b, was):
		case bytes.HasPrefix(was, b):
			m.w.counts.add("power loss: truncated file")
		default:
			m.w.counts.add("power loss: torn write")
		}
	}
}

// startAfter schedules a start of the process.
func (m *member) startAfter(d time.Duration) {
	if m.startPending || m.gone {
		return
	}
	m.startPending = true
	m.after(d, m.start)
}

// start starts a process from what is on the disk.
func (m *member) start() {
	m.startPending = false
	switch {
	case m.up || m.gone:
		return
	case m.birthRecord == nil:
		m.bootstrap()
		return
	}
	lg, err := log.Open(m.disk.FS(), m.store.Head().Base, logOptions)
	if err != nil {
		m.openFailed(err)
		return
	}
	if m.diskFault != "full" {
		m.diskFault = ""
	}
	m.w.medianHolds = m.w.medianHolds && m.clockOffset == 0 // it cannot know that its clock jumped, and may hear only one other
	m.incarnation++
	m.startedAt = m.w.now
	m.w.coreSeed++
	m.log = newMemberLog(m, lg)
	m.driver = newDriver(m)
	m.calls, m.ledTerms, m.up = map[uint64]*call{}, map[uint64]bool{}, true
	m.applied = m.store.Head().Applied.Index
	if hs, _, err := lg.InitialState(); err == nil && hs.GetCommit() > m.applied {
		m.w.committed.observe(m, hs.GetCommit()) // perhaps only this member knew, and its last save reported an error
		m.applied = hs.GetCommit()
	}
	err = m.guard(func() (err error) {
		m.core, err = consensus.New(consensus.Config{
			ID: m.id, Seed: m.w.coreSeed, RetainEntries: retainEntries, CheckpointEvery: 100, BatchTicks: 4,
			Quarantine: m.w.mutant.quarantine(m),
		}, m.log, m.store, m, m.driver)
		return err
	})
	if err != nil {
		m.exit(err)
		return
	}
	m.w.trace.mix(2, m.id, uint64(m.w.now), m.applied)
	m.w.trace.logf(m.w.now, "m%d is up, applied %d", m.id, m.applied)
	m.w.network.memberStarted(m)
	m.following, m.symptoms, m.ticked = following{}, symptoms{}, false
	m.recallPromises()
	m.keepPromises()
	m.tick()
	m.reclaim()
	m.erase(0)
	m.watchFitness()
	m.w.flood.report(m)
	if m.w.mutant.ReplayDrives {
		m.replayDrives()
	}
	m.iterate(func() error { return nil })
	m.checkRestart()
}

func (m *member) openFailed(err error) {
	var damage *log.DamageError
	switch {
	case errors.As(err, &damage) && m.corrupted:
		m.gone = true
		m.w.counts.add("damaged disk refused")
		m.w.trace.logf(m.w.now, "m%d cannot open its log: %v", m.id, err)
	case m.diskFault != "":
		m.disk.Kill()
		if errors.Is(err, logtest.ErrPower) {
			m.w.counts.add("power off while opening the log")
			m.losePower()
			m.diskFault = ""
		}
		m.startAfter(m.w.between(200*time.Millisecond, 2*time.Second))
	default:
		m.w.crashed("member %d cannot open its log: %v", m.id, err)
	}
}

// logOptions keeps little of the log in memory, so that most reads go to the disk.
var logOptions = log.Options{SegmentBytes: segmentBytes, WriteAheadBytes: -1, CacheBytes: 4 << 10}

// replayDrives implements Mutant.ReplayDrives.
func (m *member) replayDrives() {
	state, err := queue.Load(m.store.Each)
	if err == nil && state.Term() > 0 {
		m.driver.lead(background, state.Term(), state.Drives())
	}
}

func (m *member) tick() {
	m.inLoop(tick, func() error {
		m.tick()
		m.ticked = true
		if m.leadingTerm != 0 {
			m.lockRenewed = m.w.now
		}
		return m.core.Tick(m.instant())
	})
}

// reclaim does what node's goroutine does that frees space in the log.
func (m *member) reclaim() {
	m.after(m.w.between(500*time.Millisecond, 2*time.Second), func() {
		for more := true; more && m.up && m.records.quarantine == ""; {
			var err error
			m.diskStep = "tidying the log"
			_, more, err = m.log.Reclaim(background)
			if _, damaged := errors.AsType[*log.DamageError](err); damaged && m.corrupted {
				m.w.counts.add("damaged document stays in its segment")
				more = true
			} else if err != nil {
				m.exit(err)
				return
			}
		}
		m.reclaim()
	})
}

// erase does a round of node's erasing, but does not wait for the base. last is where the log ended in the round before.
func (m *member) erase(last uint64) {
	m.inLoop(m.w.between(3*time.Second, 8*time.Second), func() error {
		if m.records.quarantine != "" {
			return nil
		}
		m.core.Compact(last)
		m.diskStep = "tidying the log"
		err := m.log.Erase(background, queue.PayloadOffset)
		if _, damaged := errors.AsType[*log.DamageError](err); err != nil && (!damaged || !m.corrupted) {
			return err
		}
		last, _ = m.log.LastIndex()
		m.erase(last)
		return m.log.Seal()
	})
}
