package laser_test

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/stream"
	"printq/printer/stream/internal/laser"
	. "printq/printer/stream/internal/streamtest"
	"printq/queue"
)

// slidingWindow returns a window of four units that is refilled as a Core would.
func slidingWindow(job device.Job, from int, unit func(int) (device.Piece, error)) device.Window {
	w, extended := Window(job, from, from+4, unit), make(chan int, job.Total())
	to := w.To
	w.Extended, w.Progress = extended, func(s device.Sent) {
		if next := min(s.Out+4, job.Total()); s.Slides && next > to {
			to = next
			extended <- to
		}
	}
	return w
}

func TestWindowSlidesOnceThePrinterHasReportedItsPages(t *testing.T) {
	for reports, want := range map[bool]int{true: 20, false: 8} {
		p, job := &FakePrinter{Status: Ready, Pages: reports}, TextJob(20)
		WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
			WantOut(t, d, slidingWindow(job, 0, Page))
			began := time.Now()
			sent, err := d.Send(t.Context(), slidingWindow(job, 4, Page))
			if err != nil || sent.Out != want || time.Since(began) >= laser.PollReporting {
				t.Errorf("page reports %v: %+v, %v after %v", reports, sent, err, time.Since(began))
			}
			synctest.Wait() // for the end of the job to be read
			if got := p.Got.String(); strings.Count(got, "ENTER LANGUAGE") != 2 || strings.Count(got, "a\f") != want {
				t.Errorf("page reports %v: the printer got %q", reports, got)
			}
		})
	}
}

// Two pages of the second window come out late, and the printer drops the rest of its data. It would print what came after that.
func TestNoUnitFollowsTheEndOfTheData(t *testing.T) {
	p, job := &FakePrinter{Status: Ready, Pages: true}, TextJob(20)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		WantOut(t, d, slidingWindow(job, 0, Page))
		time.AfterFunc(laser.FirstPageTime+3*time.Second, func() { io.WriteString(p.Conns[len(p.Conns)-1], p.Answer("\f\f", new(4))) })
		sent, err := d.Send(t.Context(), slidingWindow(job, 4, func(n int) (device.Piece, error) {
			if n > 8 {
				t.Errorf("page %d is sent", n)
			}
			return Piece("a\n"), nil
		}))
		if sent.Out != 6 || !errors.As(err, new(device.Lost)) {
			t.Errorf("%+v, %v", sent, err)
		}
	})
}

func TestSlidingWindowEnds(t *testing.T) {
	for _, stopped := range []bool{false, true} {
		p, job := &FakePrinter{Status: Ready, Pages: true}, TextJob(20)
		WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
			WantOut(t, d, slidingWindow(job, 0, Page))
			w, stop, limit := slidingWindow(job, 4, Page), make(chan struct{}), 2*laser.PollReporting
			if w.Progress, w.Stop = nil, stop; stopped { // the log announces nothing more
				time.AfterFunc(time.Second, func() { close(stop) })
				limit = 3 * time.Second
			}
			began := time.Now()
			WantOut(t, d, w)
			if synctest.Wait(); time.Since(began) > limit || p.Count != 8 {
				t.Errorf("stopped %v: %d pages after %v", stopped, p.Count, time.Since(began))
			}
		})
	}
}

// Only a reading just after a window shows whether the counter lags, and a sliding window has none.
func TestCounterIsTriedBeforeAWindowSlides(t *testing.T) {
	for name, between := range map[string]func(*FakePrinter, *device.Job){
		"it lags":             func(p *FakePrinter, _ *device.Job) { p.Mu.Lock(); p.Count--; p.Mu.Unlock() },
		"it had time":         func(*FakePrinter, *device.Job) { time.Sleep(5 * time.Second) },
		"it may count sheets": func(_ *FakePrinter, j *device.Job) { j.Options = map[string]string{"sides": "two-sided-long-edge"} },
	} {
		p, job := &FakePrinter{Status: Ready, Pages: true}, TextJob(20)
		WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
			WantOut(t, d, slidingWindow(job, 0, Page))
			between(p, &job)
			if sent, err := d.Send(t.Context(), slidingWindow(job, 4, Page)); err != nil || sent.Out != 8 {
				t.Errorf("%s: %+v, %v", name, sent, err)
			}
		})
	}
}

func TestPrinterThatWaitsForTheEndOfTheData(t *testing.T) {
	p, job := &FakePrinter{Status: Ready, Pages: true}, TextJob(40)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		WantOut(t, d, slidingWindow(job, 0, Page))
		job.Frame = &device.Frame{End: []byte("\f\f\f\f\n")}
		began := time.Now()
		for from := 4; from < job.Total(); from += 4 {
			WantOut(t, d, slidingWindow(job, from, func(int) (device.Piece, error) { return Piece("a\n"), nil }))
		}
		if took := time.Since(began); took > 3*laser.FirstPageTime {
			t.Errorf("the job took %v", took)
		}
	})
}

func TestCounterTestIsForgotten(t *testing.T) {
	for name, c := range map[string]struct {
		model emulator.Options
		kept  bool
	}{
		"same printer":    {emulator.Options{}, true},
		"lagging counter": {emulator.Options{CounterLag: time.Minute}, false},
		"no page reports": {emulator.Options{NoPageStatus: true}, false},
	} {
		withLaser(t, c.model, "", nil, func(b *pageBurst) {
			if _, err := b.Device.Open(b.T.Context(), device.Opening{Traits: queue.PagesAddUp}); err != nil {
				b.T.Fatal(err)
			}
			b.want("+", 1)
			time.Sleep(2 * laser.LagTime)
			if b.want("++", 1, 1); b.Device.Printer.Has(queue.PagesAddUp) != c.kept {
				b.T.Errorf("%s: the traits are %b", name, b.Device.Printer.Traits)
			}
		})
	}
}
