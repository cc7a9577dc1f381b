// Package profile says what a device can do, from its record in the log. Every member gets the same answer, and none asks
// the device.
package profile

import (
	"slices"

	"printq/internal/device/uri"
	"printq/internal/ticket"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/head"
	"printq/printer/ipp"
	"printq/printer/lpd"
	"printq/printer/reach"
	"printq/printer/stream"
	"printq/queue"
)

// State returns the Formats, Drawing and Options that opening the device would give. They are empty as far as neither its URI
// nor an earlier answer tells.
func State(d *queue.Device) device.State {
	u, _ := uri.Parse(d.Uri) // it was checked when the printer was set
	for _, name := range []string{"member", "site", "render", "poll", "jobs", "rewrite", "snmp"} {
		u.Options.Del(name)
	}
	switch u.Scheme {
	case "ipp", "ipps", "http", "https":
		return ipp.Describe(d.Capabilities)
	case "lpd":
		if q, err := lpd.Parse(u.Address, u.Options, reach.Unlimited()); err == nil {
			return q.Describe()
		}
	case "head":
		return head.Describe(d.Learned)
	case "socket":
		if s, err := stream.Socket(u.Address, u.Options, reach.Unlimited()); err == nil {
			return s.Describe(d.Formats, d.Learned)
		}
	case "file":
		if s, err := stream.RemoteFile(u.Address, u.Options); err == nil {
			return s.Describe(d.Formats, d.Learned)
		}
	}
	return device.State{}
}

// Device returns a device's capabilities for ticket.Assign.
func Device(deviceURI string, s device.State) ticket.Device {
	scheme := uri.Scheme(deviceURI)
	d := ticket.Device{Renders: s.Drawing.Format != "", Spools: uri.IsIPP(scheme), Stores: scheme == "tray"}
	d.AvoidsPDF = uri.Get(deviceURI, "render") == "always"
	for _, format := range s.Formats {
		d.Reads = append(d.Reads, document.Canonical(format))
	}
	d.Carries = func(format, name, value string) bool {
		if name == ticket.CashDrawer {
			return format == ticket.Rendered && s.Options.Pulses
		}
		if name == ticket.ColorMode && value == "color" && MayPrintColor(deviceURI, d) { // dialogs were told so, and send it by default
			return true
		}
		arranges := s.Drawing.Arranges && ticket.Find(name).Stage != ticket.Printing ||
			slices.Contains(s.Options.Arrangements, name) || slices.Contains(s.Options.Arrangements, name+"="+value)
		return arranges || s.Options.Carries != nil && s.Options.Carries(format, name, value)
	}
	return d
}

// MayPrintColor reports whether a device that cannot be asked may print documents in color although printq renders in gray for it:
// it reads PDF or PostScript itself, and its URI does not say whether it has color.
func MayPrintColor(deviceURI string, d ticket.Device) bool {
	return !d.Spools && !uri.Has(deviceURI, "color") && (slices.Contains(d.Reads, document.PDF) || slices.Contains(d.Reads, document.PostScript))
}
