package sim

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"printq/queue"
)

// deadHostSeeds are run without -seeds. They are enough for everything that TestDeadHosts requires.
const deadHostSeeds = 72

// deadHostPlan takes turns among six kinds of printers. Two in three plans have a shared address. One in four is a general plan
// with all other faults, in which some jobs for secure release have no owner.
func deadHostPlan(seed uint64) Plan {
	p := busyPlan(seed)
	if seed/18%4 == 3 {
		p = PlanOf(seed)
		p.Version, p.Mechanics, p.Ownerless = queue.Version, true, true
		if p.Outages && !p.FollowMe {
			p.Secure = p.printer(0)
		}
		// A printer without devices refuses a job without an owner.
		p.Steps = slices.DeleteFunc(p.Steps, func(s Step) bool { return s.Kind == RemoveDevice })
		p = p.withLasers() // for its blind devices, and to rule out RestoreDisks
		p.Lasers = false
	}
	switch seed % 6 {
	case 0: // a silent printer
	case 1:
		p.Devices[0] = Counted
	case 2:
		p.Devices[0], p.Labels, p.Ahead = Counted, true, true
	case 3:
		p.Labels, p.Ahead = true, true
	case 4:
		p = p.withLasers()
	case 5:
		p = p.withReceipts()
	}
	p.DeadHosts, p.SharedAddress = true, seed/6%3 > 0
	if seed/6%12 == 3 { // a single member restarts at its own address
		p.Members = 1
	}
	return p
}

// busyPlan is a short plan without faults, which keeps one silent printer busy.
func busyPlan(seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0))
	p := Plan{
		Seed: seed, Members: 3, Printers: 1, Devices: []DeviceKind{Blind}, Mechanics: true,
		InDoubt: []string{"hold", "hold", "reprint"}[r.IntN(3)], Version: queue.Version, Length: 40 * time.Second,
	}
	for at := time.Second; at < p.Length; at += 2 * time.Second {
		p.addStep(r, Submit, at, 0)
	}
	return p
}

// silentPlan has a silent printer and a shared address.
func silentPlan(seed uint64) Plan {
	p := busyPlan(seed)
	p.DeadHosts, p.SharedAddress = true, true
	return p
}

// TestDeadHosts runs members whose machines lose power or freeze, and leave their connections open.
func TestDeadHosts(t *testing.T) {
	if ranApart(t) {
		return
	}
	required := []string{"job without an owner begins after its release"}
	for _, what := range []string{
		"power cut", "frozen", "unit not transmitted", "part of a unit", "successor waits",
		"connection timed out", "connection reclaimed", "reclaimed after a restart",
		"unread unit dropped, counted", "unread unit dropped, counted labels", "unread unit dropped, blind labels",
		"unread unit dropped, uncounted laser", "unread unit dropped, receipts",
	} {
		required = append(required, "dead host: "+what)
	}
	runPlans(t, plansBy(t, deadHostSeeds, deadHostPlan), deadHostSeeds, required)
}
