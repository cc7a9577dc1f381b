package queue

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// A printer is a printer's record with its devices and waiting jobs.
type printer struct {
	record
	Printer
	links
	devices      []*device     // sorted by id
	reservations []reservation // of its jobs; the devices may belong to other printers
	times        *times
	waiting      jobHeap
	lanes        map[demand]*lane // the waiting jobs again, grouped by the devices that suit them
	shelved      [shelves]jobHeap
	counts       [Completed + 1]int // number of live jobs in each state
	bytes        int64              // size of the live jobs' documents; see ownBytes
	memory       int64              // estimated bytes of memory that the live jobs use
	considered   bool               // whether the printer is in transition.consider

	statusChanged uint64 // index of the last entry that changed its devices or jobs
}

func (p *printer) bucket() Bucket { return Printers }

func (p *printer) key() []byte { return []byte(p.Name) }

// live returns the number of jobs that have not ended.
func (p *printer) live() int {
	return p.counts[Pending] + p.counts[Held] + p.counts[Processing] + p.counts[Stopped]
}

// settings returns the settings of a printer that may be nil.
func (p *printer) settings() *queuepb.PrinterSettings {
	if p == nil {
		return nil
	}
	return p.Settings
}

func (s *State) newPrinter(name string) *printer {
	p := &printer{Printer: Printer{Name: name}, waiting: jobHeap{key: byPlace, slot: waitingSlot}, lanes: map[demand]*lane{}, times: &times{printer: name}}
	s.printers[name] = p
	return p
}

// setPrinter creates a printer or changes its settings.
func (t *transition) setPrinter(m *queuepb.SetPrinter) error {
	settings, err := t.settingsOf(m)
	if err != nil {
		return err
	}
	p := t.printers[m.Name]
	if p != nil && proto.Equal(p.Settings, settings) {
		return nil
	}
	if err := t.checkAlias(m.Name, settings); err != nil {
		return err
	}
	uris, err := t.checkDevicesFree(m.Name, settings.Devices)
	if err != nil {
		return err
	}
	if err := t.checkRemoval(p, uris); err != nil {
		return err
	}
	created := p == nil
	if created {
		p = t.newPrinter(m.Name)
		p.Created, t.access = t.entry.Index, nil
		p.WaitsByDefault = t.version >= waitVersion
	}
	old := p.Settings
	p.Settings, p.Changed = settings, t.entry.Index
	if old.GetReprintBy() != settings.ReprintBy {
		t.access = nil
	}
	t.outdateCaches()
	t.configChanged(p)
	t.setDevices(p, uris)
	if settings.InDoubt != policyWait {
		t.unreserveAll(p)
	}
	t.writePrinterSet(p, old, created, m.Cause)
	t.reroute(p)
	return nil
}

// settingsOf checks settings and normalizes defaults.
func (t *transition) settingsOf(m *queuepb.SetPrinter) (*queuepb.PrinterSettings, error) {
	in := m.Settings
	s := &queuepb.PrinterSettings{
		Devices: in.GetDevices(), InDoubt: in.GetInDoubt(), Ttl: in.GetTtl(), Keep: in.GetKeep(), Retention: in.GetRetention(),
		Pool: in.GetPool(), Offers: in.GetOffers(), Durability: in.GetDurability(), Defaults: in.GetDefaults(), AliasOf: in.GetAliasOf(),
		HoldForRelease: in.GetHoldForRelease(), Enforce: in.GetEnforce(), MaxCopies: in.GetMaxCopies(), ReprintBy: in.GetReprintBy(),
	}
	if err := cmp.Or(checkOptions(s.Offers, 0), checkOptions(s.Defaults, 0)); err != nil {
		return nil, err
	}
	if s.Pool == "balanced" {
		s.Pool = poolBalanced
	}
	if s.Durability == "majority" {
		s.Durability = string(ByMajority)
	}
	if s.Enforce == "none" {
		s.Enforce = enforceNone
	}
	if s.ReprintBy == "owners" {
		s.ReprintBy = ""
	}
	switch s.InDoubt {
	case "":
		s.InDoubt = t.defaultPolicy(t.printers[m.Name])
	case "hold":
		s.InDoubt = policyHold
	}
	switch {
	case s.Ttl < 0:
		return nil, refuse("negative", "ttl")
	case s.Keep < 0:
		return nil, refuse("negative", "keep")
	case s.Retention < 0:
		return nil, refuse("negative", "retention")
	case s.HoldForRelease < 0 || s.HoldForRelease > int64(MaxHoldForRelease):
		return nil, refuse("hold-for-release", int(MaxHoldForRelease.Hours()/24))
	case !t.knows("in_doubt", s.InDoubt):
		return nil, refuse("in-doubt-policy", s.InDoubt)
	case !t.knows("pool", s.Pool):
		return nil, refuse("pool-policy", s.Pool)
	case !t.knows("durability", s.Durability):
		return nil, refuse("durability", s.Durability)
	case s.Enforce != enforceNone && !t.knows("enforce", s.Enforce):
		return nil, refuse("enforce", s.Enforce)
	case s.ReprintBy != "" && !t.knows("reprint_by", s.ReprintBy):
		return nil, refuse("reprint-by", s.ReprintBy)
	case s.MaxCopies > MaxCopies:
		return nil, refuse("copies", MaxCopies, s.MaxCopies)
	case len(s.Devices) > maxDevices:
		return nil, refuse("too-many", "devices", maxDevices, len(s.Devices))
	}
	return s, checkPrinterName(m.Name)
}

