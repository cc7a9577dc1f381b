package cluster

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/http/api"
	"printq/http/client"
)

// This file measures how fast printq servers acknowledge jobs. Each client submits its next job as soon as the last one
// is acknowledged.

// benchOptions say what to measure: every size with every number of clients.
type benchOptions struct {
	Printer  string
	Hold     bool          // submit held jobs, which are not printed
	Clients  []int         // numbers of concurrent clients
	Sizes    []int         // sizes of the documents, in bytes
	Duration time.Duration // of each run
	Runs     int           // of each measurement
	MaxBytes int64         // ends a run early, because the servers store everything
	Baseline bool          // also measure a plain HTTP server in this process
}

// A benchResult is one measurement: the medians over its runs.
type benchResult struct {
	Target        string  `json:"target"`
	Clients       int     `json:"clients"`
	Size          int     `json:"size"`
	Runs          int     `json:"runs"`
	Jobs          int     `json:"jobs"` // over all runs
	Errors        int     `json:"errors"`
	JobsPerSecond float64 `json:"jobs_per_second"`
	MBPerSecond   float64 `json:"mb_per_second"` // 10^6 bytes
	P50           float64 `json:"p50_ms"`
	P99           float64 `json:"p99_ms"`
	// Ratio is JobsPerSecond divided by that of the baseline. 0: no baseline.
	Ratio float64 `json:"ratio,omitempty"`
}

// A target is a server to measure.
type target struct {
	name   string
	client *client.Client
}

// measureSubmits measures every size with every number of clients. It stops at the first run without a single success.
func measureSubmits(ctx context.Context, c *client.Client, o benchOptions) ([]benchResult, error) {
	targets := []target{{"printq", c}}
	if o.Baseline {
		base, stop, err := baseline()
		if err != nil {
			return nil, err
		}
		defer stop()
		targets = append(targets, target{"bare http", base})
	}
	var results []benchResult
	for _, size := range o.Sizes {
		for _, clients := range o.Clients {
			group, err := compare(ctx, targets, o, size, clients)
			results = append(results, group...)
			if err != nil {
				return results, err
			}
		}
	}
	return results, nil
}

// compare measures the targets in turn, so that other load on the machine affects all of them.
func compare(ctx context.Context, targets []target, o benchOptions, size, clients int) ([]benchResult, error) {
	runs := make([][]run, len(targets))
	for range o.Runs {
		for i, t := range targets {
			r := measure(ctx, t.client, o, size, clients)
			if len(r.latencies) == 0 {
				return nil, fmt.Errorf("bench %s: no job was acknowledged in %v: %w", t.name, o.Duration, cmp.Or(r.err, errors.New("--max-bytes is less than one document")))
			}
			runs[i] = append(runs[i], r)
		}
	}
	var results []benchResult
	for i, t := range targets {
		r := summarize(runs[i], size)
		r.Target = t.name
		r.Clients = clients
		r.Size = size
		results = append(results, r)
	}
	if len(results) > 1 {
		results[0].Ratio = results[0].JobsPerSecond / results[1].JobsPerSecond
	}
	return results, nil
}

// A run is what one run measured.
type run struct {
	latencies []time.Duration // of the acknowledged jobs, sorted
	elapsed   time.Duration
	errors    int
	err       error // the first error
}

// measure makes one run.
func measure(ctx context.Context, c *client.Client, o benchOptions, size, clients int) run {
	ctx, cancel := context.WithTimeout(ctx, o.Duration)
	defer cancel()
	body := document(size)
	var total atomic.Int64
	perClient := make([]run, clients)
	var group errgroup.Group
	start := time.Now()
	for i := range clients {
		group.Go(func() error {
			r := &perClient[i]
			for ctx.Err() == nil && total.Add(int64(size)) <= o.MaxBytes {
				sent := time.Now()
				err := submit(ctx, c, o, body)
				if err == nil {
					r.latencies = append(r.latencies, time.Since(sent))
					continue
				}
				r.err = err
				if ctx.Err() == nil { // a request interrupted by the end of the run is no error
					r.errors++
				}
			}
			return nil
		})
	}
	group.Wait()
	all := run{elapsed: time.Since(start)}
	for _, r := range perClient {
		all.latencies = append(all.latencies, r.latencies...)
		all.errors += r.errors
		if all.err == nil {
			all.err = r.err
		}
	}
	slices.Sort(all.latencies)
	return all
}

// document returns one page of random text.
func document(size int) []byte {
	b := make([]byte, size)
	rand.Read(b)
	for i := range b {
		b[i] = 'a' + b[i]%26
	}
	return b
}

func submit(ctx context.Context, c *client.Client, o benchOptions, body []byte) error {
	q := url.Values{"name": {"bench"}, "format": {"text/plain"}}
	if o.Hold {
		q.Set("hold", "true")
	}
	var job api.Job
	return c.Call(ctx, &client.Request{
		Method: http.MethodPost, Path: client.PrinterPath(o.Printer) + "/jobs", Query: q, Key: rand.Text(), Repeatable: true,
		Length: int64(len(body)), ContentType: "text/plain",
		Body: func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil },
	}, nil, &job)
}

func summarize(runs []run, size int) benchResult {
	var rate, p50, p99 []float64
	r := benchResult{Runs: len(runs)}
	for _, x := range runs {
		r.Jobs += len(x.latencies)
		r.Errors += x.errors
		rate = append(rate, float64(len(x.latencies))/x.elapsed.Seconds())
		p50 = append(p50, quantile(x.latencies, 0.50))
		p99 = append(p99, quantile(x.latencies, 0.99))
	}
	r.JobsPerSecond = median(rate)
	r.P50 = median(p50)
	r.P99 = median(p99)
	r.MBPerSecond = r.JobsPerSecond * float64(size) / 1e6
	return r
}

// quantile returns the q-quantile of sorted values, in ms, by the nearest-rank method. There must be at least one value.
func quantile(sorted []time.Duration, q float64) float64 {
	// Subtract a little, in case rounding lifted the product above a whole number.
	rank := int(math.Ceil(q*float64(len(sorted)) - 1e-9))
	return sorted[max(rank, 1)-1].Seconds() * 1000
}

func median(values []float64) float64 {
	slices.Sort(values)
	n := len(values)
	return (values[(n-1)/2] + values[n/2]) / 2
}

// baseline starts a plain HTTP server, which reads the body and answers as printq does. It shows what HTTP alone costs.
func baseline() (*client.Client, func(), error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, nil, err
	}
	answer := []byte(`{"id":1,"printer":"bench","state":"pending","name":"bench","attempts":[],"sha256":"0"}` + "\n")
	s := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		w.WriteHeader(http.StatusCreated)
		w.Write(answer)
	}), ReadHeaderTimeout: 10 * time.Second}
	ended := make(chan struct{})
	go func() { defer close(ended); s.Serve(l) }()
	stop := func() { s.Close(); <-ended }
	c, err := client.New(l.Addr().String(), 10*time.Second)
	if err != nil {
		stop()
		return nil, nil, err
	}
	return c, stop, nil
}
