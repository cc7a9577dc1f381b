package agent

import (
	"encoding/json"

	"printq/printer/device"
	"printq/printer/internal/setting"
	"printq/queue"
)

// A description is what the log keeps of a head's State, as JSON in device.State.Learned.
type description struct {
	Formats []string       `json:"formats,omitempty"`
	Drawing device.Drawing `json:"drawing,omitzero"`
	Options bool           `json:"options,omitempty"`
	PJL     bool           `json:"pjl,omitempty"`
	Pulses  bool           `json:"pulses,omitempty"`
}

// Describe returns the Formats, Drawing and Options of a head, given the State.Learned of its last Open. It returns the zero
// State if that says nothing.
func Describe(learned string) device.State {
	var d description
	if json.Unmarshal([]byte(learned), &d) != nil {
		return device.State{}
	}
	return d.state()
}

func (d description) state() device.State {
	d.Drawing, _ = d.Drawing.Loaded(d.Drawing.Media) // a stored description may have the size as it was typed
	p := setting.Printer{Drawing: d.Drawing, PJL: d.PJL}
	s := device.State{Formats: d.Formats, Drawing: d.Drawing, Options: device.Choices{PJL: d.PJL, Pulses: d.Pulses, Resolutions: p.Resolutions()}}
	s.Options.Carries = func(format, name, value string) bool {
		if format != device.Rendered && !d.Options {
			format = "" // one for which there are no commands
		}
		return p.Carries(format, name, value)
	}
	if learned, err := json.Marshal(d); err == nil && len(learned) <= queue.MaxText {
		s.Learned = string(learned)
	}
	return s
}
