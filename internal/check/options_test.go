package check

import "testing"

// The warning must read a URI as the driver does: the last value wins, and a language has many spellings.
func TestQueryWarningReadsOptionsAsTheDriver(t *testing.T) {
	for query, warns := range map[string]bool{
		"pjl=off&pjl=on": true, "pjl=on&pjl=off": false, "speaks=epl&speaks=pcl": true, "speaks=pcl&speaks=tspl": false,
		"speaks=ZPL+II": true, "speaks=TS-PL": false,
	} {
		if got := QueryWarning("socket://printer.invalid?" + query); (got != "") != warns {
			t.Errorf("%s: the warning is %q", query, got)
		}
	}
}
