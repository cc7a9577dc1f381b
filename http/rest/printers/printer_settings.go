package printers

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"printq/http/api"
	"printq/http/intake"
	"printq/http/ipp"
	"printq/http/rest/call"
	"printq/printer/printersetting"
	"printq/printer/ticket"
	deviceuri "printq/printer/uri"
	"printq/queue"
	"printq/queue/queuepb"
)

// settingsOf checks a printer's settings. The devices that it has already are not checked again.
func (h *Handler) settingsOf(v *api.PrinterSettings, has ...string) (*queuepb.PrinterSettings, error) {
	settings, err := printersetting.Parse(v)
	if err != nil {
		return nil, call.AsInvalid(err)
	}
	settings.AliasOf = h.PrinterNamed(v.AliasOf)
	if v.Device != "" {
		if len(v.Devices) > 0 {
			return nil, call.Invalid(`use either "device" or, for a pool, "devices"`)
		}
		settings.Devices = []string{v.Device}
	}
	if len(settings.Devices) == 0 && v.AliasOf == "" && settings.HoldForRelease == 0 {
		return nil, call.Invalid("a printer needs a device, such as socket://10.0.0.7, unless it is an alias or holds jobs for release")
	}
	for _, uri := range settings.Devices {
		if err := h.checkDevice(uri); err != nil && !slices.Contains(has, uri) {
			return nil, err
		}
	}
	return settings, checkOffers(settings.Offers)
}

// settingWarnings names the settings of a printer that may not do what its administrator expects.
func settingWarnings(s *queue.Settings) (warnings []api.Warning) {
	if s.Retention < s.Keep && s.Keep != queue.DefaultKeep {
		warnings = append(warnings, api.Warning{Code: "retention-short", Message: fmt.Sprintf(
			"documents are deleted with their jobs after %v: to keep them for %v, make the retention as long", s.Retention, s.Keep)})
	}
	if s.Enforce != "" && len(s.Offers) == 0 && s.AliasOf == "" { // an alias lifts the limits of its base in this way
		warnings = append(warnings, api.Warning{Code: "nothing-enforced", Message: "nothing is enforced, because the printer has no offers"})
	}
	if s.Enforce != "" {
		warnings = append(warnings, unofferedDefaults(s)...)
	}
	return warnings
}

// unofferedDefaults warns of the defaults that enforced offers replace.
func unofferedDefaults(s *queue.Settings) (warnings []api.Warning) {
	for _, o := range ticket.Options(s.Offers).List() {
		offered := strings.Split(o.Value, ",")
		p := intake.Printer{Limits: queue.JobLimits{Offers: map[string][]string{o.Name: offered}}}
		if value, ok := p.Allowed(o.Name, s.Defaults[o.Name]); !ok && value != "" {
			warnings = append(warnings, api.Warning{Code: "default-not-offered", Message: fmt.Sprintf(
				"the default %s=%s is not offered, so jobs get %s: offer it, or change the default", o.Name, value, offered[0])})
		}
	}
	return warnings
}

// checkAddresses refuses the devices whose hosts are mistyped. A host that the printer has already stays allowed: 127.1 may well work.
// The same goes for the size of the paper.
func checkAddresses(uris, has []string) error {
	for _, uri := range uris {
		if err := checkSize(uri, has); err != nil {
			return err
		}
		host, _ := deviceuri.HostOf(uri)
		same := func(old string) bool {
			other, _ := deviceuri.HostOf(old)
			return old == uri || host != "" && other == host
		}
		if err := deviceuri.CheckHost(uri); err != nil && !slices.ContainsFunc(has, same) {
			return call.AsInvalid(err)
		}
	}
	return nil
}

// checkNewAddresses is checkAddresses for a printer that has not been read yet.
func (h *Handler) checkNewAddresses(ctx context.Context, name string, uris []string) error {
	if checkAddresses(uris, nil) == nil {
		return nil
	}
	if _, err := h.Barrier(ctx); err != nil {
		return err
	}
	var has []string
	if p, err := h.node.Printer(name); err == nil {
		has = p.Printer.GetSettings().GetDevices()
	}
	return checkAddresses(uris, has)
}

// devicesOf returns the URIs in both fields that may have them.
func devicesOf(v *api.PrinterSettings) []string { return append([]string{v.Device}, v.Devices...) }

// No printer takes paper whose shorter side is outside these limits, in hundredths of a millimeter.
const narrowestPaper, widestPaper = 300, 120_000

func checkSize(device string, has []string) error {
	media := deviceuri.Get(device, "media")
	width, height, isSize := ticket.MediaSize(media)
	isOld := slices.ContainsFunc(has, func(old string) bool { return deviceuri.Get(old, "media") == media })
	if short := min(width, height); isSize && !isOld && (short < narrowestPaper || short > widestPaper) {
		return call.Invalid("no printer takes paper of %s: the shorter side must have 3 to 1200 mm", media)
	}
	return nil
}

func (h *Handler) checkDevice(uri string) error {
	if err := call.CheckText("device", uri); err != nil {
		return err
	}
	if h.deviceCheck == nil {
		return nil
	}
	return call.AsInvalid(h.deviceCheck(uri))
}

func checkOffers(offers []*queuepb.Option) error {
	for _, o := range offers {
		if err := ipp.CheckOffer(o.Name, o.Value); err != nil {
			return call.Invalid("offers: %v", err)
		}
		if len(o.Value) > queue.MaxText {
			return call.Invalid("offers: %s may have at most %d bytes, got %d", o.Name, queue.MaxText, len(o.Value))
		}
	}
	return nil
}
