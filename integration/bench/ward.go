//go:build unix

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"printq/http/api"
	"printq/integration/bench/load"
	"printq/integration/cups"
	"printq/printer/uri"
)

const (
	cupsName   = "CUPS"
	settleTime = 200 * time.Millisecond // for a system to finish a job whose last byte has arrived
)

// A ward is a print server with emulated printers.
type ward struct {
	name    string
	addr    string   // for lp
	home    string   // for lp, so that it ignores the user's settings
	cluster *cluster // nil: CUPS
	pids    []int
	queues  map[*model][]printQueue
	added   int // printers so far
	add     func(name, uri string, m *model) error
	stop    func() error
}

type printQueue struct {
	name string
	printer
}

// openWards starts each build of printq, and then CUPS. The caller closes the wards, also after an error.
func openWards(ctx context.Context, o options, dir string, progress io.Writer) (wards []*ward, err error) {
	cupsd, err := cups.Find()
	if err != nil {
		return nil, err
	}
	systems, err := build(ctx, options{printq: o.printq, against: o.against}, dir, progress)
	if err != nil {
		return nil, err
	}
	for i, s := range systems {
		name, args := fmt.Sprint("ward-", i+1), s.args
		s.args = func(c *cluster, i int) []string { return append(args(c, i), "--device-net", "127.0.0.1") }
		c, err := s.start(ctx, filepath.Join(dir, name), filepath.Join(cmp.Or(o.logs, dir), name))
		if err != nil {
			return wards, err
		}
		w := &ward{name: s.name, addr: c.addrs[0][0], home: dir, queues: map[*model][]printQueue{}, cluster: c, stop: c.kill}
		for _, m := range c.members {
			w.pids = append(w.pids, m.pid())
		}
		w.add = func(name, uri string, m *model) error {
			_, err := c.call(ctx, http.MethodPut, "/v1/printers/"+name, api.PrinterSettings{Device: strings.TrimSuffix(uri+"?"+m.options, "?")})
			return err
		}
		wards = append(wards, w)
	}
	scheduler, err := cups.New(ctx, cupsd)
	if err != nil {
		return wards, err
	}
	w := &ward{name: cupsName, addr: scheduler.Addr, home: dir, pids: []int{scheduler.PID()}, queues: map[*model][]printQueue{}, stop: scheduler.End}
	w.add = func(name, device string, m *model) error {
		device = uri.With(device, "snmp", "false") // the emulator has no SNMP, for which CUPS would wait
		if m == readsPWG {
			return scheduler.AddDriverless(ctx, name, device)
		}
		_, err := scheduler.Tool(ctx, "lpadmin", append([]string{"-p", name, "-E", "-v", device}, m.driver...)...)
		return err
	}
	return append(wards, w), nil
}

// printers returns n printers of a model. It adds those that are missing.
func (w *ward) printers(m *model, n int) ([]printQueue, error) {
	for len(w.queues[m]) < n {
		p, uri, err := m.start()
		if err != nil {
			return nil, err
		}
		w.added++
		q := printQueue{fmt.Sprint("printer-", w.added), p}
		w.queues[m] = append(w.queues[m], q)
		if err := w.add(q.name, uri, m); err != nil {
			return nil, err
		}
	}
	return w.queues[m][:n], nil
}

func (w *ward) close() error {
	err := w.stop()
	for _, queues := range w.queues {
		for _, q := range queues {
			err = errors.Join(err, q.Close())
		}
	}
	return err
}

// A batch is jobs of one file. The printers get them in turn, and all get the same number.
type batch struct {
	model          *model
	jobs, printers int
	pages          int      // of each job
	args           []string // of lp; the last one is the file
}

// print runs lp for one job after the other, and waits for their pages. The value of the sample is the time to the last one in ms.
func (w *ward) print(ctx context.Context, b batch) (s sample, err error) {
	queues, err := w.printers(b.model, b.printers)
	if err != nil {
		return s, err
	}
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute) // the first PDF compiles the renderer
	var waiting sync.WaitGroup
	defer waiting.Wait()
	defer cancel()
	pages, arrivals, failures := b.pages*b.jobs/b.printers, make([]arrival, len(queues)), make([]error, len(queues))
	for i, q := range queues {
		waiting.Go(func() { arrivals[i], failures[i] = q.await(ctx, pages) })
	}
	cpu, began := load.TreeCPU(w.pids), time.Now()
	for i := range b.jobs {
		title := fmt.Sprint(began.UnixNano(), "-", i) // an equal job could be held as a possible duplicate
		if _, err := w.tool(ctx, "lp", append([]string{"-d", queues[i%len(queues)].name, "-t", title}, b.args...)...); err != nil {
			return s, err
		}
	}
	waiting.Wait()
	var firsts []float64
	for i, a := range arrivals {
		if failures[i] != nil || a.pages != pages {
			return s, errors.Join(fmt.Errorf("%s has printed %d of %d pages on %s", w.name, a.pages, pages, queues[i].name), failures[i])
		}
		firsts = append(firsts, a.first.Sub(began).Seconds()*1000)
		s.value, s.bytes = max(s.value, a.last.Sub(began).Seconds()*1000), s.bytes+float64(a.bytes)
	}
	if err := sleep(ctx, settleTime); err != nil {
		return s, err
	}
	s.first, s.cpu = slices.Min(firsts), (load.TreeCPU(w.pids)-cpu)*1e6/float64(b.jobs)
	return s, w.awaitIdle(ctx)
}

// awaitIdle waits until all jobs have ended, or those of some queues, so that the next one does not wait behind them.
func (w *ward) awaitIdle(ctx context.Context, queues ...string) error {
	for {
		if jobs, err := w.tool(ctx, "lpstat", "-o"+strings.Join(queues, ",")); err != nil || jobs == "" {
			return err
		}
		if err := sleep(ctx, settleTime); err != nil {
			return fmt.Errorf("wait for %s to end its jobs: %w", w.name, err)
		}
	}
}

// tool runs a client of CUPS and returns its output.
func (w *ward) tool(ctx context.Context, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, name, append([]string{"-h", w.addr}, args...)...)
	cmd.Env = append(os.Environ(), "CUPS_SERVER="+w.addr, "HOME="+w.home)
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s at %s: %w: %s", name, w.name, err, out)
	}
	return string(out), nil
}
