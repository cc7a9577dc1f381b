package printer

import (
	"math/rand/v2"
	"testing"

	"printq/internal/ticket"
	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/queue"
)

// midwayAtLaser returns a planner whose laser has no counter, and has received two of four pages.
func midwayAtLaser() (*planner, *queue.Work) {
	p, w := &planner{Core: &Core{random: rand.New(rand.NewPCG(1, 2))}}, &queue.Work{Attempt: 1, Units: 4, Copies: 1, Printed: 2, Watched: true}
	p.drive.Work, p.drive.Class = w, queue.Blind
	p.session.state = device.State{Class: queue.Blind, Reports: true, Options: device.Choices{PJL: true}}
	return p, w
}

func TestRiskOfUnreachableLaser(t *testing.T) {
	for watched, want := range map[bool]risk.Level{true: risk.Dropped, false: risk.None} {
		p, w := midwayAtLaser()
		w.Watched = watched
		p.noteFault(p.now, &Operation{Kind: SendWindow, Work: w}, device.ErrUnreachable)
		if got := p.risk.Of(1); got != want || p.session.broken != watched {
			t.Errorf("version 13 %v: risk %d, new claim %v", watched, got, p.session.broken)
		}
	}
}

// The pages are safe only if Open has waited for them, and the log can record that.
func TestRiskOfInheritedPages(t *testing.T) {
	for _, c := range []struct{ watched, awaited, rested bool }{{true, true, true}, {true, false, false}, {false, true, false}} {
		p, w := midwayAtLaser()
		w.Watched = c.watched
		if p.inheritRisk(device.Opening{InFlight: c.awaited}); p.session.rested != c.rested || p.risk.Warns() == c.rested {
			t.Errorf("%+v: rested %v, risk %+v", c, p.session.rested, p.risk)
		}
	}
}

// Before version 13 a handover completes a job that has arrived, but not at a printer that has stopped.
func TestRiskOfLastPageAtHandover(t *testing.T) {
	for reason, want := range map[string]bool{"": true, queue.Jammed: false} {
		p, w := midwayAtLaser()
		w.Watched, p.drain, p.op = false, true, &Operation{Kind: SendWindow}
		p.session.accepted, p.trouble.reason = progress{1, 4}, reason
		if p.leaveLastUnit(w); p.allOut() != want {
			t.Errorf("reason %q: all out is %v", reason, !want)
		}
	}
}

func TestRiskOfEndAtStoppedLaser(t *testing.T) {
	for name, c := range map[string]struct {
		watched, stopping, withdrawn bool
		want                         risk.Level
	}{
		"canceled":      {true, true, false, risk.Dropped},
		"older cluster": {false, true, false, risk.Unwatched},
		"failed":        {true, false, false, risk.Unwatched},
		"withdrawn":     {true, true, true, risk.Unwatched},
	} {
		p, w := midwayAtLaser()
		p.drive.Reason, w.Watched, w.Stopping, w.Withdrawn = queue.Jammed, c.watched, c.stopping, c.withdrawn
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
