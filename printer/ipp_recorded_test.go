package printer

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/integration/emulator"
	"printq/integration/outside"
	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/rendertest"
)

// A recording is what a real printer answered. The recordings come from HP's jipp project (MIT licence). The addresses in
// them are only data: printq connects to the device's URI alone.
type recording struct {
	name         string
	printer, job goipp.Attributes // of Get-Printer-Attributes and Create-Job
}

func recordings(t *testing.T) (all []recording) {
	files, err := filepath.Glob(filepath.Join(outside.Path(t, "printers/ipp"), "*", "Get-Printer-Attributes.ipp"))
	if err != nil || len(files) != 42 {
		t.Fatalf("%d recorded models, want 42: %v", len(files), err)
	}
	read := func(file string) (m goipp.Message) {
		data, err := os.ReadFile(file)
		if err == nil {
			err = m.DecodeBytesEx(data, goipp.DecoderOptions{EnableWorkarounds: true})
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatalf("%s: %v", file, err)
		}
		return m
	}
	for _, file := range files {
		dir := filepath.Dir(file)
		all = append(all, recording{filepath.Base(dir), read(file).Printer, read(filepath.Join(dir, "Create-Job.ipp")).Job})
	}
	return all
}

// replay emulates the model. It is in the recorded state until ready returns true.
func (m recording) replay(t *testing.T, r *render.Renderer, ready func() bool) *ippRig {
	o := emulator.IPPOptions{EmptyReason: values(m.job, "job-state-reasons")}
	o.EmptyState, _ = strconv.Atoi(values(m.job, "job-state"))
	o.Describe = func(live goipp.Attributes) goipp.Attributes {
		if !ready() {
			return m.printer
		}
		return replaced(m.printer, slices.DeleteFunc(live, func(a goipp.Attribute) bool {
			return !strings.HasPrefix(a.Name, "printer-state") && a.Name != "printer-is-accepting-jobs"
		}))
	}
	x := newIPPRig(t, r, o)
	x.rotates = strings.Contains(values(m.printer, "urf-supported"), "DM3")
	return x
}

// smallPaper keeps rendering quick. With PRINTQ_LONG each model prints on its default paper.
func smallPaper() []string {
	if testsize.Long() {
		return nil
	}
	return []string{"media=iso_a8_52x74mm"}
}

func TestRecordedModels(t *testing.T) {
	testsize.NeedFull(t, "it renders a thousand pages")
	t.Parallel()
	r := rendertest.Borrow(t)
	for _, m := range recordings(t) {
		for _, c := range []struct {
			name            string
			copies, perSide int
			sides, oneCopy  string
			long            bool
		}{
			{"copies", 3, 1, "one-sided", "1 2 3", false},
			{"two-sided", 1, 1, "two-sided-long-edge", "1/2 3", false},
			{"2-up", 1, 2, "one-sided", "1+2 3+-", false},
			{"together", 3, 2, "two-sided-long-edge", "1+2/3+-", false},
			{"plain", 1, 1, "one-sided", "1 2 3", true},
			{"two-sided copies", 3, 1, "two-sided-long-edge", "1/2 3", true},
			{"2-up copies", 3, 2, "one-sided", "1+2 3+-", true},
			{"2-up two-sided", 1, 2, "two-sided-short-edge", "1+2/3+-", true},
		} {
			if c.long && !testsize.Long() {
				continue
			}
			t.Run(m.name+"/"+c.name, func(t *testing.T) {
				t.Parallel()
				x := m.replay(t, r, func() bool { return true })
				x.submit(document.PDF, threePages(), c.copies, append(smallPaper(), "number-up="+strconv.Itoa(c.perSide), "sides="+c.sides)...)
				want := strings.TrimSpace(strings.Repeat(c.oneCopy+" ", c.copies))
				if !strings.Contains(values(m.printer, "sides-supported"), c.sides) {
					want = "held sides-unsupported 0"
				}
				expect(t, x.result(c.perSide), want)
			})
		}
	}
}

// A model that was recorded while it could not print makes the job wait, says why, and prints it once it is ready.
func TestRecordedStates(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	causes := map[string]string{
		"hp-officejet-250-mobile-series": "media-empty",
		"hp-officejet-pro-7740-series":   "control panel",
		"hp-officejet-pro-8710":          "control panel",
		"hp-officejet-pro-8730":          "busy with another job",
		"hp-officejet-pro-x576dw-mfp":    "busy with another job",
	}
	for _, m := range recordings(t) {
		if !testsize.Full() && causes[m.name] == "" {
			continue
		}
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			var ready atomic.Bool
			x := m.replay(t, r, ready.Load)
			x.submit(document.PDF, threePages(), 1, append(smallPaper(), "page-ranges=2")...)
			if cause := causes[m.name]; cause != "" { // the warnings of the other models stop nothing
				x.waits(cause)
				if jobs := x.emulated.Jobs(); len(jobs) > 0 {
					t.Errorf("the printer got %v", jobs)
				}
				ready.Store(true)
			}
			expect(t, x.result(1), "2")
		})
	}
}
