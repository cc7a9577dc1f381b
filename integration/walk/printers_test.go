package walk

import (
	"net/http"
	"slices"
	"strings"

	"printq/http/api"
)

// A queue is a printer with devices of its own. It begins with one of each of its kinds, and gets only such.
type queue struct {
	name  string
	kinds []string
}

var queues = []queue{
	{"labels-single", []string{"label"}},
	{"labels-counter", []string{"counter"}},
	{"labels-pool", []string{"label", "counter"}},
	{"office-pjl", []string{"pjl"}},
	{"office-ipp", []string{"ipp"}},
	{"office-head", []string{"head"}},
	{"office-pool", []string{"pjl", "ipp"}},
}

// family returns labels or office. Jobs stay within a family, so that no page is rendered, and each can be read.
func family(printer string) string {
	name, _, _ := strings.Cut(printer, "-")
	return name
}

func (w *walk) policy() string { return one(w, "wait", "wait", "hold", "reprint", "skip") }

func (w *walk) create(q queue) {
	s := api.PrinterSettings{InDoubt: w.policy(), Pool: one(w, "balanced", "ordered", "standby")}
	for _, kind := range q.kinds {
		s.Devices = append(s.Devices, w.newDevice(kind).uri)
	}
	if !w.ask(http.MethodPut, "/v1/printers/"+q.name, s) {
		w.T.Fatalf("printer %s was not created", q.name)
	}
}

func (w *walk) somePrinter(is func(api.Printer) bool) api.Printer {
	return one(w, only(w.printers(), is)...)
}

// sibling returns another printer of the same family.
func (w *walk) sibling(printer string) string {
	return w.somePrinter(func(p api.Printer) bool { return family(p.Name) == family(printer) && p.Name != printer }).Name
}

// alias creates the alias of a family, or gives it another base.
func (w *walk) alias() {
	base := one(w, queues...).name
	w.ask(http.MethodPut, "/v1/printers/"+family(base)+"-alias", api.PrinterSettings{AliasOf: base, InDoubt: w.policy()})
}

func (w *walk) redirect() {
	p := one(w, w.printers()...)
	w.tell(p, "redirect", api.Redirect{To: w.sibling(p.Name), Force: true})
}

// resize adds a device to a printer, or removes one.
func (w *walk) resize() {
	q := one(w, queues...)
	p := w.somePrinter(func(p api.Printer) bool { return p.Name == q.name })
	if len(p.Devices) > len(q.kinds) || len(p.Devices) > 1 && one(w, false, true) {
		w.swap(p, w.device(one(w, p.Devices...)))
	} else {
		w.swap(p, nil, w.newDevice(one(w, q.kinds...)).uri)
	}
}

// replace replaces a device that is dead, or else one that is broken.
func (w *walk) replace() {
	printers := w.printers()
	for _, states := range [][]string{{dead}, {off, empty}} {
		is := func(uri string) bool { return slices.Contains(states, w.device(uri).state) }
		if p := one(w, only(printers, func(p api.Printer) bool { return slices.ContainsFunc(p.Devices, is) })...); p.Name != "" {
			old := w.device(one(w, only(p.Devices, is)...))
			w.swap(p, old, w.newDevice(old.kind).uri)
			return
		}
	}
}

// swap removes a device, which may be nil, and adds others. If a job is in the way, it is taken from the device by force.
func (w *walk) swap(p api.Printer, old *device, added ...string) {
	s := api.PrinterSettings{InDoubt: w.policy(), Pool: p.Pool}
	s.Devices = append(only(p.Devices, func(uri string) bool { return w.device(uri) != old }), added...)
	if !w.ask(http.MethodPut, "/v1/printers/"+p.Name, s) && old != nil {
		w.end(w.jobAt(old), one(w, "cancel", "hold", "move"), true)
		w.ask(http.MethodPut, "/v1/printers/"+p.Name, s)
	}
}

// remove removes a printer. One with devices is created again, with new ones.
func (w *walk) remove() {
	name := one(w, w.printers()...).Name
	i := slices.IndexFunc(queues, func(q queue) bool { return q.name == name })
	w.ask(http.MethodDelete, "/v1/printers/"+name, api.Cause{})
	if i >= 0 && w.somePrinter(func(p api.Printer) bool { return p.Name == name }).Name == "" { // the answer may be that of a retry
		w.create(queues[i])
	}
}
