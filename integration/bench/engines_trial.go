//go:build unix

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/printer/uri"
)

// stallTime is how long a trial waits for each of its steps, and for each sheet.
const stallTime = time.Minute

// A trial is one run of a row through one system, at a printer of its own.
type trial struct {
	engineRow
	ward  *ward
	queue string

	printer  *enginePrinter
	device   string
	took     time.Duration // from the first lp to the last sheet
	starts   int
	outcomes []string // of printq's jobs: confirmed or sent
	err      error
}

// run prints the jobs and waits until they have ended. The printer stays on until finish.
func (t *trial) run(ctx context.Context, dir string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stalled := time.AfterFunc(stallTime, cancel)
	defer stalled.Stop()
	if err := t.addPrinter(ctx); err != nil {
		return err
	}
	var files []string
	document := t.document.make
	if t.ward.cluster != nil && t.document.forPrintq != nil {
		document = t.document.forPrintq
	}
	for job := range t.jobs {
		files = append(files, filepath.Join(dir, fmt.Sprint(t.queue, "-", job)))
		if err := os.WriteFile(files[job], document(job*t.pages+1, t.pages), 0o600); err != nil {
			return err
		}
	}
	opens := settleTime
	if t.atSite() {
		opens += 5 * lineRoundTrip
	}
	if err := sleep(ctx, opens); err != nil { // the server opens its new printer
		return err
	}
	began := time.Now()
	for job, file := range files {
		stalled.Reset(stallTime)
		args := []string{"-d", t.queue, "-n", strconv.Itoa(t.copies)}
		if slices.Contains(t.options, accountsOption) {
			args = append(args, "-o", fmt.Sprint("job-account-id=ward-", job%3))
		}
		if _, err := t.ward.tool(ctx, "lp", append(args, file)...); err != nil {
			return err
		}
	}
	out, err := t.printer.Wait(ctx, func(out []emulator.Page) bool {
		stalled.Reset(stallTime)
		return len(out) >= t.sheets()
	})
	if err != nil {
		return fmt.Errorf("printing has stalled after %d of %d sheets", len(out), t.sheets())
	}
	t.took, t.starts = out[len(out)-1].Time.Sub(began), t.printer.Starts()
	if err := t.ward.awaitIdle(ctx, t.queue); err != nil {
		return err
	}
	return t.readOutcomes(ctx)
}

func (t *trial) addPrinter(ctx context.Context) (err error) {
	if t.printer, err = t.engine.start(); err != nil {
		return err
	}
	settings := map[string]string{}
	if t.device = t.printer.cupsURI; t.ward.cluster != nil {
		if t.device, err = t.printer.propose(ctx); err != nil {
			return err
		}
		for i := 0; i < len(t.options); i += 2 {
			if name, value := t.options[i], t.options[i+1]; name == ttlSetting {
				settings[name] = value
			} else if name != accountsOption {
				t.device = uri.With(t.device, name, value)
			}
		}
	}
	if uri.Has(t.device, "tls") {
		if t.device, err = t.printer.overTLS(t.device); err != nil {
			return err
		}
	}
	if err = t.ward.add(t.queue, t.device, &model{driver: t.document.driver}); err == nil && len(settings) > 0 {
		_, err = t.ward.cluster.call(ctx, http.MethodPatch, "/v1/printers/"+t.queue, settings)
	}
	return err
}

// readOutcomes notes what printq says about the output. It returns an error unless all jobs are completed.
func (t *trial) readOutcomes(ctx context.Context) error {
	if t.ward.cluster == nil {
		return nil
	}
	answer, err := t.ward.cluster.call(ctx, http.MethodGet, "/v1/jobs?state=completed&printer="+t.queue, nil)
	if err != nil {
		return err
	}
	var list api.Jobs
	if err := json.Unmarshal(answer, &list); err != nil {
		return err
	}
	if len(list.Jobs) != t.jobs {
		return fmt.Errorf("%d of %d jobs are completed", len(list.Jobs), t.jobs)
	}
	for _, j := range list.Jobs {
		t.outcomes = append(t.outcomes, cmp.Or(j.Output, "unknown"))
	}
	return nil
}

// finish turns the printer off and checks the paper. A surplus sheet that is still under way shows as torn.
func (t *trial) finish() {
	if t.printer == nil {
		return
	}
	if t.err = errors.Join(t.err, t.printer.Close()); t.err == nil {
		t.err = t.check(t.printer.Pages(), t.printer.received.Bytes())
	}
}
