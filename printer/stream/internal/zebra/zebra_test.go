package zebra_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/printer/codec/zpl"
	"printq/printer/device"
	. "printq/printer/stream/internal/streamtest"
)

// A label is sent when the printer would print it, and is out when the printer has nothing left to print.
func TestLabels(t *testing.T) {
	p := new(FakeLabelPrinter)
	WithLabelPrinter(t, p, 2, func(t *testing.T, d *Device, job device.Job) {
		var events []string
		p.Set(func() {
			p.Status, p.Asked = zpl.Status{NoLabels: true, Paused: true}, 1
			p.OnAsk = func(p *FakeLabelPrinter) {
				switch {
				case p.Labels == 0 && p.Asked == 3: // labels are put in
					p.Status = zpl.Status{Formats: 1}
				case p.Labels == 0 && p.Asked == 5:
					p.Status = zpl.Status{}
				case p.Labels == 1 && p.Asked == 1:
					p.Status = zpl.Status{Labels: 1}
				case p.Labels == 1 && p.Asked == 2:
					p.Status = zpl.Status{}
				case p.Labels == 1 && p.Asked == 3: // the answer before was premature
					p.Status = zpl.Status{Partial: true}
				case p.Labels == 1 && p.Asked == 4:
					p.Status = zpl.Status{}
				}
			}
		})
		w := Window(job, 0, 1, func(n int) (device.Piece, error) {
			p.Mu.Lock()
			events = append(events, fmt.Sprint("asked ", p.Asked))
			p.Mu.Unlock()
			return Label(n)
		})
		w.Waits = func(reason, _ string) { events = append(events, reason) }
		w.Progress = func(s device.Sent) {
			if s.Out > 0 {
				p.Mu.Lock()
				defer p.Mu.Unlock()
				events = append(events, fmt.Sprint("out, asked ", p.Asked))
			}
		}
		if sent, err := d.Send(t.Context(), w); err != nil || sent.Out != 1 {
			t.Fatalf("%+v, %v", sent, err)
		}
		if got, want := fmt.Sprintf("%q", events), `["media-empty" "" "asked 5" "out, asked 5"]`; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if sent, err := d.Send(t.Context(), Window(job, 1, 2, Label)); err != nil || sent.Out != 2 {
			t.Fatalf("%+v, %v", sent, err)
		}
	})
}

// A printer without labels is not ready, so that nothing is announced to it. It can be opened, unless it has to be printable.
func TestEmptyLabelPrinterIsNotReady(t *testing.T) {
	p := new(FakeLabelPrinter)
	WithLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
		p.Set(func() { p.Status = zpl.Status{NoLabels: true} })
		_, ready := d.Ready(t.Context(), job)
		_, printable := d.Open(t.Context(), device.Opening{Printable: true})
		for _, err := range []error{ready, printable} {
			if trouble, is := errors.AsType[*device.Trouble](err); !is || trouble.Reason != "media-empty" {
				t.Errorf("got %v, want media-empty", err)
			}
		}
		if _, err := d.Open(t.Context(), device.Opening{}); err != nil {
			t.Error(err)
		}
	})
}

// No label is sent to a printer that does not answer. After a while, Send gives up.
func TestSilentLabelPrinter(t *testing.T) {
	p := new(FakeLabelPrinter)
	WithLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
		p.Set(func() { p.Silent = true })
		var reasons []string
		w := Window(job, 0, 1, Label)
		w.Waits = func(reason, _ string) { reasons = append(reasons, reason) }
		sent, err := d.Send(t.Context(), w)
		if n, _ := p.Count(); !errors.Is(err, device.ErrUnreachable) || sent.Unclear || n != 0 || fmt.Sprint(reasons) != "[timed-out ]" {
			t.Errorf("%+v, %v, %d labels, %q", sent, err, n, reasons)
		}
		if _, err := d.Open(t.Context(), device.Opening{}); !errors.Is(err, device.ErrUsed) || !strings.Contains(err.Error(), "status=zpl") {
			t.Error(err)
		}
	})
}

// A label that was sent, and of which the printer does not say that it is out, is in doubt. Until then the printer is
// asked again.
func TestLabelIsInDoubt(t *testing.T) {
	p := new(FakeLabelPrinter)
	WithLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
		p.Set(func() { p.OnAsk = func(p *FakeLabelPrinter) { p.Silent = p.Labels > 0 } })
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		sent, err := d.Send(ctx, Window(job, 0, 1, Label))
		n, asked := p.Count()
		if !errors.Is(err, device.ErrUnclear) || !sent.Unclear || sent.Out != 0 || sent.Whole != 1 || n != 1 || asked < 5 {
			t.Errorf("%+v, %v, %d labels, asked %d times", sent, err, n, asked)
		}
	})
}

// A label would merge with the beginning of another one, so it is not sent while the printer has an unfinished format.
func TestPartialFormat(t *testing.T) {
	for name, c := range map[string]struct {
		partial         func(*FakeLabelPrinter) bool
		labels, cancels int
	}{
		"torn":                     {func(p *FakeLabelPrinter) bool { return p.Cancels == 0 }, 1, 1},
		"another host finishes it": {func(p *FakeLabelPrinter) bool { return p.Labels == 0 && p.Asked < 6 }, 1, 0},
		"it cannot be discarded":   {func(*FakeLabelPrinter) bool { return true }, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			merged := false
			p := &FakeLabelPrinter{OnAsk: func(p *FakeLabelPrinter) {
				merged = merged || p.Labels > 0 && p.Status.Partial
				p.Status.Partial = p.Labels == 0 && c.partial(p)
			}}
			WithLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
				sent, err := d.Send(t.Context(), Window(job, 0, 1, func(int) (device.Piece, error) { return Piece("^XA^FDa^XZ\n"), nil }))
				if sent.Out != c.labels || errors.Is(err, device.ErrUnreachable) != (c.labels == 0) {
					t.Errorf("%+v, %v", sent, err)
				}
				p.Set(func() {
					if merged || p.Labels != c.labels || p.Cancels != c.cancels {
						t.Errorf("%d labels and %d ~JX were sent, want %d and %d; merged: %v", p.Labels, p.Cancels, c.labels, c.cancels, merged)
					}
				})
			})
		})
	}
}
