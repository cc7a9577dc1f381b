package queue

import (
	"fmt"
	"strings"
	"testing"

	"printq/queue/queuepb"
)

func adoptPrinter(name string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: name}}}
}

// staleClaim claims a device that refused its live claim because it had served the token seen.
func (w *world) staleClaim(device uint64, seen Token, epoch string) *queuepb.Command {
	c := w.tag(claim(device))
	c.GetClaim().Stale = &queuepb.StaleClaim{Token: w.Drive(device).Token.message(), Seen: seen.message(), Epoch: epoch}
	return c
}

// A device whose mark is of an attempt that the log never gave is stopped, with or without a job, until it is adopted.
func TestHistoryLostMark(t *testing.T) {
	for _, busy := range []bool{false, true} {
		t.Run(fmt.Sprintf("busy=%v", busy), func(t *testing.T) {
			w := setUpAt(t, firstVersion, nil)
			if busy {
				w.submit("p", 2, 1)
			}
			w.epoch++
			w.entry()
			w.takeOver(1, &queuepb.Mark{Attempt: 900, Copy: 1, Page: 2, Closed: true}, "e1")
			id := w.submit("p", 1, 1)
			w.drain()
			if d := w.Drive(1); !d.Stopped || d.Reason != HistoryLost || d.Renew != "e1" || d.Token != (Token{}) {
				t.Fatalf("drive %+v", d)
			}
			if why := w.Waits(id); !busy && !strings.Contains(why, "printq printer adopt p") {
				t.Errorf("the job waits: %q", why)
			}
			w.must(adoptPrinter("p"))
			w.takeOver(1, &queuepb.Mark{Closed: true}, "e2")
			if d := w.Drive(1); d.Stopped || d.Renew != "" || d.Work == nil {
				t.Errorf("after adopt: %+v", d)
			}
		})
	}
}

// A device that refuses a claim has printed for a log that is gone if this log has not reached the token it has served.
func TestHistoryLostToken(t *testing.T) {
	w := setUp(t, nil)
	w.entry(w.tag(claim(1)))
	w.entry(w.staleClaim(1, Token{1, w.at}, "e1"))
	if d := w.Drive(1); d.Stopped || d.Token.Index != w.at {
		t.Fatalf("a token of this log: %+v", d)
	}
	stale := w.staleClaim(1, Token{1, 900}, "e1")
	w.entry(stale)
	if d := w.Drive(1); d.Reason != HistoryLost {
		t.Fatalf("a token beyond this log: %+v", d)
	}
	w.must(adoptPrinter("p"))
	w.entry(stale) // a copy that commits late
	if d := w.Drive(1); d.Stopped || !d.Adopt || d.Renew != "e1" {
		t.Errorf("after adopt: %+v", d)
	}
}

// A device that is removed keeps its last attempt, and may come back.
func TestRemovedDeviceReturns(t *testing.T) {
	for _, c := range []struct {
		beyond  uint64
		stopped bool
	}{{0, false}, {1, true}} {
		w := setUp(t, nil)
		w.submit("p", 1, 1)
		last := w.Drive(1).Work.Attempt
		w.done(1, 1, false, "")
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/b"}}))
		w.drain()
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a"}}))
		w.entry(w.tag(claim(3)))
		back := resume(3, w.Drive(3).Token, &queuepb.Mark{Attempt: last + c.beyond, Copy: 1, Page: 1, Closed: true}, "e1")
		back.GetResume().Identity = "tray-1"
		w.entry(w.tag(back))
		w.drain()
		if d := w.Drive(3); d.Stopped != c.stopped {
			t.Errorf("%d attempts beyond: %+v", c.beyond, d)
		}
		if n := len(w.removedDevices); n != 0 && !c.stopped {
			t.Errorf("%d removed devices", n)
		}
	}
}

// While one device of a pool has printed for a log that is gone, the others begin no job that it may have printed.
func TestHistoryLostPool(t *testing.T) {
	w := setUp(t, &queuepb.PrinterSettings{Devices: []string{"tray:/a", "tray:/b"}})
	w.takeOver(2, &queuepb.Mark{Attempt: 900, Copy: 1, Page: 1, Closed: true}, "e2")
	id := w.submit("p", 1, 1)
	w.is(id, Pending, "")
	w.must(adoptPrinter("p"))
	w.is(id, Processing, reasonPrinting)
}

// The number of removed devices is bounded. A device whose record was dropped is not stopped when it comes back.
func TestRemovedDevicesAreBounded(t *testing.T) {
	w := setUp(t, nil)
	s := &transition{State: w.State}
	for i := range uint64(maxRemovedDevices + 2) {
		s.keepLastAttempt(&device{Device: Device{Identity: fmt.Sprint("tray", i), LastAttempt: i + 1}})
	}
	if n := len(w.removedDevices); n != maxRemovedDevices || w.droppedAttempt != 2 {
		t.Fatalf("%d removed devices, attempts up to %d dropped", n, w.droppedAttempt)
	}
	w.drain()
	w.takeOver(1, &queuepb.Mark{Attempt: 2, Copy: 1, Page: 1, Closed: true}, "e1")
	if d := w.Drive(1); d.Stopped {
		t.Errorf("stopped: %+v", d)
	}
}
