package ipp

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// A printer that counts no pages and stays processing can look the same with one empty tray as with no paper at all. This file
// limits how long it is believed, whatever the size of the job.

const (
	// newReasonLimit is how long a job may show no progress while the printer lists a reason that can stop it.
	newReasonLimit = 3 * time.Minute
	// knownReasonLimit applies instead if the printer has printed a whole job while it listed that reason.
	knownReasonLimit = 6 * time.Minute
)

// canStop are the reasons that can stop a printer even if it lists them as a warning or report.
var canStop = []string{
	"media-empty", "media-needed", "media-jam", "input-tray-missing", "output-tray-missing", "output-area-full",
	"cover-open", "door-open", "interlock-open", "toner-empty", "marker-supply-empty", "marker-waste-full",
}

// faultOf returns a value of printer-state-reasons without its severity, or the empty string if it cannot stop a printer.
func faultOf(reason string) string {
	if r := strings.TrimSuffix(strings.TrimSuffix(reason, "-warning"), "-report"); slices.Contains(canStop, r) {
		return r
	}
	return stoppingReason([]string{reason})
}

// A reasonHistory remembers how long a printer has listed each reason that can stop it.
type reasonHistory struct {
	since  map[string]time.Time // by reason with its severity, so a warning that becomes an error is new
	worked time.Time            // when the last completed job was created; older reasons did not stop it
}

// note takes the printer-state-reasons that the printer lists now, and forgets all others.
func (h *reasonHistory) note(reasons []string) {
	since := map[string]time.Time{}
	for _, r := range reasons {
		if first, listed := h.since[r]; listed {
			since[r] = first
		} else if faultOf(r) != "" {
			since[r] = time.Now()
		}
	}
	h.since = since
}

// overdue returns a fault that has lasted beyond its limit since a job last made progress, or the empty string.
func (h *reasonHistory) overdue(progress time.Time) string {
	var known string
	for _, r := range slices.Sorted(maps.Keys(h.since)) {
		switch lasted := min(time.Since(progress), time.Since(h.since[r])); {
		case lasted >= newReasonLimit && h.since[r].After(h.worked):
			return faultOf(r)
		case lasted >= knownReasonLimit:
			known = faultOf(r)
		}
	}
	return known
}
