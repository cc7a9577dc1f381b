package printer

import (
	"regexp"
	"strings"
	"testing"
)

// Zebra asks that Set/Get/Do commands be kept apart from ZPL.
func TestVariablesHaveTheirOwnLine(t *testing.T) {
	t.Parallel()
	var got strings.Builder
	model := contractPrinters["count"].model
	model.Received = &got
	onWay(t, direct, model, contractPrinters["count"].options, func(x *route) {
		x.submitSheets(1, 8, 0)
		x.shows("done")
	})
	if joined := regexp.MustCompile(`.+! U1 .*`).FindString(got.String()); joined != "" || !strings.Contains(got.String(), "printq_due") {
		t.Errorf("want printq_due on lines of its own, got %q", joined)
	}
}
