package node

import (
	"maps"
	"strings"

	"printq/queue"
)

// OwnDevices returns the devices in the printer's settings, whether they print its jobs or not. An alias has none.
func (s *PrinterStatus) OwnDevices() []*queue.Device {
	switch {
	case s.Settings.AliasOf != "":
		return nil
	case s.Route.Redirected:
		return s.Route.Bypassed
	}
	return s.Devices
}

// Offers returns what the administrator says that the printer's Devices can do. Offers that are enforced replace the others.
func (s *PrinterStatus) Offers() map[string]string {
	offers := s.Settings.Offers
	if s.Route.At != "" {
		offers = s.Route.Offers
	}
	if len(s.Route.Limits.Offers) == 0 {
		return offers
	}
	all := map[string]string{}
	maps.Copy(all, offers)
	for name, values := range s.Route.Limits.Offers {
		all[name] = strings.Join(values, ",")
	}
	return all
}

// PausedBy returns the name of the paused printer that keeps this one's jobs from beginning; empty if there is none.
func (s *PrinterStatus) PausedBy() string {
	if s.GetPaused() {
		return s.GetName()
	}
	return s.Route.PausedBy
}

// Busy reports whether a job of the printer is printing, or one of its own devices prints a job of another.
func (s *PrinterStatus) Busy() bool {
	busy := s.Processing > 0
	if s.Route.At == "" && len(s.Route.Aliases)+len(s.Route.RedirectedFrom) > 0 {
		for _, d := range s.Devices {
			busy = busy || (d.Job != 0 && !d.Recovering || len(d.Ahead) > 0 && d.Resumed) && !queue.Blocking(d.Reason)
		}
	}
	return busy
}
