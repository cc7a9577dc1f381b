package socket

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/stream"
)

// counters are printers that differ in how they report pages.
var counters = map[string]emulator.Options{
	"full":             {},
	"only RESULT":      {NoCanceled: true},
	"only CANCELED":    {NoResult: true},
	"only END":         {NoCanceled: true, NoResult: true, NoPageStatus: true},
	"only counter":     {NoStatus: true},
	"lags":             {NoCanceled: true, NoResult: true, CounterLag: 10 * time.Second},
	"lags, no status":  {NoStatus: true, CounterLag: 10 * time.Second},
	"lags long":        {NoPageStatus: true, CounterLag: time.Hour},
	"sheets":           {NoPageStatus: true, CountsSheets: true},
	"sheets, statuses": {NoCanceled: true, NoResult: true, CountsSheets: true},
	"sheets only":      {NoStatus: true, CountsSheets: true},
}

// Each printer completes a job, and none calls a unit out that it has dropped from the next one.
func TestMissingPages(t *testing.T) {
	t.Parallel()
	twoSided := map[string]string{"sides": "two-sided-long-edge"}
	for shape, job := range map[string]device.Job{ // of 12 pages
		"pages":            {Units: 6, Pages: 6, Copies: 2},
		"documents":        {Units: 1, Pages: 4, Copies: 3},
		"sheets":           {Units: 3, Pages: 6, Copies: 2, Sides: 2, Options: twoSided},
		"duplex documents": {Units: 1, Pages: 4, Copies: 3, Options: twoSided},
	} {
		job.Format = "text/plain"
		for name, model := range counters {
			model.Duplex = job.Options != nil
			for _, window := range []int{0, 2} {
				for _, after := range []int{0, 6, 10} {
					name := fmt.Sprintf("%s/%s/window %d/after %d", shape, name, window, after)
					inVirtualTime(t, name, model, stream.Options{Window: window, WholeJob: window == 0}, func(t *testing.T, j *jet) {
						j.text = func(int) string { return strings.Repeat("page\f", job.PagesPerUnit()) }
						if sent, err := j.print(t.Context(), job); err != nil || sent.Out != job.Total() || len(j.Pages()) != 12 {
							t.Fatalf("%+v, %v, %d pages", sent, err, len(j.Pages()))
						}
						j.cancelAfter(after)
						sent, err := j.print(t.Context(), job)
						ignored := after == 0 && model.NoStatus && errors.Is(err, device.ErrFormat)
						if !errors.Is(err, device.ErrUnclear) && !ignored || sent.Out*job.PagesPerUnit() > after {
							t.Fatalf("%+v, %v", sent, err)
						}
						if j.open(); j.state.Counts != ignored {
							t.Errorf("the counter is reported: %t", j.state.Counts)
						}
					})
				}
			}
		}
	}
}

// cancelAfter cancels the next job at the control panel when that many of its pages are out.
func (j *jet) cancelAfter(pages int) {
	j.told = nil
	if pages == 0 {
		j.CancelJob()
	} else {
		j.AfterPages(pages, j.CancelJob)
	}
}

func TestCanceledDocumentOfUnknownLength(t *testing.T) {
	for name, after := range map[string]int{"only RESULT": 1, "only CANCELED": 1, "only END": 0} {
		inVirtualTime(t, name, counters[name], stream.Options{}, func(t *testing.T, j *jet) {
			j.text = func(int) string { return "a\fb\fc\f" }
			j.cancelAfter(after)
			sent, err := j.print(t.Context(), device.Job{Format: "text/plain", Units: 1, Copies: 2})
			if !errors.Is(err, device.ErrUnclear) || sent.Out != 0 {
				t.Errorf("%+v, %v", sent, err)
			}
		})
	}
}

func TestSkippedBlankPages(t *testing.T) {
	for _, c := range []struct {
		model, pages string
		want         error
	}{
		{"full", "a b  cdefg h", nil},
		{"full", " ", nil},
		{"only counter", "ab  ", nil},
		{"only counter", "a b", device.ErrUnclear}, // just as if b were lost
	} {
		model := counters[c.model]
		model.SkipsBlank = true
		inVirtualTime(t, c.model+"/"+c.pages, model, stream.Options{RawLines: true}, func(t *testing.T, j *jet) {
			j.text = func(n int) string { return c.pages[n-1:n] + "\f" }
			job := textJob(1, len(c.pages))
			for _, job.Pages = range []int{job.Units, 0} { // not known if a page is long
				j.told = nil
				if sent, err := j.print(t.Context(), job); !errors.Is(err, c.want) {
					t.Errorf("%+v, %v", sent, err)
				}
			}
			if got, want := len(j.Pages()), 2*len(strings.ReplaceAll(c.pages, " ", "")); got != want {
				t.Errorf("%d pages came out, want %d", got, want)
			}
		})
	}
}

// A counter that has been behind the paper cannot say what came out after a reset: it would have pages printed twice.
func TestLaggingCounterIsNoEvidence(t *testing.T) {
	for _, lag := range []time.Duration{0, 10 * time.Second} {
		model := emulator.Options{CounterLag: lag, PageTime: time.Second}
		inVirtualTime(t, lag.String(), model, stream.Options{Window: 2}, func(t *testing.T, j *jet) {
			j.DuringPage(3, j.Reset)
			if _, err := j.print(t.Context(), textJob(1, 4)); !errors.Is(err, device.ErrUnclear) {
				t.Fatal(err)
			}
			if j.open(); j.state.Counts != (lag == 0) {
				t.Errorf("the counter is reported: %v", j.state.Counts)
			}
		})
	}
}

// A printer that loses half of a two-sided job looks like one that counts sheets, until it is known to count sides.
func TestHalfOfATwoSidedJob(t *testing.T) {
	job := device.Job{Format: "text/plain", Units: 1, Pages: 4, Copies: 1, Options: map[string]string{"sides": "two-sided-long-edge"}}
	inVirtualTime(t, "only counter", emulator.Options{NoStatus: true, Duplex: true}, stream.Options{}, func(t *testing.T, j *jet) {
		j.text = func(int) string { return "a\fb\fc\fd\f" }
		j.cancelAfter(2)
		if sent, err := j.print(t.Context(), job); err != nil || !sent.NoPaper {
			t.Errorf("the first half job: %+v, %v", sent, err)
		}
		j.told = nil
		if sent, err := j.print(t.Context(), job); err != nil || sent.NoPaper {
			t.Errorf("a whole job: %+v, %v", sent, err)
		}
		j.openWith(device.Opening{Traits: j.device.Traits()})
		j.cancelAfter(2)
		if sent, err := j.print(t.Context(), job); !errors.Is(err, device.ErrUnclear) {
			t.Errorf("the second half job: %+v, %v", sent, err)
		}
	})
}
