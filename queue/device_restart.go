package queue

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"printq/internal/winpath"
	"printq/queue/queuepb"
)

// When a job is cut off at a USB, serial or network port, part of the job can remain in the printer. Such a job is called torn. This
// file records a torn job for every device that uses the port. If printq cannot reset the printer, it asks a person to restart it.

// RestartNeeded is the reason that a device reports when only a restart can clear an interrupted job from its printer.
const RestartNeeded = "restart-needed"

// RestartStep returns the instructions for restarting a printer's device and confirming the restart. request is the number of the
// device's restart request. If it is 0, the result is empty.
func RestartStep(printer string, request uint64) string {
	if request == 0 {
		return ""
	}
	return fmt.Sprintf("%s: %s%s --restarted %d", Cure(RestartNeeded, ""), runResume, printer, request)
}

// noteRestartNeeded creates a restart request, numbered by the entry's index, when a device reports RestartNeeded. A confirmation
// clears TornFormat, so a report that arrives after the confirmation does not create another request.
func (t *transition) noteRestartNeeded(d *device) {
	if d.AwaitsRestart == 0 && d.Reason == RestartNeeded && d.TornFormat != "" {
		d.AwaitsRestart = t.entry.Index
	}
}

// confirmRestart records that a person has restarted a device. The number of the request keeps a late or repeated confirmation from
// applying to another device, or to a later job.
func (t *transition) confirmRestart(m *queuepb.ResumePrinter) error {
	p := t.printers[m.Name]
	if p == nil {
		return refuse("no-printer", m.Name)
	}
	i := slices.IndexFunc(p.devices, func(d *device) bool { return d.AwaitsRestart == m.Restarted })
	if i < 0 {
		return refuse("no-restart-request", p.Name, m.Restarted)
	}
	d := p.devices[i]
	d.clearTorn()
	t.deviceChanged(d)
	t.writePrinterLine("printer-resumed", p, m.Cause)
	if d.Reason == RestartNeeded { // clear it now, or somebody might restart the printer again during the next job
		t.setReason(d, "", "")
	}
	return nil
}

// withdrawRestart drops the restart request of a device whose URI has changed. The driver will request a restart again, unless the new
// URI names the printer's language.
func (d *device) withdrawRestart() {
	d.AwaitsRestart = 0
	if d.Reason == RestartNeeded {
		d.Reason, d.Detail = "", ""
	}
}

func (d *device) hasScheme(scheme string) bool {
	own, _, _ := strings.Cut(d.Uri, ":")
	return strings.EqualFold(own, scheme)
}

// isPort reports whether the device has a file: or socket: URI.
func (d *device) isPort() bool { return d.hasScheme("file") || d.hasScheme("socket") }

// tornKey returns the key under which removedDevices stores a torn job for the device's port. All other keys of that map are device
// identities.
func (d *device) tornKey() string { return "torn:" + d.address.member + ":" + d.address.endpoint }

// keepTorn stores the torn job of a device that is being removed, so that a later device at the same port inherits it.
func (t *transition) keepTorn(d *device) {
	if t.version >= ownerVersion && d.Torn && d.isPort() {
		r := t.keepRemovedDevice(d.tornKey(), 0) // records with attempt 0 are evicted before those of fenced devices
		r.TornBytes = d.TornBytes
		r.TornFormat = d.TornFormat
		r.Uri = d.Uri
		r.Address = d.Address
	}
}

// inheritTorn copies to d the torn jobs of other devices at the same port, including removed devices. It runs when d answers at a new
// address, because only the answer shows which port a symbolic link leads to.
func (t *transition) inheritTorn(d *device) {
	if t.version < ownerVersion || !d.isPort() {
		return
	}
	for _, other := range t.twinsOf(d) {
		if other.Torn {
			d.addTorn(other.TornBytes, other.TornFormat)
		}
	}
	var found []string
	for key, r := range t.removedDevices {
		if key == d.tornKey() || r.Uri != "" && d.hasPortOf(r) {
			found = append(found, key)
		}
	}
	slices.Sort(found)
	for _, key := range found {
		r := t.removedDevices[key]
		d.addTorn(r.TornBytes, r.TornFormat)
		t.eraseRemovedDevice(key)
	}
}

// hasPortOf reports whether a removed device had the same path as d on the same computer, or a path that led to the same port.
func (d *device) hasPortOf(r *removedDevice) bool {
	at, _ := addressOf(r.Uri) // it was valid when the device was added
	samePort := r.Address != "" && r.Address == d.Address || winpath.Overlap(winpath.OfURI(r.Address), winpath.OfURI(d.Address))
	return at.site == d.address.site && at.sharesMember(d.address) && (samePort || at.endpoint == d.address.endpoint)
}

// shareTorn records that a job was cut off at d's port (TornBytes, TornFormat) on the site's other devices that reach the same port,
// for example through a symbolic link.
func (t *transition) shareTorn(d *device) {
	if t.version < ownerVersion || !d.isPort() {
		return
	}
	for _, other := range t.twinsOf(d) {
		other.addTorn(d.TornBytes, d.TornFormat)
		t.deviceChanged(other)
	}
}

// twinsOf returns the other devices of a site that have answered at the same address as d, oldest first.
func (s *State) twinsOf(d *device) (twins []*device) {
	for _, other := range s.atSite[d.address.site] {
		if other != d && other.Address == d.Address && d.Address != "" {
			twins = append(twins, other)
		}
	}
	slices.SortFunc(twins, func(a, b *device) int { return cmp.Compare(a.Id, b.Id) })
	return twins
}

// addTorn records a job that another device has left in d's printer.
func (d *device) addTorn(bytes uint64, format string) {
	d.Torn = true
	d.TornBytes = max(d.TornBytes, bytes)
	d.TornFormat = cmp.Or(d.TornFormat, format)
	if format != "" && format != d.TornFormat {
		d.TornFormat = formatUnknown
	}
}
