package walk

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"printq/integration/paper"
)

// TestCheck shows that the check finds each kind of fault, and accepts what a doubt or a person covers. Job 1 has the four
// pages A1 to A4, and job 2 has two copies of B1. In the paper, | is a repair after the last line.
func TestCheck(t *testing.T) {
	const (
		start   = `"job":1,"type":"start","device":1,"attempt":10,"from":0;`
		all     = `"job":1,"type":"done","attempt":10,"printed":4,"state":"completed";`
		doubt   = `"doubt":{"copy":1,"from":2,"to":3,"last":3,"id":10};`
		held    = start + `"job":1,"type":"done","attempt":10,"printed":1,"state":"held",` + doubt
		forced  = start + `"job":1,"type":"cancel","state":"canceled",` + doubt
		stopped = start + `"job":1,"type":"done","attempt":10,"printed":2,"state":"held";`
		resolve = `"job":1,"type":"resolve","printed":2,"state":"pending";`
		release = `"job":1,"type":"release","state":"pending";`
		other   = `"job":2,"type":"start","device":1,"attempt":15,"from":0;"job":2,"type":"done","attempt":15,"printed":2,"state":"completed";`
		end     = `;"job":1,"type":"done","attempt":20,"printed":4,"state":"completed";`
		again   = `"job":1,"type":"start","device":1,"attempt":20,"from":`
		goesOn  = start + `"job":1,"index":20,"type":"done","attempt":10,"printed":1,"state":"processing",` + doubt + end
		skips   = `"type":"printer-set","in_doubt":"skip";`
	)
	for _, c := range []struct {
		name, log, paper string
		buffered         int
		want             string
	}{
		{"all is well", start + all + other, "A1 A2 A3 A4 B1 B1", 0, ""},
		{"still printing", start, "A1 A2", 0, ""},
		{"a page is doubled", start + all, "A1 A2 A2 A3 A4", 0, "undeclared"},
		{"a page is missing", start + all, "A1 A2 A4", 0, "undeclared"},
		{"a copy is missing", other, "B1", 0, "undeclared"},
		{"out of order", start + all, "A1 A3 A2 A4", 0, "undeclared"},
		{"never started", other, "B1 B1 A1", 0, "undeclared"},
		{"given back, and printed", start + `"job":1,"type":"yield","attempt":10`, "A1", 0, "undeclared"},
		{"expired, and printed", start + `"job":1,"type":"expire","state":"aborted"`, "A1", 0, "undeclared"},
		{"of no job", "", "X1", 0, "strange"},
		{"completed too early", start + `"job":1,"type":"done","attempt":10,"printed":3,"state":"completed"`, "A1 A2 A3", 0, "missing"},
		{"nothing in doubt is out", held, "A1", 0, ""},
		{"all in doubt is out", held, "A1 A2 A3", 0, ""},
		{"more than is in doubt", held, "A1 A2 A3 A4", 0, "undeclared"},
		{"a person doubles a page", held + resolve + again + "2" + end, "A1 A2 A3 A3 A4", 0, ""},
		{"a person skips a page", held + resolve + again + "2" + end, "A1 A3 A4", 0, ""},
		{"the answer is ignored", held + resolve + again + "1" + end, "A1 A2 A2 A3 A4", 0, "doubled"},
		{"more is skipped than was answered", held + resolve + again + "3" + end, "A1 A2 A4", 0, "missing"},
		{"released", stopped + release + again + "0" + end, "A1 A2 A1 A2 A3 A4", 0, ""},
		{"begins again unasked", stopped + again + "0" + end, "A1 A2 A1 A2 A3 A4", 0, "doubled"},
		{"in_doubt=reprint", goesOn, "A1 A2 A2 A3 A4", 0, ""},
		{"in_doubt=reprint skips", goesOn, "A1 A4", 0, "undeclared"},
		{"in_doubt=skip", skips + goesOn, "A1 A4", 0, ""},
		{"in_doubt=skip doubles", skips + goesOn, "A1 A2 A2 A3 A4", 0, "undeclared"},
		{"withdrawn too late", start + `"job":1,"index":20,"type":"done","attempt":10,"printed":1,"state":"processing"` + end, "A1 A2 A3 A4", 0, ""},
		{"inside an attempt", start + all + other, "A1 A2 B1 B1 A3 A4", 0, "mixed"},
		{"inside, not named", held + other + resolve + again + "2" + end, "A1 A2 B1 B1 A3 A4", 0, "mixed"},
		{"inside, named", held + other + resolve + again + `2,"inside":[2]` + end, "A1 A2 B1 B1 A3 A4", 0, ""},
		{"before a new beginning", stopped + other + release + again + "0" + end, "A1 A2 B1 B1 A1 A2 A3 A4", 0, ""},
		{"sent after the refill", forced, "A1 | A2", 0, "late"},
		{"buffered before the refill", forced, "A1 | A2", 1, ""},
		{"more than was buffered", forced, "A1 | A2 A3", 1, "late"},
		{"buffered, but not in doubt", stopped, "A1 A2 | A3", 1, "undeclared"},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := newHistory()
			h.devices[1] = "socket://p"
			h.documents["A"], h.documents["B"] = &document{paper.Document{Pages: 4}, 1}, &document{paper.Document{Pages: 1}, 2}
			log := `"job":1,"type":"submit","sha256":"A";"job":2,"type":"submit","sha256":"B";` + c.log
			for i, fields := range strings.FieldsFunc(log, func(r rune) bool { return r == ';' }) {
				if err := h.read(fmt.Sprintf(`{"seq":%d,%s}`, i+1, fields)); err != nil {
					t.Fatal(err)
				}
			}
			o := output{uri: "socket://p"}
			for _, s := range strings.Fields(c.paper) {
				if s == "|" {
					o.repairs = []repair{{seq: h.seq, sheets: len(o.sheets), buffered: map[*document]int{h.documents["A"]: c.buffered}}}
					continue
				}
				o.sheets = append(o.sheets, sheet{document: h.documents[s[:1]], page: int(s[1] - '0')})
			}
			faults := check(h, []output{o})
			var kinds []string
			for _, f := range faults {
				kinds = append(kinds, f.kind)
			}
			if !slices.Equal(kinds, strings.Fields(c.want)) {
				t.Errorf("found %v, want %q", faults, c.want)
			}
		})
	}
}
