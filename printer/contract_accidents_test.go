package printer

import (
	"flag"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/language"
	"printq/printer/reach"
	"printq/queue"
)

var update = flag.Bool("update", false, "rewrite the lines of "+accidentsFile+" whose result has changed")

const (
	accidentsFile   = "testdata/accidents.txt"
	accidentsHeader = `# The result of one mishap during three jobs, which have the sheets 1-12, 13 and 14-15. Nobody resolves a doubt.
# At the receipt printers epson and star, they have 1, 2-12 and 13-15, because the first job tests the counter.
# A till that is shared or late has 1, 2 and 3-15. Another computer prints sheet 99 at a shared till.
# Each line has: printer/mishap/moment/route: the paper; each job; the alarms. A spoiled sheet is "!".
# An accident has several lines if the scheduling of goroutines decides between them.
# After an intended change: PRINTQ_FULL=1 go test ./printer -run TestAccidents -update
`
)

// An accident is one mishap at a fixed moment.
type accident struct {
	printer, mishap, moment, way string
	tls                          bool // it makes no difference to the result
}

// accidentTills are the receipt printers. Each job is one document.
var accidentTills = map[string]struct {
	model                  emulator.Options
	query, format, receipt string
}{
	"epson": {emulator.EpsonTMT88V, "status=escpos&dpi=180&count=on", language.ESCPOS, "\x1b@sheet%d\n\x1dVB\x00"},
	"star":  {emulator.StarMCPrint3, "status=star&speaks=starprnt&dpi=203", language.StarPRNT, "\x1b@sheet%d\n\x1bd3"},
}

// unsoundTills are accidentTills with a suffix that says why their counter must not be trusted.
var unsoundTills = []string{"epson-late", "epson-shared", "star-shared"}

// accidentMoments says how many sheets are out when the mishap begins.
var accidentMoments = map[string]int{"first": 0, "midway": 4, "last": 11}

func (a accident) String() string {
	return strings.ReplaceAll(strings.Join([]string{a.printer, a.mishap, a.moment, a.way}, "/"), " ", "_")
}

// accidentMishaps are those of a shift, a short failover, a connection reset and planned events at an empty printer.
// Except in "empty handover" and at a receipt printer, a new leader is not told how long its predecessor has been gone, so it cannot rule out that a laser has restarted.
func (s *shift) accidentMishaps(printer string) []mishap {
	job, failover := uint64(1), func() { s.lose(); time.Sleep(time.Second); s.lead() }
	if _, isTill := accidentTills[printer]; isTill {
		job, failover = 2, func() {
			s.lose()
			s.ledUntil = map[uint64]time.Time{s.term: time.Now()}
			time.Sleep(time.Second)
			s.lead()
		}
	}
	whileEmpty := func(event func()) func() {
		return func() { s.zebra.PaperOut(); time.Sleep(10 * time.Second); event() }
	}
	handOver := func() {
		s.handOver()
		s.ledUntil = map[uint64]time.Time{s.term: time.Now().Add(-50 * time.Millisecond)}
		s.lead()
	}
	return append(s.mishaps(job),
		mishap{"empty handover", "printer", whileEmpty(handOver), s.zebra.PaperIn},
		mishap{"empty restart", "printer", whileEmpty(s.restartSender), s.zebra.PaperIn},
		mishap{"failover", "leader", failover, func() {}},
		mishap{"reset", "printer", s.zebra.Reset, func() {}},
	)
}

// zebraMishaps are the further mishaps that only a Zebra gets.
func (s *shift) zebraMishaps() []mishap {
	return []mishap{
		{"pause", "printer", s.zebra.Offline, s.zebra.Online},
		{"roll ends between labels", "printer", func() { s.zebra.LoadRoll(1) }, s.zebra.PaperIn},
		{"roll ends and cancel", "printer", func() { s.zebra.LoadRoll(1); time.Sleep(10 * time.Second); s.callOff(1, false) }, s.zebra.PaperIn},
	}
}

