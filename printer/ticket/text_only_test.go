package ticket

import (
	"testing"

	"printq/printer/document"
)

// An IPP printer is told the format, so it looks for commands only in a text.
func TestRouteOfTextOnly(t *testing.T) {
	for _, c := range []struct {
		format string
		spools bool
		want   Route
	}{
		{document.PDF, true, PassThrough},
		{document.JPEG, true, PassThrough},
		{document.Text, true, Render},
		{document.PDF, false, Render},
		{document.JPEG, false, Render},
	} {
		device := Device{Reads: []string{c.format}, Renders: true, Spools: c.spools}
		if got := Assign(Options{TextOnly: "true"}, Document{Format: c.format, Edition: 7}, device).Route; got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
