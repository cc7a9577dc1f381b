package walk

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// steps are all that can happen, each with its weight.
var steps = []struct {
	name   string
	weight int
	take   func(*walk)
}{
	{"submit", 40, func(w *walk) { w.submit(one(w, w.printers()...).Name) }},
	{"submit-parts", 8, (*walk).submitParts},
	{"cancel", 8, func(w *walk) { w.end(w.someJob(), "cancel", one(w, false, true)) }},
	{"hold", 8, func(w *walk) { w.end(w.someJob(), "hold", one(w, false, true)) }},
	{"move", 10, func(w *walk) { w.end(w.someJob(), "move", one(w, false, true)) }},
	{"release", 8, func(w *walk) { w.act(w.heldJob(false), "release", api.Release{}) }},
	{"start-over", 2, func(w *walk) { w.act(w.heldJob(false), "release", map[string]any{"start_over": true}) }},
	{"resolve", 20, func(w *walk) { w.resolve(w.heldJob(true)) }},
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
	{"flicker", 12, func(w *walk) { w.midJob(w.flicker) }},
	{"interrupt", 6, func(w *walk) { w.midJob(func(d *device) { w.end(w.jobAt(d), "hold", false) }) }},
	{"stop-batch", 3, (*walk).stopBatch},
	{"fatal", 2, (*walk).submitFatal},
	{"repair", 18, func(w *walk) {
		if d := one(w, only(w.devices, (*device).repairable)...); d != nil {
			w.mend(d)
		}
	}},

	{"kill", 2, (*walk).killLeader},
	{"stop", 2, (*walk).stopLeader},
	{"blackout", 1, (*walk).blackout},
	{"revive", 12, (*walk).revive},
}

// step takes a random step, and lets a random time pass, so that the next one meets jobs at any stage.
func (w *walk) step() {
	var deck []int
	for i, s := range steps {
		if *chosen == "" || slices.Contains(strings.Split(*chosen, ","), s.name) {
			deck = append(deck, slices.Repeat([]int{i}, s.weight)...)
		}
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