// checkPrinterName checks a printer's name, which is part of paths and of IPP URIs.
func checkPrinterName(name string) error {
	ok := len(name) >= 1 && len(name) <= MaxPrinterName && name[0] != '.' && name[0] != '-'
	for _, c := range []byte(name) {
		ok = ok && (c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '.' || c == '_' || c == '-')
	}
	if !ok {
		return refuse("printer-name", name, MaxPrinterName)
	}
	return nil
}

// changedSettings returns the names of the settings that differ. An audit log line omits settings that are off, so without this list
// it would not show that a setting was turned off.
func changedSettings(old, now *queuepb.PrinterSettings) (names []string) {
	a, b := old.ProtoReflect(), now.ProtoReflect()
	fields := b.Descriptor().Fields()
	for i := range fields.Len() {
		if f := fields.Get(i); !a.Get(f).Equal(b.Get(f)) {
			names = append(names, string(f.Name()))
		}
	}
	return names
}

func (t *transition) writePrinterSet(p *printer, old *queuepb.PrinterSettings, created bool, c *queuepb.Cause) {
	t.begin("printer-set", p.Name, 0)
	t.field("devices")
	b := append(t.scratch, '[')
	for i, d := range p.devices {
		if i > 0 {
			b = append(b, ',')
		}
		b = fmt.Appendf(b, `{"id":%d,"uri":`, d.Id)
		b = append(appendString(b, d.Uri), '}')
	}
	t.scratch = append(b, ']')
	t.str("alias_of", p.Settings.AliasOf)
	t.str("in_doubt", p.Settings.InDoubt)
	if p.Settings.Pool != poolBalanced {
		t.str("pool", p.Settings.Pool)
	}
	t.str("durability", p.Settings.Durability)
	t.opt("ttl_ns", uint64(p.Settings.Ttl))
	t.opt("keep_ns", uint64(p.Settings.Keep))
	t.opt("retention_ns", uint64(p.Settings.Retention))
	t.opt("hold_for_release_ns", uint64(p.Settings.HoldForRelease))
	t.options("offers", p.Settings.Offers)
	t.options("defaults", p.Settings.Defaults)
	if t.version >= usageVersion {
		t.flag("created", created)
	}
	t.str("enforce", p.Settings.Enforce)
	t.opt("max_copies", uint64(p.Settings.MaxCopies))
	t.str("reprint_by", p.Settings.ReprintBy)
	if t.version >= paperVersion && !created {
		t.strs("changed", changedSettings(old, p.Settings))
	}
	t.cause(c)
	t.end()
}

func (t *transition) removePrinter(m *queuepb.RemovePrinter) error {
	p := t.printers[m.Name]
	if p == nil {
		return refuse("no-printer", m.Name)
	}
	if n := p.live(); n > 0 {
		return refuse("printer-busy", p.Name, n)
	}
	if err := cmp.Or(p.checkUnshared(), t.checkRemoval(p, nil)); err != nil {
		return err
	}
	p.unlink()
	for _, d := range slices.Clone(p.devices) {
		t.removeDevice(d)
	}
	delete(t.printers, p.Name)
	t.access = nil
	if t.defaultPrinter == p {
		t.defaultPrinter = nil
	}
	t.erase(p)
	t.erase(p.times)
	t.writePrinterLine("printer-removed", p, m.Cause)
	t.endRoles(p, m.Cause)
	return nil
}

// adopt makes the printer's devices trusted again: whatever identity and cluster they report in their next answer is accepted. It also
// clears the printer's Restored flag.
func (t *transition) adopt(m *queuepb.AdoptPrinter) error {
	p := t.printers[m.Name]
	if p == nil {
		return refuse("no-printer", m.Name)
	}
	changed := p.Restored
	if p.Restored {
		p.Restored = false
		t.touch(p)
	}
	for _, d := range p.devices {
		if d.Adopt {
			continue
		}
		changed, d.Adopt = true, true
		if d.Stopped {
			d.Stopped = false
			d.Reason = ""
			d.ReasonValues = nil
		}
		t.deviceChanged(d)
	}
	if changed {
		t.reconsider(p)
		t.writePrinterLine("printer-adopted", p, m.Cause)
	}
	return nil
}

