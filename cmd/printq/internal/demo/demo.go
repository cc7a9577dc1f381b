// Package demo shows printq at work: three members as processes of their own, a tray in place of a printer, a leader that is
// killed in the middle of a job, and a check of every page.
package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/cmd/printq/internal/tail"
	"printq/http/api"
	"printq/http/client"
	"printq/printer/render"
	"printq/printer/uri"
)

// errViolation means that printq lost, doubled, mixed or altered a page.
var errViolation = errors.New("printq broke its promise")

// timeLimit is how long a demo may take, without Options.Serve. The first one on a slow machine has to compile the renderer.
const timeLimit = 5 * time.Minute

// Options of a demo.
type Options struct {
	Exe   string   // the printq program, which the members run
	Files []string // are printed as well
	// Dir is an empty or new directory for all data, which is kept. Empty: a temporary one, which is kept only after a
	// failure.
	Dir string
	// Serve keeps the members running until the context ends.
	Serve bool
	Out   io.Writer
	// Progress is called with each step, in the manner of fmt.Printf.
	Progress func(format string, args ...any)
}

// Run runs the demo and writes a report to Out. The error is errViolation if a check failed.
func Run(ctx context.Context, o Options) (err error) {
	files, err := readFiles(o.Files)
	if err != nil {
		return err
	}
	dir, temporary, err := makeDir(o.Dir)
	if err != nil {
		return err
	}
	defer func() {
		if temporary && (err == nil || ctx.Err() != nil) {
			os.RemoveAll(dir)
		} else if err != nil {
			err = fmt.Errorf("%w (all data is kept in %s)", err, dir)
		}
	}()
	c, err := newCluster(o.Exe, dir)
	if err != nil {
		return err
	}
	defer c.stop()
	limited, cancel := context.WithTimeout(ctx, timeLimit)
	defer cancel()
	if err := play(limited, c, o, files); err != nil {
		return err
	}
	if o.Serve {
		s := &show{cluster: c, progress: o.Progress}
		return s.run(ctx, func(address string) { c.printCommands(o.Out, address) })
	}
	return nil
}

func makeDir(dir string) (path string, temporary bool, err error) {
	if dir == "" {
		path, err = os.MkdirTemp("", "printq-demo-*")
		return path, true, err
	}
	if path, err = filepath.Abs(dir); err != nil {
		return "", false, err
	}
	if err := os.MkdirAll(path, 0o700); err != nil {
		return "", false, err
	}
	if entries, err := os.ReadDir(path); err != nil || len(entries) > 0 {
		return "", false, errors.Join(err, fmt.Errorf("%s is not empty: name a new directory", path))
	}
	return path, false, nil
}

// play starts the members, submits documents while the leader is killed, and checks what came out.
func play(ctx context.Context, c *cluster, o Options, files []*source) error {
	start := time.Now()
	if err := c.startAll(ctx); err != nil {
		return err
	}
	// Each page takes some time, so that the leader can be killed in the middle of a job.
	if err := setPrinter(ctx, c, 2*time.Millisecond); err != nil {
		return err
	}
	o.Progress("3 members are ready after %v; the tray is %s", since(start), c.trayDir())
	r, err := render.NewOwn(render.CacheDir(filepath.Join(c.dir, "renderer")), slog.Default())
	if err != nil {
		return err
	}
	defer r.Close()
	t := &traffic{client: c.client, renderer: r}
	f, err := submitAndKill(ctx, c, t, o, files)
	if err != nil {
		return err
	}
	o.Progress("%d jobs are accepted; waiting until they are printed", len(t.documents))
	if err := inspect(ctx, c, t, f, o.Out); err != nil {
		return err
	}
	fmt.Fprintf(o.Out, "done in %v\n", since(start))
	return nil
}

// inspect waits until all jobs are printed, compares the pages with what was sent and the members' logs with each other, and
// reports what it found.
func inspect(ctx context.Context, c *cluster, t *traffic, f failover, out io.Writer) error {
	failed, err := t.waitForJobs(ctx)
	if err != nil {
		return err
	}
	pages, err := readTray(c.trayDir())
	if err != nil {
		return err
	}
	if err := drawPDFs(ctx, t.renderer, t.documents, pages); err != nil {
		return err
	}
	chain, err := tail.Compare(ctx, c.client, 0, "", 5*time.Second, nil)
	if err != nil {
		return err
	}
	report := Check(pages, t.documents)
	fmt.Fprintf(out, "%v\n%d pages compared with what was sent: byte for byte, and those of PDFs dot by dot\n%v\n", report, len(pages), f)
	fmt.Fprintf(out, "longest time between two accepted jobs: %v\n", f.gap.Round(time.Millisecond))
	fmt.Fprintf(out, "log verified on %d members: %d lines, hash %s\n", size, chain.Count, chain.Hash)
	if failed = append(failed, report.Violations()...); len(failed) > 0 {
		for _, v := range failed {
			fmt.Fprintln(out, "VIOLATION:", v)
		}
		return fmt.Errorf("%w: %d violations", errViolation, len(failed))
	}
	return nil
}

func since(t time.Time) time.Duration { return time.Since(t).Round(10 * time.Millisecond) }

// setPrinter makes or changes the printer, which takes a while for each page.
func setPrinter(ctx context.Context, c *cluster, page time.Duration) error {
	settings := api.PrinterSettings{Device: uri.With("tray:"+filepath.ToSlash(c.trayDir()), "delay", page.String())}
	r := &client.Request{Method: http.MethodPut, Path: client.PrinterPath(printer), Repeatable: true}
	if err := c.client.Call(ctx, r, settings, nil); err != nil {
		return fmt.Errorf("set up the printer: %w", err)
	}
	return nil
}

// submitAndKill submits a long document, and many others until the leader was killed and replaced.
func submitAndKill(ctx context.Context, c *cluster, t *traffic, o Options, files []*source) (f failover, err error) {
	job, err := t.submit(ctx, longDocument())
	if err != nil {
		return f, err
	}
	group, ctx := errgroup.WithContext(ctx)
	replaced := make(chan struct{})
	group.Go(func() error { return t.submitAll(ctx, documents(), replaced) })
	group.Go(func() error { return t.submitPDFs(ctx, o, files) })
	group.Go(func() (err error) {
		defer close(replaced)
		f, err = killLeader(ctx, c, t, o, job)
		return err
	})
	return f, group.Wait()
}
