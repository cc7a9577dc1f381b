package sim

import (
	"cmp"
	"slices"

	"printq/queue"
)

// routes are the printers after the last entry, by name. The checks follow aliases and redirects by themselves.
type routes map[string]*queue.Printer

func routesOf(s *queue.State) routes {
	r := routes{}
	for _, p := range s.Printers() {
		r[p.Name] = p
	}
	return r
}

// way returns the printers that a job passes: its own first, and last the one whose devices print it.
func (r routes) way(name string) (names []string) {
	for ; name != ""; name = cmp.Or(r[name].GetRedirectTo(), r[name].GetSettings().GetAliasOf()) {
		names = append(names, name)
	}
	return names
}

func (r routes) host(name string) string {
	way := r.way(name)
	return way[len(way)-1]
}

// halted reports whether a printer on the way is paused or waits to be adopted.
func (h *committedLog) halted(printer string) bool {
	return slices.ContainsFunc(h.routes.way(printer), func(name string) bool {
		lost := func(d queue.Drive) bool { return d.Printer == name && d.Stopped && d.Reason == queue.HistoryLost }
		return h.routes[name].GetPaused() || h.routes[name].GetRestored() || slices.ContainsFunc(h.drives, lost)
	})
}

// checkRoute checks that a job begins where its route ends (invariant 9), and not while it waits for its owner.
func (h *committedLog) checkRoute(l line, j *jobHistory, began *queue.Job) {
	at := h.drive(l.Device).Printer
	allowed := at == h.routes.host(l.Printer) && !h.halted(l.Printer)
	if began.Reserved != 0 { // it goes on there, whatever its route is by now
		allowed = began.Reserved == l.Device && !h.routes[at].Paused && !h.routes[l.Printer].Paused
	}
	if home := cmp.Or(h.routes[l.Printer].Settings.AliasOf, l.Printer); at == home && at != h.routes.host(l.Printer) && began.Reserved != 0 {
		h.w.violated(9, "the rest of job %d begins at %s, which is redirected", l.Job, at)
	}
	if !allowed {
		h.w.violated(9, "job %d begins at %s, but its route is %v, halted %v", l.Job, at, h.routes.way(l.Printer), h.halted(l.Printer))
	}
	if began.AsOperator {
		h.checkOperatorReprint(l.Job, j.firstPrinter, at)
	}
	if at != l.Printer {
		h.w.counts.add("job begins at another printer's device")
	}
	if began.HoldForRelease == 0 {
		return
	}
	h.w.counts.add("job begins after its release at a printer")
	if began.Owner == "" {
		h.w.counts.add("job without an owner begins after its release")
	}
	if j.unreleased {
		h.w.violated(releaseInvariant, "job %d begins, and its owner has not released it since it was submitted, held or moved", l.Job)
	}
}

// checkOperatorReprint checks that an operator's reprint begins at its own printer.
// If that printer is an alias, the reprint must begin at the alias's target.
func (h *committedLog) checkOperatorReprint(job uint64, printer, at string) {
	h.w.counts.add("operator's reprint begins")
	if at != cmp.Or(h.routes[printer].GetSettings().GetAliasOf(), printer) {
		h.w.violated(9, "job %d is an operator's reprint at %s, but begins at %s", job, printer, at)
	}
}

// observeOwner notes when a job would have to wait for its owner, if it is held for release.
func (j *jobHistory) observeOwner(l line) {
	switch l.Type {
	case "submit", "create", "reprint", "hold", "move":
		j.unreleased = true
	case "release", "part":
		j.unreleased = l.State == "held"
	}
}
