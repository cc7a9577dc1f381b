package queue

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"net/netip"
	"slices"

	"printq/queue/queuepb"
)

// TagOf returns a hash of what an administrator has set for a printer: its settings, info, location and networks. Jobs and printer
// states do not affect it. Preconditions in the log contain this hash, so changing it needs a new cluster version.
func TagOf(p *Printer) string {
	sum := sha256.Sum256(marshal(&Printer{
		Settings: p.Settings, Networks: p.Networks, PlainNetworks: p.PlainNetworks,
		Description: &queuepb.PrinterDescription{Info: p.Description.GetInfo(), Location: p.Description.GetLocation()},
	}))
	return hex.EncodeToString(sum[:12])
}

// Unmet returns the refusal for a printer that does not meet a condition, or nil. p is nil if the printer does not exist.
func Unmet(c *queuepb.Precondition, name string, p *Printer) error {
	switch {
	case c.GetAbsent() && p != nil:
		return refuse("printer-exists", name)
	case p == nil && (c.GetExists() || len(c.GetTags()) > 0):
		return refuse("printer-missing", name)
	case len(c.GetTags()) > 0 && !slices.Contains(c.Tags, TagOf(p)):
		return refuse("printer-changed", name)
	}
	return nil
}

func (t *transition) checkCondition(c *queuepb.Precondition, name string) error {
	if p := t.printers[name]; p != nil {
		return Unmet(c, name, &p.Printer)
	}
	return Unmet(c, name, nil)
}

// configure carries out all parts of a SetPrinter, or none.
func (t *transition) configure(m *queuepb.SetPrinter) error {
	if err := cmp.Or(
		t.checkCondition(m.Condition, m.Name), checkLength("info", m.GetInfo()), checkLength("location", m.GetLocation()),
	); err != nil {
		return err
	}
	networks, plain, err := t.networksAfter(m)
	if err != nil {
		return err
	}
	if err := t.setPrinter(m); err != nil {
		return err
	}
	// What follows was checked above, so it cannot be refused.
	if m.Info != nil || m.Location != nil {
		_ = t.describe(&queuepb.DescribePrinter{Printer: m.Name, Info: m.Info, Location: m.Location, Cause: m.Cause})
	}
	t.replaceNetworks(t.printers[m.Name], networks, plain, m.Cause)
	return nil
}

// networksAfter returns the networks that the printer will have after the command, and the subset that may print without TLS.
func (t *transition) networksAfter(m *queuepb.SetPrinter) (networks, plain []string, err error) {
	if p := t.printers[m.Name]; p != nil {
		networks, plain = slices.Clone(p.Networks), slices.Clone(p.PlainNetworks)
	}
	if m.Networks != nil {
		if networks, err = networksOf(m.Networks.Prefixes); err != nil {
			return nil, nil, err
		}
	}
	if m.PlainNetworks == nil {
		return networks, plain, nil
	}
	plain, err = networksOf(m.PlainNetworks.Prefixes)
	for _, network := range plain {
		if !slices.Contains(networks, network) {
			return nil, nil, refuse("plain-not-allowed", network)
		}
	}
	return networks, plain, err
}

func checkLength(name, text string) error {
	if len(text) > MaxText {
		return refuse("too-long", name, MaxText, len(text))
	}
	return nil
}

// networksOf checks prefixes, and returns them as they are stored.
func networksOf(prefixes []string) (networks []string, err error) {
	for _, text := range prefixes {
		prefix, err := netip.ParsePrefix(text)
		if err != nil || prefix != prefix.Masked() || prefix.Addr().Is4In6() {
			return nil, refuse("network", text)
		}
		networks = append(networks, prefix.String())
	}
	if networks = sortedSet(networks); len(networks) > maxNetworks {
		return nil, refuse("too-many", "networks", maxNetworks, len(networks))
	}
	return networks, nil
}

// replaceNetworks sets a printer's networks. It removes the old ones before it adds new ones, to stay within maxNetworks.
func (t *transition) replaceNetworks(p *printer, networks, plain []string, c *queuepb.Cause) {
	for _, old := range slices.Clone(p.Networks) {
		if !slices.Contains(networks, old) {
			_ = t.allowNetwork(&queuepb.AllowNetwork{Printer: p.Name, Network: old, End: true, Cause: c})
		}
	}
	for _, network := range networks {
		_ = t.allowNetwork(&queuepb.AllowNetwork{Printer: p.Name, Network: network, Plain: slices.Contains(plain, network), Cause: c})
	}
}

// removePrinterIf removes a printer that meets the command's condition.
func (t *transition) removePrinterIf(m *queuepb.RemovePrinter) error {
	if p := t.printers[m.Name]; p != nil {
		if err := Unmet(m.Condition, m.Name, &p.Printer); err != nil {
			return err
		}
	}
	return t.removePrinter(m)
}
