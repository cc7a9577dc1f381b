package device

import (
	"cmp"
	"strconv"

	"printq/printer/render/encode"
	"printq/printer/ticket"
)

// MaxColorDPI is the highest resolution at which sheets in color fit in a renderer's memory.
const MaxColorDPI = 600

// A Drawing says how pages are rendered for a device.
type Drawing struct {
	// Setup has the language, the resolution, and the paper that is used if a job names none. If its Format is empty, pages cannot be
	// rendered for the device.
	encode.Setup
	// ColorOnly says that the device takes no gray pages.
	ColorOnly bool
	// Margin is how much the device leaves blank at each edge of a sheet, in hundredths of a millimeter.
	Margin int
	// MaxHeight is the length of the loaded labels if Height is 0, in hundredths of a millimeter. It is 0 if that is not known.
	MaxHeight int `json:",omitempty"`
	// Arranges says that the device applies number-up, print-scaling and similar options to documents that it reads itself.
	Arranges bool
	// Ticket says that the pages are in a page description language, and that the job's options are sent along with them. If the
	// language has no command for a tray or a paper type, those options select it.
	Ticket bool
}

// Choices are the values of job options that decide whether and how pages are rendered for a device.
type Choices struct {
	// Resolutions are the resolutions that a job may choose instead of Drawing.DPI.
	Resolutions []int
	// Arrangements lists layout options that the device applies to documents that it reads itself, even though Drawing.Arranges is not
	// set. An element names one value, as in "number-up=2", or all values of an option, as in "page-ranges".
	Arrangements []string
	// Carries reports whether the device carries out a job option, such as sides or media, for a document that it gets
	// unchanged in the given format, or for rendered pages if the format is Rendered. It is nil if that is not known.
	Carries func(format, name, value string) bool
	// Finishes reports whether the device staples, punches or folds a job with that value of finishings, which may be empty. It
	// is nil if the device cannot be asked to.
	Finishes func(finishings string) bool
	// PagesPerSet says that the device can finish each copy separately if it is given Job.PagesPerSet.
	PagesPerSet bool
	// PJL says that the device understands PJL.
	PJL bool
	// Pulses says that the device can open a cash drawer (Job.Pulse).
	Pulses bool
	// RawText says that text which is passed through must reach the device without a byte added or removed.
	RawText bool
	// NeedsCRLF says that the device reads text with its own settings: only CR returns the carriage, and long lines may be cut off.
	NeedsCRLF bool
}

// Rendered stands for rendered pages in calls of Choices.Carries.
const Rendered = ticket.Rendered

// For returns the Drawing for a job with the given options.
func (d Drawing) For(options map[string]string) Drawing {
	d, _ = d.On(options[ticket.Media])
	d.Darkness, _ = strconv.Atoi(options[ticket.Darkness])
	d.Speed, _ = strconv.Atoi(options[ticket.Speed])
	switch options[ticket.ColorMode] {
	case "monochrome", "process-monochrome", "bi-level", "process-bi-level":
		d.Color = d.ColorOnly
	}
	d.Source = cmp.Or(options[ticket.MediaSource], d.Source)
	d.Type = cmp.Or(options[ticket.MediaType], d.Type)
	if d.Ticket {
		d.Setup = d.WithKnownPaper()
	}
	if quality, err := strconv.Atoi(options[ticket.Quality]); err == nil {
		d.Quality = quality
	}
	return d
}

// MediaSize parses a self-describing media name such as iso_a4_210x297mm (PWG 5101.1 §5). The result is in hundredths of a
// millimeter, and less than 100 m.
func MediaSize(name string) (width, height int, ok bool) {
	return ticket.MediaSize(name)
}
