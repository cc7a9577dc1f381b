package agent

import (
	"testing"
	"time"

	"printq/printer/device"
	"printq/queue"
)

// The printer breaks the connection in a unit, and its counter has not moved. Only its uptime can show that nothing came out.
func TestBrokenConnection(t *testing.T) {
	for uptime, unclear := range map[time.Duration]bool{0: true, time.Minute: true, 24 * time.Hour: false} {
		p := &fakePrinter{counts: true, uptime: uptime, at: func(step string) error {
			if step == "before" {
				return device.ErrUnclear
			}
			return nil
		}}
		_, d := start(t, t.TempDir(), p)
		s, err := d.Open(t.Context(), opening(5))
		if err != nil {
			t.Fatal(err)
		}
		if err := d.Print(t.Context(), page(s, 5, 7, 1, "one")); err == nil {
			t.Fatal("the unit is called out")
		}
		if s, err = d.Open(t.Context(), opening(6)); err != nil || s.Mark.Unclear != unclear {
			t.Errorf("with an uptime of %v the mark is %+v: %v", uptime, s.Mark, err)
		}
	}
}

// A head that does not know when its unit was begun cannot rule a restart out.
func TestBegunAtAnUnknownTime(t *testing.T) {
	now := time.Now()
	if since := (&begun{At: now, Boot: "one"}).since("two"); !since.IsZero() {
		t.Errorf("after a restart of the host, the unit was begun at %v", since)
	}
	answer := device.State{Counts: true, MayHaveRestarted: true, Uptime: 24 * time.Hour}
	for name, at := range map[string]time.Time{"an older head's record": {}, "a clock that went back": now.Add(time.Hour)} {
		r := record{Begun: &begun{Unit: Unit{Attempt: 7, Copy: 1, Page: 1, PerCopy: 1}, Counts: true, At: at}}
		if _, certain := r.counted(answer, now); certain {
			t.Errorf("%s: the unit is said not to be out", name)
		}
	}
}

// The counter has not moved and the printer has stayed on, but its counter is known to lag.
func TestLaggingCounterDisprovesNothing(t *testing.T) {
	p := &fakePrinter{counts: true, uptime: 24 * time.Hour, traits: queue.CountsShort, at: func(step string) error {
		if step == "before" {
			return device.ErrUnclear
		}
		return nil
	}}
	_, d := start(t, t.TempDir(), p)
	s, err := d.Open(t.Context(), opening(5))
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Print(t.Context(), page(s, 5, 7, 1, "one")); err == nil {
		t.Fatal("the unit is called out")
	}
	if s, err = d.Open(t.Context(), opening(6)); err != nil || !s.Mark.Unclear {
		t.Errorf("the mark is %+v: %v", s.Mark, err)
	}
}

// A receipt in an empty printer still comes out, so it is too early to ask anybody.
func TestNoDoubtWhileThePrinterIsEmpty(t *testing.T) {
	_, d := start(t, t.TempDir(), &fakePrinter{empty: true, at: func(step string) error {
		return map[string]error{"before": device.ErrUnclear}[step]
	}})
	s, err := d.Open(t.Context(), opening(5))
	if err != nil || d.Print(t.Context(), page(s, 5, 7, 1, "one")) == nil {
		t.Fatal("the unit has not failed: ", err)
	}
	if s, err = d.Open(t.Context(), opening(6)); err == nil {
		t.Errorf("the head answers with %+v", s.Mark)
	}
}
