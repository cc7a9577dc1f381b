package queue

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"

	"printq/queue/queuepb"
)

// This file determines which devices print the jobs of a printer. A job always belongs to the printer that it was sent to. The route
// leads from that printer to its host, the printer whose devices print the job. A route has at most two steps: from an alias to its
// base, and from a redirected printer to its target. route_change.go enforces this limit.

// links connects a printer to its neighbors on routes. The links are derived from the stored records.
type links struct {
	base, target *printer // the printers named by alias_of and redirect_to, or nil
	// aliases and redirected are the printers whose base or target is this printer, sorted by name.
	aliases, redirected []*printer
}

// onward returns the next printer on the route; nil if p is its end.
func (p *printer) onward() *printer { return cmp.Or(p.target, p.base) }

// host returns the printer whose devices print the jobs of p.
func (p *printer) host() *printer {
	for p.onward() != nil {
		p = p.onward()
	}
	return p
}

// home returns the printer whose devices print the jobs of p while nothing is redirected.
func (p *printer) home() *printer { return cmp.Or(p.base, p) }

// onRoute returns the first printer on the route, from p itself to its host, for which the predicate is true, or nil.
func (p *printer) onRoute(is func(*printer) bool) *printer {
	for p != nil && !is(p) {
		p = p.onward()
	}
	return p
}

// feeders yields the printers whose routes lead directly to p.
func (p *printer) feeders() iter.Seq[*printer] {
	return func(yield func(*printer) bool) {
		for _, x := range p.aliases {
			if x.target == nil && !yield(x) {
				return
			}
		}
		for _, x := range p.redirected {
			if !yield(x) {
				return
			}
		}
	}
}

// halted reports whether the printer keeps jobs from starting. That affects its own jobs, and those routed through it or to it.
func (p *printer) halted() bool { return p.Paused || p.needsAdoption() }

func (p *printer) needsAdoption() bool { return p.Restored || p.historyLost() }

// eachQueue visits the queues of p and of every printer whose route leads to p. It skips halted printers, and the printers whose routes
// pass through them.
func (p *printer) eachQueue(visit func(*jobHeap)) {
	if p.halted() {
		return
	}
	p.eachLane(visit)
	for x := range p.feeders() {
		x.eachQueue(visit)
	}
}

// link makes the links of p agree with its record.
func (s *State) link(p *printer) {
	p.unlink()
	if p.base = s.printers[p.Settings.GetAliasOf()]; p.base != nil {
		p.base.aliases = insertByName(p.base.aliases, p)
	}
	if p.target = s.printers[p.RedirectTo]; p.target != nil {
		p.target.redirected = insertByName(p.target.redirected, p)
	}
}

func (p *printer) unlink() {
	isIt := func(x *printer) bool { return x == p }
	if p.base != nil {
		p.base.aliases = slices.DeleteFunc(p.base.aliases, isIt)
	}
	if p.target != nil {
		p.target.redirected = slices.DeleteFunc(p.target.redirected, isIt)
	}
	p.base, p.target = nil, nil
}

func insertByName(list []*printer, p *printer) []*printer {
	i, _ := slices.BinarySearchFunc(list, p.Name, func(x *printer, name string) int { return cmp.Compare(x.Name, name) })
	return slices.Insert(list, i, p)
}

// linkAll links the printers that were loaded.
func (l *loader) linkAll() error {
	for _, p := range l.printers {
		l.link(p)
	}
	for _, p := range l.printers {
		if p.Settings.AliasOf != "" && (p.base == nil || p.base.base != nil) || p.RedirectTo != "" && (p.target == nil || p.target.onward() != nil) {
			return fmt.Errorf("%w: printer %q is an alias of %q and redirected to %q", errRecords, p.Name, p.Settings.AliasOf, p.RedirectTo)
		}
	}
	return nil
}

// A Route describes where the jobs of a printer are printed, and which other printers route their jobs to it.
type Route struct {
	// At is the printer whose devices print the jobs, and Location is that printer's location. Both are empty if the printer uses its own
	// devices.
	At, Location string
	// Redirected reports that the printer is redirected, or is an alias of a redirected printer.
	Redirected bool
	// PausedBy is the first paused printer on the route, which may be the printer itself.
	PausedBy string
	// Pause says who has paused that printer, and why. It is nil if that is unknown. It is shared, and must not be changed.
	Pause *queuepb.Pause
	// ToAdopt is the first printer on the route that waits for "printq printer adopt", which may be the printer itself.
	ToAdopt string
	// Reserving are the jobs for which the printer's own devices are reserved.
	Reserving []uint64
	// Offers are the option values of the printer named in the field At. An alias that is not redirected may override them. Offers is nil
	// if the route ends at the printer itself.
	Offers map[string]string
	// Limits are the printer's own limits for jobs. They apply wherever the jobs print.
	Limits JobLimits
	// Bypassed are the devices that would print the jobs without the redirect.
	Bypassed []*Device
	// Staying are the jobs that a redirect leaves at their devices, because some of their pages may have come out there.
	Staying []uint64
	// Aliases and RedirectedFrom are the printers that are aliases of this printer, and those that are redirected to it.
	Aliases, RedirectedFrom []string
	// HeldBy is the first printer on the route that holds jobs for release, which may be the printer itself. OnlyHolds reports that
	// the route ends at such a printer, and that this printer has no devices.
	HeldBy    string
	OnlyHolds bool
}

