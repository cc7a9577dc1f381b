package walk

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"printq/integration/paper"
)

const (
	skips    = `"type":"printer-set","in_doubt":"skip";`
	reprints = `"type":"printer-set","in_doubt":"reprint";`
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
		anew    = `"job":1,"type":"release","state":"pending","start_over":true;`
		move    = `"job":1,"type":"move","force":true,"state":"pending";`
	)
	for _, c := range []struct {
		name, log, paper string
		buffered         int
		want             string
	}{
		{"all is well", start + all + other, "A1 A2 A3 A4 B1 B1", 0, ""},
		{"still printing", start, "A1 A2", 0, ""},
		{"a page is doubled", start + all, "A1 A2 A2 A3 A4", 0, "undeclared twice"},
		{"a page is missing", start + all, "A1 A2 A4", 0, "undeclared lost"},
		{"a copy is missing", other, "B1", 0, "undeclared lost"},
		{"out of order", start + all, "A1 A3 A2 A4", 0, "undeclared"},
		{"never started", other, "B1 B1 A1", 0, "undeclared"},
		{"given back, and printed", start + `"job":1,"type":"yield","attempt":10`, "A1", 0, "undeclared"},
		{"expired, and printed", start + `"job":1,"type":"expire","state":"aborted"`, "A1", 0, "undeclared"},
		{"of no job", "", "X1", 0, "strange"},
		{"completed too early", start + `"job":1,"type":"done","attempt":10,"printed":3,"state":"completed"`, "A1 A2 A3", 0, "missing lost"},
		{"nothing in doubt is out", held, "A1", 0, ""},
		{"all in doubt is out", held, "A1 A2 A3", 0, ""},
		{"more than is in doubt", held, "A1 A2 A3 A4", 0, "undeclared"},
		{"a count doubles a page", held + resolve + again + "2" + end, "A1 A2 A3 A3 A4", 0, "twice"},
		{"a count skips a page", held + resolve + again + "2" + end, "A1 A3 A4", 0, "lost"},
		{"the answer is ignored", held + resolve + again + "1" + end, "A1 A2 A2 A3 A4", 0, "doubled twice"},
		{"more is skipped than was answered", held + resolve + again + "3" + end, "A1 A2 A4", 0, "missing lost"},
		{"released", stopped + release + again + "2" + end, "A1 A2 A3 A4", 0, ""},
		{"a release starts over", stopped + release + again + "0" + end, "A1 A2 A1 A2 A3 A4", 0, "doubled twice"},
		{"moved", stopped + move + again + "0" + end, "A1 A2 A1 A2 A3 A4", 0, ""},
		{"started over", stopped + anew + again + "0" + end, "A1 A2 A1 A2 A3 A4", 0, ""},
		{"begins again unasked", stopped + again + "0" + end, "A1 A2 A1 A2 A3 A4", 0, "doubled twice"},
		{"in_doubt=reprint", reprints + goesOn, "A1 A2 A2 A3 A4", 0, ""},
		{"in_doubt=reprint skips", reprints + goesOn, "A1 A4", 0, "undeclared lost"},
		{"in_doubt=skip", skips + goesOn, "A1 A4", 0, ""},
		{"in_doubt=skip doubles", skips + goesOn, "A1 A2 A2 A3 A4", 0, "undeclared twice"},
		{"withdrawn too late", start + `"job":1,"index":20,"type":"done","attempt":10,"printed":1,"state":"processing"` + end, "A1 A2 A3 A4", 0, ""},
		{"inside an attempt", start + all + other, "A1 A2 B1 B1 A3 A4", 0, "mixed"},
		{"inside, not named", held + other + resolve + again + "2" + end, "A1 A2 B1 B1 A3 A4", 0, "mixed"},
		{"inside, named", held + other + resolve + again + `2,"inside":[2]` + end, "A1 A2 B1 B1 A3 A4", 0, ""},
		{"before a new beginning", stopped + other + anew + again + "0" + end, "A1 A2 B1 B1 A1 A2 A3 A4", 0, ""},
		{"sent after the refill", forced, "A1 | A2", 0, "late"},
		{"buffered before the refill", forced, "A1 | A2", 1, ""},
		{"more than was buffered", forced, "A1 | A2 A3", 1, "late"},
		{"buffered, but not in doubt", stopped, "A1 A2 | A3", 1, "undeclared"},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := &document{Document: paper.Document{Pages: 4}, copies: 1}
			wantFaults(t, a, c.log, c.paper, c.buffered, c.want)
		})
	}
}

