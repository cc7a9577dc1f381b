package socket

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
	"printq/printer/device"
	formats "printq/printer/document"
	"printq/queue"
)

func TestSocketClasses(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		o       emulator.Options
		options string
		class   queue.Class
		window  int
	}{
		"full":             {emulator.Options{}, "", queue.Counted, 8},
		"bare count":       {emulator.Options{BareCount: true}, "window=3", queue.Counted, 3},
		"noise":            {emulator.Options{Noise: "\x00%%[ status: idle ]%%\r\n@PJL ECHO old\r\n\f@PJL INFO PAGECO"}, "", queue.Counted, 8},
		"dribbles":         {emulator.Options{Dribbles: true, SaysUnknown: true}, "", queue.Counted, 8},
		"slow":             {emulator.Options{Delay: 300 * time.Millisecond}, "unit=job", queue.Counted, 0},
		"mute":             {emulator.Options{PJL: emulator.PJLMute}, "probe=200ms", queue.Blind, 1},
		"one way":          {emulator.Options{PJL: emulator.PJLMute}, "pjl=oneway", queue.Blind, 1},
		"half closes":      {emulator.Options{HalfCloses: true}, "", queue.Blind, 1},
		"off":              {emulator.Options{PJL: emulator.PJLPrinted}, "pjl=off", queue.Blind, 1},
		"no page status":   {emulator.Options{NoPageStatus: true}, "", queue.Counted, 8},
		"no status":        {emulator.Options{NoStatus: true, SaysUnknown: true}, "", queue.Counted, 8},
		"closes at FIN":    {emulator.Options{ClosesAtFIN: true}, "", queue.Counted, 8},
		"refuses a second": {emulator.Options{RefusesSecond: true}, "", queue.Counted, 8},
		"duplex":           {emulator.Options{Duplex: true}, "window=3", queue.Counted, 3},
		"takes time":       {emulator.Options{PageTime: 20 * time.Millisecond}, "", queue.Counted, 8},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			j := newJet(t, c.o, c.options)
			j.open()
			if j.state.Class != c.class || j.state.Window != c.window || j.state.About == "" {
				t.Fatalf("%+v", j.state)
			}
			t.Log(j.state.About)
			for attempt, n := range []int{9, 1, 17} {
				before := len(j.Pages())
				sent, err := j.print(t.Context(), textJob(uint64(attempt+1), n))
				if err != nil || sent != (device.Sent{Whole: n, Out: n}) {
					t.Fatalf("%+v, %v", sent, err)
				}
				if out := len(j.Pages()) - before; c.class == queue.Counted && out < n {
					t.Errorf("%d pages are called out, and %d are", n, out)
				}
				j.told = nil
			}
			ctx := harness.Within(t, 20*time.Second)
			want := 27
			paper, err := j.Wait(ctx, func(p []emulator.Page) bool { return len(p) >= want })
			if err != nil || len(paper) != want && !c.o.Duplex {
				t.Errorf("%d pages came out, not %d: %v", len(paper), want, err)
			}
		})
	}
}

func TestSocketTwoThousandPages(t *testing.T) {
	testsize.SkipQuick(t, "it prints 2,000 pages")
	t.Parallel()
	for _, options := range []string{"", "unit=job", "pjl=off"} {
		t.Run(options, func(t *testing.T) {
			j := newJet(t, emulator.Options{}, options)
			j.open()
			sent, err := j.print(t.Context(), textJob(1, 2000))
			if err != nil || sent.Out != 2000 {
				t.Fatalf("%+v, %v", sent, err)
			}
			j.papers(2000)
		})
	}
}

// What was under way is in doubt, and nothing else; and what the counter says after that is true.
func TestSocketDies(t *testing.T) {
	t.Parallel()
	for name, kill := range map[string]func(*jet){
		"power": func(j *jet) { j.PowerOff() },
		"reset": func(j *jet) { j.Reset() },
	} {
		t.Run(name, func(t *testing.T) {
			j := newJet(t, emulator.Options{PageTime: time.Millisecond}, "")
			j.open()
			j.DuringPage(12, func() { kill(j) })
			sent, err := j.print(t.Context(), textJob(1, 40))
			if !errors.Is(err, device.ErrUnclear) || !sent.Unclear || sent.Out > 12 || sent.Out < 8 {
				t.Fatalf("%+v, %v", sent, err)
			}
			_ = j.PowerOn()
			j.open()
			whole := 0
			for _, p := range j.Pages() {
				if !p.Torn {
					whole++
				}
			}
			if int(j.state.Counter) != whole || whole < sent.Out {
				t.Errorf("%d pages are out, the counter says %d, and %d were told", whole, j.state.Counter, sent.Out)
			}
			rest := textJob(1, 40)
			rest.Start = whole
			if sent, err := j.print(t.Context(), rest); err != nil || sent.Out != 40 {
				t.Errorf("%+v, %v", sent, err)
			}
		})
	}
}

