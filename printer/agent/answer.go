package agent

import (
	"encoding/json"

	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/queue"
)

// This file lets a job leave a printer that is off or has stopped, even under a new claim.

// An answer has the parts of a printer's device.State that the head passes on.
type answer struct {
	URI      string         `json:"uri"`
	About    string         `json:"about"`
	Learned  string         `json:"learned"`
	Class    queue.Class    `json:"class"`
	Confirms bool           `json:"confirms"`
	Reports  bool           `json:"reports"`
	Formats  []string       `json:"formats"`
	Drawing  device.Drawing `json:"drawing"`
	PJL      bool           `json:"pjl"`
	Address  string         `json:"address"`
	Pulses   bool           `json:"pulses,omitempty"`
}

func encodeAnswer(uri string, s device.State) string {
	text, _ := json.Marshal(answer{uri, s.About, s.Learned, s.Class, s.Confirms, s.Reports, s.Formats, s.Drawing, s.Options.PJL, s.Address, s.Options.Pulses}) // as in State
	return string(text)
}

// answer returns the printer's last answer, and whether there is one.
func (r *record) answer() (a answer, ok bool) {
	err := json.Unmarshal([]byte(r.Answer), &a)
	return a, err == nil
}

// riskKind returns the kind of printer that has answered last.
func (r *record) riskKind() risk.Printer {
	a, ok := r.answer()
	s := device.State{Class: a.Class, Confirms: a.Confirms, Reports: a.Reports, Options: device.Choices{PJL: ok && a.PJL}}
	return s.RiskKind()
}

// watchesLaser reports whether the printer is an uncounted laser that reports its state.
func (r *record) watchesLaser() bool { return r.riskKind() == risk.ReportingLaser }

func (s *Server) hasUncountedLaser() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.store.record.riskKind().UncountedLaser()
}

// recordSuffices reports whether a request needs nothing of the printer, whose last answer then stands in. The next unit opens it.
func (s *Server) recordSuffices(o Open, uri string) bool {
	if !o.Ending || o.InFlight || o.Adopt || o.Printable {
		return false
	}
	s.endPoll()
	if !s.printing.TryLock() {
		return false
	}
	defer s.printing.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	a, ok := s.store.record.answer()
	if !ok || s.store.record.Begun != nil || s.forced || a.URI != uri || s.uri != uri {
		return false
	}
	if r := s.store.record; r.midwayAtLaser(false) { // the attempt ends without waiting for its pages
		_ = s.printer.Release() // what it has taken is recorded
		s.noteStranded(r, false)
	}
	s.opened, s.ready = false, readiness{}
	s.about = device.State{
		About: a.About, Learned: a.Learned, Class: a.Class, Confirms: a.Confirms, Formats: a.Formats, Drawing: a.Drawing, Options: device.Choices{PJL: a.PJL, Pulses: a.Pulses},
		Address: a.Address,
	}
	return true
}
