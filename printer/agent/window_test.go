package agent

import (
	"context"
	"io"
	"testing"
	"time"

	"printq/printer/device"
	"printq/queue"
)

// A framingPrinter reports the document that it makes of a window, and then loses its connection.
type framingPrinter struct {
	fakePrinter
	got chan string
}

func (p *framingPrinter) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	text, _ := io.ReadAll(device.Piece{Body: device.Join(ctx, w.To-w.From, w.Next)}.Within(w.Job.Frame, true, true).Body)
	p.got <- string(text)
	return device.Sent{Whole: w.To, Out: 1, Unclear: true}, device.ErrUnclear
}

func TestWindowIsOneDocumentAndOneDoubt(t *testing.T) {
	p, dir := &framingPrinter{got: make(chan string, 1)}, t.TempDir()
	s, d := start(t, dir, p)
	state, err := d.Open(t.Context(), opening(5))
	if err != nil {
		t.Fatal(err)
	}
	for n, text := range []string{"<<a>", "<<b>", "<<c>"} {
		u := page(state, 5, 7, n+1, text)
		u.Run = device.Run{Copies: 1, Begin: 2, End: 1}
		if err := d.Print(t.Context(), u); err != nil && !u.Last {
			t.Fatal(err)
		}
	}
	if got := <-p.got; got != "<<abc>" {
		t.Errorf("the printer got %q", got)
	}
	s.Finish(t.Context())
	s.Close()
	_, d = start(t, dir, p)
	want := device.Mark{Attempt: 7, Copy: 1, Page: 1, Unclear: true, Further: 1}
	if now, err := d.Open(t.Context(), opening(8)); err != nil || now.Mark != want || now.Epoch != state.Epoch {
		t.Errorf("after a restart: %+v, %v", now, err)
	}
}

func TestTwoSheetsAreNotTakenForTwoSides(t *testing.T) {
	b := begun{Counts: true, Flight: device.Flight{Whole: 1, Sent: 2}}
	b.Unit = Unit{Attempt: 7, Copy: 1, Page: 2, PerCopy: 9, Run: device.Run{Copies: 1, Pages: 2}}
	for traits, want := range map[queue.Traits]bool{0: false, queue.CountsSides: true} {
		r := record{Begun: &b, Mark: b.Unit.markAt(0), Traits: traits}
		if _, certain := r.counted(device.State{Counts: true, Counter: 2}, time.Now()); certain != want {
			t.Errorf("with traits %d, certain is %v", traits, certain)
		}
	}
}

func TestCounterDecidesAboutAWindow(t *testing.T) {
	for name, c := range map[string]struct {
		begun  begun
		traits queue.Traits
		rise   uint64
		out    int // 0: a doubt
	}{
		"all that arrived":      {rise: 4, out: 4},
		"a page is missing":     {rise: 3},
		"a page may be torn":    {rise: 5},
		"nothing":               {},
		"jam":                   {rise: 4, begun: begun{Spoiled: true}},
		"broken connection":     {rise: 4, begun: begun{Broken: true}},
		"counter lags":          {rise: 4, traits: queue.CountsShort},
		"labels":                {rise: 5, out: 5, begun: begun{Labels: true}},
		"too many labels":       {rise: 6, begun: begun{Labels: true}},
		"labels were lost":      {rise: 5, begun: begun{Labels: true, Lost: true}},
		"spoiled, not repeated": {rise: 5, begun: begun{Labels: true}, traits: queue.NoReprint},
	} {
		b := c.begun
		b.Unit = Unit{Attempt: 7, Copy: 1, Page: 1, PerCopy: 9, Run: device.Run{Copies: 1, Pages: 1}}
		b.Counts, b.Counter, b.Flight = true, 100, device.Flight{Whole: 4, Sent: 5}
		r := record{Begun: &b, Mark: b.Unit.markAt(2), Traits: c.traits}
		if out, certain := r.counted(device.State{Counts: true, Counter: 100 + c.rise}, time.Now()); certain != (c.out > 0) || certain && out != c.out {
			t.Errorf("%s: %d units, certain: %v", name, out, certain)
		}
	}
}