// TestCheckQuantities does the same for two formats with ^PQ3 and ^PQ2. A12 is the label of the first with the serial number 2.
func TestCheckQuantities(t *testing.T) {
	const (
		start    = `"job":1,"type":"start","device":1,"attempt":10,"from":0;"job":1,"type":"intent","time":"2026-01-01T00:00:05Z";`
		all      = start + `"job":1,"type":"done","attempt":10,"printed":2,"state":"completed";`
		doubt    = `"doubt":{"copy":1,"from":1,"to":1,"last":1,"id":10,"at_least":1,"at_most":3};`
		held     = start + `"job":1,"type":"done","attempt":10,"out":1,"state":"held",` + doubt
		answer   = held + `"job":1,"type":"resolve","state":"pending",`
		again    = `;"job":1,"type":"start","device":1,"attempt":20,`
		end      = `;"job":1,"type":"done","attempt":20,"printed":2,"state":"completed";`
		goesOn   = start + `"job":1,"index":20,"type":"done","attempt":10,"state":"processing",` + doubt + end
		released = start + `"job":1,"type":"done","attempt":10,"out":2,"state":"held";"job":1,"type":"release","state":"pending"` + again
		usage    = `"job":1,"type":"usage","labels":3,"count":`
		whole    = "A1 A1 A1 A2 A2"
	)
	tries := func(n int) string {
		log := reprints + start
		for a := 10; a < 10+n-1; a++ {
			log += fmt.Sprintf(`"job":1,"index":%d,"type":"done","state":"processing","doubt":{"copy":1,"from":1,"last":1,"id":%d};`, a+1, a)
		}
		return log
	}
	second := func(n int) time.Time { return time.Date(2026, 1, 1, 0, 0, n, 0, time.UTC) }
	for _, c := range []struct {
		name             string
		known            document
		log, paper, want string
	}{
		{"all is well", document{}, all, whole, ""},
		{"a label is missing", document{}, all, "A1 A1 A2 A2", "undeclared lost"},
		{"fewer than at least", document{}, held, "", "undeclared"},
		{"more than at most", document{}, strings.Replace(held, `"at_most":3`, `"at_most":2`, 1), "A1 A1 A1", "undeclared"},
		{"the rest prints", document{}, answer + `"out":2` + again + `"out":2` + end, whole, ""},
		{"a count is taken for formats", document{}, answer + `"printed":1` + again + `"from":1` + end, "A1 A2 A2", "lost"},
		{"a count is rounded down", document{}, answer + `"out":0` + again + `"from":0` + end, "A1 " + whole, "twice"},
		{"a guess loses labels", document{guessed: true}, answer + `"printed":1` + again + `"from":1` + end, "A1 A2 A2", ""},
		{"a guess doubles labels", document{guessed: true}, answer + `"out":0` + again + `"from":0` + end, "A1 " + whole, ""},
		{"serial numbers begin again", document{numbered: true}, answer + `"out":2` + again + `"out":2` + end, "A11 A12 A11 A21 A22", "undeclared twice lost"},
		{"a batch is thrown away", document{numbered: true, discarded: []piece{{1, 1}}}, answer + `"partial":"reprint"` + again + `"from":0` + end, "A11 A11 A12 A13 A21 A22", ""},
		{"the rest of a batch is waived", document{numbered: true, waived: []piece{{1, 3}}}, answer + `"partial":"skip","printed":1,"out":2` + again + `"from":1,"out":2` + end, "A11 A12 A21 A22", ""},
		{"a release continues", document{}, released + `"out":2` + end, whole, ""},
		{"a release repeats the format", document{}, released + `"from":0` + end, "A1 A1 " + whole, "doubled twice"},
		{"in_doubt=skip", document{}, skips + goesOn, "A1 A2 A2", ""},
		{"in_doubt=reprint", document{}, reprints + goesOn, "A1 " + whole, ""},
		{"reprinted without the policy", document{}, goesOn, "A1 " + whole, "twice"},
		{"three tries", document{}, tries(3), strings.Repeat("A1 ", 9), ""},
		{"four tries", document{}, tries(4), strings.Repeat("A1 ", 10), "unbounded"},
		{"usage has sent too many", document{}, held + usage + `"sent"`, "A1 A1", ""},
		{"usage confirms too many", document{}, held + usage + `"confirmed"`, "A1 A1", "overcounted"},
		{"sent before it expired", document{expired: second(6)}, all, whole, ""},
		{"sent after it expired", document{expired: second(4)}, all, whole, "expired"},
		{"stopped soon", document{overrun: fewLabels}, held, "A1", ""},
		{"not stopped", document{overrun: fewLabels + 1}, held, "A1", "unstopped"},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.known.Pages, c.known.copies, c.known.quantities = 2, 1, []int{3, 2}
			wantFaults(t, &c.known, c.log, c.paper, 0, c.want)
		})
	}
}

// wantFaults checks the kinds of faults that are found if job 1 has the document a.
func wantFaults(t *testing.T, a *document, log, sheets string, buffered int, want string) {
	t.Helper()
	h := newHistory()
	h.devices[1] = "socket://p"
	h.documents["A"], h.documents["B"] = a, &document{Document: paper.Document{Pages: 1}, copies: 2}
	log = `"job":1,"type":"submit","sha256":"A";"job":2,"type":"submit","sha256":"B";` + log
	for i, fields := range strings.FieldsFunc(log, func(r rune) bool { return r == ';' }) {
		if err := h.read(fmt.Sprintf(`{"seq":%d,%s}`, i+1, fields)); err != nil {
			t.Fatal(err)
		}
	}
	o := output{uri: "socket://p"}
	for _, s := range strings.Fields(sheets) {
		if s == "|" {
			o.repairs = []repair{{seq: h.seq, sheets: len(o.sheets), buffered: map[*document]int{a: buffered}}}
			continue
		}
		serial, _ := strconv.Atoi(s[2:])
		o.sheets = append(o.sheets, sheet{document: h.documents[s[:1]], piece: piece{int(s[1] - '0'), serial}})
	}
	faults := check(h, []output{o})
	var kinds []string
	for _, f := range faults {
		kinds = append(kinds, f.kind)
	}
	if !slices.Equal(kinds, strings.Fields(want)) {
		t.Errorf("found %v, want %q", faults, want)
	}
}
