package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"printq/queue"
)

// The printers that some plans have besides p0, p1 and p2.
const (
	aliasName = "alias"     // another name of p0
	followMe  = "follow-me" // has no device, and holds jobs for release
)

func printerName(i int) string { return fmt.Sprint("p", i) }

// printer returns the name of one of the plan's printers. Those with devices come first.
func (p *Plan) printer(n int) string {
	names := p.printerNames()
	return names[n%len(names)]
}

func (p *Plan) printerNames() (names []string) {
	for i := range p.Printers {
		names = append(names, printerName(i))
	}
	if p.Alias {
		names = append(names, aliasName)
	}
	if p.FollowMe {
		names = append(names, followMe)
	}
	return names
}

// needsOutages reports whether steps of this kind occur only in a plan with Outages.
func (k Kind) needsOutages() bool { return k >= Die && k < lastKind }

// addOutages gives every second plan devices that stay broken, and some of the features that meet them. A plan whose focus
// needs outages gets most of these.
func (p *Plan) addOutages(focus []Kind) {
	r := rand.New(rand.NewPCG(p.Seed, 0x0ff))
	focused := slices.ContainsFunc(focus, Kind.needsOutages)
	if p.Outages = focused || slices.ContainsFunc(focus, Kind.needsSites) || r.IntN(2) == 0; !p.Outages {
		return
	}
	if focused {
		p.Version = queue.Version
	}
	sometimes := func(oneIn int) bool { return r.IntN(oneIn) == 0 || focused && r.IntN(2) == 0 }
	p.addPrinters(r, sometimes)
	at := func() time.Duration { return 2*time.Second + time.Duration(r.Int64N(int64(p.Length-5*time.Second))) }
	for range 1 + r.IntN(3) {
		p.addOutage(r, at())
	}
	if sometimes(2) {
		p.addInterruption(r, at())
	}
	if p.Pool && sometimes(3) {
		p.addExchange(r, at())
	}
	for _, k := range []Kind{ReplaceDevice, RemoveDevice, Redirect, ForceCancel, ForceHold, StepAside} {
		for range r.IntN(4) - 1 {
			p.addStep(r, k, at(), r.IntN(1<<20))
		}
	}
	for range r.IntN(6) {
		p.addStep(r, SubmitParts, at(), r.IntN(1<<20))
	}
	if p.FollowMe || p.Secure != "" {
		for range 20 {
			p.addStep(r, ReleaseAt, at(), r.IntN(1<<20))
		}
	}
}

// addRenames gives half of the plans with outages renames and limits, most of them shortly after another event at a printer.
// A plan with a focus gets them only if it asks for them, or for sites.
func (p *Plan) addRenames(focus []Kind) {
	r := rand.New(rand.NewPCG(p.Seed, 0x4e4a3e))
	p.Renames = slices.Contains(focus, Rename) || slices.Contains(focus, Limit) || (len(focus) == 0 || focus[0].needsSites()) && p.Outages && r.IntN(2) == 0
	if !p.Renames {
		return
	}
	events := slices.DeleteFunc(slices.Clone(p.Steps), func(s Step) bool { return s.Kind < CutMidUnit || s.Kind == ReleaseAt && r.IntN(5) > 0 })
	for range 2 + r.IntN(4) {
		s := events[r.IntN(len(events))]
		at := s.At + time.Duration(r.Int64N(int64(2*time.Second)))
		if p.addStep(r, Rename, at, s.A); r.IntN(4) == 0 {
			p.addStep(r, Kill, at+time.Duration(r.Int64N(int64(20*time.Millisecond))), 0).C *= 3
		}
	}
	p.addStep(r, Rename, time.Duration(r.Int64N(int64(3*time.Second))), r.IntN(1<<20)) // perhaps before the version is raised
	for range r.IntN(3) {
		at, printer := time.Duration(r.Int64N(int64(p.Length/2))), r.IntN(p.Printers)
		p.addStep(r, Limit, at, printer)
		for range 3 {
			p.addStep(r, []Kind{Move, ForceMove, Reprint}[r.IntN(3)], at+time.Duration(r.Int64N(int64(10*time.Second))), r.IntN(1<<20)).B = printer
		}
	}
}

