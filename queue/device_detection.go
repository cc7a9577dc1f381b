package queue

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// A Detection is what the leader has found out about a printer. The leader also decides how that combines with the options of the
// device's URI, and when a change of the URI takes effect. The log only records the result.
type Detection = queuepb.Detection

// IsDetected reports whether a detection, which may be nil, was made at the address of a URI.
func IsDetected(uri string, detection *Detection) bool {
	address, _, _ := strings.Cut(uri, "?")
	detected, _, _ := strings.Cut(detection.GetUri(), "?")
	return detection != nil && address == detected && SiteOf(uri) == SiteOf(detection.Uri)
}

// drivenURI returns the URI by which the device is driven now.
func (d *device) drivenURI() string {
	if IsDetected(d.Uri, d.Detection) {
		return d.Detection.Effective
	}
	return d.Uri
}

// option returns an option of the URI by which the device is driven, or "".
func (d *device) option(name string) string { return lastOption(queryOf(d.drivenURI()), name) }

func (d *device) languageOptions() [2]string {
	return [...]string{d.option("speaks"), d.option("status")}
}

func queryOf(uri string) string {
	_, query, _ := strings.Cut(uri, "?")
	return query
}

// awaitsDetection reports whether the device's URI has changed, and the leader has yet to apply that change.
func (d *device) awaitsDetection() bool { return d.Detection != nil && d.Detection.Uri != d.Uri }

func (t *transition) recordDetection(d *device, m *queuepb.Observe) error {
	next := m.Detection
	switch {
	case next.Uri != d.Uri:
		return refuse("no-device", m.Device)
	case max(len(next.Model), len(next.Learned), len(next.Name)) > MaxText || max(len(next.Found), len(next.Effective)) > 2*MaxText:
		return refuse("report-too-long")
	}
	before, language := d.drivenURI(), d.languageOptions()
	d.Detection = proto.CloneOf(next)
	if d.languageOptions() != language && (d.job == nil || t.unsent(d)) { // the device lists its new formats when it next answers
		d.Formats = nil
	}
	if m.Forget {
		d.forgetPrinter()
	}
	if next.Learned != "" {
		d.Learned = next.Learned
	}
	t.outdateCaches()
	t.deviceChanged(d)
	t.reconsider(d.printer)
	if next.Effective != before {
		t.begin("detected", d.printer.Name, 0)
		t.num("device", d.Id)
		t.str("model", next.Model)
		t.str("uri", next.Effective)
		t.end()
	}
	return nil
}

// forgetPrinter drops what was learned by driving the device.
func (d *device) forgetPrinter() {
	d.Learned = ""
	d.Traits = 0
	d.Condition = nil
}

// detectionBefore returns the detection of a removed device whose URI had the same options, or nil. The new device is usually that
// printer at another address, or its replacement.
func detectionBefore(uri string, former []*device) *Detection {
	i := slices.IndexFunc(former, func(d *device) bool { return d.removed && queryOf(d.Uri) == queryOf(uri) })
	if i < 0 {
		return nil
	}
	return proto.CloneOf(former[i].Detection)
}
