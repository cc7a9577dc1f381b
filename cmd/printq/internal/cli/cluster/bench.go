package cluster

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
)

var benchColumns = []cli.Column[benchResult]{
	{Name: "TARGET", Value: func(r *benchResult) any { return r.Target }},
	{Name: "SIZE", Value: func(r *benchResult) any { return r.Size }},
	{Name: "CLIENTS", Value: func(r *benchResult) any { return r.Clients }},
	{Name: "JOBS/S", Value: func(r *benchResult) any { return fmt.Sprintf("%.0f", r.JobsPerSecond) }},
	{Name: "MB/S", Value: func(r *benchResult) any { return fmt.Sprintf("%.1f", r.MBPerSecond) }},
	{Name: "P50ms", Value: func(r *benchResult) any { return fmt.Sprintf("%.2f", r.P50) }},
	{Name: "P99ms", Value: func(r *benchResult) any { return fmt.Sprintf("%.2f", r.P99) }},
	{Name: "ERRORS", Value: func(r *benchResult) any { return r.Errors }},
	{Name: "RATIO", Value: func(r *benchResult) any {
		if r.Ratio == 0 {
			return ""
		}
		return fmt.Sprintf("%.3f", r.Ratio)
	}},
}

func BenchCmd(a *cli.App) *cobra.Command {
	var clients, sizes, maxBytes string
	o := benchOptions{}
	c := &cobra.Command{
		Use: "bench -p PRINTER", Short: "Measure how fast the cluster accepts jobs",
		Long: `Measure how fast the cluster accepts jobs. Each client submits a new job as soon as its previous job
is acknowledged. The table shows the median of all runs.

The jobs are real and stay in the queue, so use a test cluster and a test printer. Add --hold to
keep the jobs from printing.`,
		Example: `  printq bench -p scratch --clients 1,16,64 --size 1KiB,1MiB --duration 5s --baseline
  printq bench -p scratch --hold -o json`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			var err error
			if o.Clients, err = numbers("--clients", clients, strconv.Atoi); err != nil {
				return err
			}
			if o.Sizes, err = numbers("--size", sizes, parseSize); err != nil {
				return err
			}
			limit, err := parseSize(maxBytes)
			if err != nil {
				return cli.Usage("--max-bytes: %v", err)
			}
			o.MaxBytes = int64(limit)
			return runBench(c.Context(), a, o)
		},
	}
	p := c.Flags()
	p.StringVarP(&o.Printer, "printer", "p", a.Getenv("PRINTQ_PRINTER"), "submit to `PRINTER` (environment: PRINTQ_PRINTER)")
	p.BoolVar(&o.Hold, "hold", false, "submit held jobs, which are not printed")
	p.StringVar(&clients, "clients", "1,16,64", "numbers of concurrent clients to test, as a list `N,...`")
	p.StringVar(&sizes, "size", "1KiB,1MiB", "document sizes to test, as a list `SIZE,...`")
	p.DurationVar(&o.Duration, "duration", 5*time.Second, "run each measurement for `TIME`")
	p.IntVar(&o.Runs, "runs", 3, "repeat each measurement `N` times")
	p.StringVar(&maxBytes, "max-bytes", "1GiB", "end a run after `SIZE` bytes")
	p.BoolVar(&o.Baseline, "baseline", false, "compare with a plain HTTP server in this process")
	return c
}

func runBench(ctx context.Context, a *cli.App, o benchOptions) error {
	if o.Printer == "" {
		return cli.Usage("no printer given: use -p PRINTER; printq printer add creates one")
	}
	if o.Runs < 1 || o.Runs > 100 {
		return cli.Usage("--runs must be 1 to 100, got %d", o.Runs)
	}
	if o.Duration <= 0 || o.Duration > time.Hour {
		return cli.Usage("--duration must be above 0 and at most 1h, got %v", o.Duration)
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	results, err := measureSubmits(ctx, c, o)
	if len(results) == 0 && err != nil {
		return err
	}
	return errors.Join(err, cli.PrintList(a, results, benchColumns))
}

// numbers parses the comma-separated numbers of a flag.
func numbers(flag, list string, parse func(string) (int, error)) ([]int, error) {
	const limit = 1 << 30
	var values []int
	for _, text := range strings.Split(list, ",") {
		n, err := parse(strings.TrimSpace(text))
		if err != nil || n < 1 || n > limit {
			return nil, cli.Usage("%s must be numbers from 1, separated by commas, got %q", flag, text)
		}
		values = append(values, n)
	}
	return values, nil
}

// parseSize parses a number of bytes, such as 100, 1KiB, 1MiB or 1GiB.
func parseSize(text string) (int, error) {
	shift := 0
	for i, unit := range []string{"KiB", "MiB", "GiB"} {
		if rest, ok := strings.CutSuffix(text, unit); ok {
			text, shift = rest, 10*(i+1)
		}
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 || n > 1<<30 {
		return 0, fmt.Errorf("want a size such as 100, 1KiB or 1MiB, got %q", text)
	}
	return n << shift, nil
}
