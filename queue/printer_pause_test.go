package queue

import (
	"strings"
	"testing"

	"printq/queue/queuepb"
)

func TestPauseSaysWhoAndWhy(t *testing.T) {
	w := setUpAt(t, firstVersion, nil)
	pause := func(by, claimed, why, want string) {
		t.Helper()
		c := pausing("p", true)
		c.By, c.GetPausePrinter().Cause = by, &queuepb.Cause{For: claimed, Why: why}
		w.must(c)
		w.drain()
		if got := w.Waits(w.submit("p", 1, 1)); got != "printer p is "+want+": run printq printer resume p" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	w.raise(paperVersion - 1)
	pause("ana", "", "toner", "paused") // older members store nothing
	w.raise(paperVersion)
	pause("ana", "ana", "Technician until 14:00", "paused by ana (Technician until 14:00)")
	pause("bob", "", "", "paused by ana (Technician until 14:00)")
	pause("desk", "bob", strings.Repeat("ü", 101), "paused by desk for bob ("+strings.Repeat("ü", 100)+")")
	w.must(pausing("p", false))
	if left := w.Printer("p").Pause; left != nil {
		t.Errorf("after the pause: %v", left)
	}
}
