package sim

import (
	"math/rand/v2"
	"slices"
	"time"

	"printq/queue"
)

// needsSites reports whether steps of this kind occur only in a plan with Sites. A of such a step is a device, and means its site.
func (k Kind) needsSites() bool { return k > lastKind && k < lastSiteKind }

// addSites puts most devices at sites, if the focus asks for that. Such a plan has outages, too.
func (p *Plan) addSites(focus []Kind) {
	if !slices.ContainsFunc(focus, Kind.needsSites) {
		return
	}
	r := rand.New(rand.NewPCG(p.Seed, 0x517e))
	p.Sites, p.Pool = 1+r.IntN(3), p.Pool || r.IntN(2) == 0
	p.AbsentAfter = []time.Duration{time.Minute, 8 * time.Second, 4 * time.Second}[r.IntN(3)]
	if p.Version == queue.Version && r.IntN(6) == 0 {
		p.Version = queue.OldestVersion
	}
	kinds := make([]DeviceKind, p.Printers+1)
	for i := range kinds {
		site := 1 + r.IntN(p.Sites)
		kinds[i] = []DeviceKind{Head, Head, Head, Spooler}[r.IntN(4)]
		if i > 0 && r.IntN(3) == 0 {
			site, kinds[i] = 0, p.deviceKind(i)
		}
		p.Places = append(p.Places, site)
	}
	p.Devices = kinds
	at := func() time.Duration { return 3*time.Second + time.Duration(r.Int64N(int64(p.Length-6*time.Second))) }
	for range 2 + r.IntN(8) {
		k := []Kind{CutLine, CutLine, SlowLine, Reconnect, Reconnect, RenewSite, MisuseCode, MisuseCode}[r.IntN(8)]
		p.addStep(r, k, at(), r.IntN(1<<20))
	}
	for range 2 + r.IntN(4) {
		p.addSiteEvent(r, at())
	}
	if r.IntN(2) == 0 {
		p.addMissedJob(r, at()/2)
	}
}

// addMissedJob sends a job to a site that has just lost its line. The job is canceled, or expires, before the line is back.
func (p *Plan) addMissedJob(r *rand.Rand, at time.Duration) {
	printer := r.IntN(p.Printers)
	outage := p.addStep(r, LoseLine, at, printer)
	outage.For, outage.B = 25*time.Second, 1
	if job := p.addStep(r, Submit, at+time.Second/2, printer); r.IntN(3) > 0 {
		job.B, job.C = r.IntN(1000), 11*job.C+5
	} else {
		p.addStep(r, Cancel, at+3*time.Second, 0).C *= 2
	}
}

// addSiteEvent lets something happen to a busy site, sends its printer more jobs, and adds what people then try.
func (p *Plan) addSiteEvent(r *rand.Rand, at time.Duration) {
	soon := func(within time.Duration) time.Duration { return at + time.Duration(r.Int64N(int64(within))) }
	printer := r.IntN(p.Printers) * r.IntN(2) // mostly the one with the pool
	events := []Kind{
		CutLine, CutLine, SlowLine, LoseLine, LoseLine, LoseLine, KillAgent, KillAgent, WipeAgent, RollBackAgent, RollBackAgent, CloneAgent, RemoveSite, CloseSite,
	}
	event := *p.addStep(r, events[r.IntN(len(events))], at, printer)
	for range r.IntN(3) {
		p.addStep(r, Submit, soon(400*time.Millisecond)-200*time.Millisecond, printer).B |= 7 // eight pages
	}
	for range r.IntN(4) {
		if s := p.addStep(r, Submit, soon(event.For), printer); r.IntN(2) == 0 {
			s.C = 11*s.C + 5 // with a time to live
		}
	}
	for range r.IntN(5) {
		remedies := []Kind{Cancel, Cancel, Hold, Move, ForceMove, ForceCancel, ForceHold, Redirect, ReplaceDevice, Kill, Isolate, Transfer}
		p.addStep(r, remedies[r.IntN(len(remedies))], soon(event.For), printer).C *= 6 // the job at a device, or the leader
	}
}
