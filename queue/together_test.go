package queue

import (
	"fmt"
	"slices"
	"testing"

	"printq/queue/queuepb"
)

func moveTo(printer string) *queuepb.Together {
	return &queuepb.Together{Selected: true, Printer: "p", Action: &queuepb.Together_Move{Move: &queuepb.Move{Printer: printer}}}
}

// acts applies m to jobs under the given id, and returns the results as "1 2:code 3".
func (w *world) acts(id string, m *queuepb.Together, jobs ...uint64) (results string, out Outcome) {
	w.Helper()
	m.Id, m.Jobs = []byte(id), jobs
	out = w.entry(&queuepb.Command{Session: 77, Seq: w.at, Body: &queuepb.Command_Together{Together: m}}).Outcomes[0]
	if out.Err != nil {
		w.Fatal(out.Err)
	}
	for _, job := range out.Results.Jobs {
		results += fmt.Sprint(" ", job)
		if i := slices.IndexFunc(out.Results.Refused, func(r *queuepb.JobRefusal) bool { return r.Job == job }); i >= 0 {
			results += ":" + out.Results.Refused[i].Code
		}
	}
	check(w, w.State)
	return results[min(1, len(results)):], out
}

// withWave returns a world with five jobs at the printer p, which is printing the first one, and an idle printer q.
func withWave(t *testing.T) *world {
	w := setUp(t, nil)
	w.must(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{"tray:/b"}}))
	w.takeOver(2, &queuepb.Mark{Closed: true}, "e2")
	for range 5 {
		w.submit("p", 1, 1)
	}
	return w
}

func TestMoveTogetherKeepsTheStartOfAWave(t *testing.T) {
	w := withWave(t)
	w.done(1, 1, false, "") // the member's selection is out of date
	w.send(urgent(1))
	const want = "6 2:stays-begun 3 4 5"
	if got, _ := w.acts("a", moveTo("q"), 5, 4, 3, 2, 1, 6); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	w.prints(2, 6)

	late := w.submit("p", 1, 1)
	w.drain()
	if got, out := w.acts("a", moveTo("q"), late); got != want || !out.Repeated || w.job(late).Printer != "p" {
		t.Errorf("the retry gives %s, and job %d is at %s", got, late, w.job(late).Printer)
	}
}

func TestReleaseTogether(t *testing.T) {
	w := withWave(t)
	for _, id := range []uint64{3, 4, 5} {
		w.must(holdJob(id))
	}
	w.done(1, 1, false, "")
	w.done(1, 0, false, "document-format-error")
	release := func(selected bool) *queuepb.Together {
		return &queuepb.Together{Selected: selected, Action: &queuepb.Together_Release{Release: &queuepb.Release{}}}
	}
	if got, _ := w.acts("a", release(true), 5, 4, 3, 2, 1); got != "2:stays-held 3 4 5" {
		t.Error(got)
	}
	w.prints(3)
	if got, _ := w.acts("b", release(false), 99, 2, 1); got != "1:job-ended 2 99:no-job" {
		t.Error(got)
	}
}

func TestReprintTogether(t *testing.T) {
	w := withWave(t)
	w.must(cancelJob(2))
	for range 4 {
		w.done(1, 1, false, "")
	}
	reprint := func() *queuepb.Together {
		return &queuepb.Together{Selected: true, Action: &queuepb.Together_Reprint{Reprint: &queuepb.Reprint{Key: "again"}}}
	}
	got, out := w.acts("a", reprint(), 4, 3, 2, 1)
	if got != "1 3 4" || !slices.Equal(out.Results.Made, []uint64{6, 7, 8}) {
		t.Errorf("got %s, and the jobs %v", got, out.Results.Made)
	}
	// The keys of the new jobs outlast the result.
	if _, out = w.acts("forgotten", reprint(), 1, 3, 4, 6); !slices.Equal(out.Results.Made, []uint64{6, 7, 8}) {
		t.Errorf("a late retry has made the jobs %v", out.Results.Made)
	}
}

func TestMoveTogetherTakesAJobsDocumentsOnce(t *testing.T) {
	w := withWave(t)
	a, b, c := w.lp(createJob("p"))
	if got, _ := w.acts("a", &queuepb.Together{Action: moveTo("q").Action}, a, b, c); got != fmt.Sprint(a, b, c) || w.job(c).Printer != "q" {
		t.Errorf("got %s, and the last document is at %s", got, w.job(c).Printer)
	}
}

