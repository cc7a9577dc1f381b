package queue

import (
	"testing"

	"printq/queue/queuepb"
)

func forced(c *queuepb.Command) *queuepb.Command {
	if m := c.GetCancel(); m != nil {
		m.Force = true
	} else {
		c.GetHold().Force = true
	}
	return c
}

func replacing(printer, device string) *queuepb.Command {
	return setPrinter(printer, &queuepb.PrinterSettings{Devices: []string{device}})
}

// diesInThirdLabel returns a world whose only device has died for good while it printed job 1.
func diesInThirdLabel(t *testing.T) *world {
	w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
	w.must(setPrinter("q", &queuepb.PrinterSettings{}))
	w.submit("p", 4, 1)
	w.sends(1, 3)
	w.entry(w.tag(claim(1)))
	w.reports(1, Offline)
	return w
}

func (w *world) doubts(id uint64, from, last uint32, why string) {
	w.Helper()
	if d := w.job(id).InDoubt; d.GetFrom() != from || d.GetLast() != last || d.GetWhy() != why {
		w.Errorf("job %d has the doubt {%v}, want %d to %d, %s", id, d, from, last, why)
	}
}

func TestForcedCancel(t *testing.T) {
	w := diesInThirdLabel(t)
	w.must(cancelJob(1))
	w.is(1, Stopped, reasonRecovering)
	w.refusesWith("job-canceling", moveJob(1, "q", true))
	w.refusesWith("job-canceling", forced(holdJob(1)))
	w.refusesWith("device-busy", replacing("p", "socket://new"))

	w.must(forced(cancelJob(1)))
	w.drain()
	w.is(1, Canceled, reasonCanceled)
	w.doubts(1, 3, 3, "canceled-by-force")
	w.must(&queuepb.Command{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: "p"}}})
}

func TestForcedHoldContinuesAtReplacement(t *testing.T) {
	w := diesInThirdLabel(t)
	w.must(forced(holdJob(1)))
	w.is(1, Held, reasonInDoubt)
	w.doubts(1, 3, 3, "held-by-force")
	w.must(replacing("p", "socket://new"))
	w.answers(2, &queuepb.Resume{Class: uint32(Blind)})
	w.must(resolveJob(1, 2, 0))
	if k := w.Drive(2).Work; k == nil || k.Job != 1 || k.Start != 2 {
		t.Errorf("the new device prints %+v, want job 1 from its third label", k)
	}
}

// A fenced device may be sent units at any time, so all that is not recorded is in doubt, and it has to close the attempt.
func TestForceAtFencedDevice(t *testing.T) {
	w := trays(t)
	first, _ := w.submit("p", 3, 1), w.submit("p", 1, 1)
	w.printed(1, 1)
	attempt := w.Drive(1).Work.Attempt
	w.must(forced(cancelJob(first)))
	w.doubts(first, 2, 0, "canceled-by-force")
	if d := w.Drive(1); d.Closing != attempt || d.Work != nil {
		t.Errorf("the device is to close %d and print %+v, want %d and nothing", d.Closing, d.Work, attempt)
	}
}

func TestDeadDeviceNamesTheWayOut(t *testing.T) {
	w := diesInThirdLabel(t)
	w.says(1, "printq job hold 1 --force")
	w.must(cancelJob(1))
	w.says(1, "printq job cancel 1 --force")
}

func TestCancelAroundARestoreKeepsTheDoubt(t *testing.T) {
	for _, before := range []bool{true, false} {
		w := diesInThirdLabel(t)
		if before {
			w.must(cancelJob(1))
		}
		if w.restore("c2"); !before {
			w.must(cancelJob(1))
		}
		w.is(1, Canceled, reasonCanceled)
		w.doubts(1, 3, 0, "canceled-restored")
	}
}

func TestForceNeedsItsVersion(t *testing.T) {
	w := traysAt(t, peopleVersion)
	id := w.submit("p", 3, 1)
	w.must(forced(cancelJob(id)))
	w.is(id, Processing, reasonStopping)
}

func TestForcedHoldFollowsDocumentsThatCannotReturn(t *testing.T) {
	w := trays(t)
	w.must(setPrinter("other", &queuepb.PrinterSettings{}))
	create := createJob("p")
	create.GetCreateJob().Copies = 2
	a, b, c := w.lp(create)
	w.printed(1, 1)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{w.Drive(1).URI}, Enforce: enforceOffers, MaxCopies: 1}))
	w.must(moveJob(a, "other", false)) // the device never answers
	w.must(forced(holdJob(a)))
	w.is(a, Held, reasonInDoubt)
	w.doubts(a, 2, 0, "held-by-force")
	for _, id := range []uint64{a, b, c} {
		if j := w.job(id); j.Printer != "other" || JobState(j.State) != Held {
			t.Errorf("document %d is %v at %s, want held at other", id, JobState(j.State), j.Printer)
		}
	}
}
