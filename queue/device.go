package queue

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// A device is a device's stored record, together with pointers to its printer and jobs.
type device struct {
	record
	Device
	address   address // parsed from Uri
	site      *site   // the site that the address names; nil if it names none, or the site was removed
	printer   *printer
	job       *job
	ahead     []*job  // the jobs that Ahead lists, in the same order
	suspended *flight // the current attempt, while d.focus has replaced it with an attempt ahead
	kept      []*job  // the jobs that have reserved the device (R11)
	nextPart  *job    // the job that NextPart names; may be nil once that job has ended
	check     *job    // the printer check that is pending or running on the device, or nil
	changed   uint64  // index of the last entry that may have changed its Drive
	removed   bool
}

func (d *device) bucket() Bucket { return Devices }

func (d *device) key() []byte { return number(d.Id) }

func (d *device) token() Token { return tokenOf(d.Token) }

func (d *device) class() Class { return Class(d.Class) }

// resetFlight forgets what was announced and sent in the current attempt. units is the number of units that have already printed.
func (d *device) resetFlight(units uint32) {
	d.Intended = units
	d.Sent = units
	d.Announced = nil
	d.Counts = false
	d.Counter = 0
	d.Base = 0
	d.BasePages = 0
	d.Pages = 0
	d.Remote = ""
	d.RemoteLast = 0
	d.Batch = nil
	d.Room = 0
	d.SpoiledUnit = 0
	d.StalledUnit = 0
	d.Rested = 0
	d.Reported = 0
}

// idle reports whether the device can take a job.
func (d *device) idle() bool { return d.oldest() == nil && d.available() }

// available reports whether the device could start a job, ignoring any jobs that it already has.
func (d *device) available() bool {
	return d.Token != nil && d.Resumed && d.Closing == 0 && !d.Stopped && !d.removed && !d.printer.Paused && !d.away()
}

// A Class says how much a device can tell about what it printed. The values are stored.
type Class uint32

// The classes.
const (
	// Fenced devices remember the last page that they printed, and refuse requests with an outdated fencing token. Recovery is exact.
	Fenced Class = iota
	// Counted devices have a page counter. Recovery is exact if only printq prints there.
	Counted
	// WholeJob devices keep a list of jobs. Recovery is exact as long as the job is still on that list.
	WholeJob
	// Blind devices cannot say what they have printed. After a failover, the unit that was being sent is in doubt.
	Blind
)

var classes = [...]string{"fenced", "counted", "whole-job", "blind"}

// String returns the name that the API uses.
func (c Class) String() string {
	if int(c) < len(classes) {
		return classes[c]
	}
	return "unknown"
}

// announced reports whether units are announced by an Intent before they are sent to the device.
func (c Class) announced() bool { return c == Counted || c == Blind }

// Drawing is the reason that a device reports while it waits for a page that takes long to render.
const Drawing = "drawing-page-report"

// Resetting is the reason that a device reports while printq clears an interrupted job from its printer.
const Resetting = "resetting-report"

// Delivering is the reason of a device that has been sent a job, but has not closed the connection yet.
const Delivering = "delivering-report"

// KeyChanged is the reason of a printer that presents another TLS key than the one that printq knows. Adoption accepts the new key.
const KeyChanged = "key-changed"

// LabelWaiting is the reason of a label printer in peel-off mode that continues as soon as somebody takes its label.
const LabelWaiting = "label-waiting-report"

// Blocking reports whether a device with this reason cannot print. Reasons that end in -warning or -report are only
// notices (RFC 8011 section 5.4.12).
func Blocking(reason string) bool {
	return reason != "" && reason != "none" && !strings.HasSuffix(reason, "-warning") && !strings.HasSuffix(reason, "-report")
}

// IsSilence reports whether a blocking reason says only that the printer does not answer, as when it is switched off.
func IsSilence(reason string) bool {
	return unreached(reason) || strings.HasPrefix(reason, "timed-out") || strings.HasPrefix(reason, "shutdown")
}

