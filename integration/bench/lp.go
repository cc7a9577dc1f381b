//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"printq/integration/bench/load"
)

// An lpRow is work for which a person waits at a printer.
type lpRow struct {
	name, title    string
	document       document
	model          *model
	jobs, printers int     // 0: one
	quiet          bool    // nothing is printed for quietTime before
	repeats        int     // samples for each of -runs; 0: one
	aim            float64 // printq is so many times as fast as CUPS; 0: there is no aim
	sooner         bool    // printq aims to deliver the first page before CUPS
	pageKB         float64 // the most that printq aims to send for a page; 0: there is no aim
	timesFile      float64 // the same for the document, as a multiple of its size
}

var lpRows = []lpRow{
	{name: "report-pcl", title: "the report, PCL 5", document: reportPDF, model: pcl5, aim: 1, sooner: true},
	{name: "report-pclxl", title: "the report, PCL XL", document: reportPDF, model: pclXL, aim: 1, sooner: true, pageKB: 50},
	{name: "report-stored", title: "the report, PCL XL with streams=on", document: reportPDF, model: pclXL.with("streams=on"), aim: 1, sooner: true, pageKB: 50},
	{name: "report-ps", title: "the report, PostScript", document: reportPDF, model: postScript, aim: 1, sooner: true, pageKB: 50},
	{name: "report-pdf", title: "the report, PDF", document: reportPDF, model: readsPDF},
	{name: "report-whole", title: "the report, PDF with unit=job", document: reportPDF, model: readsPDF.with("unit=job")},
	{name: "report-pwg", title: "the report, PWG raster", document: reportPDF, model: readsPWG, aim: 1.5},
	{name: "form", title: "the form, PCL XL", document: formPDF, model: pclXL, aim: 1, sooner: true, pageKB: 50},
	{name: "scan", title: "the scan, PCL XL", document: scanPDF, model: pclXL, aim: 1, sooner: true},
	{name: "scan-jpeg", title: "the scan, PCL XL with jpeg=on", document: scanPDF, model: pclXL.with("jpeg=on"), aim: 1, sooner: true, timesFile: 1.3},
	{name: "scan-ps-jpeg", title: "the scan, PostScript with jpeg=on", document: scanPDF, model: postScript.with("jpeg=on"), aim: 1, sooner: true, timesFile: 1.3},
	{name: "scan-ps", title: "the scan, PostScript", document: scanPDF, model: postScript},
	{name: "photo", title: "the photo, PCL XL in color", document: photoPDF, model: colorXL, aim: 1, sooner: true},
	{name: "photo-jpeg", title: "the photo, PCL XL in color with jpeg=on", document: photoPDF, model: colorXL.with("jpeg=on"), aim: 1, sooner: true, timesFile: 1.3},
	{name: "roll", title: "one PDF of 200 labels", document: labelsPDF, model: blindZebra, aim: 1},
	{name: "roll-status", title: "the same, asking for the status after each", document: labelsPDF, model: zebra},
	{name: "roll-counted", title: "the same, with the detected options", document: labelsPDF, model: addedZebra},
	{name: "zpl", title: "a ZPL label", document: labelZPL, model: zebra, repeats: 3, aim: 1},
	{name: "pdf", title: "a PDF label", document: labelPDF, model: zebra, repeats: 3, aim: 5},
	{name: "jpeg", title: "a JPEG label of 300 dpi", document: labelJPEG, model: zebra, repeats: 3, aim: 1},
	{name: "batch", title: "50 PDF labels on 10 printers", document: labelPDF, model: zebra, jobs: 50, printers: 10, aim: 5},
	{name: "quiet", title: "a PDF label after a quiet minute", document: labelPDF, model: zebra, quiet: true, aim: 3},
}

const quietTime = 65 * time.Second // longer than a renderer is kept without work

// compareWithCUPS lets printq and CUPS print by turns, and prints the table. All systems run from the beginning to the end.
func compareWithCUPS(ctx context.Context, o options, list bool, out, progress io.Writer) (err error) {
	chosen, err := choose(lpRows, o.rows, func(r lpRow) string { return r.name })
	if err != nil {
		return err
	}
	if slices.Equal(o.rows, []string{"*"}) {
		chosen = slices.DeleteFunc(chosen, func(r lpRow) bool {
			if o.cups {
				return r.quiet && !list
			}
			return r.model != zebra || r.document.pages > 1
		})
	}
	t := table{out: out}
	if list {
		for _, r := range chosen {
			t.printf("%-13s %s\n", r.name, r.title)
		}
		return t.err
	}
	about := machine()
	return withWards(ctx, o, progress, func(wards []*ward, dir string) error {
		t.printf("%s/%s, %d cores%s. Medians of %d turns; ratios have their ranges in parentheses.\n\n",
			runtime.GOOS, runtime.GOARCH, runtime.NumCPU(), about, o.runs)
		t.printf("| work | system | first page, ms | all pages, ms | CPU, ms | sent, kB | printq is so many times as fast | aim |\n|---|---|--:|--:|--:|--:|---|---|\n")
		for _, r := range chosen {
			results, err := r.measure(ctx, wards, dir, o.runs, progress)
			if err != nil {
				return fmt.Errorf("%s: %w", r.title, err)
			}
			file, err := os.Stat(filepath.Join(dir, r.document.file))
			if err != nil {
				return err
			}
			t.lpRow(r, file.Size(), results)
		}
		return t.err
	})
}