func TestMoveTogetherDoesNotSplitDocuments(t *testing.T) {
	w := setUp(t, nil)
	w.must(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{"tray:/b"}}))
	first, b, c := w.lp(createJob("p"))
	w.must(pauseP())
	w.done(1, w.job(first).Units, false, "")
	if got, _ := w.acts("a", moveTo("q"), b, c); got != fmt.Sprintf("%d:stays-begun %d:stays-begun", b, c) {
		t.Error(got)
	}
}

func TestNamedMoveWaitsForTheJobInThePrinter(t *testing.T) {
	w := withWave(t)
	w.must(holdJob(5))
	if got, _ := w.acts("a", &queuepb.Together{Action: moveTo("q").Action}, 1, 2, 3, 4, 5); got != "1 2 3 4 5" {
		t.Fatal(got)
	}
	w.prints(1, 0)
	w.says(2, "until job 1")
	w.must(holdJob(4))
	w.drain()
	w.done(1, 0, true, "")
	w.prints(0, 1)
	w.allAre(Pending, "", 2, 3)
	w.allAre(Held, reasonHold, 4, 5)
}

func TestForcedMoveWaitsForTheAnswer(t *testing.T) {
	w := withWave(t)
	m := moveTo("q")
	m.GetMove().Force, m.GetMove().Rest = true, true
	w.acts("a", m, 1, 2, 3)
	w.is(1, Held, reasonInDoubt)
	w.prints(0, 0)
	w.must(resolveJob(1, 0, 0))
	w.prints(0, 1)
	w.allAre(Pending, "", 2, 3)
}

func TestReleaseTogetherOvertakesAHold(t *testing.T) {
	w := withWave(t)
	w.acts("a", &queuepb.Together{Selected: true, Action: &queuepb.Together_Hold{Hold: &queuepb.Hold{}}}, 1, 2, 3, 4, 5)
	if got, _ := w.acts("b", &queuepb.Together{Selected: true, Action: &queuepb.Together_Release{Release: &queuepb.Release{}}}, 1, 2, 3); got != "1 2 3" {
		t.Fatal(got)
	}
	w.drain()
	w.done(1, 0, true, "")
	w.prints(1)
	w.allAre(Pending, "", 2, 3)
}

func TestDeferralsReachAllDocuments(t *testing.T) {
	w := setUp(t, nil)
	a, b, c := w.lp(createJob("p"))
	w.must(holdJob(a))
	release := &queuepb.Together{Selected: true, Action: &queuepb.Together_Release{Release: &queuepb.Release{}}}
	if got, _ := w.acts("a", release, a, b, c); got != fmt.Sprint(a, b, c) {
		t.Error(got)
	}
	w.done(1, 0, true, "")
	w.prints(a)
	w.allAre(Pending, "", b, c)

	w = withWave(t)
	a, b, c = w.lp(createJob("p"))
	w.acts("a", &queuepb.Together{Action: moveTo("q").Action}, 1, a, b, c)
	w.allAre(Held, reasonHold, a, b, c)
	w.must(holdJob(c)) // a person's hold stays
	w.done(1, 0, true, "")
	w.allAre(Held, reasonHold, a, b, c)
}

func TestMoveInPartsPausesThePrinter(t *testing.T) {
	w := withWave(t)
	first, last := moveTo("q"), moveTo("q")
	first.More, last.Resume = true, true
	_, out := w.acts("a", first, 1, 2, 3)
	w.done(1, 1, false, "")
	w.prints(0, 2)
	if got, _ := w.acts("b", last, 4, 5); got != "4 5" || !out.Results.Paused || w.Printer("p").Paused {
		t.Errorf("got %s after %v, and the printer is %v", got, out.Results, w.Printer("p"))
	}
}

func TestResultsAreBounded(t *testing.T) {
	w := withWave(t)
	for i := range maxRequests + 3 {
		w.acts(fmt.Sprint(i), moveTo("q"))
	}
	w.drain()
	if len(w.results) != maxRequests || string(w.results[0].Id) != "3" {
		t.Errorf("%d results are kept, from %s on", len(w.results), w.results[0].Id)
	}
}