// checkDevicesFree checks that the device URIs are valid, distinct, and not used by another printer. It returns the URIs by address.
func (t *transition) checkDevicesFree(printer string, devices []string) (map[address]string, error) {
	uris := make(map[address]string, len(devices))
	for i, uri := range devices {
		at, err := t.addressOf(uri)
		if err == nil {
			err = t.checkSite(printer, at)
		}
		if err != nil {
			return nil, err
		}
		version := t.rulesFor(printer, at)
		for _, before := range devices[:i] {
			if other, _ := t.addressOf(before); at.overlaps(other, max(version, t.rulesFor(printer, other))) {
				return nil, refuse("same-device", before, uri)
			}
		}
		for _, d := range t.locations[at.endpoint] {
			if d.printer.Name != printer && at.overlaps(d.address, version) {
				return nil, refuse("device-taken", uri, d.printer.Name)
			}
		}
		uris[at] = uri
	}
	return uris, nil
}

// rulesFor returns the cluster version whose rules decide whether a printer's device duplicates another device. Older versions
// recognized fewer spellings of an address, and may have let two printers have the same device. So the first version's rules apply to a
// device that the printer already has, which keeps that device valid.
func (t *transition) rulesFor(printer string, at address) uint32 {
	if t.hasDevice(printer, at) {
		return firstVersion
	}
	return t.version
}

func (s *State) hasDevice(printer string, at address) bool {
	p := s.printers[printer]
	return p != nil && slices.ContainsFunc(p.devices, func(d *device) bool { return d.address == at })
}

// checkRemoval checks that the devices of p that are not in uris can be removed. Such a device must not be reserved, or have a job that
// may be partly printed.
func (s *State) checkRemoval(p *printer, uris map[address]string) error {
	if p == nil {
		return nil
	}
	for _, d := range p.devices {
		switch _, stays := uris[d.address]; {
		case stays:
		case len(d.Ahead) > 0:
			return refuse("device-busy", d.Uri, d.Ahead[0].Job)
		case d.job != nil && !s.unsent(d):
			return refuse("device-busy", d.Uri, d.job.Id)
		case d.reserved() != nil:
			return refuse("device-reserved", d.Uri, d.reserved().Id)
		}
	}
	return nil
}

func (t *transition) setDevices(p *printer, uris map[address]string) {
	former := slices.Clone(p.devices)
	for _, d := range former {
		uri, stays := uris[d.address]
		switch {
		case !stays:
			t.removeDevice(d)
		case uri != d.Uri:
			d.Uri = uri
			if !IsDetected(uri, d.Detection) { // otherwise the leader decides, together with the next detection
				d.forgetPrinter()
			}
			d.withdrawRestart()
			t.deviceChanged(d)
		}
		delete(uris, d.address)
	}
	for _, uri := range p.Settings.Devices {
		at, _ := t.addressOf(uri)
		if _, isNew := uris[at]; isNew {
			d := &device{Device: Device{Id: t.nextDevice, Uri: uri, Printer: p.Name}, address: at, printer: p}
			d.Detection = detectionBefore(uri, former)
			t.nextDevice++
			t.addDevice(d)
			if t.version >= defaultsVersion {
				t.suspectBackground(d) // another computer may have printed there
			}
			t.deviceChanged(d)
		}
	}
	slices.SortFunc(p.devices, func(a, b *device) int { return cmp.Compare(a.Id, b.Id) })
	p.Devices = nil
	for _, d := range p.devices {
		p.Devices = append(p.Devices, d.Id)
	}
}

func (s *State) addDevice(d *device) {
	s.devices[d.Id] = d
	s.indexDevice(d)
	d.printer.devices = append(d.printer.devices, d)
}

func (s *State) indexDevice(d *device) {
	s.locations[d.address.endpoint] = append(s.locations[d.address.endpoint], d)
	if name := d.address.site; name != "" {
		d.site, s.atSite[name] = s.sites[name], append(s.atSite[name], d)
	}
}

