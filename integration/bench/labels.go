//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"printq/integration/bench/load"
)

// A labelRow is work for which a person waits at a label printer.
type labelRow struct {
	name, title string
	file        string // zplFile or pdfFile
	labels      int    // each is a job of its own; the printers get them in turn
	quiet       bool   // nothing is printed for quietTime before
	repeats     int    // samples for each of -runs
	aim         float64
}

var labelRows = []labelRow{
	{name: "zpl", title: "a ZPL label", file: zplFile, labels: 1, repeats: 7, aim: 1},
	{name: "pdf", title: "a PDF label", file: pdfFile, labels: 1, repeats: 7, aim: 5},
	{name: "batch", title: "50 PDF labels on 10 printers", file: pdfFile, labels: 50, repeats: 1, aim: 5},
	{name: "quiet", title: "a PDF label after a quiet minute", file: pdfFile, labels: 1, quiet: true, repeats: 1, aim: 3},
}

const (
	quietTime  = 65 * time.Second       // longer than a renderer is kept without work
	settleTime = 300 * time.Millisecond // for a system to finish a job whose last byte has arrived
)

// compareLabels lets printq and CUPS print labels by turns, and prints the table. All systems run from the beginning to the end.
func compareLabels(ctx context.Context, o options, out, progress io.Writer) (err error) {
	chosen, err := chooseLabelRows(o.rows)
	if err != nil {
		return err
	}
	runtime.LockOSThread() // see compare
	began := time.Now()
	dir, err := os.MkdirTemp(o.dir, "printq-bench-*")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := writeLabelFiles(dir); err != nil {
		return err
	}
	fmt.Fprintln(progress, "this takes about a minute, and for the quiet row another for each run")
	wards, err := openWards(ctx, o, dir, progress)
	defer func() {
		for _, w := range wards {
			err = errors.Join(err, w.close())
		}
	}()
	if err != nil {
		return err
	}
	t := table{out: out}
	t.printf("%s/%s, %d cores%s. From the start of lp to the last byte of the label at the printer. "+
		"Medians, with the lowest and the highest value in parentheses. Ratios compare samples that were taken one after the other.\n\n",
		runtime.GOOS, runtime.GOARCH, runtime.NumCPU(), machine())
	t.printf("| work | printq, ms | compared with | its time, ms | printq is so many times as fast | aim |\n|---|---|---|---|---|---|\n")
	for _, r := range chosen {
		results, err := r.measure(ctx, wards, dir, o.runs, progress)
		if err != nil {
			return fmt.Errorf("%s: %w", r.title, err)
		}
		t.labelRow(r, results)
	}
	t.printf("\nThe benchmark took %v.\n", time.Since(began).Round(time.Second))
	return t.err
}

func chooseLabelRows(patterns []string) (chosen []labelRow, err error) {
	for _, name := range patterns {
		if name == "*" {
			return labelRows, nil
		}
		i := slices.IndexFunc(labelRows, func(r labelRow) bool { return r.name == name })
		if i < 0 {
			return nil, fmt.Errorf("-rows: with -labels the rows are zpl, pdf, batch and quiet, got %q", name)
		}
		chosen = append(chosen, labelRows[i])
	}
	return chosen, nil
}

// measure returns a result for each ward. The order of the wards is reversed after each round.
func (r labelRow) measure(ctx context.Context, wards []*ward, dir string, runs int, progress io.Writer) ([]*result, error) {
	var results []*result
	var order []int
	for i, w := range wards {
		results, order = append(results, &result{system: &system{name: w.name}}), append(order, i)
		if _, err := w.print(ctx, filepath.Join(dir, r.file), min(r.labels, wardPrinters)); err != nil { // compiles and fills caches
			return nil, err
		}
	}
	for range runs * r.repeats {
		if r.quiet {
			if err := sleep(ctx, quietTime); err != nil {
				return nil, err
			}
		}
		for _, i := range order {
			if err := sleep(ctx, settleTime); err != nil {
				return nil, err
			}
			took, err := wards[i].print(ctx, filepath.Join(dir, r.file), r.labels)
			if err != nil {
				return nil, err
			}
			fmt.Fprintf(progress, "%s, %s: %v\n", r.name, wards[i].name, took.Round(100*time.Microsecond))
			results[i].samples = append(results[i].samples, sample{value: took.Seconds() * 1000})
		}
		slices.Reverse(order)
	}
	return results, nil
}

// labelRow writes a line for each system that printq, the first of the results, is compared with.
func (t *table) labelRow(r labelRow, results []*result) {
	own := results[0]
	for _, other := range results[1:] {
		faster, aim := ratios(other, own), ""
		if other.system.name == cupsName {
			if aim = fmt.Sprintf("%g: met", r.aim); load.Median(faster) < r.aim {
				aim = fmt.Sprintf("%g: **missed**", r.aim)
			}
		}
		t.printf("| %s | %s | %s | %s | %s | %s |\n", r.title, spread(pick(own.samples, value)), other.system.name,
			spread(pick(other.samples, value)), spread(faster), aim)
	}
}
