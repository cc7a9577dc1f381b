package queue

import (
	"testing"

	"printq/queue/queuepb"
)

// amongLabels returns a label printer that has the jobs 1 to 4. Job 5 is bound, and unsent.
func amongLabels(t *testing.T, version uint32, policy string) pipeline {
	p := pipeline{world: newWorldAt(t, version), class: Blind}
	p.blindPrinter(&queuepb.PrinterSettings{InDoubt: policy}, 1)
	p.answers(1, &queuepb.Resume{Class: uint32(Blind)})
	label := func(m *queuepb.Submit) { m.Format = formatZPL }
	for range 4 {
		p.send(oneSheet(label))
		p.takes(1, 5)
	}
	p.send(oneSheet(label))
	return p
}

// canceledAmongLabels is amongLabels while job 3 is being canceled.
func canceledAmongLabels(t *testing.T, version uint32, policy string) pipeline {
	p := amongLabels(t, version, policy)
	p.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 3}}})
	p.has(1, "[1 2 3 4] 5")
	return p
}

func (p pipeline) cameOut(job uint64, labels uint32) {
	p.Helper()
	p.must(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: job, Answer: &queuepb.Resolve_CameOut{CameOut: labels}}}})
}

func TestNeighborsInDoubtReserveTheDevice(t *testing.T) {
	for name, c := range map[string]struct {
		act      func(pipeline)
		want     string
		reserved uint64
	}{
		"no answer":        {func(pipeline) {}, "[] 0", 1},
		"first is missing": {func(p pipeline) { p.cameOut(1, 0) }, "[] 0", 2},
		"last is missing":  {func(p pipeline) { p.cameOut(2, 0) }, "[] 0", 1},
		"both are missing": {func(p pipeline) { p.cameOut(2, 0); p.cameOut(1, 0) }, "[] 1", 0},
		"one came out":     {func(p pipeline) { p.cameOut(1, 1); p.cameOut(2, 0) }, "[] 2", 0},
		"step aside": {func(p pipeline) {
			p.must(&queuepb.Command{Body: &queuepb.Command_StepAside{StepAside: &queuepb.StepAside{Job: 1}}})
		}, "[] 4", 0},
	} {
		t.Run(name, func(t *testing.T) {
			p := canceledAmongLabels(t, ownerVersion, policyWait)
			p.loses(1, 2)
			p.discards(3, 4)
			p.must(p.ending(5, &queuepb.Done{Stopped: true}))
			p.has(1, "[] 0")
			c.act(p)
			p.has(1, c.want)
			if got := p.devices[1].reserved().id(); got != c.reserved || p.NeedsPerson(5) != (got != 0) {
				t.Errorf("the device is reserved for job %d, and job 5 says: %s", got, p.Waits(5))
			}
		})
	}
}

func TestUnsentJobWaitsForNeighborsInDoubt(t *testing.T) {
	for name, c := range map[string]struct {
		version      uint32
		policy       string
		force, waits bool
	}{
		"wait":        {version: ownerVersion, policy: policyWait, waits: true},
		"hold":        {version: ownerVersion, policy: "hold"},
		"force":       {version: ownerVersion, policy: policyWait, force: true},
		"old cluster": {version: paperVersion, policy: policyWait},
	} {
		t.Run(name, func(t *testing.T) {
			p := canceledAmongLabels(t, c.version, c.policy)
			p.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 3, Force: c.force}}})
			p.failsOver()
			p.answers(1, &queuepb.Resume{Class: uint32(Blind)})
			if p.has(1, "[] 5"); p.Drive(1).Work.Withdrawn != c.waits {
				t.Errorf("withdrawn: %v, want %v", !c.waits, c.waits)
			}
		})
	}
}

// The first report is enough: a failover may lose the others.
func TestClearedLabelsReserveTheDevice(t *testing.T) {
	for _, version := range []uint32{paperVersion, ownerVersion} {
		for _, cleared := range []bool{false, true} {
			p := amongLabels(t, version, policyWait)
			p.takes(1, 5)
			p.must(p.ending(1, &queuepb.Done{Stopped: true, Unclear: true, Failure: "gone", Cleared: cleared}))
			p.failsOver()
			p.answers(1, &queuepb.Resume{Class: uint32(Blind)})
			for id := uint64(1); id <= 5; id++ {
				if got := p.devices[1].reserved().id(); (got == id) != (cleared && version == ownerVersion) {
					t.Errorf("version %d, cleared %v: reserved for job %d before the answer for job %d", version, cleared, got, id)
				}
				p.cameOut(id, 1)
			}
		}
	}
}
