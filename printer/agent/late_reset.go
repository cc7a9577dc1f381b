package agent

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"

	"printq/printer/device"
)

// A printer may reset its connection after the head has reported a job as out (see device.ReportLateReset).
// Every response names the latest such jobs, so that the driver learns of them with its next job or poll.

const (
	// resetsHeader lists the IDs of those jobs as a JSON array. It is left out if there are none.
	resetsHeader = "Printq-Resets"
	// maxResets is less than the log remembers for a device, so the log recognizes a job that a later leader reports again.
	maxResets = 32
)

func (s *Server) noteLateReset(job uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.resets = append(s.resets[max(0, len(s.resets)+1-maxResets):], job)
}

func (s *Server) reportResets(h http.Header) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.resets) > 0 {
		text, _ := json.Marshal(s.resets) // it has only numbers
		h.Set(resetsHeader, string(text))
	}
}

// readResets reports each job in the response's resetsHeader to the driver, once.
func (d *Device) readResets(ctx context.Context, h http.Header) {
	var jobs []uint64
	if text := h.Get(resetsHeader); text == "" || json.Unmarshal([]byte(text), &jobs) != nil || len(jobs) > maxResets {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	var passed [maxResets]uint64
	for i, job := range jobs {
		if job != 0 && (slices.Contains(d.resets[:], job) || device.ReportLateReset(ctx, job)) {
			passed[i] = job
		}
	}
	d.resets = passed
}
