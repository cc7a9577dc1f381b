package fleet

import (
	"strings"
	"testing"
)

// A list that an earlier release took is taken as before.
func TestColumnSiteWithoutSites(t *testing.T) {
	var l List
	if err := l.Read("a.csv", strings.NewReader("name,Site,device\nward,North Campus,socket://printer.invalid\n")); err != nil {
		t.Fatal(err)
	}
	l.CheckSites(nil)
	if len(l.Problems) != 0 || len(l.Warnings) != 1 || l.UsesSites() {
		t.Errorf("problems %v, warnings %v, cells %v", l.Problems, l.Warnings, l.Rows[0].Cells)
	}
}
