//go:build unix

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"printq/integration/bench/load"
)

// An engineRow is work for a printer with mechanics. It shows how long the printer waits for its server.
type engineRow struct {
	name, title         string
	engine              engine
	options             []string // added to the proposed URI: names and values
	document            numbered
	jobs, pages, copies int // pages and copies are those of each job
}

var engineRows = []engineRow{
	{"driver-designer", "30 label jobs with ZebraDesigner's header", zebraEngine, uncounted(), designerZPL, 30, 1, 1},
	{"driver-cups", "30 label jobs from CUPS's driver", zebraEngine, uncounted(), cupsZPL, driverPages, 1, 1},
	{"driver-cups-counted", "30 label jobs from CUPS's driver, counted", zebraEngine, nil, cupsZPL, driverPages, 1, 1},
	{"driver-lprint", "30 label jobs from LPrint", zebraEngine, uncounted(), lprintZPL, driverPages, 1, 1},
	{"driver-gs1", "30 label jobs with a GS1 Data Matrix", zebraEngine, uncounted(), carrierZPL, 30, 1, 1},
	{"driver-ttl", "30 label jobs with a time to live", zebraEngine, uncounted(ttlSetting, "1h"), carrierZPL, 30, 1, 1},
	{"short", "200 labels of 50 ms", shortEngine, uncounted(), numberedZPL, 1, 200, 1},
	{"short-counted", "200 labels of 50 ms, counted", shortEngine, nil, numberedZPL, 1, 200, 1},
	{"labels", "100 labels on a Zebra", zebraEngine, uncounted(), numberedZPL, 1, 100, 1},
	{"labels-counted", "100 labels, counted", zebraEngine, nil, numberedZPL, 1, 100, 1},
	{"label-jobs", "30 jobs of one label", zebraEngine, uncounted(), numberedZPL, 30, 1, 1},
	{"label-jobs-counted", "30 jobs of one label, counted", zebraEngine, nil, numberedZPL, 30, 1, 1},
	{"tls-labels", "100 labels over TLS, counted", zebraEngine, overTLS, numberedZPL, 1, 100, 1},
	{"tls-label-jobs", "30 jobs of one label over TLS, counted", zebraEngine, overTLS, numberedZPL, 30, 1, 1},
	{"pages", "40 pages on a PJL laser", pjlEngine, nil, numberedText, 1, 40, 1},
	{"page-jobs-pjl", "30 jobs of one page, PJL", pjlEngine, nil, numberedText, 30, 1, 1},
	{"page-jobs-uncounted", "30 jobs of one page, PJL without a counter", noCounterEngine, nil, numberedText, 30, 1, 1},
	{"page-jobs-ipp", "30 jobs of one page, IPP", ippEngine, nil, numberedText, 30, 1, 1},
	{"receipts", "30 jobs of one receipt", receiptEngine, nil, numberedReceipts, 30, 1, 1},
	{"star", "30 jobs of one receipt on a Star", starEngine, nil, numberedStar, 30, 1, 1},
	{"ql", "30 jobs of one label on a Brother QL", qlEngine, nil, numberedQL, 30, 1, 1},
	{"copies", "100 copies of a label", zebraEngine, uncounted(), numberedZPL, 1, 1, 100},
	{"labels-pdf", "a PDF of 100 labels", zebraEngine, uncounted("media", "4x6in"), numberedPDF, 1, 100, 1},
	{"labels-pdf-counted", "a PDF of 100 labels, counted", zebraEngine, []string{"media", "4x6in"}, numberedPDF, 1, 100, 1},
	{"mixed-accounts-pjl", "30 jobs of one page for three accounts, PJL", pjlEngine, threeAccounts, numberedText, 30, 1, 1},
	{"mixed-two-pjl", "30 jobs of two pages, PJL", pjlEngine, nil, numberedText, 30, 2, 1},
	{"mixed-two-ipp", "30 jobs of two pages, IPP", ippEngine, nil, numberedSheets, 30, 2, 1},
	{"mixed-five-pjl", "12 jobs of five pages, PJL", pjlEngine, nil, numberedText, 12, 5, 1},
	{"mixed-recalls", "100 labels from a stored format, counted", zebraEngine, nil, numberedRecalls, 1, 100, 1},
	{"mixed-accounts", "100 label jobs for three accounts, counted", zebraEngine, threeAccounts, numberedZPL, 100, 1, 1},
	{"mixed-formats", "100 label jobs, ZPL and PDF in turn, counted", zebraEngine, []string{"media", "4x6in"}, mixedLabels, 100, 1, 1},
	{"mixed-pairs", "50 labels with a quantity of two, counted", zebraEngine, nil, numberedPairs, 1, 50, 1},
	{"mixed-two", "50 jobs of two labels, counted", zebraEngine, nil, numberedZPL, 50, 2, 1},
	{"mixed-copies", "50 jobs of two copies, counted", zebraEngine, nil, numberedZPL, 50, 1, 2},
	{"mixed-three", "33 jobs of three labels, counted", zebraEngine, nil, numberedZPL, 33, 3, 1},
	{"mixed-site-two", "50 jobs of two labels at a site, counted", zebraEngine, atSite, numberedZPL, 50, 2, 1},
	{"mixed-site-two-pjl", "30 jobs of two pages at a site, PJL", pjlEngine, atSite, numberedText, 30, 2, 1},
	{"single", "a single label", zebraEngine, uncounted(), numberedZPL, 1, 1, 1},
	{"site-labels", "100 labels at a site", zebraEngine, uncounted(atSite...), numberedZPL, 1, 100, 1},
	{"site-label-jobs", "30 jobs of one label at a site", zebraEngine, uncounted(atSite...), numberedZPL, 30, 1, 1},
	{"site-pages", "40 pages on a PJL laser at a site", pjlEngine, atSite, numberedText, 1, 40, 1},
}

