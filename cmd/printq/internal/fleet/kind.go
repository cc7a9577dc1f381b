package fleet

import (
	"slices"
	"strings"

	"printq/http/api"
	"printq/internal/texts"
	"printq/printer/language"
	"printq/printer/quirk"
	"printq/printer/uri"
)

var (
	zebraDriver = texts.LazyRegexp(`(?i)\b(Zebra|ZDesigner)\b`)
	epsonDriver = texts.LazyRegexp(`(?i)\bEpson\b.*\bTM-`)
)

// kindOf returns the kind of printer that a ZPL or ESC/POS driver is for. It returns nil for any other driver.
func kindOf(driver string) *language.Kind {
	switch speaks := quirk.RollLanguage(driver); {
	case speaks == "zpl" && zebraDriver().MatchString(driver):
		return language.KindNamed("zebra")
	case speaks == "zpl":
		return language.KindNamed("zpl")
	case speaks == "escpos" && epsonDriver().MatchString(driver):
		return language.KindNamed("epson")
	case speaks == "escpos":
		return language.KindNamed("receipt")
	}
	return nil
}

// withKind adds the options of a driver's kind to a device that was not detected. The driver must have a kind.
func (l *List) withKind(r *Row, device, driver string) string {
	k := kindOf(driver)
	device = uri.WithAll(device, k.Options(uri.Scheme(device))...)
	if uri.Get(device, "status") == "escpos" && !quirk.Confirms(driver, k.Language) {
		device = uri.With(device, "confirm", "off")
	}
	if cupsLabelDriver().MatchString(driver) { // other brands use this driver, too
		l.warn(r.Place, "it was not detected, so it is taken for a Zebra: if it is another brand and its jobs wait, run printq printer check")
	}
	return device
}

// ofKind returns the device of a printer that answers, but does not tell its language.
func (l *List) ofKind(d *api.Detection, k language.Kind) string {
	device := uri.Base(d.Candidates[0].Device)
	device = uri.WithAll(device, k.Options(uri.Scheme(device))...)
	device, _ = quirk.Apply(device, d.Model, k.Language)
	return device
}

// withFinding adds status options to the device of a CUPS queue: those that detection has found for its socket, or else those of its kind.
func (l *List) withFinding(r *Row, device string, d *api.Detection) string {
	if d != nil && d.Device != "" {
		for _, c := range append([]api.Candidate{{Device: d.Device}}, d.Candidates...) {
			if uri.Scheme(c.Device) == "socket" {
				return withQueriesOf(c.Device, device)
			}
		}
	}
	if d != nil && d.Found && !d.InUse && len(d.Candidates) == 0 { // a setting keeps it from printing
		l.warn(r.Place, "%s", strings.TrimSuffix(d.Summary, "."))
	}
	return l.withKind(r, device, r.rollDriver)
}

// withQueriesOf copies the status options of another URI to a device, unless they are for another language.
func withQueriesOf(other, device string) string {
	if uri.Has(other, "status") && uri.Get(other, "status") != uri.Get(device, "speaks") {
		return device
	}
	for _, name := range uri.Names(other) {
		if slices.Contains([]string{"status", "count", "window", "rewrite", "confirm", "poll"}, name) {
			device = uri.With(device, name, uri.Get(other, name))
		}
	}
	return device
}
