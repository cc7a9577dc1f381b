package agent

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"printq/printer/device"
	"printq/queue"
)

func TestGuardsOfASingleUnit(t *testing.T) {
	for name, c := range map[string]struct {
		begun   begun
		whole   int
		rise    uint64
		certain bool
	}{
		"a page that never arrived":            {certain: true},
		"a page that arrived, but is not out":  {whole: 1},
		"a batch that is out":                  {begun: begun{Labels: true, Due: 3}, rise: 3, certain: true},
		"one label of a batch":                 {begun: begun{Labels: true, Due: 3}, rise: 1},
		"one label of a batch of unknown size": {begun: begun{Labels: true}, whole: 1, rise: 1},
	} {
		b := c.begun
		b.Unit = Unit{Attempt: 7, Copy: 1, Page: 1, PerCopy: 3, Run: device.Run{Copies: 1, Pages: 1}}
		b.Counts, b.Flight = true, device.Flight{Whole: c.whole, Sent: 1}
		if _, certain := (&record{Begun: &b}).counted(device.State{Counts: true, Counter: c.rise}, time.Now()); certain != c.certain {
			t.Errorf("%s: certain is %v", name, certain)
		}
	}
}

func TestGuardsOfTheExpectedLabels(t *testing.T) {
	const two = "^XA^FDa^FS^PQ2^XZ"
	for unit, want := range map[string]uint64{
		two + two:                   4,
		"^XA^JZN^FDa^FS^XZ":         0,
		"^XA^XFR:A.ZPL^FS^XZ" + two: 0,
	} {
		if got := labelsIn(strings.NewReader(unit)); got != want {
			t.Errorf("%s: %d labels, want %d", unit, got, want)
		}
	}
	if got := labelsIn(io.MultiReader(strings.NewReader(two+two), iotest.ErrReader(io.ErrUnexpectedEOF))); got != 0 {
		t.Errorf("a unit that cannot be read has %d labels", got)
	}
}

// An agent that stops may record that a laser's pages are out only if it has seen the printer come to rest.
func TestGuardsOfARest(t *testing.T) {
	laser := device.State{Class: queue.Blind, Reports: true, Options: device.Choices{PJL: true}}
	for name, c := range map[string]struct{ sending, inUse, unopened, empty, rests bool }{
		"idle": {rests: true}, "sending": {sending: true}, "in use": {inUse: true}, "not watched": {unopened: true}, "out of paper": {empty: true},
	} {
		s, _ := start(t, t.TempDir(), &fakePrinter{empty: c.empty})
		r := &s.store.record
		r.Mark, r.Answer, s.opened = Mark{Attempt: 7, Copy: 1, Page: 1}, encodeAnswer("", laser), !c.unopened
		if c.sending {
			s.task = &task{}
		}
		if c.inUse {
			s.printing.Lock()
		}
		s.awaitPages(t.Context())
		if rests := r.Rested == r.Mark; rests != c.rests {
			t.Errorf("%s: the pages are recorded as out: %v", name, rests)
		}
		if s.task = nil; c.inUse {
			s.printing.Unlock()
		}
	}
}
