package queue

import (
	"strings"
	"testing"

	"printq/queue/queuepb"
)

func TestWaits(t *testing.T) {
	w := setUp(t, nil)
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
	want(a, "long to draw")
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
		"": {Job: Job{Pages: 5, Units: 5, Copies: 1}},
		" (N counts pages over all copies: at least 0 of 10 are out)":  {Job: Job{Pages: 5, Units: 5, Copies: 2}},
		" (N counts sheets: at least 0 of 6 are out)":                  {Job: Job{Pages: 12, Units: 6, Copies: 1, Planned: true, Options: twoSided}},
		" (N counts sheets over all copies: at least 0 of 12 are out)": {Job: Job{Pages: 12, Units: 6, Copies: 2, Planned: true, Options: twoSided}},
		" (N counts whole copies: at least 0 of 1 are out)":            {Job: Job{Pages: 6, Units: 1, Copies: 1}},
	} {
		j.Id, j.InDoubt = 7, &queuepb.Doubt{Id: 3}
		if got := j.resolveCommand(); got != "printq job resolve 7 --doubt 3 --printed N"+want {
			t.Errorf("%v: got %q, want it to end with %q", &j.Job, got, want)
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

// Whoever counts labels where formats are meant loses the rest of a format.
func TestDoubtInLabelFormat(t *testing.T) {
	const answers = "; one that is partly out prints all its labels again if N leaves it out, and none of the missing ones if N includes it)"
	for _, c := range []struct {
		labels, formats, copies uint32
		names, counts           string
	}{
		{5, 2, 1, "label format 1 of copy 1", " (N counts label formats, not labels: at least 0 of 2 are out" + answers},
		{5, 2, 3, "label format 1 of copy 1", " (N counts label formats over all copies, not labels: at least 0 of 6 are out" + answers},
		{4, 1, 1, "copy 1", " (N counts whole copies, not labels: at least 0 of 1 are out" + answers},
		{2, 2, 1, "page 1 of copy 1", ""},
	} {
		j := &job{Job: Job{Format: "application/vnd.zebra-zpl", Pages: c.labels, Units: c.formats, Copies: c.copies}}
		j.InDoubt = &queuepb.Doubt{Copy: 1, From: 1, To: 1, Last: 1}
		if names, counts := j.pagesInDoubt(), j.counting(); names != c.names || counts != c.counts {
			t.Errorf("%+v: got %q and %q", c, names, counts)
		}
	}
}

// A release starts over, so a job that was held while it printed says how to print only the rest.
func TestHeldJobSaysHowToContinue(t *testing.T) {
	w := setUp(t, nil)
	id := w.submit("p", 4, 1)
	w.printed(1, 1)
	w.must(holdJob(id))
	w.done(1, 2, true, "")
	w.waitsSays(id, "held by a user: run printq job resolve 1 --printed 2 to print the rest; printq job release 1 prints it again from the beginning")
	w.must(resolveJob(id, 2, 0))
	if got := w.Drive(1).Work.Printed; got != 2 {
		t.Errorf("it continues after page %d, want 2", got)
	}
}