func allAccidents() (all []accident) {
	for _, way := range []string{direct, behindHead, atShop} {
		names := &shift{route: &route{way: way, zebraRig: &zebraRig{zebra: &emulator.JetDirect{}}}}
		for _, printer := range slices.AppendSeq(slices.Clone(shiftPrinters), maps.Keys(accidentTills)) {
			mishaps := names.accidentMishaps(printer)
			if contractPrinters[printer].options.HostStatus {
				mishaps = append(mishaps, names.zebraMishaps()...)
			}
			for _, m := range mishaps {
				for moment := range accidentMoments {
					all = append(all, accident{printer, m.name, moment, way, false})
				}
			}
		}
	}
	for _, printer := range unsoundTills {
		for _, moment := range []string{"midway", "last"} {
			for _, way := range []string{direct, behindHead, atShop} {
				all = append(all, accident{printer, "handover", moment, way, false}, accident{printer, "failover", moment, way, false})
				if way != direct {
					all = append(all, accident{printer, "agent killed", moment, way, false})
				}
			}
		}
	}
	slices.SortFunc(all, func(a, b accident) int { return strings.Compare(a.String(), b.String()) })
	return all
}

// run returns the accident's result. The odd durations keep the mishap from coinciding with a timer of the driver or printer.
func (a accident) run(t *testing.T) (result string) {
	p, ok := contractPrinters[a.printer]
	name, flaw, _ := strings.Cut(a.printer, "-")
	till, isTill := accidentTills[name]
	jobs := [shiftJobs][2]int{{1, 12}, {13, 13}, {14, 15}}
	if isTill {
		p.model, jobs = till.model, [shiftJobs][2]int{{1, 1}, {2, 12}, {13, 15}}
	} else if !ok {
		p.model, p.options = deepLaser(a.printer, false), withPJL
		p.model.Mechanics.PathTime = 5 * time.Second
	}
	if flaw != "" { // the counter is wrong before the second job, and right before the third
		jobs = [shiftJobs][2]int{{1, 1}, {2, 2}, {3, 15}}
	}
	if flaw == "late" {
		p.model.CounterLag = 150 * time.Millisecond
	}
	p.model.PageTime = max(p.model.PageTime, 300*time.Millisecond) + 7013*time.Microsecond
	if a.tls {
		p.options.TLS = reach.Pin(nil).Config()
	}
	way := &route{way: a.way, uri: routeURI, options: p.options, query: till.query, dir: t.TempDir()}
	way.connectTo(t, p.model, func(x *route) {
		s := &shift{route: x}
		x.printer("q", spareURI)
		for i, sheets := range jobs {
			if i == 1 && flaw == "shared" {
				time.Sleep(time.Minute)
				x.printFromOtherHost(fmt.Sprintf(till.receipt, 99), name == "star")
			}
			time.Sleep(10100 * time.Microsecond)
			if isTill {
				x.submitReceipts(till.format, till.receipt, sheets[0], sheets[1])
			} else {
				x.submitSheets(sheets[0], sheets[1], 0)
			}
		}
		x.awaitSheets(accidentMoments[a.moment])
		time.Sleep(173337 * time.Microsecond)
		all := append(s.accidentMishaps(name), s.zebraMishaps()...)
		m := all[slices.IndexFunc(all, func(m mishap) bool { return m.name == a.mishap })]
		m.begin()
		time.Sleep(20011111 * time.Microsecond)
		m.end()
		time.Sleep(4 * time.Minute)
		result = s.result()
	})
	return result
}

// ownQuery is the ESC GS ETX 1 with which the library receiptline ends each receipt for a Star.
const ownQuery = "\x1b\x1d\x03\x01\x00\x00"

// printFromOtherHost prints a ticket on a connection of its own. The ticket raises the counter of an Epson or a Star by one.
func (x *zebraRig) printFromOtherHost(ticket string, atStar bool) {
	if atStar {
		ticket += ownQuery
	}
	here, there := net.Pipe()
	defer here.Close()
	x.conns <- there
	go io.Copy(io.Discard, here)
	pages := len(x.zebra.Pages())
	if _, err := io.WriteString(here, ticket); err != nil {
		x.t.Fatal(err)
	}
	for len(x.zebra.Pages()) == pages {
		time.Sleep(10 * time.Millisecond)
	}
}

// distrustsCounter reports whether the description of a receipt printer says that its counter is not used.
func (x *route) distrustsCounter() bool {
	return strings.Contains(x.drive().About, "does not trust its counter")
}

func (x *route) submitReceipts(format, receipt string, first, last int) {
	data := ""
	for n := first; n <= last; n++ {
		data += fmt.Sprintf(receipt, n)
	}
	x.submitNew(queue.Edition(queue.Version), format, []byte(data), 1, 1, "")
}

