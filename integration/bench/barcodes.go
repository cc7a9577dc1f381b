//go:build unix

package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"golang.org/x/sync/errgroup"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/paper"
)

// A labelPrinter is an emulator with labels of 4 by 6 inches, and the way to drive it.
type labelPrinter struct {
	name, title string
	emulator    emulator.Options
	model       *model
}

var (
	// In a QL's language, labels of 102 x 152 mm have the length 153.
	wideQL = emulator.Options{Thermal: emulator.Thermal{Language: "QL", Roll: emulator.Roll{Width: 102, Length: 153}, Wide: true}}

	labelPrinters = []labelPrinter{
		{"zpl", "ZPL", emulator.ZebraZT410, blindZebra},
		{"tspl", "TSPL", emulator.TSCTE210, label(emulator.TSCTE210, "speaks=tspl")},
		{"ql", "Brother QL", wideQL, &model{options: "speaks=ql&model=QL-1110NWB&media=102x152mm"}},
		{cupsName, "CUPS, ZPL", emulator.ZebraZT410, blindZebra},
	}
)

// A labelJob is a document with one label, and what a printer has made of it.
type labelJob struct {
	shape
	path     string
	codes    []code
	warnings []string // their codes
	readings []reading
}

// compareBarcodes prints labels of each shape on each printer, reads their codes, and prints the tables.
func compareBarcodes(ctx context.Context, o options, list bool, out, progress io.Writer) error {
	chosen, err := choose(shapes, o.rows, func(s shape) string { return s.file })
	if err != nil {
		return err
	}
	t := table{out: out}
	if list {
		for _, s := range chosen {
			t.printf("%-13s %s\n", s.file, s.title)
		}
		return t.err
	}
	return withWards(ctx, o, progress, func(wards []*ward, dir string) error {
		jobs, err := writeLabels(ctx, chosen, cmp.Or(o.logs, dir))
		if err != nil {
			return err
		}
		results := make([][]labelJob, len(labelPrinters))
		group, ctx := errgroup.WithContext(ctx)
		for i, p := range labelPrinters {
			w := wards[0]
			if p.name == cupsName {
				w = wards[len(wards)-1]
			}
			results[i] = slices.Clone(jobs)
			group.Go(func() error { return p.measure(ctx, w, results[i]) })
		}
		if err := group.Wait(); err != nil {
			return err
		}
		t.barcodes(chosen, results)
		return t.err
	})
}

// writeLabels writes each label in each shape into a folder.
func writeLabels(ctx context.Context, shapes []shape, dir string) (jobs []labelJob, err error) {
	for _, s := range shapes {
		for _, name := range slices.Sorted(maps.Keys(labelCodes)) {
			j := labelJob{shape: s, path: filepath.Join(dir, name+"-"+s.file), codes: s.fit(labelCodes[name])}
			if len(j.codes) == 0 {
				continue
			}
			data, err := s.make(ctx, j.codes)
			if err != nil {
				return nil, err
			}
			if err := os.WriteFile(j.path, data, 0o600); err != nil {
				return nil, err
			}
			jobs = append(jobs, j)
		}
	}
	return jobs, nil
}

// measure prints the jobs and fills in their results. It writes the picture of each label beside its document.
func (p labelPrinter) measure(ctx context.Context, w *ward, jobs []labelJob) error {
	device, err := engine{model: &p.emulator}.start()
	if err == nil {
		err = w.add(p.name, device.cupsURI, p.model)
	}
	for i := 0; i < len(jobs) && err == nil; i++ {
		if err = jobs[i].print(ctx, w, p.name, device); err != nil {
			err = fmt.Errorf("print %s on %s: %w", filepath.Base(jobs[i].path), p.title, err)
		}
	}
	if err := errors.Join(err, device.Close()); err != nil {
		return err
	}
	labels, err := p.pictures(device)
	if err != nil || len(labels) != len(jobs) {
		return errors.Join(fmt.Errorf("%s has printed %d labels for %d jobs", p.title, len(labels), len(jobs)), err)
	}
	for i, label := range labels {
		var file bytes.Buffer
		if err := (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(&file, label); err != nil {
			return err
		}
		if err := os.WriteFile(jobs[i].path+"."+p.name+".png", file.Bytes(), 0o600); err != nil {
			return err
		}
		if jobs[i].readings, err = readLabel(ctx, label, jobs[i].codes); err != nil {
			return err
		}
	}
	return nil
}

var requestID = regexp.MustCompile(`-(\d+) `)

// print waits until a label has come out and its job has ended, and notes printq's warnings.
func (j *labelJob) print(ctx context.Context, w *ward, queue string, device *enginePrinter) error {
	ctx, cancel := context.WithTimeout(ctx, stallTime)
	defer cancel()
	before, args := len(device.Pages()), []string{"-d", queue, j.path}
	said, err := w.tool(ctx, "lp", args...)
	if err != nil {
		return err
	}
	if _, err := device.Wait(ctx, func(out []emulator.Page) bool { return len(out) > before }); err != nil {
		return err
	}
	if err := w.awaitIdle(ctx, queue); err != nil || w.cluster == nil {
		return err
	}
	id := requestID.FindStringSubmatch(said)
	if id == nil {
		return fmt.Errorf("lp has named no job: %q", said)
	}
	answer, err := w.cluster.call(ctx, http.MethodGet, "/v1/jobs/"+id[1], nil)
	if err != nil {
		return err
	}
	var job api.Job
	err = json.Unmarshal(answer, &job)
	for _, warning := range job.Warnings {
		j.warnings = append(j.warnings, warning.Code)
	}
	return err
}

// pictures returns the dots of each label that a closed device has printed.
func (p labelPrinter) pictures(device *enginePrinter) (labels []*image.Gray, err error) {
	if p.name == cupsName {
		for _, graphic := range zplDownload.FindAllSubmatch(device.received.Bytes(), -1) {
			width, _ := strconv.Atoi(string(graphic[1]))
			labels = append(labels, decodeGraphic(graphic[2], 8*width))
		}
		return labels, nil
	}
	for _, page := range device.Pages() {
		if p.emulator.Thermal.Language == "QL" {
			labels = append(labels, emulator.QLPicture(page.Data))
			continue
		}
		label, err := paper.Picture(page.Data)
		if err != nil {
			return nil, err
		}
		labels = append(labels, label)
	}
	return labels, nil
}
