package queue

import (
	"slices"

	"printq/queue/queuepb"
)

// This file changes routes, and keeps them short: the base of an alias cannot be an alias, and the target of a redirect can be neither
// an alias nor redirected. So routes have no cycles, and a printer cannot forward jobs that were redirected to it.

// MaxSharing is how many aliases a printer may have, and how many printers may be redirected to it. The limit exists because a device
// looks at the queues of all those printers before it begins a job.
const MaxSharing = 100

// checkAlias checks that the named printer may become an alias of s.AliasOf.
func (t *transition) checkAlias(name string, s *queuepb.PrinterSettings) error {
	p, base := t.printers[name], t.printers[s.AliasOf]
	switch {
	case s.AliasOf == "":
		return nil
	case len(s.Devices) > 0:
		return refuse("alias-with-devices")
	case s.AliasOf == name:
		return refuse("route-to-itself", name)
	case base == nil:
		return refuse("no-printer", s.AliasOf)
	case base.base != nil:
		return refuse("route-to-alias", base.Name, base.base.Name)
	case len(base.aliases) >= MaxSharing && !slices.Contains(base.aliases, p):
		return refuse("too-many-sharing", base.Name, MaxSharing)
	case p == nil:
		return nil
	}
	return p.checkUnshared()
}

// checkUnshared checks that p has no aliases, and that no printer is redirected to p.
func (p *printer) checkUnshared() error {
	switch {
	case len(p.aliases) > 0:
		return refuse("printer-has-alias", p.Name, p.aliases[0].Name)
	case len(p.redirected) > 0:
		return refuse("printer-is-target", p.Name, p.redirected[0].Name)
	}
	return nil
}

// redirect begins, changes or ends the redirect of a printer. Waiting jobs that their owners have released at the printer are held
// again, because they would now print somewhere else. Other waiting jobs do not change.
func (t *transition) redirect(m *queuepb.RedirectPrinter) error {
	p := t.printers[m.Name]
	switch {
	case p == nil:
		return refuse("no-printer", m.Name)
	case p.RedirectTo == m.To:
		return nil
	}
	if err := t.checkRedirect(p, m.To); err != nil {
		return err
	}
	t.storeRedirect(p, m.To, m.Cause)
	t.reroute(p)
	return nil
}

func (t *transition) storeRedirect(p *printer, to string, c *queuepb.Cause) {
	p.RedirectTo = to
	t.outdateCaches()
	t.configChanged(p)
	t.begin("printer-redirected", p.Name, 0)
	t.str("to", to)
	t.cause(c)
	t.end()
}

func (t *transition) checkRedirect(p *printer, to string) error {
	if x := p.onRoute((*printer).historyLost); x != nil { // x may have printed the waiting jobs already (R10)
		return refuse("redirect-history-lost", x.Name)
	}
	switch target := t.printers[to]; {
	case to == "":
		return nil
	case target == nil:
		return refuse("no-printer", to)
	case target == p:
		return refuse("route-to-itself", p.Name)
	case target.base != nil:
		return refuse("route-to-alias", target.Name, target.base.Name)
	case target.target != nil:
		return refuse("target-redirected", target.Name, target.target.Name)
	case target == p.base:
		return refuse("target-is-base", p.Name, target.Name)
	case len(p.redirected) > 0:
		return refuse("printer-is-target", p.Name, p.redirected[0].Name)
	case len(target.redirected) >= MaxSharing:
		return refuse("too-many-sharing", target.Name, MaxSharing)
	}
	return t.checkNoOperatorReprint(p)
}

// reroute updates the state after a change of alias_of or redirect_to. The devices of the former host give back the jobs that are now
// routed elsewhere, provided that nothing of those jobs can have printed.
func (t *transition) reroute(p *printer) {
	former, base := p.host(), p.base
	t.link(p)
	if p.base != base {
		t.access = nil
	}
	if p.host() == former {
		return
	}
	t.reconsider(p)
	t.reconsider(former)
	for _, d := range former.devices {
		j := d.job
		if j == nil || j.printer.host() == former {
			continue
		}
		t.deviceChanged(d) // Drive.Others has changed
		// From outageVersion on, takeBackUnsent does this instead.
		if t.version < outageVersion && j.Reserved == 0 && j.Stopping == notStopping && d.sentNothing() {
			t.giveBack(d, causeRedirected)
		}
	}
	t.takeBackRerouted(p)
}

// Aliases returns the names of a printer's aliases. The caller must not modify the result.
func (a *Access) Aliases(printer string) []string { return a.aliases[printer] }

// IsAlias reports whether a printer is an alias of another.
func (a *Access) IsAlias(printer string) bool {
	for _, names := range a.aliases {
		if slices.Contains(names, printer) {
			return true
		}
	}
	return false
}