// Route returns the route of a printer; zero if it does not exist.
func (s *State) Route(name string) (r Route) {
	p := s.printers[name]
	if p == nil {
		return r
	}
	r.Aliases = namesOf(p.aliases)
	r.RedirectedFrom = namesOf(p.redirected)
	r.Limits = p.limits()
	if x := p.pausedBy(); x != nil {
		r.PausedBy, r.Pause = x.Name, x.Pause
	}
	if x := p.holder(); x != nil {
		r.HeldBy, r.OnlyHolds = x.Name, p.onlyHolds()
	}
	host := p.host()
	stopped := func(d *device) bool { return d.Stopped }
	if x := p.onRoute(func(x *printer) bool {
		return x.needsAdoption() || x == host && slices.ContainsFunc(x.devices, stopped)
	}); x != nil {
		r.ToAdopt = x.Name
	}
	for _, d := range p.devices {
		if d.reserved() != nil {
			r.Reserving = append(r.Reserving, d.reserved().Id)
		}
	}
	if host == p {
		return r
	}
	r.At = host.Name
	r.Location = host.Description.GetLocation()
	r.Redirected = host != p.home()
	r.Offers = map[string]string{}
	maps.Copy(r.Offers, byName(host.Settings.Offers))
	if !r.Redirected {
		maps.Copy(r.Offers, byName(p.Settings.Offers))
		return r
	}
	for _, d := range p.home().devices {
		r.Bypassed = append(r.Bypassed, s.Device(d.Id))
		for _, j := range append(slices.Clip(d.ahead), cmp.Or(d.job, d.reserved())) {
			if j != nil && (j.printer == p || d.printer == p) {
				r.Staying = append(r.Staying, j.Id)
			}
		}
	}
	return r
}

func (p *printer) pausedBy() *printer { return p.onRoute(func(x *printer) bool { return x.Paused }) }

func namesOf(printers []*printer) (names []string) {
	for _, p := range printers {
		names = append(names, p.Name)
	}
	return names
}

// Serving returns the devices that print the jobs of a printer, sorted by id. They are shown as stopped while any printer on the route
// waits for "printq printer adopt".
func (s *State) Serving(name string) (devices []*Device) {
	p := s.printers[name]
	if p == nil {
		return nil
	}
	host, stopped := p.host(), p.onRoute((*printer).needsAdoption)
	for _, d := range host.devices {
		m := s.Device(d.Id)
		if stopped != nil && stopped != host {
			m.Stopped = true
			m.Reason, m.Detail = stopped.whyAdopt()
		}
		devices = append(devices, m)
	}
	return devices
}

// whyAdopt returns why a printer waits for "printq printer adopt", as a keyword and as a sentence with advice.
func (p *printer) whyAdopt() (reason, sentence string) {
	for _, d := range p.devices {
		if d.Stopped && d.Reason == HistoryLost {
			return HistoryLost, d.explanation()
		}
	}
	return Restored, p.restoredSentence()
}

// reason returns "paused" if a printer on the route is paused. Otherwise it returns the reason why a printer on the route needs
// adoption, or else the first reason that a device of the host shows. A device's reason may be a mere notice.
func (p *printer) reason() (reason string) {
	if p.pausedBy() != nil {
		return "paused"
	}
	host := p.host()
	if x := p.onRoute((*printer).needsAdoption); x != nil && x != host {
		reason, _ = x.whyAdopt()
	}
	for _, d := range host.devices {
		reason = cmp.Or(reason, d.shownReason())
	}
	return reason
}

// foreignTo reports whether the job was redirected to a device that may not accept the formats of the job's usual devices. A device
// that lists no formats is assumed to accept all of them.
func (j *job) foreignTo(d *device) bool {
	home := j.printer.home()
	unread := func(format string) bool { return !d.lists(format) }
	alike := func(x *device) bool { return len(x.Formats) > 0 && !slices.ContainsFunc(x.Formats, unread) }
	return home != d.printer && len(d.Formats) > 0 && !slices.ContainsFunc(home.devices, alike)
}

// elsewhere returns the name of x, or "" if x is the job's own printer.
func (j *job) elsewhere(x *printer) string {
	if x == j.printer {
		return ""
	}
	return x.Name
}

// printsAt returns the name of the printer at which a live job prints, or "" if that is the job's own printer. For a job that is held
// after it may have printed something, the result is the printer that has those pages.
func (s *State) printsAt(j *job) string {
	switch {
	case j.device != nil, j.Reserved != 0, j.state() == Held && len(j.Attempts) > 0 && leftPaper(j.attempt()):
		return j.PrintsAt
	}
	return j.elsewhere(j.printer.host())
}

// possibleDevices returns the devices that may have printed a job since the state was copied, judging by the copy. It is called during
// a restore, after the attempts have ended.
func (t *transition) possibleDevices(j *job) []uint64 {
	ids := slices.Concat(j.printer.home().Devices, j.printer.host().Devices)
	if d := t.devices[j.attempt().GetDevice()]; d != nil && (d.Id == j.Reserved || d.Recall.Attempt == j.attempt().Number) {
		ids = append(ids, d.Id)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
