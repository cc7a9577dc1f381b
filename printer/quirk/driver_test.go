package quirk_test

import (
	"testing"

	"printq/printer"
	"printq/printer/quirk"
)

func TestDriverTakesTheOptions(t *testing.T) {
	for _, query := range quirk.Queries() {
		for _, address := range []string{"socket://printer.invalid", "lpd://printer.invalid/lp"} {
			if _, err := printer.Open(address + query); err != nil { // which does not connect
				t.Errorf("%s%s: %v", address, query, err)
			}
		}
	}
}
