package queue

import (
	"fmt"
	"testing"

	"printq/queue/queuepb"
)

func (w *world) planPages(device uint64, pages uint32, layout string) {
	w.Helper()
	d := w.Drive(device)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Plan{Plan: &queuepb.Plan{
		Device: device, Token: d.Token.message(), Attempt: d.Work.Attempt, Pages: pages, Layout: layout,
	}}}))
	w.drain()
}

// counted checks how the job of a device is counted.
func (w *world) counted(device uint64, want string) {
	w.Helper()
	w.drain()
	work := w.Drive(device).Work
	if work == nil {
		w.Fatalf("device %d has no job", device)
	}
	if got := fmt.Sprintf("%d pages, %d units, planned %t %q", work.Pages, work.Units, work.Sheets != nil, work.Layout); got != want {
		w.Errorf("got %s, want %s", got, want)
	}
}

// plannedAt returns a world of that version whose printer p has planned a job of 3 pages in 2 copies as 13. Printer q is idle.
func plannedAt(t *testing.T, version uint32, change func(*queuepb.Submit)) (*world, uint64) {
	w := setUp(t, nil)
	w.version = version
	w.must(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{"tray:/b"}}))
	w.takeOver(2, &queuepb.Mark{Closed: true}, "e2")
	c := submit("p", 3, 2)
	c.GetSubmit().Pages = 3
	if change != nil {
		change(c.GetSubmit())
	}
	id := w.send(c)
	w.planPages(1, 13, "label")
	return w, id
}

const (
	asArrived = `3 pages, 3 units, planned false ""`
	asPlanned = `13 pages, 13 units, planned true "label"`
)

func TestPlanOfAJobThatBeginsAgain(t *testing.T) {
	move := func(w *world, id uint64) {
		w.must(moveJob(id, "q", false))
		w.done(1, 0, true, "")
	}
	reprint := func(from uint32) func(*world, uint64) {
		return func(w *world, id uint64) {
			w.done(1, 26, false, "")
			c := reprintJob(id, from)
			c.GetReprint().Printer = "q"
			w.must(c)
		}
	}
	upgradeAndMove := func(w *world, id uint64) {
		w.raise(outageVersion)
		move(w, id)
	}
	selects := func(m *queuepb.Submit) { m.Options = []*queuepb.Option{{Name: optionPageRanges, Value: "1-20"}} }
	for name, c := range map[string]struct {
		version uint32
		change  func(*queuepb.Submit)
		action  func(*world, uint64)
		want    string
	}{
		"moved":                   {outageVersion, nil, move, asArrived},
		"reprinted":               {outageVersion, nil, reprint(1), asArrived},
		"reprinted from a page":   {outageVersion, nil, reprint(2), asPlanned},
		"a PDF":                   {outageVersion, func(m *queuepb.Submit) { m.Format = "application/pdf" }, move, asPlanned},
		"a TIFF":                  {outageVersion, func(m *queuepb.Submit) { m.Format = "image/tiff" }, move, asArrived},
		"in an older cluster":     {peopleVersion, nil, move, asPlanned},
		"from before the upgrade": {peopleVersion, nil, upgradeAndMove, `0 pages, 1 units, planned false ""`},
		"older, with page ranges": {peopleVersion, selects, upgradeAndMove, asPlanned},
		"redirected": {outageVersion, nil, func(w *world, id uint64) {
			w.done(1, 0, true, "language-unknown")
			w.must(&queuepb.Command{Body: &queuepb.Command_RedirectPrinter{RedirectPrinter: &queuepb.RedirectPrinter{Name: "p", To: "q"}}})
			w.must(releaseJob(id))
		}, asArrived},
	} {
		t.Run(name, func(t *testing.T) {
			w, id := plannedAt(t, c.version, c.change)
			c.action(w, id)
			w.counted(2, c.want)
		})
	}
}

// Sheet 6 of the old layout could be anywhere in the new one.
func TestDoubtOutlivesItsPlan(t *testing.T) {
	w, id := plannedAt(t, outageVersion, nil)
	w.printed(1, 5)
	w.must(moveJob(id, "q", true))
	w.counted(2, asArrived)
	if d := w.job(id).InDoubt; d.Copy != 1 || d.From != 1 || d.To != 3 || d.Last != 0 {
		t.Errorf("without a plan: %v", d)
	}
	w.jobs[id].InDoubt.Last = 4 // as a device that announces its units leaves it: into the second copy
	w.planPages(2, 5, "A4")
	if d := w.job(id).InDoubt; d.Copy != 1 || d.From != 1 || d.To != 5 || d.Last != 10 {
		t.Errorf("with the next plan: %v", d)
	}
}
