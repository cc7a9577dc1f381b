package node

import (
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"time"

	"printq/internal/wait"
	"printq/node/audit/usage"
	"printq/queue"
)

// BenchmarkUsage reports on a month of a hospital with 600 printers and 20,000 people, while batches are written. The
// larger month needs 5 GB in the temporary directory.
//
// A submit does not wait for a batch, but its loop reads state.db, and a read waits if a batch waits for a report. So
// the slowest read bounds what the store adds to a submit.
func BenchmarkUsage(b *testing.B) {
	for _, pages := range []int{600_000, 6_000_000} {
		b.Run(fmt.Sprintf("pages=%d", pages), func(b *testing.B) {
			m := newMonth(b, pages/3)
			var idle, busy load
			idle.during(b, m, func() { time.Sleep(time.Second) })
			busy.during(b, m, func() {
				for b.Loop() {
					if total := m.report(b).Total; total.Sides != uint64(pages) {
						b.Fatalf("%d sides, want %d", total.Sides, pages)
					}
				}
			})
			b.ReportMetric(float64(busy.heap)/1e6, "peak-heap-MB")
			b.ReportMetric(busy.read.Seconds()*1e3, "slowest-read-ms")
			b.ReportMetric(idle.read.Seconds()*1e3, "slowest-idle-read-ms")
			b.ReportMetric(busy.batch.Seconds()*1e3, "slowest-batch-ms")
			b.ReportMetric(idle.batch.Seconds()*1e3, "slowest-idle-batch-ms")
			b.ReportMetric(float64(m.tail.store.size())/1e6, "store-MB")
		})
	}
}

// A month is a log with so many jobs in 30 days, and any number after them.
type month struct {
	tail       *tail
	start, end time.Time
	jobs       int
	job, seq   uint64
}

func newMonth(b *testing.B, jobs int) *month {
	store, err := openStore(filepath.Join(b.TempDir(), "state.db"))
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = store.Close() })
	start := time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC)
	m := &month{tail: newTail(), start: start, end: start.AddDate(0, 0, 30), jobs: jobs}
	for range jobs / 5000 {
		commitLines(b, store, m.lines(5000), 0)
	}
	m.tail.reset(store, m.seq)
	return m
}

// lines returns the lines of the next jobs. Each has three sides, and three lines before that of its usage.
func (m *month) lines(jobs int) (lines []queue.Line) {
	for range jobs {
		at := m.start.Add(m.end.Sub(m.start) / time.Duration(m.jobs) * time.Duration(m.job))
		m.job++
		for range 3 {
			m.seq++
			lines = append(lines, queue.Line{Seq: m.seq, JSON: fmt.Appendf(nil, `{"type":"printed","x":"%0300d"}`, 0)})
		}
		m.seq++
		person, printer := m.job*7919%20_000, m.job%600
		lines = append(lines, usageLine(usage.Record{
			Seq: m.seq, Time: at, Job: m.job, Printer: fmt.Sprint("ward-printer-", printer), Location: fmt.Sprint("Main building, ward ", printer/4),
			Owner: fmt.Sprintf("person:%012d", person), OwnerName: fmt.Sprint("Firstname Lastname ", person), Login: fmt.Sprint("login", person),
			Account: "cardiology", Sides: 3, Sheets: 2, Count: usage.Confirmed, State: "completed", Reason: "job-completed-successfully",
			Name: fmt.Sprintf("Discharge letter %d.pdf", m.job), Submitted: at, Format: "application/pdf", Bytes: 123_456, Pages: 3, Copies: 1,
		}))
	}
	return lines
}

func (m *month) report(b *testing.B) *usage.Report {
	report := usage.NewReport(usage.Query{Since: m.start, Until: m.end, Zone: time.UTC, By: "user"})
	_, err := m.tail.usage(b.Context(), queue.Version, usage.Range{}, usage.Range{Since: m.start, Until: m.end}, func(r *usage.Record) bool {
		report.Add(r)
		return true
	})
	if rows := report.Rows(); err != nil || len(rows) != 20_000 {
		b.Fatalf("%d rows, %v", len(rows), err)
	}
	return report
}

// A load is what printing does to the store, and the worst that it has met.
type load struct {
	read, batch time.Duration
	heap        uint64
}

func (l *load) during(b *testing.B, m *month, work func()) {
	runtime.GC()
	ctx, stop := context.WithCancel(b.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() {
		wait.Every(ctx, 50*time.Millisecond, func() {
			lines, began := m.lines(50), time.Now()
			commitLines(b, m.tail.store, lines, 0)
			l.batch = max(l.batch, time.Since(began))
			var stats runtime.MemStats
			runtime.ReadMemStats(&stats)
			l.heap = max(l.heap, stats.HeapInuse)
		})
	})
	running.Go(func() {
		wait.Every(ctx, time.Millisecond, func() {
			began := time.Now()
			_, _ = m.tail.store.Get(queue.Keys, []byte("key"))
			l.read = max(l.read, time.Since(began))
		})
	})
	work()
}