// A leader that has lost the leadership sends no more, and what is on its way comes out whole, also where it is more than the printer has
// room for.
func TestSocketLetsGo(t *testing.T) {
	t.Parallel()
	j := newJet(t, press.Small(emulator.Options{}, 5*time.Millisecond), "")
	j.text = func(n int) string { return strings.Repeat("filler ", 3000) + fmt.Sprintf("page %d\r\n\f", n) }
	j.open()
	ctx, lose := context.WithCancel(t.Context())
	j.DuringPage(12, lose)
	if sent, err := j.print(ctx, textJob(1, 40)); !errors.Is(err, device.ErrUnclear) || !sent.Unclear {
		t.Fatalf("%+v, %v", sent, err)
	}
	j.open() // which waits for that
	j.papers(j.PageCount())
	if n := j.PageCount(); n < 12 || n > 17 {
		t.Errorf("%d pages came out", n)
	}
}

func TestSocketPaperOut(t *testing.T) {
	t.Parallel()
	j := newJet(t, emulator.Options{PageTime: time.Millisecond}, "")
	j.open()
	j.DuringPage(4, func() { j.PaperOut() })
	go func() {
		if reason := <-j.wait; reason != "media-empty" {
			t.Errorf("it waits for %q", reason)
		}
		j.PaperIn()
	}()
	if sent, err := j.print(t.Context(), textJob(1, 10)); err != nil || sent.Out != 10 {
		t.Fatalf("%+v, %v", sent, err)
	}
	if reason := <-j.wait; reason != "" {
		t.Errorf("it still waits for %q", reason)
	}
	// Before a job: nothing is sent to a printer that would not print it.
	j.OpenCover()
	_, err := j.device.Ready(t.Context(), textJob(2, 1))
	if trouble, is := errors.AsType[*device.Trouble](err); !is || trouble.Reason != "cover-open" {
		t.Errorf("Ready returns %v", err)
	}
	j.CloseCover()
	j.afterReady = j.OpenCover
	go func() {
		if reason := <-j.wait; reason != "cover-open" {
			t.Errorf("it waits for %q", reason)
		}
		if j.Buffered() > 0 {
			t.Error("something was sent")
		}
		j.CloseCover()
	}()
	j.told = nil
	if sent, err := j.print(t.Context(), textJob(2, 1)); err != nil || sent.Out != 1 {
		t.Fatalf("%+v, %v", sent, err)
	}
}

// A printer that asks for toner, or sleeps by a number of those that need somebody, prints.
func TestSocketWarns(t *testing.T) {
	t.Parallel()
	j := newJet(t, emulator.Options{}, "")
	j.Show(emulator.Status{Code: 40000, Display: "Sleep", Online: true})
	j.open()
	j.Show(emulator.Status{Code: 10006, Display: "16 TONER LOW", Online: true})
	if sent, err := j.print(t.Context(), textJob(1, 3)); err != nil || sent.Out != 3 {
		t.Fatalf("%+v, %v", sent, err)
	}
	if reason := <-j.wait; reason != "toner-low-warning" {
		t.Errorf("it says %q", reason)
	}
	j.Show(emulator.Status{})
	j.told = nil
	if sent, err := j.print(t.Context(), textJob(2, 3)); err != nil || sent.Out != 3 {
		t.Fatalf("%+v, %v", sent, err)
	}
	if reason := <-j.wait; reason != "" {
		t.Errorf("it still says %q", reason)
	}
}

// A label printer is asked by ~HS: nothing goes to one that has stopped, and what it has and does not print is in doubt. Without that it would be out.
func TestSocketLabels(t *testing.T) {
	t.Parallel()
	labels := func(attempt uint64, n int) device.Job {
		j := textJob(attempt, n)
		j.Format = formats.ZPL
		return j
	}
	j := newJet(t, emulator.Options{PageTime: time.Millisecond, HostStatus: true}, "status=zpl")
	j.text = func(n int) string { return fmt.Sprintf("^XA^FD%d^FS^XZ", n) }
	j.open()
	if j.state.Class != queue.Blind || j.state.Window != 1 {
		t.Fatalf("%+v", j.state)
	}
	j.afterReady = j.PaperOut
	j.AfterPages(2, j.OpenCover)
	go func() {
		for _, step := range []struct {
			reason string
			mend   func()
		}{{"media-empty", j.PaperIn}, {"", func() {}}, {"cover-open", j.CloseCover}} {
			if reason := <-j.wait; reason != step.reason {
				t.Errorf("it waits for %q, not %q", reason, step.reason)
			}
			step.mend()
		}
	}()
	if sent, err := j.print(t.Context(), labels(1, 3)); err != nil || sent.Out != 3 || len(j.Pages()) != 3 {
		t.Fatalf("%+v, %v, %d labels", sent, err, len(j.Pages()))
	}
	j.told = nil
	j.DuringPage(2, j.PowerOff)
	sent, err := j.print(t.Context(), labels(2, 3))
	if !errors.Is(err, device.ErrUnclear) || !sent.Unclear || sent.Out != 1 {
		t.Errorf("%+v, %v", sent, err)
	}
}