// ttlSetting, among the options of a row, is a setting of the printer and not part of its URI.
const ttlSetting = "ttl"

// accountsOption, among the options of a row, makes the jobs take turns among three accounts.
const accountsOption = "accounts"

var threeAccounts = []string{accountsOption, "3"}

var atSite, overTLS = []string{"site", siteName}, []string{"tls", "on"}

// uncounted adds the options of a Zebra whose label count is not used.
func uncounted(options ...string) []string {
	return append([]string{"count", "off", "window", "auto"}, options...)
}

const (
	aimedShare, lowerAimedShare = 0.95, 0.9
	// stagger is the time between the starts of two trials, so that their submissions do not compete for the CPU.
	stagger = time.Second
)

func (r engineRow) sheets() int { return r.jobs * r.pages * r.copies * max(r.document.quantity, 1) }

func (r engineRow) atSite() bool { return slices.Contains(r.options, "site") }

// compareEngines measures the rows with mechanics, and prints the table. It returns an error if any trial has failed.
func compareEngines(ctx context.Context, o options, list bool, out, progress io.Writer) error {
	chosen, err := choose(engineRows, o.rows, func(r engineRow) string { return r.name })
	if err != nil {
		return err
	}
	t := table{out: out}
	if list {
		for _, r := range chosen {
			t.printf("%-20s %s\n", r.name, r.title)
		}
		return t.err
	}
	for _, r := range chosen {
		if r.document.prepare != nil {
			if err := r.document.prepare(); err != nil {
				return err
			}
		}
	}
	about := machine()
	return withWards(ctx, o, progress, func(wards []*ward, dir string) error {
		if slices.ContainsFunc(chosen, func(r engineRow) bool { return r.document.driver != nil }) {
			// Without runs, this only compiles the renderer and fills caches.
			if _, err := (lpRow{document: labelPDF, model: zebra}).measure(ctx, wards, dir, 0, progress); err != nil {
				return err
			}
		}
		for _, w := range wards {
			if w.cluster != nil && slices.ContainsFunc(chosen, engineRow.atSite) {
				stop, err := w.cluster.openSite(ctx)
				defer stop()
				if err != nil {
					return err
				}
			}
		}
		lines := make([][]*trial, len(chosen)*len(wards))
		for run := range o.runs {
			var trials []*trial
			for i := range lines {
				if r, w := chosen[i/len(wards)], wards[i%len(wards)]; w.cluster != nil || !r.atSite() { // CUPS has no sites
					next := &trial{engineRow: r, ward: w, queue: fmt.Sprintf("%s-%d-%d", r.name, run, i)}
					trials, lines[i] = append(trials, next), append(lines[i], next)
				}
			}
			if runTrials(ctx, trials, dir, progress); ctx.Err() != nil {
				return context.Cause(ctx)
			}
		}
		t.printf("%s/%s, %d cores%s. Medians of %d runs; shares have their ranges in parentheses. The mechanics are assumed.\n\n",
			runtime.GOOS, runtime.GOARCH, runtime.NumCPU(), about, o.runs)
		t.printf("| work | system | URI options | streamed, s | time, s | starts | share of the printer's speed | jobs | aim |\n|---|---|---|--:|--:|--:|---|---|---|\n")
		for _, trials := range lines {
			if len(trials) > 0 {
				t.engineLine(trials)
			}
		}
		if t.footer(); len(t.problems) > 0 {
			return errors.New("some runs have failed: see the problems below the table")
		}
		return t.err
	})
}

