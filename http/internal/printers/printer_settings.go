package printers

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"printq/http/api"
	"printq/http/internal/call"
	"printq/http/ipp"
	"printq/internal/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

// settingsOf checks a printer's settings. The devices that it has already are not checked again.
func (h *Handler) settingsOf(v *api.PrinterSettings, has ...string) (settings *queuepb.PrinterSettings, err error) {
	settings = &queuepb.PrinterSettings{Devices: v.Devices, InDoubt: v.InDoubt, Pool: v.Pool, AliasOf: h.PrinterNamed(v.AliasOf)}
	if v.Device != "" {
		if len(v.Devices) > 0 {
			return nil, call.Invalid(`use either "device" or, for a pool, "devices"`)
		}
		settings.Devices = []string{v.Device}
	}
	if err := call.CheckText("alias_of", v.AliasOf); err != nil {
		return nil, err
	}
	if v.HoldForRelease != "" && !call.IsZero(v.HoldForRelease) {
		hold, err := call.ParseDuration("hold_for_release", v.HoldForRelease, queue.MaxHoldForRelease)
		if err != nil {
			return nil, err
		}
		settings.HoldForRelease = int64(hold)
	}
	if len(settings.Devices) == 0 && v.AliasOf == "" && settings.HoldForRelease == 0 {
		return nil, call.Invalid(`a printer needs a device: {"device":"tray:DIR"}`)
	}
	for _, uri := range settings.Devices {
		if err := h.checkDevice(uri); err != nil && !slices.Contains(has, uri) {
			return nil, err
		}
	}
	if settings.Offers, err = offersOf(v.Offers); err != nil {
		return nil, err
	}
	defaults, err := ticket.ParseDefaults(v.Defaults)
	if err != nil {
		return nil, call.Invalid("defaults: %v", err)
	}
	settings.Defaults = defaults.List()
	if !slices.Contains([]string{"", "wait", "hold", "reprint", "skip"}, v.InDoubt) {
		return nil, call.Invalid("in_doubt must be wait, hold, reprint or skip, got %q", v.InDoubt)
	}
	if !slices.Contains([]string{"", "balanced", "ordered", "standby"}, v.Pool) {
		return nil, call.Invalid("pool must be balanced, ordered or standby, got %q", v.Pool)
	}
	durability, err := call.DurabilityOf(v.Durability)
	if err != nil {
		return nil, err
	}
	settings.Durability = string(durability)
	return settings, setDurations(settings, v)
}

// setDurations sets the times that are given. Empty and 0 mean the defaults, so keeping nothing is the shortest time above 0.
func setDurations(settings *queuepb.PrinterSettings, v *api.PrinterSettings) error {
	for _, d := range []struct {
		name, value string
		field       *int64
	}{{"ttl", v.TTL, &settings.Ttl}, {"keep", v.Keep, &settings.Keep}, {"retention", v.Retention, &settings.Retention}} {
		if d.value == "" || call.IsZero(d.value) {
			continue
		}
		if d.field == &settings.Keep && strings.EqualFold(d.value, "none") {
			settings.Keep = int64(time.Nanosecond)
			continue
		}
		value, err := call.ParseDuration(d.name, d.value, 10*365*24*time.Hour)
		if err != nil {
			return err
		}
		*d.field = int64(value)
	}
	return nil
}

// settingWarnings names the settings of a printer that may not do what its administrator expects.
func settingWarnings(s *queue.Settings) []api.Warning {
	if s.Retention >= s.Keep || s.Keep == queue.DefaultKeep {
		return nil
	}
	return []api.Warning{{Code: "retention-short", Message: fmt.Sprintf(
		"documents are deleted with their jobs after %v: to keep them for %v, make the retention as long", s.Retention, s.Keep)}}
}

func (h *Handler) checkDevice(uri string) error {
	if err := call.CheckText("device", uri); err != nil {
		return err
	}
	if h.deviceCheck != nil {
		if err := h.deviceCheck(uri); err != nil {
			return call.Invalid("%v", err)
		}
	}
	return nil
}

// offersOf returns a printer's offers, sorted by name.
func offersOf(values map[string]string) (offers []*queuepb.Option, err error) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if err := ipp.CheckOffer(name, values[name]); err != nil {
			return nil, call.Invalid("offers: %v", err)
		}
		if len(values[name]) > queue.MaxText {
			return nil, call.Invalid("offers: %s may have at most %d bytes, got %d", name, queue.MaxText, len(values[name]))
		}
		offers = append(offers, &queuepb.Option{Name: name, Value: values[name]})
	}
	return offers, nil
}
