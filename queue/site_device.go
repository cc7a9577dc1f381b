package queue

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"
)

// This file implements rule R23. A device cannot print while its site is absent, cloned or removed, or has not joined. This state is
// derived from the site's record, so no log entry is needed for each device.

// addressOf parses a device URI by the rules of the current cluster version.
func (s *State) addressOf(uri string) (address, error) {
	if s.version < siteVersion {
		return plainAddressOf(uri)
	}
	return addressOf(uri)
}

// readdress rebuilds the indexes of device addresses. It runs when the cluster reaches siteVersion, from which the URI option site= is
// part of an address.
func (s *State) readdress() {
	clear(s.locations)
	for _, id := range slices.Sorted(maps.Keys(s.devices)) {
		d := s.devices[id]
		d.address, _ = s.addressOf(d.Uri) // the URI was validated when it was set
		s.indexDevice(d)
	}
}

// checkSite refuses a device at a site that does not exist, unless the printer already has that device.
func (t *transition) checkSite(printer string, at address) error {
	if at.site == "" || t.sites[at.site] != nil || t.hasDevice(printer, at) {
		return nil
	}
	return cmp.Or(CheckSiteName(at.site), refuse("device-site", at.site))
}

// followSite brings the devices of a site up to date with its record.
func (t *transition) followSite(name string) {
	for _, d := range t.atSite[name] {
		d.site = t.sites[name]
		t.deviceChanged(d)
		t.updateJobState(d)
		t.reconsider(d.printer)
	}
}

// troubled reports whether a site, which may be nil, is absent or cloned.
func (x *site) troubled() bool { return x != nil && (x.AbsentSince != 0 || x.Cloned != 0) }

// away reports whether the log says that the device's site is not connected.
func (d *device) away() bool {
	return d.address.site != "" && (d.site == nil || d.site.Joined == 0 || d.site.troubled())
}

// connecting reports whether the device waits for a site that has only just lost its connection, as when its agent restarts. That needs
// no alarm yet. A site that stays away becomes absent. If a site keeps losing its connection, the driver reports Offline instead.
func (d *device) connecting() bool {
	return d.Reason == WaitsForSite && d.site != nil && !d.away() && !d.Stopped && !d.Stalled
}

// reportedWithSite reports whether the device needs no alarm of its own, because its site has an alarm or is still connecting.
func (d *device) reportedWithSite() bool { return d.site.troubled() && !d.Stopped || d.connecting() }

// siteSentence says why the device's site is not connected, and what to do.
func (d *device) siteSentence() string {
	switch x, name := d.site, d.address.site; {
	case x == nil:
		return fmt.Sprintf("site %[1]s was removed; give the printer another device, or run printq site add %[1]s", name)
	case x.Joined == 0:
		return fmt.Sprintf("site %s is not connected, because its agent has not joined yet; run printq site join there", name)
	case x.Cloned != 0:
		return fmt.Sprintf("site %[1]s is not connected, because two agents ran with its key; stop one, and run printq site renew %[1]s", name)
	default:
		return fmt.Sprintf("site %s is not connected", name)
	}
}

// printersAt returns the printers that have a device at a site, sorted by name.
func (s *State) printersAt(site string) (printers []*printer) {
	for _, d := range s.atSite[site] {
		printers = append(printers, d.printer)
	}
	slices.SortFunc(printers, func(a, b *printer) int { return cmp.Compare(a.Name, b.Name) })
	return slices.Compact(printers)
}

// writePrintersAt adds the printers of a site to the current audit log line.
func (t *transition) writePrintersAt(x *site) {
	printers := t.printersAt(x.Name)
	t.strs("printers", namesOf(printers[:min(len(printers), maxSitePrinters)]))
}

// A TroubledSite is a site that is absent or cloned. It is reported in place of the jobs and printers that wait only for this site:
// those jobs have no [Need], and those printers are not among the StoppedPrinters.
type TroubledSite struct {
	Name string
	// Cloned reports that two agents ran with the site's key. Since is when that was noticed, or else when the absence began.
	Cloned bool
	Since  time.Time
	// Printers names the printers that have a device at the site. Serves names their aliases, and the printers that are redirected to
	// them.
	Printers, Serves []string
	// Waiting is the number of pending and stopped jobs of Printers and Serves.
	Waiting int
}

// TroubledSites returns the sites that are absent or cloned, sorted by name.
func (s *State) TroubledSites() (list []TroubledSite) {
	for _, x := range s.sites {
		if !x.troubled() {
			continue
		}
		printers := s.printersAt(x.Name)
		all, names := servedBy(printers), namesOf(printers)
		list = append(list, TroubledSite{
			Name: x.Name, Cloned: x.Cloned != 0, Since: timeOf(cmp.Or(x.Cloned, x.AbsentSince)), Printers: names, Waiting: all.Waiting,
			Serves: slices.DeleteFunc(all.Serves, func(name string) bool { _, own := slices.BinarySearch(names, name); return own }),
		})
	}
	slices.SortFunc(list, func(a, b TroubledSite) int { return cmp.Compare(a.Name, b.Name) })
	return list
}

// WaitingAtSites returns for each site the jobs that [TroubledSite.Waiting] counts, whatever the site's state.
func (s *State) WaitingAtSites() map[string]int {
	waiting := make(map[string]int, len(s.sites))
	for name := range s.sites {
		waiting[name] = servedBy(s.printersAt(name)).Waiting
	}
	return waiting
}

// servedBy returns the printers and jobs that depend on the devices of these printers.
func servedBy(printers []*printer) (all StoppedPrinter) {
	for _, p := range printers {
		if p.onward() == nil {
			all.serve(p)
		} else {
			all.Waiting += p.counts[Stopped] // p is redirected, but a job that has begun stays at its device
		}
	}
	return all
}