func unindex(index map[string][]*device, key string, d *device) {
	if left := slices.DeleteFunc(index[key], func(x *device) bool { return x == d }); len(left) > 0 {
		index[key] = left
	} else {
		delete(index, key)
	}
}

func (t *transition) removeDevice(d *device) {
	t.interruptCheck(d.check)
	if d.job != nil {
		t.giveBack(d, causeRemoved)
	}
	unindex(t.locations, d.address.endpoint, d)
	unindex(t.atSite, d.address.site, d)
	delete(t.devices, d.Id)
	delete(t.awaiting, d.Id)
	if t.identities[d.Identity] == d {
		delete(t.identities, d.Identity)
	}
	t.keepLastAttempt(d)
	t.keepTorn(d)
	if d.Recall != nil {
		t.endRecall(d, false)
	}
	d.removed = true
	d.printer.devices = slices.DeleteFunc(d.printer.devices, func(x *device) bool { return x == d })
	t.deviceChanged(d)
	t.erase(d)
}

func (t *transition) beginDeviceLine(kind string, d *device) {
	job := uint64(0)
	if d.job != nil {
		job = d.job.Id
	}
	t.begin(kind, d.printer.Name, job)
	t.num("device", d.Id)
}

// report applies a driver's Report. Most reports set the reason why a device is waiting.
func (t *transition) report(m *queuepb.Report) error {
	if m.Traits != nil {
		return t.reportTraits(m)
	}
	d := t.devices[m.Device]
	switch {
	case d == nil:
		return refuse("no-device", m.Device)
	case tokenOf(m.Token) != d.token():
		return refuse("token-not-live", tokenOf(m.Token), d.token())
	case len(m.Reason) > MaxText || len(m.Detail) > MaxText:
		return refuse("report-too-long")
	case d.Stopped:
		return refuse("device-stopped", d.printer.Name, d.Reason)
	case m.Cleared:
		t.reportCleared(d)
		return nil
	case m.Handover:
		t.reportHandover(d)
		return nil
	case m.StalledJob != nil:
		t.reportStall(d, *m.StalledJob)
		return nil
	case d.Reason == m.Reason && d.Detail == m.Detail:
		return nil
	}
	t.setReason(d, m.Reason, m.Detail)
	return nil
}

func (t *transition) setReason(d *device, reason, detail string) {
	d.Reason, d.Detail = reason, detail
	t.noteRestartNeeded(d)
	t.noteJam(d)
	d.noteReceiptStop()
	t.noteSpoiled(d)
	t.noteStalledUnit(d)
	t.deviceChanged(d)
	t.reconsider(d.printer) // a standby device may be needed now
	t.updateJobState(d)
	t.writeReport(d)
}

func (t *transition) writeReport(d *device) {
	reason, detail := d.ownTrouble()
	t.beginDeviceLine("report", d)
	t.str("reason", reason)
	t.naming("detail", detail)
	t.end()
}

// Device returns a copy of a device's record for display, or nil if the device does not exist. Its Reason may come from polling.
func (s *State) Device(id uint64) *Device {
	d := s.devices[id]
	if d == nil {
		return nil
	}
	m := proto.Clone(d).(*Device)
	m.Reason = d.shownReason()
	_, m.Detail = d.trouble()
	if reason := d.polledReason(); reason != "" {
		m.Detail = ""
		if reason == d.Condition.Reasons[0] {
			m.Detail = d.Condition.Detail
		}
	}
	if d.printer.Restored { // after a restore, show the device as stopped even if it has not answered yet
		m.Stopped, m.Detail = true, d.printer.restoredSentence()
	}
	if j := d.blocker(); j != nil {
		m.WaitsFor = j.Id
		if m.Reason == Reserved {
			m.Detail = j.blocks()
		}
	}
	if d.job != nil {
		m.Progress = d.job.Printed
	}
	return m
}
