package main

import (
	"context"
	"slices"
	"time"

	"printq/integration/bench/load"
)

// A row is one kind of work.
type row struct {
	name, title   string
	unit          string
	lowerIsBetter bool
	printqOnly    bool // etcd and JetStream cannot do it
	failover      bool // printq does it -trials times instead of -runs
	// keepsData leaves the members' data in place until the end. ext4 without a journal skips inodes that were freed in
	// the last minutes, so files that one run removes would slow down the next.
	keepsData bool
	goals     []goal
	// measure does the work with new members, and may leave them in any state.
	measure func(ctx context.Context, c *cluster, o options) (sample, error)
}

func (r row) id() string { return r.name }

// A goal is what the median of printq has to reach.
type goal struct {
	peer  string  // the system to compare with; empty: limit is in the row's unit
	limit float64 // with a peer: a multiple of its value
}

// A sample is the result of one run. Zero means that a field does not apply.
type sample struct {
	value    float64 // in the row's unit
	p50, p99 float64 // latency in ms
	cpu      float64 // CPU time of all members for each document, in microseconds
	first    float64 // ms until the first page was at the printer
	bytes    float64 // that the printers received
	memory   float64 // of the largest member, in MB
	cores    float64 // that the load generator used
	errors   int     // documents that could not be stored
	note     string  // for the progress output
	failed   error   // the run itself failed
}

const (
	kib = 1 << 10
	mib = 1 << 20
)

// rows returns all rows in the order of the table.
func rows() []row {
	return slices.Concat([]row{
		putRow("1KiB-1", "1 KiB documents, 1 client", 1, kib, goal{jetStream, 1}, goal{tokenless, 0.95}),
		putRow("1KiB-16", "1 KiB documents, 16 clients", 16, kib, goal{etcd, 1.7}, goal{jetStream, 1}, goal{tokenless, 0.95}),
		putRow("1KiB-64", "1 KiB documents, 64 clients", 64, kib, goal{etcd, 1.7}, goal{tokenless, 0.95}),
		putRow("64KiB-16", "64 KiB documents, 16 clients", 16, 64*kib),
		putRow("1MiB-16", "1 MiB documents, 16 clients", 16, mib, goal{etcd, 1.7}),
		{
			name: "tail", title: "From the acknowledgement of a job to its line in the log, p99, at 500 jobs/s", unit: "ms", lowerIsBetter: true,
			measure: func(ctx context.Context, c *cluster, o options) (sample, error) {
				s, err := c.put(ctx, load.Work{Task: load.Tail, Rate: 500, Clients: 16, Size: kib, Duration: o.duration})
				s.value = s.p99
				return s, err
			},
		},
		{
			name: "idle", title: "CPU time of the busiest member at rest", unit: "% of a core", lowerIsBetter: true,
			measure: func(ctx context.Context, c *cluster, o options) (sample, error) { return c.idle(ctx, o.duration) },
		},
	}, printRows(), failoverRows())
}

func putRow(name, title string, clients, size int, goals ...goal) row {
	r := row{name: name, title: title, unit: "jobs/s", goals: goals}
	if size > kib {
		r.unit = "MB/s"
	}
	r.measure = func(ctx context.Context, c *cluster, o options) (sample, error) {
		s, err := c.put(ctx, load.Work{Task: load.Put, Clients: clients, Size: size, Warmup: o.warmup, Duration: o.duration})
		if size > kib {
			s.value *= float64(size) / 1e6
		}
		return s, err
	}
	return r
}

// put stores documents. With printq their printer is paused, so that nothing is printed.
func (c *cluster) put(ctx context.Context, w load.Work) (s sample, err error) {
	if err := c.setPrinters(ctx, 1, true); err != nil {
		return s, err
	}
	r, err := c.drive(ctx, w)
	return c.sample(r), err
}

// sample returns what a load generator measured. Its value is the number of documents per second.
func (c *cluster) sample(r load.Result) sample {
	s := sample{p50: r.P50, p99: r.P99, memory: c.peakMemory(), errors: r.Errors, note: r.FirstError}
	if r.Documents > 0 {
		s.value = float64(r.Documents) / r.Seconds
		s.cpu = r.ServerCPU * 1e6 / float64(r.Documents)
		s.cores = r.GeneratorCPU / r.Seconds
	}
	return s
}

// idle measures members that have had nothing to do for a while.
func (c *cluster) idle(ctx context.Context, duration time.Duration) (s sample, err error) {
	if err := c.setPrinters(ctx, 1, false); err != nil {
		return s, err
	}
	if err := sleep(ctx, duration); err != nil {
		return s, err
	}
	start, before := time.Now(), make([]float64, members)
	for i, m := range c.members {
		before[i] = load.CPU(m.pid())
	}
	if err := sleep(ctx, 2*duration); err != nil {
		return s, err
	}
	for i, m := range c.members {
		s.value = max(s.value, 100*(load.CPU(m.pid())-before[i])/time.Since(start).Seconds())
	}
	s.memory = c.peakMemory()
	return s, nil
}
