package queue

import (
	"testing"

	"printq/queue/queuepb"
)

// sendsThirdCopy returns a job of five copies at a silent network printer, which has received two of them.
func (w *world) sendsThirdCopy(format string, intake *queuepb.Intake) uint64 {
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://printer"}}))
	w.answersAgain(1)
	c := submit("p", 1, 5)
	m := c.GetSubmit()
	intake.Edition = Edition(w.version)
	m.Format, m.Pages, m.Intake = format, 0, intake
	id := w.send(c)
	w.sends(1, 3)
	return id
}

func TestDoubtIncludesWhatAResetMayDrop(t *testing.T) {
	force := func(w *world, id uint64) {
		w.must(&queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: id, Force: true}}})
	}
	failover := func(w *world, _ uint64) { w.answersAgain(1) }
	reports := func(reasons ...string) func(*world, uint64) {
		return func(w *world, id uint64) {
			for _, reason := range reasons {
				w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{
					Device: 1, Token: w.Drive(1).Token.message(), Reason: reason,
				}}}))
			}
			failover(w, id)
		}
	}
	stall := reports("timed-out")
	for name, c := range map[string]struct {
		version, receipts, atLeast uint32
		end                        func(*world, uint64)
	}{
		"force":                   {ownerVersion, 1, 0, force},
		"force in an old cluster": {ownerVersion - 1, 1, 2, force},
		"failover":                {ownerVersion, 4, 8, failover},
		"stall":                   {ownerVersion, 4, 0, stall},
		"stall that has ended":    {ownerVersion, 4, 8, reports("timed-out", "")},
		"stall in one receipt":    {ownerVersion, 1, 2, stall},
		"stall in an old cluster": {ownerVersion - 1, 4, 8, stall},
	} {
		w := newWorldAt(t, c.version)
		id := w.sendsThirdCopy(formatReceipt, &queuepb.Intake{Quantities: []*queuepb.Quantity{{Units: 1, Pieces: c.receipts}}})
		c.end(w, id)
		if g := ProgressOf(&w.jobs[id].Job); g.AtLeast != c.atLeast || g.AtMost != 3*c.receipts {
			t.Errorf("%s: %s are in doubt", name, g.InDoubt())
		}
	}
}

func TestFailoverDuringTheWaitForTheClose(t *testing.T) {
	for _, c := range []struct {
		options          string
		sending, atLeast uint32
	}{{"?waiteof=true", 5, 0}, {"?waiteof=ON", 5, 0}, {"?waiteof=true", 3, 2}, {"?waiteof=false", 5, 4}, {"", 5, 4}} {
		w := newWorld(t)
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://printer" + c.options}}))
		w.answersAgain(1)
		id := w.send(submit("p", 5, 1))
		w.sends(1, c.sending)
		w.answersAgain(1)
		j := &w.jobs[id].Job
		if g := ProgressOf(j); g.AtLeast != c.atLeast || g.AtMost != c.sending || hasWarning(j, WarningDropped) != (c.atLeast == 0) {
			t.Errorf("%+v: %s are in doubt, with the warnings %v", c, g.InDoubt(), j.Warnings)
		}
	}
}

func TestLongestCommandBoundsTheReset(t *testing.T) {
	for _, format := range []string{formatReceipt, formatZPL} {
		w := newWorld(t)
		w.sendsThirdCopy(format, &queuepb.Intake{LongestCommand: 77})
		if w.answersAgain(1); w.Device(1).TornBytes != 77 {
			t.Errorf("%s: got %d bytes", format, w.Device(1).TornBytes)
		}
	}
}