// runTrials runs trials at the same time, and starts with those that may take longest. A single sheet measures latency, so it
// has the machine to itself. The paper is checked last, because decoding it takes CPU time.
func runTrials(ctx context.Context, trials []*trial, dir string, progress io.Writer) {
	slices.SortStableFunc(trials, func(a, b *trial) int {
		return cmp.Compare(time.Duration(b.jobs)*b.engine.streamed(1), time.Duration(a.jobs)*a.engine.streamed(1))
	})
	var reporting sync.Mutex // guards progress
	run := func(t *trial) {
		t.err = t.run(ctx, dir)
		reporting.Lock()
		defer reporting.Unlock()
		fmt.Fprintf(progress, "%s, %s: %v\n", t.name, t.ward.name, cmp.Or[any](t.err, t.took.Round(time.Millisecond)))
	}
	var running sync.WaitGroup
	for _, t := range trials {
		if t.sheets() > 1 && sleep(ctx, stagger) == nil {
			running.Go(func() { run(t) })
		}
	}
	running.Wait()
	for _, t := range trials {
		if t.sheets() == 1 {
			run(t)
		}
	}
	for _, t := range trials {
		t.finish()
	}
}

// engineLine writes the line for the trials of one row and system.
func (t *table) engineLine(trials []*trial) {
	first := trials[0]
	streamed := first.engine.streamed(first.sheets()).Seconds()
	var times, starts, shares []float64
	var outcomes []string
	for i, trial := range trials {
		if trial.err != nil {
			t.problem("%s, run %d, %s: %v", trial.name, i+1, trial.ward.name, trial.err)
			continue
		}
		times, shares = append(times, trial.took.Seconds()), append(shares, streamed/trial.took.Seconds())
		starts, outcomes = append(starts, float64(trial.starts)), append(outcomes, trial.outcomes...)
	}
	title, aim := "", ""
	if first.ward.name == printq {
		title = first.title
	}
	_, query, _ := strings.Cut(first.device, "?")
	t.printf("| %s | %s | %s | %s | ", title, first.ward.name, query, number(streamed))
	if len(times) < len(trials) {
		t.printf("failed | | | | |\n")
		return
	}
	if first.ward.name == printq && first.sheets() > 1 {
		share := aimedShare
		if first.atSite() || first.engine == noCounterEngine || first.engine == qlEngine {
			share = lowerAimedShare
		}
		aim = fmt.Sprintf("%g: %s", share, verdicts[load.Median(shares) >= share])
	}
	slices.Sort(outcomes)
	t.printf("%s | %s | %s | %s | %s |\n",
		number(load.Median(times)), number(load.Median(starts)), spread(shares), strings.Join(slices.Compact(outcomes), ", "), aim)
}
