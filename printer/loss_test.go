package printer

import (
	"math/rand/v2"
	"testing"

	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/printer/ticket"
	"printq/queue"
)

// midwayAtLaser returns a planner whose laser has no counter, and has received two of four pages.
func midwayAtLaser() (*planner, *queue.Work) {
	p, w := &planner{Core: &Core{random: rand.New(rand.NewPCG(1, 2))}}, &queue.Work{Attempt: 1, Units: 4, Copies: 1, Printed: 2}
	p.drive.Work, p.drive.Class = w, queue.Blind
	p.session.state = device.State{Class: queue.Blind, Reports: true, Options: device.Choices{PJL: true}}
	return p, w
}

func TestRiskOfUnreachableLaser(t *testing.T) {
	p, w := midwayAtLaser()
	p.noteFault(p.now, &Operation{Kind: SendWindow, Work: w}, device.ErrUnreachable)
	if got := p.risk.Of(1); got != risk.Dropped || !p.session.broken {
		t.Errorf("risk %d, new claim %v", got, p.session.broken)
	}
}

// The pages are safe only if Open has waited for them.
func TestRiskOfInheritedPages(t *testing.T) {
	for _, awaited := range []bool{true, false} {
		p, _ := midwayAtLaser()
		if p.inheritRisk(device.Opening{InFlight: awaited}); p.session.rested != awaited || p.risk.Warns() == awaited {
			t.Errorf("awaited %v: rested %v, risk %+v", awaited, p.session.rested, p.risk)
		}
	}
}

func TestRiskOfEndAtStoppedLaser(t *testing.T) {
	for name, c := range map[string]struct {
		stopping, withdrawn bool
		want                risk.Level
	}{
		"canceled":  {true, false, risk.Dropped},
		"failed":    {false, false, risk.Unwatched},
		"withdrawn": {true, true, risk.Unwatched},
	} {
		p, w := midwayAtLaser()
		p.drive.Reason, w.Stopping, w.Withdrawn = queue.Jammed, c.stopping, c.withdrawn
		if p.noteAbandoned(w, 2); p.risk.Of(1) != c.want {
			t.Errorf("%s: risk %d, want %d", name, p.risk.Of(1), c.want)
		}
	}
}

func TestHoldAwaitsPagesOnlyOnce(t *testing.T) {
	for rested, want := range map[int]bool{1: true, 2: false} {
		p, w := midwayAtLaser()
		if w.Holding, w.Rested = true, rested; p.awaitsPages(w, 2) != want {
			t.Errorf("%d of 2 pages have left the printer: waits is %v", rested, !want)
		}
	}
}

func TestRiskIsNotHiddenByOtherWarnings(t *testing.T) {
	for code, want := range map[string]int{queue.WarningJammed: 1, warningShortage: 2} {
		p, w := midwayAtLaser()
		p.risk.Raise(1, risk.Unwatched)
		if got := p.withRisk(w, []ticket.Warning{{Code: code}}); len(got) != want {
			t.Errorf("beside %s: %v", code, got)
		}
	}
}
