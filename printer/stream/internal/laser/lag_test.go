package laser_test

import (
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/stream"
	"printq/printer/stream/internal/laser"
	. "printq/printer/stream/internal/streamtest"
	"printq/queue"
)

func TestLaggingCounterIsNotAnnounced(t *testing.T) {
	p, job := &FakePrinter{Status: Ready, Pages: true}, TextJob(2)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		WantOut(t, d, Window(job, 0, 2, Page))
		for count, want := range []bool{false, false, true} {
			p.Mu.Lock()
			p.Count = count
			p.Mu.Unlock()
			if r, err := d.Ready(t.Context(), job); err != nil || r.Counts != want {
				t.Errorf("at %d of 2 pages: %+v, %v", count, r, err)
			}
		}
	})
}

func TestLaggingCounterSettlesAfterAFailover(t *testing.T) {
	p := &FakePrinter{Status: Ready, Pages: true}
	WithPrinter(t, p, stream.Options{}, TextJob(1), func(t *testing.T, d *Device) {
		time.AfterFunc(3*time.Second, func() { p.Answer("\f", new(0)) })
		if s, err := d.Open(t.Context(), device.Opening{InFlight: true, Since: time.Now(), Traits: queue.CountsShort}); err != nil || s.Counter != 1 {
			t.Errorf("the counter is %d: %v", s.Counter, err)
		}
	})
}

func TestCounterDoesNotOutweighAnEndWithoutPages(t *testing.T) {
	p, job := &FakePrinter{Status: Ready, Pages: true, Ends: "END\r\nPAGES=1"}, TextJob(1)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		WantOut(t, d, Window(job, 0, 1, Page))
		p.Mu.Lock()
		p.Pages, p.Ends = false, "END\r\nPAGES=0" // only its counter rises
		p.Mu.Unlock()
		if _, err := d.Ready(t.Context(), job); err != nil {
			t.Fatal(err)
		}
		if sent, err := d.Send(t.Context(), Window(job, 0, 1, Page)); err == nil || sent.Out != 0 {
			t.Errorf("%+v, %v", sent, err)
		}
	})
}

// A page that the counter does not show yet would print twice.
func TestUntriedCounterSettlesBeforeAPageIsSentAgain(t *testing.T) {
	for traits, want := range map[queue.Traits]uint64{0: 1, queue.CountsPromptly: 0} {
		p := &FakePrinter{Status: Ready, Pages: true}
		WithPrinter(t, p, stream.Options{}, TextJob(1), func(t *testing.T, d *Device) {
			defer time.AfterFunc(14*time.Second, func() { p.Answer("\f", new(0)) }).Stop()
			if s, err := d.Open(t.Context(), device.Opening{InFlight: true, MayResend: true, Traits: traits}); err != nil || s.Counter != want {
				t.Errorf("with traits %d, the counter is %d: %v", traits, s.Counter, err)
			}
		})
	}
}

func TestCounterOfASharedPrinterConfirmsNothingAfterAFailover(t *testing.T) {
	for count, want := range map[int]queue.Traits{1: queue.CountsPromptly, 2: queue.Shared} {
		p, job := &FakePrinter{Status: Ready, Ends: "END\r\nPAGES=1"}, TextJob(1)
		WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
			WantOut(t, d, Window(job, 0, 1, Page))
			p.Mu.Lock()
			p.Count = count
			p.Mu.Unlock()
			if _, err := d.Ready(t.Context(), job); err != nil {
				t.Fatal(err)
			}
			WantOut(t, d, Window(job, 0, 1, Page))
			got := d.Traits()
			s, err := d.Open(t.Context(), device.Opening{InFlight: true, Since: time.Now(), Traits: got})
			if err != nil || got != want || s.Unwatched != (want == queue.Shared) {
				t.Errorf("at %d: traits %d, unwatched is %v, %v", count, got, s.Unwatched, err)
			}
		})
	}
}

// The printer makes two of four pages and says so, while its counter rises by four.
func TestCounterDoesNotOutweighAShortEnd(t *testing.T) {
	p, job := &FakePrinter{Status: Ready, Pages: true, Silent: 3, Ends: "END\r\nPAGES=2"}, TextJob(4)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		if sent, err := d.Send(t.Context(), Window(job, 0, 4, Page)); err == nil || sent.Out != 2 {
			t.Errorf("%+v, %v", sent, err)
		}
	})
}

func TestCounterConfirmsNothingAfterAHang(t *testing.T) {
	for hang, want := range map[time.Duration]bool{0: false, 20 * time.Second: true} {
		p, job := &FakePrinter{Status: Ready}, TextJob(2)
		say := func(status string) { p.Mu.Lock(); p.Status = status; p.Mu.Unlock() }
		WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
			w := Window(job, 0, 2, Page)
			d.Printer.Traits = queue.CountsPromptly
			time.AfterFunc(laser.PollSilent/2, func() { say("CODE=41000\r\nONLINE=FALSE") })
			w.Waits = func(reason, _ string) {
				if reason != "" {
					time.Sleep(hang)
					say(Ready)
				}
			}
			if sent, err := d.Send(t.Context(), w); err != nil || sent.Out != 2 || sent.NoPaper != want {
				t.Errorf("after %v: %+v, %v", hang, sent, err)
			}
		})
	}
}

func TestCounterThatMayShowOthersConfirmsNothing(t *testing.T) {
	const prompt = queue.CountsPromptly
	for traits, want := range map[queue.Traits]bool{
		0: true, prompt: false, prompt | queue.CountsShort: false, prompt | queue.Shared: true, prompt | queue.CountsLate: true,
	} {
		job := TextJob(2)
		WithPrinter(t, &FakePrinter{Status: Ready}, stream.Options{}, job, func(t *testing.T, d *Device) {
			d.Printer.Traits = traits
			if sent, err := d.Send(t.Context(), Window(job, 0, 2, Page)); err != nil || sent.Out != 2 || sent.NoPaper != want {
				t.Errorf("with traits %d: %+v, %v", traits, sent, err)
			}
		})
	}
}

// The printer reports no single pages. It ends the job with two of three, while its counter rises by three.
func TestSharedCounterDoesNotOutweighAShortEnd(t *testing.T) {
	p, job := &FakePrinter{Status: Ready, Ends: "END\r\nPAGES=2"}, TextJob(3)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		d.Printer.Traits = queue.Shared
		if sent, err := d.Send(t.Context(), Window(job, 0, 3, Page)); err == nil || sent.Out != 2 {
			t.Errorf("%+v, %v", sent, err)
		}
	})
}
