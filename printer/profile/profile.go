// Package profile says what a device can do, from its record in the log. Every member gets the same answer, and none asks
// the device.
package profile

import (
	"slices"

	"printq/printer/agent"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/ipp"
	"printq/printer/lpd"
	"printq/printer/reach"
	"printq/printer/stream"
	"printq/printer/ticket"
	"printq/printer/uri"
	"printq/queue"
)

// State returns the Formats, Drawing and Options that opening the device would give. They are empty as far as neither its URI
// nor an earlier answer tells.
func State(d *queue.Device) device.State {
	state, _ := describe(URI(d), d) // the URI was checked when the printer was set
	return state
}

// describe returns an error if the URI is that of a socket, a file or an LPD queue, and its options contradict each other.
func describe(deviceURI string, d *queue.Device) (state device.State, err error) {
	u, _ := uri.Parse(deviceURI)
	for _, name := range []string{"member", "site", "render", "poll", "jobs", "rewrite", "snmp"} {
		u.Options.Del(name)
	}
	var s *stream.Device
	switch u.Scheme {
	case "ipp", "ipps", "http", "https":
		return ipp.Describe(d.Capabilities), nil
	case "lpd":
		q, err := lpd.Parse(u.Address, u.Options, reach.Unlimited())
		if err != nil {
			return state, err
		}
		return q.Describe(), nil
	case "head":
		return agent.Describe(d.Learned), nil
	case "socket":
		s, err = stream.Socket(u.Address, u.Options, reach.Unlimited())
	case "file":
		s, err = stream.RemoteFile(u.Address, u.Options)
	}
	if s == nil {
		return state, err
	}
	return s.Describe(d.Formats, d.Learned), nil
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
