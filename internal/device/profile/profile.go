// Package profile says what a device can do, from its record in the log. Every member gets the same answer, and none asks
// the device.
package profile

import (
	"net/url"
	"slices"
	"strings"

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
	scheme, rest := split(d.Uri)
	switch scheme {
	case "ipp", "ipps", "http", "https":
		return ipp.Describe(d.Capabilities)
	case "lpd":
		address, options := parts(rest)
		if q, err := lpd.Parse(address, options, reach.Unlimited()); err == nil {
			return q.Describe()
		}
	case "head":
		return head.Describe(d.Learned)
	case "socket":
		return streamState(d, rest, stream.Socket)
	case "file":
		return streamState(d, rest, stream.File)
	}
	return device.State{}
}

func split(uri string) (scheme, rest string) {
	scheme, rest, _ = strings.Cut(uri, ":")
	return strings.ToLower(scheme), rest
}

// parts returns the address of a URI without its scheme, and the options that are not the driver's.
func parts(uri string) (address string, options url.Values) {
	address, query, _ := strings.Cut(uri, "?")
	options, _ = url.ParseQuery(query) // it was checked when the printer was set
	for name, values := range options {
		options.Set(name, values[len(values)-1])
	}
	for _, name := range []string{"member", "site", "render", "poll", "snmp"} {
		options.Del(name)
	}
	return address, options
}

func streamState(d *queue.Device, uri string, parse func(string, url.Values, *reach.Policy) (*stream.Device, error)) device.State {
	address, options := parts(uri)
	s, err := parse(address, options, reach.Unlimited())
	if err != nil {
		return device.State{}
	}
	return s.Describe(d.Formats, d.Learned)
}

// Device returns a device's capabilities for ticket.Assign.
func Device(uri string, s device.State) ticket.Device {
	scheme, _ := split(uri)
	d := ticket.Device{Renders: s.Drawing.Format != "", Spools: slices.Contains([]string{"ipp", "ipps", "http", "https"}, scheme), Stores: scheme == "tray"}
	for _, format := range s.Formats {
		d.Reads = append(d.Reads, document.Canonical(format))
	}
	d.Carries = func(format, name, value string) bool {
		arranges := s.Drawing.Arranges && ticket.Find(name).Stage != ticket.Printing ||
			slices.Contains(s.Options.Arrangements, name) || slices.Contains(s.Options.Arrangements, name+"="+value)
		return arranges || s.Options.Carries != nil && s.Options.Carries(format, name, value)
	}
	return d
}

// MayPrintColor reports whether a device that cannot be asked may print documents in color although printq renders in gray for it:
// it reads PDF or PostScript itself, and its URI does not say whether it has color.
func MayPrintColor(uri string, d ticket.Device) bool {
	_, options := parts(uri)
	return !d.Spools && !options.Has("color") && (slices.Contains(d.Reads, document.PDF) || slices.Contains(d.Reads, document.PostScript))
}