// A unit is not out before the printer's network stack has acknowledged its last byte.
func TestSocketAcknowledges(t *testing.T) {
	t.Parallel()
	j := newJet(t, press.Small(emulator.Options{PJL: emulator.PJLSkipped}, 0), "pjl=off")
	j.text = func(n int) string { return strings.Repeat("filler ", 10_000) + fmt.Sprintf("page %d\r\n\f", n) }
	j.open()
	j.Hang(true)
	go func() {
		if reason := <-j.wait; reason != "timed-out" {
			t.Errorf("it waits for %q", reason)
		}
		j.mu.Lock()
		if len(j.told) > 0 {
			t.Errorf("told %+v of a page that the printer has not", j.told)
		}
		j.mu.Unlock()
		j.Hang(false)
	}()
	if sent, err := j.print(t.Context(), textJob(1, 3)); err != nil || sent != (device.Sent{Whole: 3, Out: 3}) {
		t.Fatalf("%+v, %v", sent, err)
	}
	_ = j.device.Release()
	j.papers(3)
}

func TestSocketUnreachable(t *testing.T) {
	t.Parallel()
	j := newJet(t, emulator.Options{}, "timeout=1s")
	if err := j.Refuse(true); err != nil {
		t.Fatal(err)
	}
	if _, err := j.device.Open(t.Context(), device.Opening{}); !errors.Is(err, device.ErrUnreachable) {
		t.Error(err)
	}
	if err := j.Refuse(false); err != nil {
		t.Fatal(err)
	}
	j.open()
	j.PowerOff()
	if _, err := j.device.Ready(t.Context(), textJob(1, 1)); !errors.Is(err, device.ErrUnreachable) {
		t.Error(err)
	}
	if err := j.PowerOn(); err != nil {
		t.Fatal(err)
	}
	// The connection that Ready made is lost before the first byte: nothing is in doubt.
	if _, err := j.device.Ready(t.Context(), textJob(1, 1)); err != nil {
		t.Fatal(err)
	}
	j.PowerOff()
	sent, err := j.device.Send(t.Context(), j.window(textJob(1, 1), 0, 1))
	if !errors.Is(err, device.ErrUnreachable) || sent != (device.Sent{}) {
		t.Errorf("%+v, %v", sent, err)
	}
	if len(j.Pages()) != 0 {
		t.Error("something came out")
	}
}

func TestSocketInUse(t *testing.T) {
	t.Parallel()
	j := newJet(t, emulator.Options{}, "probe=200ms")
	j.open()
	j.Hang(true)
	_, err := j.device.Ready(t.Context(), textJob(1, 1))
	if !errors.Is(err, device.ErrUsed) {
		t.Error(err)
	}
	if _, err := j.device.Open(t.Context(), device.Opening{Learned: j.state.Learned}); !errors.Is(err, device.ErrUsed) {
		t.Error("a counted printer that is busy became blind:", err)
	}
	j.Hang(false)
	j.open()
	if j.state.Class != queue.Counted {
		t.Errorf("%+v", j.state)
	}
}

// A whole document, of pages that nobody knows: out when the printer says that its job has ended, or when it rests.
func TestSocketWholeDocument(t *testing.T) {
	t.Parallel()
	for name, o := range map[string]emulator.Options{
		"job status": {OtherPages: 5, PageTime: 5 * time.Millisecond},
		"no status":  {OtherPages: 5, PageTime: 5 * time.Millisecond, NoStatus: true},
		"blind":      {OtherPages: 5, PJL: emulator.PJLSkipped},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			j := newJet(t, o, "probe=300ms&speaks=pdf")
			j.open()
			j.text = func(int) string { return "%PDF-1.4\n" + strings.Repeat("x", 300_000) }
			job := device.Job{Cluster: "c", ID: 7, Attempt: 7, Format: formats.PDF, Units: 1, Copies: 3}
			if sent, err := j.print(t.Context(), job); err != nil || sent.Out != 3 {
				t.Fatalf("%+v, %v", sent, err)
			}
			if out := len(j.Pages()); out != 15 && j.state.Class == queue.Counted {
				t.Errorf("%d pages", out)
			}
		})
	}
}
