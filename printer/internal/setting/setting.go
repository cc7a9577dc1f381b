// Package setting turns job options into commands for printers that take a stream of bytes, and says which options get one.
package setting

import (
	"net/url"
	"strconv"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/render/encode"
)

// A Printer is what decides which commands a printer gets.
type Printer struct {
	Drawing device.Drawing
	// PJL says that the printer understands PJL.
	PJL bool
}

// Around returns the commands before and after a document that is passed through.
func (p Printer) Around(format string, options map[string]string) (before, after []byte) {
	d := device.Drawing{Setup: encode.Setup{Format: document.Canonical(format), Sides: options["sides"]}}
	mayLackPCL := !p.PJL && (p.Drawing.Format == "" || p.Drawing.Roll())
	if options["raw"] == "true" || d.Format == document.Text && mayLackPCL {
		return nil, nil
	}
	return d.For(options).Around()
}

// Carries implements device.Choices.Carries.
func (p Printer) Carries(format, name, value string) bool {
	option := map[string]string{name: value}
	switch {
	case p.always(name, value):
		return true
	case format == device.Rendered:
		return p.Drawing.Format != "" && p.renders(name, value)
	case p.PJL && len(PJL(nil, option)) > 0:
		// The orientation is a default for text. Other documents place their own content.
		return name != "orientation-requested" || document.Canonical(format) == document.Text
	}
	before, _ := p.Around(format, option)
	return len(before) > 0
}

// always reports whether an option asks for what the printer does without a command.
func (p Printer) always(name, value string) bool {
	switch name {
	case "media-source", "media-type", "output-bin":
		return value == "auto"
	case "print-color-mode":
		return value == "auto" || p.Drawing.Roll() && isGray(value)
	case "sides":
		return value == "one-sided" && p.Drawing.Roll()
	case "media":
		d, ok := p.Drawing.On(value)
		return ok && d.Roll() && d.Width == p.Drawing.Width && d.Height == p.Drawing.Height
	case "print-darkness", "print-speed":
		return value == "0"
	}
	return false
}

// renders reports whether an option is carried out for rendered pages.
func (p Printer) renders(name, value string) bool {
	d := p.Drawing.For(map[string]string{name: value})
	switch name {
	case "media":
		if value == "auto" {
			return true
		}
		_, ok := p.Drawing.On(value)
		return ok && (d.Roll() || encodes(d))
	case "sides", "media-source", "media-type":
		return !d.Roll() && encodes(d)
	case "print-darkness", "print-speed":
		before, _ := d.Around()
		return len(before) > 0
	case "print-color-mode":
		return isGray(value) || value == "color" && d.Color
	case "printer-resolution":
		dpi := strconv.Itoa(d.DPI)
		return value == dpi+"dpi" || value == dpi+"x"+dpi+"dpi"
	}
	return false
}

func encodes(d device.Drawing) bool {
	_, err := encode.New(d.Setup)
	return err == nil
}

// isGray reports whether a value of print-color-mode takes the color out of rendered pages.
func isGray(mode string) bool {
	color := device.Drawing{Setup: encode.Setup{Color: true}}
	return !color.For(map[string]string{"print-color-mode": mode}).Color
}

// Encode returns the options that may become commands, as device.Unit.Options has them.
func Encode(options map[string]string) string {
	names := []string{"raw", "media-type", "print-darkness", "print-speed"}
	for _, v := range variables {
		names = append(names, v.option)
	}
	query := url.Values{}
	for _, name := range names {
		if value := options[name]; value != "" {
			query.Set(name, value)
		}
	}
	return query.Encode()
}

// Decode reverses Encode. It skips malformed options.
func Decode(encoded string) map[string]string {
	query, _ := url.ParseQuery(encoded)
	options := map[string]string{}
	for name := range query {
		options[name] = query.Get(name)
	}
	return options
}
