package sim

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"printq/queue"
	"printq/queue/queuepb"
)

const (
	renameInvariant = 28
	limitInvariant  = 29
)

// checkPromotion checks that an entry which only promotes an alias changes nothing but names.
func (h *committedLog) checkPromotion(commands []*queuepb.Command, before routes, r queue.Result) {
	if len(commands) != 1 || commands[0].GetPromoteAlias() == nil {
		return
	}
	if name := commands[0].GetPromoteAlias().Name; before[name].GetSettings().GetAliasOf() != h.routes[name].GetSettings().GetAliasOf() {
		h.w.counts.add("alias promoted")
	}
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if was, is := before[before.host(name)].Devices, h.routes[h.routes.host(name)].Devices; !slices.Equal(was, is) {
			h.w.violated(renameInvariant, "a promotion changes the devices that print for %s from %v to %v", name, was, is)
		}
		if before.paused(name) && !h.routes.paused(name) {
			h.w.violated(renameInvariant, "a promotion ends the pause of %s", name)
		}
	}
	if i := slices.IndexFunc(r.Lines, isOfType("hold")); i >= 0 {
		h.w.violated(renameInvariant, "a promotion holds a job: %s", r.Lines[i].JSON)
	}
}

func (r routes) paused(name string) bool {
	return slices.ContainsFunc(r.way(name), func(x string) bool { return r[x].Paused })
}

func isOfType(prefix string) func(queue.Line) bool {
	return func(l queue.Line) bool { return bytes.Contains(l.JSON, []byte(`"type":"`+prefix)) }
}

// checkLimits checks that a job which is moved, released elsewhere or reprinted is within the limits of its new printer. New jobs
// are not checked: the member that receives them does that, outside the simulation.
func (h *committedLog) checkLimits(l line) {
	if l.Type != "move" && l.Type != "reprint" || h.reconfigured {
		return
	}
	j, name := h.job(l.Job), cmp.Or(l.To, l.Printer)
	own := h.routes[name].GetSettings()
	base := h.routes[own.GetAliasOf()].GetSettings()
	if most := cmp.Or(own.GetMaxCopies(), base.GetMaxCopies()); most != 0 {
		if h.w.counts.add("job comes to a printer that limits copies"); j.Copies > most {
			h.w.violated(limitInvariant, "job %d comes to %s with %d copies, and the limit is %d", j.Id, name, j.Copies, most)
		}
	}
	if cmp.Or(own.GetEnforce(), base.GetEnforce()) == "" {
		return
	}
	h.w.counts.add("job comes to a printer that enforces its offers")
	if mode := queue.OptionValue(j.Options, colorMode); mode != monochrome && (mode != "" || j.Printer == name) { // else it is still stopping
		h.w.violated(limitInvariant, "job %d comes to %s with the color mode %q", j.Id, name, mode)
	}
}