// addPrinters draws the pool, and the printers that need a new cluster version from the start.
func (p *Plan) addPrinters(r *rand.Rand, sometimes func(oneIn int) bool) {
	p.Pool = p.Pool || sometimes(3)
	p.Pooling = []string{"", "ordered", "standby"}[r.IntN(3)]
	if sometimes(2) && p.Devices == nil { // most printers that run empty have no fence
		p.Devices = slices.Repeat([]DeviceKind{DeviceKind(2 + r.IntN(3))}, p.Printers+1)
	}
	if p.Version != queue.Version {
		return
	}
	p.Alias, p.FollowMe = sometimes(2), r.IntN(4) == 0
	if r.IntN(3) == 0 {
		p.Secure = p.printer(r.IntN(1 << 20))
	}
}

// addOutage breaks a device, sends its printer jobs, and adds what people then try.
func (p *Plan) addOutage(r *rand.Rand, at time.Duration) {
	soon := func(within time.Duration) time.Duration { return at + time.Duration(r.Int64N(int64(within))) }
	printer := r.IntN(p.Printers) * r.IntN(2) // mostly the one with the pool and the alias
	p.addStep(r, []Kind{Die, Die, SwitchOff, SwitchOff, RunEmpty, RunEmpty, Forget}[r.IntN(7)], at, printer)
	if printer == 0 && p.Alias && r.IntN(2) == 0 {
		printer = p.Printers
	}
	if r.IntN(3) == 0 { // the leader dies before it has noticed
		p.addStep(r, Submit, at, printer)
		p.addStep(r, Kill, soon(300*time.Millisecond), printer).C *= 3
	}
	for range 1 + r.IntN(3) {
		if s := p.addStep(r, Submit, soon(2*time.Second), printer); r.IntN(2) == 0 {
			s.C = 11*s.C + 5 // with a time to live
		}
	}
	at += time.Second
	for range r.IntN(5) {
		remedies := []Kind{Cancel, Hold, Move, ForceMove, ForceCancel, ForceHold, StepAside, Redirect, Redirect, ReplaceDevice, RemoveDevice, PausePrinter, Kill}
		s := p.addStep(r, remedies[r.IntN(len(remedies))], soon(10*time.Second), printer)
		s.C *= 6 // the job at a device, or the leader
		if s.Kind == PausePrinter {
			s.For *= 5
		}
	}
}

// addInterruption cuts a job off at the first device, which it may then reserve. While the job is in doubt, its printer is
// paused, or breaks and is redirected.
func (p *Plan) addInterruption(r *rand.Rand, at time.Duration) {
	printer := 0
	if p.Alias {
		printer = p.Printers
	}
	p.addStep(r, CutMidUnit, at, 0)
	p.addStep(r, Submit, at, printer).B |= 3 // four pages
	if r.IntN(2) == 0 {
		p.addStep(r, PausePrinter, at+time.Second/2, printer).For += 4 * time.Second
	} else {
		p.addStep(r, SwitchOff, at+time.Second/2, 0).B = 1
		p.addStep(r, Redirect, at+time.Second, printer)
	}
	p.addStep(r, Submit, at+time.Second, 0)
}

// addExchange puts another device in the place of the pool's first, during a change of leader and while jobs wait.
func (p *Plan) addExchange(r *rand.Rand, at time.Duration) {
	p.addStep(r, Forget, at, 0).B = r.IntN(2)
	p.addStep(r, Hang, at, 0).For = 4 * time.Second
	p.addStep(r, Submit, at, 0)
	p.addStep(r, Submit, at, 0)
	p.addStep(r, Kill, at+200*time.Millisecond, 0).C *= 3
}

// addStep adds a step, and returns it for changes until the next one is added.
func (p *Plan) addStep(r *rand.Rand, k Kind, at time.Duration, a int) *Step {
	lasts := k.maxDuration()/20 + time.Duration(r.Int64N(int64(k.maxDuration())))
	p.Steps = append(p.Steps, Step{min(at, p.Length-time.Millisecond), lasts, k, a, r.IntN(1 << 20), r.IntN(1 << 20)})
	return &p.Steps[len(p.Steps)-1]
}
