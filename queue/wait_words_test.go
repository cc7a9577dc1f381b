package queue

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"printq/queue/queuepb"
)

func TestWaits(t *testing.T) {
	w := setUpAt(t, firstVersion, nil)
	a, b, c := w.submit("p", 2, 1), w.submit("p", 1, 1), w.submit("p", 1, 1)
	w.must(holdJob(c))
	d := w.submit("p", 1, 1)
	want := func(id uint64, words string) {
		t.Helper()
		if s := w.Waits(id); words == "" && s != "" || !strings.Contains(s, words) {
			t.Errorf("job %d: %q, want %q", id, s, words)
		}
	}
	want(a, "")
	w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 1, Token: w.Drive(1).Token.message(), Reason: Drawing}}}))
	want(a, "long to render")
	want(b, "the job that is printing")
	want(c, "held by a user")
	want(d, "one job ahead of it")
	w.epoch++
	w.entry()
	want(a, "waiting for the leader to claim")
	want(b, "waiting for the leader to claim")
	w.takeOver(1, nil, "e9")
	want(a, "printq job resolve")
	want(b, "")
	w.must(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "p"}}})
	want(d, "paused")
}

func TestWaitsWithValues(t *testing.T) {
	w := setUp(t, nil)
	id := w.submit("p", 1, 1)
	d := w.Drive(1)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
		Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Stopped: true, Failure: "character-unknown", FailureValues: []string{"7", "U+E000"},
	}}}))
	if s := w.Waits(id); !strings.Contains(s, "page 7") || !strings.Contains(s, "U+E000") {
		t.Errorf("%q", s)
	}
	w.must(releaseJob(id))
	if v := w.job(id).ReasonValues; v != nil {
		t.Errorf("released, it still has %q", v)
	}
}

