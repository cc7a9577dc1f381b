package walk

import (
	"context"
	"net/http"
	"slices"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// steps are all that can happen, each with its weight.
var steps = []struct {
	name   string
	weight int
	take   func(*walk)
}{
	{"submit", 56, func(w *walk) { w.submit(one(w, w.printers()...).Name) }},
	{"submit-parts", 8, (*walk).submitParts},
	{"cancel", 8, func(w *walk) { w.end(w.someJob(), "cancel", one(w, false, true)) }},
	{"hold", 8, func(w *walk) { w.end(w.someJob(), "hold", one(w, false, true)) }},
	{"move", 10, func(w *walk) { w.end(w.someJob(), "move", one(w, false, true)) }},
	{"release", 8, func(w *walk) { w.act(w.heldJob(false), "release", api.Release{}) }},
	{"resolve", 14, func(w *walk) { w.resolve(w.heldJob(true)) }},
	{"step-aside", 4, func(w *walk) { w.act(w.heldJob(true), "step-aside", api.StepAside{}) }},

	{"pause", 2, func(w *walk) { w.tell(one(w, w.printers()...), "pause", api.Cause{}) }},
	{"resume", 5, func(w *walk) {
		w.tell(w.somePrinter(func(p api.Printer) bool { return p.Paused }), "resume", api.Cause{})
	}},
	{"alias", 3, (*walk).alias},
	{"redirect", 4, (*walk).redirect},
	{"redirect-back", 4, func(w *walk) {
		w.tell(w.somePrinter(func(p api.Printer) bool { return p.RedirectTo != "" }), "redirect", api.Redirect{Back: true})
	}},
	{"pool", 3, (*walk).resize},
	{"replace", 6, (*walk).replace},
	{"remove", 1, (*walk).remove},

	{"off", 4, func(w *walk) { w.breakOne(off) }},
	{"empty", 4, func(w *walk) { w.breakOne(empty) }},
	{"dead", 2, func(w *walk) { w.breakOne(dead) }},
	{"cut", 8, (*walk).cut},
	{"call-off", 10, (*walk).callOff},
	{"repair", 18, func(w *walk) {
		if d := one(w, only(w.devices, (*device).repairable)...); d != nil {
			w.mend(d)
		}
	}},

	{"kill", 2, (*walk).killLeader},
	{"stop", 2, (*walk).stopLeader},
	{"revive", 12, (*walk).revive},
}

// step takes a random step, and lets a random time pass, so that the next one meets jobs at any stage.
func (w *walk) step() {
	var deck []int
	for i, s := range steps {
		deck = append(deck, slices.Repeat([]int{i}, s.weight)...)
	}
	s, pause := steps[one(w, deck...)], time.Duration(w.random.Int64N(int64(4*pageTime)))
	w.taken[s.name]++
	s.take(w)
	harness.Sleep(w.ctx, pause)
}

// tell posts an action to a printer, if there is one.
func (w *walk) tell(p api.Printer, action string, body any) {
	if p.Name != "" {
		w.ask(http.MethodPost, "/v1/printers/"+p.Name+"/"+action, body)
	}
}

func (d *device) repairable() bool { return d.state == off || d.state == empty }

// device returns the device with a URI.
func (w *walk) device(uri string) *device {
	return w.devices[slices.IndexFunc(w.devices, func(d *device) bool { return d.uri == uri })]
}

// working returns a random device in use that works, and its printer. It prefers those that print. The device may be nil.
func (w *walk) working() (*device, string) {
	type place struct {
		*device
		printer string
	}
	var places []place
	for _, p := range w.printers() {
		for _, s := range p.Status {
			if d := w.device(s.URI); d.state == "" && s.Job != 0 {
				places = append(places, slices.Repeat([]place{{d, p.Name}}, 4)...)
			} else if d.state == "" {
				places = append(places, place{d, p.Name})
			}
		}
	}
	p := one(w, places...)
	return p.device, p.printer
}

func (w *walk) breakOne(state string) {
	if d, _ := w.working(); d != nil {
		w.spoil(d, state)
	}
}

// cut resets a device's connections, or restarts its print head.
func (w *walk) cut() {
	switch d, _ := w.working(); {
	case d == nil:
	case d.head != nil && one(w, false, true):
		w.note("%v restarts", d)
		d.head.Accidents["head"](func() {})
	default:
		w.note("%v resets its connections", d)
		d.Reset()
	}
}

// callOff is a sequence that single steps would seldom make: a printer breaks before or during a job, and somebody takes
// the job away.
func (w *walk) callOff() {
	d, printer := w.working()
	if d == nil {
		return
	}
	state, early := one(w, off, empty, empty, empty), one(w, false, false, true)
	if early {
		w.spoil(d, state)
	}
	w.submit(printer)
	if !early {
		ctx, cancel := context.WithTimeout(w.ctx, 10*pageTime) // the job may go elsewhere, or wait
		defer cancel()
		before := len(d.Pages())
		_, _ = d.Wait(ctx, func(paper []emulator.Page) bool { return len(paper) > before })
		harness.Sleep(w.ctx, pageTime/2) // until the next page is on its way
		w.spoil(d, state)
	}
	harness.Sleep(w.ctx, 3*pageTime)
	w.end(w.jobAt(d), one(w, "cancel", "hold", "move"), one(w, false, true, true))
}

func (w *walk) killLeader() {
	w.revive()
	w.killed = w.Leader(w.ctx)
	w.note("member %d, the leader, is killed", w.killed.ID)
	w.Kill(w.killed)
	w.avoid(w.killed)
}

func (w *walk) stopLeader() {
	w.revive()
	w.stopped = w.Leader(w.ctx)
	w.note("member %d, the leader, is stopped", w.stopped.ID)
	w.stopped.Process.Pause(w.T)
	w.avoid(w.stopped)
	w.LeaderAmong(w.ctx, w.running()...) // a request that is forwarded to the stopped one would only time out
}

// revive brings back the member that is killed or stopped.
func (w *walk) revive() {
	w.wake()
	if m := w.killed; m != nil {
		w.note("member %d starts", m.ID)
		w.Start(m)
		w.Ready(w.ctx, m)
		w.killed = nil
		w.avoid(nil)
	}
}

func (w *walk) wake() {
	if m := w.stopped; m != nil {
		w.note("member %d continues", m.ID)
		m.Process.Wake()
		w.stopped = nil
		w.avoid(nil)
	}
}

// avoid sends the requests to all members but m, which may be nil.
func (w *walk) avoid(m *harness.Member) {
	w.HTTP.CloseIdleConnections()
	w.Client = w.ClientOf(w.Others(m)...)
	w.Turn.Store(w.random.Uint32N(harness.ClusterSize))
}

func (w *walk) running() []*harness.Member {
	return only(w.Members, func(m *harness.Member) bool { return m != w.killed && m != w.stopped })
}