// result describes the paper, the jobs and the alarms.
func (s *shift) result() string {
	parts := []string{describePaper(s.zebra)}
	if len(s.spare.zebra.Pages()) > 0 {
		parts[0] += ", spare " + describePaper(s.spare.zebra)
	}
	for id := uint64(1); id <= shiftJobs; id++ {
		parts = append(parts, describeJob(s.jobRecord(id)))
	}
	if s.distrustsCounter() {
		parts = append(parts, "counter distrusted")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, a := range append(s.state.Alarms("p"), s.state.Alarms("q")...) {
		parts = append(parts, fmt.Sprint("ALARM ", a.Need))
	}
	return strings.Join(parts, "; ")
}

// describePaper lists the sheets in their order, such as "1-4 ! 5-12".
func describePaper(printer *emulator.JetDirect) string {
	var runs []string
	first, next := 0, 0
	for _, p := range printer.Pages() {
		var n int
		switch _, err := fmt.Sscanf(string(sheetNumber.Find(p.Data)), "sheet%d", &n); {
		case err != nil || p.Torn:
			runs, next = append(runs, "!"), 0
		case n == next:
			runs[len(runs)-1], next = fmt.Sprint(first, "-", n), n+1
		default:
			runs, first, next = append(runs, fmt.Sprint(n)), n, n+1
		}
	}
	return fmt.Sprint(runs)
}

func describeJob(j *queue.Job) string {
	text := fmt.Sprint(queue.JobState(j.State), " at ", j.Printed)
	if queue.JobState(j.State) == queue.Completed {
		text = queue.OutputOf(j)
	}
	if d := j.InDoubt; d != nil {
		p := queue.ProgressOf(j)
		text += fmt.Sprintf(" (%d to %d are out: %s)", p.AtLeast, p.AtMost, d.Why)
	}
	for _, w := range j.Warnings {
		text += " +" + w.Code
	}
	return text
}

// TestAccidents notices any change in what an accident leads to. Whether a result is right is for the other contract tests to say.
func TestAccidents(t *testing.T) {
	t.Parallel()
	recorded, all := readAccidents(t), allAccidents()
	results := map[string][]string{}
	for i, a := range all {
		name := a.String()
		results[name] = recorded[name]
		t.Run(name, func(t *testing.T) {
			testsize.Sample(t, "accidents", i, 53)
			got := a.run(t)
			if slices.Contains(recorded[name], got) {
				return
			} else if !*update {
				t.Fatalf("\ngot  %s\nwant %s", got, strings.Join(recorded[name], "\nor   "))
			}
			results[name] = []string{got, a.run(t), a.run(t)}
		})
	}
	if *update {
		writeAccidents(t, results)
	} else if len(recorded) != len(all) {
		t.Errorf("%s has %d accidents, want %d", accidentsFile, len(recorded), len(all))
	}
}

// TestAccidentsOverTLS expects the results of plain TCP at a Zebra. Only the long run tries all of them.
func TestAccidentsOverTLS(t *testing.T) {
	t.Parallel()
	recorded := readAccidents(t)
	zebras := slices.DeleteFunc(allAccidents(), func(a accident) bool { return !contractPrinters[a.printer].options.HostStatus })
	for i, a := range zebras {
		if !testsize.Long() && i%7 != 0 {
			continue
		}
		t.Run(a.String(), func(t *testing.T) {
			testsize.Sample(t, "accidents over TLS", i/7, 11)
			a.tls = true
			if got, want := a.run(t), recorded[a.String()]; !slices.Contains(want, got) {
				t.Fatalf("\ngot  %s\nwant %s", got, strings.Join(want, "\nor   "))
			}
		})
	}
}

func readAccidents(t *testing.T) map[string][]string {
	data, err := os.ReadFile(accidentsFile)
	if err != nil {
		t.Fatal(err)
	}
	results := map[string][]string{}
	for line := range strings.Lines(string(data)) {
		if name, result, ok := strings.Cut(strings.TrimSpace(line), ": "); ok && line[0] != '#' {
			results[name] = append(results[name], result)
		}
	}
	return results
}

func writeAccidents(t *testing.T, results map[string][]string) {
	data := []byte(accidentsHeader)
	for _, name := range slices.Sorted(maps.Keys(results)) {
		slices.Sort(results[name])
		for _, result := range slices.Compact(results[name]) {
			data = fmt.Appendf(data, "%s: %s\n", name, result)
		}
	}
	if err := os.WriteFile(accidentsFile, data, 0o644); err != nil {
		t.Fatal(err)
	}
}
