package ipp

import (
	"testing"

	"printq/printer/device"
	"printq/printer/document"
)

// The driver does not render a format that a printer lists under an alias, so the printer must get it under that name.
func TestFormatIsSentAsListed(t *testing.T) {
	for _, c := range []struct {
		format, want string // "": refused
		listed       []string
	}{
		{document.PDF, "application/x-pdf", []string{document.PWG, "application/x-pdf"}},
		{document.PDF, document.PDF, []string{"application/vnd.cups-pdf", document.PDF}},
		{document.PCL, "application/vnd.hp-PCL", []string{"application/vnd.hp-PCL"}},
		{document.Text, "", []string{"text/plain; charset=shift_jis"}},
		{document.PDF, "", []string{document.PWG}},
	} {
		printer, got := capabilities{group: group{keywords("document-format-supported", c.listed...)}}, ""
		if j := (device.Job{Format: c.format, Units: 1, Copies: 1}); printer.check(j) == nil {
			got = group(printer.documentAttributes(j)).text("document-format")
		}
		if got != c.want {
			t.Errorf("a printer with %q gets %s as %q, want %q", c.listed, c.format, got, c.want)
		}
	}
}
