package http

import (
	"regexp"
	"slices"
	"strings"

	"printq/printer/device"
	"printq/queue/queuepb"
)

// optionValues are the values of the options that printq carries out itself where it draws pages (RFC 8011 §5.2). A mistake in one
// would be seen on paper only. Devices check the others.
var optionValues = map[string]struct {
	pattern *regexp.Regexp
	words   string
}{
	"number-up":             {regexp.MustCompile(`^([1-9]|1[0-6])$`), "1 to 16"},
	"orientation-requested": {regexp.MustCompile(`^[3-6]$`), "3 (portrait), 4 (landscape), 5 (reverse landscape) or 6 (reverse portrait)"},
	"page-ranges":           {regexp.MustCompile(`^ *[1-9]\d*(-\d+)?( *, *[1-9]\d*(-\d+)?)* *$`), "pages such as 1-3,7"},
	"print-quality":         {regexp.MustCompile(`^[345]$`), "3 (draft), 4 (normal) or 5 (high)"},
	"print-scaling":         {regexp.MustCompile(`^(auto|auto-fit|fill|fit|none)$`), "auto, auto-fit, fill, fit or none"},
	"sides":                 {regexp.MustCompile(`^(one-sided|two-sided-(long|short)-edge)$`), "one-sided, two-sided-long-edge or two-sided-short-edge"},
}

// checkOption returns an error if an option cannot have a value.
func checkOption(name, value string) error {
	if o, known := optionValues[name]; known && !o.pattern.MatchString(value) {
		return invalid("%s must be %s, got %q", name, o.words, value)
	}
	return checkText(name, value)
}

// deviceOptions are the options that only a device can carry out, each with the value that asks for nothing.
var deviceOptions = map[string]string{
	"finishings": "3", "job-sheets": "none", "output-bin": "face-down", "print-content-optimize": "auto", "print-quality": "4",
	"print-rendering-intent": "auto", "printer-resolution": "", // the device's URI sets the resolution
}

// checkDevices refuses options that a printer cannot carry out: nobody should wait in vain for staples. printq has no way to ask
// socket:, file: and head: devices for them. An administrator can say with the printer's offers that it does them anyway.
func (s *Server) checkDevices(t *ticket) error {
	asked := slices.DeleteFunc(slices.Clone(t.options), func(o *queuepb.Option) bool { return !needsDevice(o) })
	if len(asked) == 0 {
		return nil
	}
	p, err := s.node.Printer(t.printer)
	if err != nil {
		return nil // the submit says so
	}
	onlyBytes := func(uri string) bool {
		scheme, _, _ := strings.Cut(uri, ":")
		return scheme == "socket" || scheme == "file" || scheme == "head"
	}
	if !slices.ContainsFunc(p.Settings.Devices, onlyBytes) {
		return nil
	}
	for _, o := range asked {
		if _, offered := p.Settings.Offers[o.Name]; offered {
			continue
		}
		if o.Name == "media" {
			return invalid("media must be a size such as iso_a4_210x297mm or na_letter_8.5x11in for printer %s, got %q", t.printer, o.Value)
		}
		return invalid("printer %s cannot do %s=%s: leave it out, or choose a printer with an ipp: device", t.printer, o.Name, o.Value)
	}
	return nil
}

// needsDevice reports whether an option asks for something that printq cannot do itself. It knows media by their sizes only.
func needsDevice(o *queuepb.Option) bool {
	if usual, ok := deviceOptions[o.Name]; ok {
		return o.Value != usual
	}
	_, _, isSize := device.MediaSize(o.Value)
	return o.Name == "media" && !isSize
}
