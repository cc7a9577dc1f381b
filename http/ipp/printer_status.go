package ipp

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/node"
	"printq/queue"
)

// Values of printer-state (RFC 8011 §5.4.11).
const (
	printerIdle       = 3
	printerProcessing = 4
	printerStopped    = 5
)

// upTime returns a time as clients see it in printer-up-time: seconds since 1970. So it is the same on every member and after
// every restart, and a job's times can be compared with it.
func upTime(t time.Time) int { return int(t.Unix()) }

// printerStatus returns the attributes of a printer that change while it works.
func printerStatus(p *node.PrinterStatus) []goipp.Attribute {
	state, reasons, message := printerState(p)
	now := time.Now()
	stateChanged := orEpoch(p.StateChanged)
	configChanged := orEpoch(p.ConfigChanged)
	return []goipp.Attribute{
		enums("printer-state", state), keywords("printer-state-reasons", reasons...), textValues("printer-state-message", message),
		boolean("printer-is-accepting-jobs", !p.Rejecting),
		integers("queued-job-count", p.Pending+p.Held+p.Processing+p.Stopped),
		integers("printer-up-time", upTime(now)), dateTime("printer-current-time", now),
		integers("printer-state-change-time", upTime(stateChanged)), dateTime("printer-state-change-date-time", stateChanged),
		integers("printer-config-change-time", upTime(configChanged)), dateTime("printer-config-change-date-time", configChanged),
	}
}

// orEpoch returns t, or the beginning of 1970 if t was not recorded.
func orEpoch(t time.Time) time.Time {
	if t.IsZero() {
		return time.Unix(0, 0)
	}
	return t
}

// printerState returns printer-state, printer-state-reasons and printer-state-message.
func printerState(p *node.PrinterStatus) (state int, reasons []string, message string) {
	reasons, message, blocked := deviceReasons(p.Devices)
	isEmpty := func(reason string) bool { return strings.HasPrefix(reason, "media-empty") && queue.Blocking(reason) }
	if p.Processing+p.Stopped > 0 && slices.ContainsFunc(reasons, isEmpty) && !slices.Contains(reasons, "media-needed") {
		reasons = append(reasons, "media-needed") // by the job that waits
	}
	paused := p.PausedBy() != ""
	switch {
	case paused && p.Processing > 0:
		state, reasons = printerProcessing, append(reasons, "moving-to-paused")
	case paused:
		state, reasons = printerStopped, append(reasons, "paused")
	case p.Route.OnlyHolds:
		state = printerIdle
	case len(p.Devices) == 0 && !p.HoldNew:
		return printerStopped, []string{"other-error"}, "the printer has no device: printq printer edit"
	case blocked == len(p.Devices):
		state = printerStopped
	case p.Busy():
		state = printerProcessing
	default:
		state = printerIdle
	}
	if p.HoldNew && !paused {
		reasons = append(reasons, "hold-new-jobs")
	}
	if paused && message != "" && p.Route.Pause != nil {
		message = queue.PauseWords(p.Route.Pause) + "; " + message
	} else if paused && message == "" {
		message = queue.PauseWords(p.Route.Pause) + ": printq printer resume " + p.PausedBy()
	}
	if p.Route.Redirected {
		message = strings.TrimSuffix("redirected to "+p.Route.At+": "+message, ": ")
	}
	if reasons == nil {
		reasons = []string{"none"}
	}
	return state, reasons, message
}

// deviceReasons returns what the devices report, with one of their explanations, and how many devices cannot print.
func deviceReasons(devices []*queue.Device) (reasons []string, detail string, blocked int) {
	for _, d := range devices {
		reason := toKeyword(d.Reason)
		if reason == "" || reason == "none" {
			continue
		}
		if queue.Blocking(reason) {
			blocked++
		}
		if !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
		detail = cmp.Or(d.Detail, detail)
		if d.Reason == queue.Offline { // printer-alert-description has the error
			detail = queue.PlainDetail(detail)
		}
	}
	for _, warning := range polledWarnings(devices) {
		if !slices.Contains(reasons, warning) {
			reasons = append(reasons, warning)
		}
	}
	return reasons, detail, blocked
}

// printerAlerts returns what the devices report, as printer-alert (PWG 5100.9) and its description.
func printerAlerts(p *node.PrinterStatus) []goipp.Attribute {
	var alerts, descriptions []string
	for i, d := range p.Devices {
		reason := toKeyword(d.Reason)
		if reason == "" || reason == "none" {
			continue
		}
		severity := "critical"
		switch {
		case strings.HasSuffix(reason, "-warning"):
			severity = "warning"
		case strings.HasSuffix(reason, "-report"):
			severity = "other"
		}
		alerts = append(alerts, fmt.Sprintf("index=%d;severity=%s;training=other;group=other;groupindex=%d;location=0;code=unknown", len(alerts)+1, severity, i+1))
		if d.Detail != "" {
			reason += ": " + d.Detail
		}
		descriptions = append(descriptions, printable(reason))
	}
	if alerts == nil { // both are required
		alerts, descriptions = []string{""}, []string{""}
	}
	return []goipp.Attribute{octetStrings("printer-alert", alerts...), textValues("printer-alert-description", descriptions...)}
}
