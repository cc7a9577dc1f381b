package queue

import (
	"strings"
	"testing"

	"printq/queue/queuepb"
)

// stopsAfter sends so many units to device 1, and then stops their job with a command.
func (w *world) stopsAfter(units uint32, stop *queuepb.Command) {
	w.Helper()
	w.sends(1, units)
	w.printed(1, units)
	if w.must(stop); w.Drive(1).Work != nil {
		w.done(1, units, true, "")
	}
	w.drain()
	check(w, w.State)
}

func (w *world) warnsOf(id uint64, want string) {
	w.Helper()
	var got string
	for _, x := range w.job(id).Warnings {
		pages, _, _ := strings.Cut(x.Message, " may be missing")
		got += pages
	}
	if got != want {
		w.Errorf("job %d warns of %q, want %q", id, got, want)
	}
}

func TestStopAtAPrinterThatConfirmsNothing(t *testing.T) {
	move := func(m *queuepb.Move) *queuepb.Command {
		m.Job, m.Printer = 1, "q"
		return &queuepb.Command{Body: &queuepb.Command_Move{Move: m}}
	}
	const pages = "pages 1 to 10 of 30"
	for name, c := range map[string]struct {
		stop    *queuepb.Command
		warning string
		asks    bool
	}{
		"hold":             {holdJob(1), pages, false},
		"forced hold":      {&queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: 1, Force: true}}}, pages, false},
		"move":             {move(&queuepb.Move{}), pages, false},
		"forced rest":      {move(&queuepb.Move{Force: true, Rest: true}), pages, false},
		"move, ask":        {move(&queuepb.Move{Ask: true}), "", true},
		"forced rest, ask": {move(&queuepb.Move{Force: true, Rest: true, Ask: true}), "", true},
		"forced move":      {move(&queuepb.Move{Force: true, Ask: true}), "", false},
		"start over":       {move(&queuepb.Move{StartOver: true, Ask: true}), "", false},
		"cancel":           {cancelJob(1), "", false},
	} {
		t.Run(name, func(t *testing.T) {
			stopped := func(version uint32, feedback Feedback) *world {
				w := newWorldAt(t, version)
				w.blindPrinter(&queuepb.PrinterSettings{InDoubt: "reprint"}, 1)
				w.answers(1, &queuepb.Resume{Class: uint32(Blind), Feedback: uint32(feedback)})
				w.addBlind("q", 2)
				w.submit("p", 30, 1)
				w.stopsAfter(10, c.stop)
				return w
			}
			for _, w := range []*world{stopped(paperVersion, NoFeedback), stopped(ownerVersion, Confirms)} {
				if w.warnsOf(1, ""); w.job(1).InDoubt != nil {
					t.Errorf("the job is in doubt in version %d", w.Version())
				}
			}
			w := stopped(ownerVersion, NoFeedback)
			if w.warnsOf(1, c.warning); c.asks != (w.job(1).InDoubt != nil) {
				t.Fatalf("the doubt is %v", w.job(1).InDoubt)
			}
			if c.asks {
				w.waitsWith(1, pages)
				w.must(cameOut(4, ""))
				w.beginsAfter(2, 4)
			}
		})
	}
}

func TestUnconfirmedPagesUntilTheyAreCounted(t *testing.T) {
	w := worldOf(t, Blind, "")
	w.submit("p", 30, 1)
	w.stopsAfter(5, holdJob(1))
	w.must(startOverJob(1))
	w.warnsOf(1, "")
	w.stopsAfter(10, holdJob(1))
	w.must(cameOut(4, ""))
	w.beginsAfter(1, 4)
	w.warnsOf(1, "")
	w.stopsAfter(12, holdJob(1))
	w.must(releaseJob(1))
	w.beginsAfter(1, 12)
	w.warnsOf(1, "pages 5 to 12 of 30")
	w.stopsAfter(20, holdJob(1))
	w.must(releaseJob(1))
	w.finish(1)
	w.warnsOf(1, "pages 1 to 20 of 30")
	w.warnsOf(w.must(reprintJob(1, 0)), "")
}

// The question is only about the page that was being sent.
func TestUnconfirmedPagesBeforeADoubt(t *testing.T) {
	for answer, want := range map[uint32]string{10: "pages 1 to 10 of 30", 4: ""} {
		w := worldOf(t, Blind, "")
		w.submit("p", 30, 1)
		w.sends(1, 11)
		w.must(holdJob(1))
		w.losesPower()
		w.must(cameOut(answer, ""))
		w.warnsOf(1, want)
	}
}