// Whoever counts pages where sheets are meant loses the difference.
func TestDoubtSaysWhatToCount(t *testing.T) {
	twoSided := []*queuepb.Option{{Name: optionSides, Value: "two-sided-long-edge"}}
	for want, j := range map[string]*job{
		"page 1 of 5: pages":                    {Job: Job{Pages: 5, Units: 5, Copies: 1}},
		"page 1 of 10: pages over all copies":   {Job: Job{Pages: 5, Units: 5, Copies: 2}},
		"sheet 1 of 6: sheets":                  {Job: Job{Pages: 12, Units: 6, Copies: 1, Planned: true, Options: twoSided}},
		"sheet 1 of 12: sheets over all copies": {Job: Job{Pages: 12, Units: 6, Copies: 2, Planned: true, Options: twoSided}},
		"label 1 of 2: labels":                  {Job: Job{Format: zpl, Pages: 2, Units: 2, Copies: 1}},
		"label 1 of 3: labels":                  {Job: Job{Format: pdf, Pages: 3, Units: 3, Copies: 1, Planned: true, Stock: unitLabel}},

		"copy 1 of 2: copies of the whole document (if the application or driver put several copies into the file, only a full set counts, as one)": {Job: Job{Pages: 6, Units: 1, Copies: 2}},

		"label format 1 of 2: label formats (^XA to ^XZ; one that lacks a label prints again, so throw its labels away)": {Job: Job{Format: zpl, Pages: 5, Units: 2, Copies: 1}},
	} {
		j.Id, j.State, j.Reason, j.InDoubt = 7, uint32(Held), reasonInDoubt, &queuepb.Doubt{Id: 3, Copy: 1, From: 1, To: 1, Last: 1}
		if j.total() > 2 {
			want += " up to the first missing one"
		}
		want = strings.Replace(want, ": ", ": count its complete ", 1) + ", then run printq job resolve 7 --doubt 3 --came-out N"
		if got := ProgressOf(&j.Job).InDoubt() + ": " + j.question("its"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// A driver's file may ask for three copies. Whoever counted one of them would complete the job.
func TestDoubtAboutOneDocumentAsksForAllOfIt(t *testing.T) {
	const want = "check whether all of its output is there, including every copy that the application or driver asked for, " +
		"then run printq job resolve 7 --doubt 3 --came-out N (1 if nothing is missing; otherwise 0, which prints all of it again)"
	for _, pages := range []uint32{0, 6} {
		j := &job{Job: Job{Id: 7, Pages: pages, Units: 1, Copies: 1, State: uint32(Held), Reason: reasonInDoubt}}
		j.InDoubt = &queuepb.Doubt{Id: 3, Copy: 1, From: 1, To: 1, Last: 1}
		if got := j.question("its"); got != want {
			t.Errorf("%d pages: got %q, want %q", pages, got, want)
		}
		j.Numbered = true // as an EPL form with a counter is
		if got := j.question("its"); !strings.Contains(got, "again with the same serial numbers") {
			t.Errorf("%d pages with serial numbers: got %q", pages, got)
		}
	}
}

func TestEveryRenderedSheetInDoubtMayBeTorn(t *testing.T) {
	for stock, want := range map[string]bool{"": true, unitLabel: false} {
		j := &job{Job: Job{Format: pdf, Pages: 3, Units: 3, Copies: 1, Planned: true, Stock: stock, InDoubt: &queuepb.Doubt{Why: "device-cannot-tell"}}}
		if got := j.tornAdvice(); strings.Contains(got, "can look whole") != want {
			t.Errorf("on stock %q: %q", stock, got)
		}
	}
}

func TestHoldAdvisesWhatWorks(t *testing.T) {
	for failure, want := range map[string]string{
		"document-locked": "printq job cancel 1", "document-damaged": "printq job cancel 1", "booklet-unsupported": "printq job cancel 1",
		"sides-unsupported": "printq job cancel 1", "number-up-unsupported": "printq job cancel 1", "no-such-page": "printq job cancel 1",
		"language-unknown": "printq job release 1", "aborted-by-device": "printq job release 1", "the tray is gone": "printq job release 1",
	} {
		w := setUp(t, nil)
		id := w.submit("p", 1, 1)
		w.done(1, 0, true, failure)
		if s := w.Waits(id); !strings.Contains(s, want) || strings.Count(s, "printq job") != 1 {
			t.Errorf("%q, want only %s", s, want)
		}
	}
}

func TestNoPageNamesOptions(t *testing.T) {
	w, c := setUp(t, nil), submit("p", 1, 1)
	c.GetSubmit().Options = []*queuepb.Option{{Name: optionPageRanges, Value: "3"}, {Name: optionPageSet, Value: "even"}}
	id := w.send(c)
	w.done(1, 0, true, "no-such-page")
	const want = "page-ranges=3 with page-set=even selects none"
	if w.waitsSays(id, want); !strings.Contains(FailureOf(w.job(id)), want) {
		t.Error(FailureOf(w.job(id)))
	}
}

// A job that an old release has held while it printed continues after the upgrade, as its explanation says.
func TestHeldJobSaysHowToContinue(t *testing.T) {
	w := setUpAt(t, firstVersion, nil)
	id := w.submit("p", 4, 1)
	w.printed(1, 1)
	w.must(holdJob(id))
	w.done(1, 2, true, "")
	w.raise(OldestVersion)
	w.waitsSays(id, "held by a user: printq job release 1 continues after what is out")
	w.must(releaseJob(id))
	if got := w.Drive(1).Work.Printed; got != 2 {
		t.Errorf("it continues after page %d, want 2", got)
	}
}

// checkWait checks that the parts of an explanation agree.
func checkWait(r interface{ Fatalf(string, ...any) }, w Wait) {
	if (w.Cause == "") != (w.Summary == "") || (w.Cause == "") != (w.Sentence == "") {
		r.Fatalf("a cause, its summary or its sentence is missing: %+v", w)
	}
	if !strings.Contains(w.Sentence, w.NextStep) {
		r.Fatalf("the next step is no part of the sentence: %+v", w)
	}
	if w.NextStep == "" && w.Need != "" && w.Need != NeedRestored { // whose printer may yet answer
		r.Fatalf("a person is needed, but has no next step: %+v", w)
	}
	for _, remedy := range w.Remedies {
		word := cmp.Or(map[string]string{remedyReleaseAt: "--at", remedySetDevice: "--device"}[remedy], remedy)
		if !strings.Contains(w.Sentence, word) {
			r.Fatalf("the sentence does not propose %s: %+v", remedy, w)
		}
	}
}

func TestCausesAndRemedies(t *testing.T) {
	fails := func(out uint32, failure string) func(*world) {
		return func(w *world) { w.done(1, out, true, failure) }
	}
	for _, c := range []struct {
		event func(*world)
		job   uint64
		want  string
	}{
		{func(*world) {}, 1, " [] : "},
		{func(*world) {}, 2, "turn [] : "},
		{func(w *world) { w.must(holdJob(2)) }, 2, "held [release] : run printq job release 2"},
		{func(w *world) { w.must(pausing("p", true)) }, 2, "paused [resume] : run printq printer resume p"},
		{fails(0, "renderer-broken"), 1, "failed [release] failed: once the cause is gone, printq job release 1 prints it from the beginning"},
		{fails(0, "document-locked"), 1, "unprintable [cancel] failed: printq job cancel 1 discards this job"},
		{fails(1, "layout-changed"), 1, "cannot-continue [start-over] failed: printq job release 1 --start-over prints all of it again"},
		{func(w *world) { w.deviceSays(1, "media-jam") }, 2, "device-down [] printer-stopped: clear the jam"},
		{func(w *world) { w.printed(1, 1); w.deviceSays(1, Offline); w.must(cancelJob(1)) }, 1, "stopping [force] cannot-stop: check its power and cable"},
	} {
		w := setUp(t, nil)
		w.submit("p", 3, 1)
		w.submit("p", 1, 1)
		c.event(w)
		x := w.Wait(c.job)
		checkWait(t, x)
		if got := fmt.Sprintf("%s %s %s: %s", x.Cause, x.Remedies, x.Need, x.NextStep); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

// Every answer to a submit explains its job.
func TestWaitAllocatesLittle(t *testing.T) {
	w := setUp(t, nil)
	var id uint64
	for range 3 * maxCountedAhead {
		id = w.submit("p", 1, 1)
	}
	atMost := func(want float64) {
		if got := testing.AllocsPerRun(2000, func() { w.Wait(id) }); got > want {
			t.Errorf("%s: %v allocations, want at most %v", w.Wait(id).Cause, got, want)
		}
	}
	atMost(6)
	w.must(pausing("p", true))
	atMost(2)
}

func TestTroubleInPlainWords(t *testing.T) {
	for _, c := range []struct{ reason, detail, summary, sentence string }{
		{Offline, "dial tcp: connection refused", "does not answer", "does not answer; check its power and cable"},
		{Offline, "dial tcp 127.0.0.1:1: refused. Switch it off", "does not answer", "does not answer. Switch it off; see printq printer show p"},
		{Offline, "it is busy", "does not answer", "it is busy; see printq printer show p"},
		{"media-jam-error", "13.20 REAR", "paper jam", "paper jam: 13.20 REAR (media-jam-error); clear the jam"},
		{"media-empty", "it is out of paper", "out of paper", "it is out of paper (media-empty); load paper"},
		{"fuser-over-temp", "50.3", "the device cannot print", "50.3 (fuser-over-temp); look at its display or lights"},
		{"other", "wrong password", "the device cannot print", "wrong password (other); see printq printer show p"},
		{waitsForMember, "only member 2", "the device cannot print", "only member 2 (waiting-for-member); see printq printer show p"},
	} {
		w := setUp(t, nil)
		w.submit("p", 1, 1)
		id := w.submit("p", 1, 1)
		report := &queuepb.Report{Device: 1, Token: w.Drive(1).Token.message(), Reason: c.reason, Detail: c.detail}
		w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: report}}))
		if got := w.Wait(id); got.Summary != c.summary || got.Sentence != "printer p cannot print: "+c.sentence {
			t.Errorf("%s: %+v", c.reason, got)
		}
	}
}

func TestMailProposesNoFutileRelease(t *testing.T) {
	w := setUp(t, nil)
	w.submit("p", 1, 1)
	w.done(1, 0, true, "document-locked")
	if got := w.StuckJobs()[0].Remedy; got != "tell its sender; printq job cancel 1 discards the job" {
		t.Error(got)
	}
}
