package ipp

import (
	"maps"
	"slices"
	"time"
)

// A printer that counts no pages and stays processing can look the same with one empty tray as with no paper at all. This file
// limits how long such a printer may list an error before it counts as stopped.

const (
	// newReasonLimit is how long a job may show no progress while the printer lists a reason that can stop it.
	newReasonLimit = 3 * time.Minute
	// knownReasonLimit applies instead if the printer has printed a whole job while it listed that reason.
	knownReasonLimit = 6 * time.Minute
)

// faultOf returns an error from printer-state-reasons without its suffix. It returns the empty string for warnings and harmless reasons.
func faultOf(reason string) string { return stoppingReason([]string{reason}) }

// A reasonHistory remembers how long a printer has listed each reason that can stop it.
type reasonHistory struct {
	since  map[string]time.Time // when each reason first appeared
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
