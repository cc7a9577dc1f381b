package agent

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"printq/printer/device"
	"printq/printer/document"
	"printq/queue"
)

// A labelPrinter counts three labels for each unit, and breaks the connection before the second.
type labelPrinter struct {
	fakePrinter
	asked  chan queue.Batch
	late   uint64 // labels that come out after that
	reason string // that it reports before
}

func (p *labelPrinter) Open(_ context.Context, o device.Opening) (device.State, error) {
	if o.Batch != nil {
		p.asked <- *o.Batch
	}
	return device.State{Class: queue.Counted, Counts: true, Counter: 103 + p.late}, nil
}

func (p *labelPrinter) Ready(context.Context, device.Job) (device.Readiness, error) {
	return device.Readiness{Counts: true, Counter: 100, Labels: true, BootID: "b"}, nil
}

func (p *labelPrinter) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	if _, err := w.Next(ctx); err != nil {
		return device.Sent{}, err
	}
	if w.To > 1 {
		w.Waits(p.reason, "")
		return device.Sent{Whole: 1, Out: 1, Part: 2, Unclear: true}, device.ErrUnclear
	}
	return device.Sent{Whole: 1, Out: 1, Counter: 103}, nil
}

func TestLabelCountIsRenewedForEachUnit(t *testing.T) {
	p := &labelPrinter{asked: make(chan queue.Batch, 8)}
	_, d := start(t, t.TempDir(), p)
	s, err := d.Open(t.Context(), opening(5))
	if err != nil {
		t.Fatal(err)
	}
	if first, second := d.Print(t.Context(), page(s, 5, 7, 1, "one")), d.Print(t.Context(), page(s, 5, 7, 2, "two")); first != nil || second == nil {
		t.Fatalf("the units ended with %v and %v", first, second)
	}
	if s, err = d.Open(t.Context(), opening(6)); err != nil || s.Mark.Unclear || len(p.asked) == 0 {
		t.Fatalf("the mark is %+v, after %d questions about the unit: %v", s.Mark, len(p.asked), err)
	}
	if got := <-p.asked; got != (queue.Batch{Counter: 103, BootID: "b"}) {
		t.Errorf("the printer was asked about %+v", got)
	}
}

func TestLabelCountShowsThatAUnitIsOut(t *testing.T) {
	for late, want := range map[uint64]int{29: 1, 30: 2, 31: 1} {
		_, d := start(t, t.TempDir(), &labelPrinter{asked: make(chan queue.Batch, 8), late: late})
		s, err := d.Open(t.Context(), opening(5))
		if err != nil || d.Print(t.Context(), page(s, 5, 7, 1, "one")) != nil || d.Print(t.Context(), page(s, 5, 7, 2, "^XA^FDa^PQ30^XZ")) == nil {
			t.Fatal("the second unit must be the one that fails: ", err)
		}
		if s, err = d.Open(t.Context(), opening(6)); err != nil || s.Mark.Page != want || s.Mark.Unclear != (want == 1) || s.Drain != (device.Drain{Part: 2}) {
			t.Errorf("after %d of 30 labels the mark is %+v, with %+v: %v", late, s.Mark, s.Drain, err)
		}
	}
}

func TestLabelCountConfirmsNothingAfterAStop(t *testing.T) {
	for reason, want := range map[string]uint64{"paused": 0, "media-empty": 7} {
		_, d := start(t, t.TempDir(), &labelPrinter{asked: make(chan queue.Batch, 8), late: 30, reason: reason})
		s, err := d.Open(t.Context(), opening(5))
		if err != nil || d.Print(t.Context(), page(s, 5, 7, 1, "one")) != nil || d.Print(t.Context(), page(s, 5, 7, 2, "^XA^FDa^PQ30^XZ")) == nil {
			t.Fatal("the second unit must be the one that fails: ", err)
		}
		if s, err = d.Open(t.Context(), opening(6)); err != nil || s.Mark.Page != 2 || s.NoPaper != want {
			t.Errorf("%s: the mark is %+v, and NoPaper %d: %v", reason, s.Mark, s.NoPaper, err)
		}
	}
}

type discardingPrinter struct {
	labelPrinter
	discarded atomic.Bool
}

func (p *discardingPrinter) Open(_ context.Context, o device.Opening) (device.State, error) {
	select {
	case <-o.Discard:
		p.discarded.Store(true)
	default:
	}
	return device.State{Class: queue.Blind}, nil
}

func TestCancelReachesABatchAfterARestart(t *testing.T) {
	dir, p := t.TempDir(), new(discardingPrinter)
	server, d := start(t, dir, p)
	s, err := d.Open(t.Context(), opening(5))
	batch := page(s, 5, 7, 2, "^XA^FDa^PQ30^XZ")
	batch.Format = document.ZPL
	if err != nil || d.Print(t.Context(), page(s, 5, 7, 1, "one")) != nil || d.Print(t.Context(), batch) == nil || server.Close() != nil {
		t.Fatal("the batch must be the only thing that fails: ", err)
	}
	_, d = start(t, dir, p)
	if _, err := d.Close(t.Context(), device.Closing{Token: batch.Token, Epoch: s.Epoch, Attempt: 7, Discard: true}); err != nil || !p.discarded.Load() {
		t.Errorf("discarded is %v, %v", p.discarded.Load(), err)
	}
}

// An unprovenPrinter has no evidence of paper for its first unit.
type unprovenPrinter struct{ fakePrinter }

func (*unprovenPrinter) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	if _, err := w.Next(ctx); err != nil {
		return device.Sent{}, err
	}
	return device.Sent{Whole: w.To, Out: w.To, NoPaper: w.From == 0}, nil
}

func TestNoPaperOutlastsARestart(t *testing.T) {
	dir, p := t.TempDir(), new(unprovenPrinter)
	server, d := start(t, dir, p)
	s, err := d.Open(t.Context(), opening(5))
	if err := errors.Join(err, d.Print(t.Context(), page(s, 5, 7, 1, "one")), d.Print(t.Context(), page(s, 5, 7, 2, "two")), server.Close()); err != nil {
		t.Fatal(err)
	}
	_, d = start(t, dir, p)
	if s, err = d.Open(t.Context(), opening(6)); err != nil || s.NoPaper != 7 {
		t.Errorf("NoPaper is attempt %d, want 7: %v", s.NoPaper, err)
	}
}