// withWards calls measure with all systems running, and with a temporary folder.
func withWards(ctx context.Context, o options, progress io.Writer, measure func(wards []*ward, dir string) error) (err error) {
	runtime.LockOSThread() // see compare
	began := time.Now()
	dir, err := os.MkdirTemp(o.dir, "printq-bench-*")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	wards, err := openWards(ctx, o, dir, progress)
	defer func() {
		for _, w := range wards {
			err = errors.Join(err, w.close())
		}
	}()
	if err != nil {
		return err
	}
	err = measure(wards, dir)
	fmt.Fprintf(progress, "the benchmark took %v\n", time.Since(began).Round(time.Second))
	return err
}

// measure returns a result for each ward. The order of the wards is reversed after each round.
func (r lpRow) measure(ctx context.Context, wards []*ward, dir string, runs int, progress io.Writer) ([]*result, error) {
	file, err := r.document.write(ctx, dir)
	if err != nil {
		return nil, err
	}
	work := batch{model: r.model, jobs: max(r.jobs, 1), printers: max(r.printers, 1), pages: r.document.pages, args: []string{file}}
	if path.Ext(file) == ".zpl" {
		work.args = []string{"-o", "raw", file}
	}
	warmup := work // compiles and fills caches
	if warmup.jobs = work.printers; work.pages > 1 {
		warmup.pages, warmup.args = 1, []string{"-P", "1", file}
	}
	var results []*result
	var order []int
	for i, w := range wards {
		results, order = append(results, &result{system: &system{name: w.name}}), append(order, i)
		if _, err := w.print(ctx, warmup); err != nil {
			return nil, err
		}
	}
	for range runs * max(r.repeats, 1) {
		if r.quiet {
			if err := sleep(ctx, quietTime); err != nil {
				return nil, err
			}
		}
		for _, i := range order {
			s, err := wards[i].print(ctx, work)
			if err != nil {
				return nil, err
			}
			fmt.Fprintf(progress, "%s, %s: %s ms\n", r.name, wards[i].name, number(s.value))
			results[i].samples = append(results[i].samples, s)
		}
		slices.Reverse(order)
	}
	return results, nil
}

// lpRow writes a line for each system. The first one is printq, and the last one CUPS.
func (t *table) lpRow(r lpRow, fileBytes int64, results []*result) {
	for i, result := range results {
		title, faster, aims := r.title, "", ""
		if i > 0 {
			title, faster = "", spread(ratios(result, results[0]))
		}
		if i == len(results)-1 {
			aims = r.judge(fileBytes, results[0], result)
		}
		median := func(figure func(sample) float64) string { return number(load.Median(pick(result.samples, figure))) }
		t.printf("| %s | %s | %s | %s | %s | %s | %s | %s |\n", title, result.system.name, median(firstPage),
			median(value), median(func(s sample) float64 { return s.cpu * float64(max(r.jobs, 1)) / 1000 }), median(kilobytes), faster, aims)
	}
}

func firstPage(s sample) float64 { return s.first }
func kilobytes(s sample) float64 { return s.bytes / 1000 }

var verdicts = map[bool]string{true: "met", false: "**missed**"}

// judge says which aims printq has met.
func (r lpRow) judge(fileBytes int64, own, cups *result) string {
	var aims []string
	if r.aim > 0 {
		aims = append(aims, fmt.Sprintf("%g: %s", r.aim, verdicts[load.Median(ratios(cups, own)) >= r.aim]))
	}
	if r.sooner {
		aims = append(aims, "first page sooner: "+verdicts[load.Median(pick(own.samples, firstPage)) < load.Median(pick(cups.samples, firstPage))])
	}
	sent := load.Median(pick(own.samples, kilobytes))
	if r.pageKB > 0 {
		aims = append(aims, fmt.Sprintf("%g kB a page: %s", r.pageKB, verdicts[sent <= r.pageKB*float64(r.document.pages)]))
	}
	if r.timesFile > 0 {
		file := float64(fileBytes) / 1000
		aims = append(aims, fmt.Sprintf("%g times the file of %s kB: %s", r.timesFile, number(file), verdicts[sent <= r.timesFile*file]))
	}
	return strings.Join(aims, "; ")
}
