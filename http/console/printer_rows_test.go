package console

import (
	"strconv"
	"strings"
	"testing"

	"printq/printer/device"
)

// A print server has the promise keyword of a printer that confirms jobs. The table tells the two apart by the description.
func TestTableKnowsPrintServers(t *testing.T) {
	if !strings.Contains(string(Find("printers/printer-rows.js").Content), strconv.Quote(device.ServerOnlySends)) {
		t.Errorf("printer-rows.js does not look for %q", device.ServerOnlySends)
	}
}