func (t *transition) writePrinterLine(kind string, p *printer, c *queuepb.Cause) {
	t.begin(kind, p.Name, 0)
	t.cause(c)
	t.end()
}

// Settings are a printer's settings with defaults filled in.
type Settings struct {
	Devices   []string
	InDoubt   string
	Pool      string
	TTL       time.Duration
	Keep      time.Duration
	Retention time.Duration
	Durability
	// Offers lists what the devices can do, as set by the administrator: comma-separated values by IPP job template
	// attribute.
	Offers map[string]string
	// Defaults are options for jobs that do not set them.
	Defaults map[string]string
	// AliasOf is the printer whose devices this one shares; empty: none.
	AliasOf string
	// HoldForRelease is how long jobs wait to be released at a printer; 0: they print at once.
	HoldForRelease time.Duration
	// Enforce and MaxCopies are this printer's own settings. An alias may also inherit limits from its base printer. [Route.Limits] has
	// the limits in effect.
	Enforce   string
	MaxCopies uint32
	// ReprintBy is "operators" if the printer's operators may reprint its jobs there, and otherwise empty.
	ReprintBy string
}

// SettingsOf returns the settings p with defaults filled in.
func SettingsOf(p *queuepb.PrinterSettings) Settings {
	inDoubt := p.GetInDoubt()
	if inDoubt == "" {
		inDoubt = "hold"
	}
	pool := p.GetPool()
	if pool == poolBalanced {
		pool = "balanced"
	}
	return Settings{
		Devices: slices.Clone(p.GetDevices()), InDoubt: inDoubt, Pool: pool, TTL: time.Duration(p.GetTtl()),
		Keep:      time.Duration(orDefault(p.GetKeep(), DefaultKeep)),
		Retention: time.Duration(orDefault(p.GetRetention(), DefaultRetain)),
		Offers:    byName(p.GetOffers()), Defaults: byName(p.GetDefaults()), Durability: Durability(p.GetDurability()),
		AliasOf: p.GetAliasOf(), HoldForRelease: time.Duration(p.GetHoldForRelease()),
		Enforce: p.GetEnforce(), MaxCopies: p.GetMaxCopies(), ReprintBy: p.GetReprintBy(),
	}
}

// Settings returns the settings of a printer, or the defaults if it does not exist.
func (s *State) Settings(name string) Settings {
	settings := SettingsOf(s.printers[name].settings())
	settings.Retention = time.Duration(s.retention(name))
	return settings
}

// Printer returns a printer; nil if it does not exist. Its Reason is "paused" if a printer on its route is paused. Otherwise it is the
// reason why such a printer waits for "printq printer adopt", or else the first reason that a serving device shows.
func (s *State) Printer(name string) *Printer {
	p := s.printers[name]
	if p == nil {
		return nil
	}
	m := proto.Clone(p).(*Printer)
	m.Reason = p.reason()
	return m
}

// Printers returns all printers, sorted by name.
func (s *State) Printers() []*Printer {
	list := make([]*Printer, 0, len(s.printers))
	for _, name := range slices.Sorted(maps.Keys(s.printers)) {
		list = append(list, s.Printer(name))
	}
	return list
}

// Takes reports whether a printer may accept a format. ok is false only if every device has listed its formats, and none has listed
// this one. In that case, formats has all formats that the devices have listed. Unknown printers, and devices that have not answered
// since they were added or changed, are assumed to accept any format.
func (s *State) Takes(name, format string) (formats []string, ok bool) {
	return s.takes(name, format, true)
}

func (s *State) takes(name, format string, anyCase bool) (formats []string, ok bool) {
	p := s.printers[name]
	if p == nil || format == "" || len(p.host().devices) == 0 {
		return nil, true
	}
	p = p.host()
	for _, d := range p.devices {
		if len(d.Formats) == 0 || d.awaitsDetection() || slices.Contains(d.Formats, format) || anyCase && d.lists(format) {
			return nil, true
		}
	}
	for _, d := range p.devices {
		formats = append(formats, d.Formats...)
	}
	slices.Sort(formats)
	return slices.Compact(formats), false
}

// lists reports whether the device lists a format. Media types are case-insensitive, and printers do write application/vnd.hp-PCL.
func (d *device) lists(format string) bool {
	return slices.ContainsFunc(d.Formats, func(f string) bool { return strings.EqualFold(f, format) })
}

// Counts are the numbers of a printer's jobs that have not ended, by state.
type Counts struct{ Pending, Held, Processing, Stopped int }

// Counts returns the counts of a printer; zeros if it does not exist.
func (s *State) Counts(name string) Counts {
	p := s.printers[name]
	if p == nil {
		return Counts{}
	}
	return Counts{p.counts[Pending], p.counts[Held], p.counts[Processing], p.counts[Stopped]}
}
