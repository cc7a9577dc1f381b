package printers

import (
	"strings"
	"testing"

	"printq/http/api"
)

func TestShowHasLinesThatScriptsRead(t *testing.T) {
	var out strings.Builder
	printerFacts(&out, &api.Printer{Name: "p", ETag: `"abc"`, Status: []api.Device{{Class: "fenced"}}})
	for _, want := range []string{"etag abc", "class fenced"} {
		if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("no %q in\n%s", want, &out)
		}
	}
}
