package laser_test

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
	"printq/queue"
)

func TestPrinterThatStaysBusyAfterAJob(t *testing.T) {
	p, job := &FakePrinter{Status: Ready}, TextJob(2)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		p.Show(Printing)
		for n := range 3 {
			WantOut(t, d, Window(job, 0, 2, Page))
			began := time.Now()
			if r, err := d.Ready(t.Context(), job); err != nil || r.Counter != uint64(2*n+2) || n > 0 && time.Since(began) > 0 {
				t.Fatalf("after job %d: %+v, %v after %v", n+1, r, err, time.Since(began))
			}
		}
		WantOut(t, d, Window(job, 0, 2, Page))
		p.Answer("another host's page\f", new(0))
		if _, err := d.Ready(t.Context(), job); !errors.Is(err, device.ErrUsed) {
			t.Errorf("while another host prints: %v", err)
		}
	})
}

// The counter is where the last job left it, but only because the other host's first page is not out yet.
func TestAnotherHostsJobIsWaitedFor(t *testing.T) {
	p, job := &FakePrinter{Status: Ready, Pages: true, Ends: "END"}, TextJob(2)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		p.Show(Printing)
		WantOut(t, d, Window(job, 0, 2, Page))
		time.AfterFunc(20*time.Second, func() {
			p.Answer("\f", new(0))
			p.Show(Ready)
		})
		if r, err := d.Ready(t.Context(), job); err != nil || r.Counter != 3 {
			t.Errorf("%+v, %v", r, err)
		}
	})
}

func TestBusyPrinterThatCountsAtTheEndOfAJob(t *testing.T) {
	p, job := &FakePrinter{Status: Ready, Blank: true}, TextJob(10)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		p.Show(Printing)
		time.AfterFunc(90*time.Second, func() {
			p.Mu.Lock()
			defer p.Mu.Unlock()
			if strings.Count(p.Got.String(), "@PJL EOJ") == 1 {
				p.Count, p.Status = 8, Ready
			}
		})
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
		defer cancel()
		var reasons []string
		w := Window(job, 0, 8, Page)
		w.Waits = func(reason, _ string) { reasons = append(reasons, reason) }
		if sent, err := d.Send(ctx, w); err != nil || sent.Out != 8 || !slices.Equal(reasons, []string{"other-warning", ""}) {
			t.Errorf("%+v, %v, reasons %q", sent, err, reasons)
		}
	})
}

func TestPrinterThatWasIdleAfterAJobIsWaitedFor(t *testing.T) {
	p, job := &FakePrinter{Status: Ready}, TextJob(2)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		WantOut(t, d, Window(job, 0, 2, Page))
		p.Show(Printing)
		if r, err := d.Ready(t.Context(), job); !errors.Is(err, device.ErrUsed) {
			t.Errorf("%+v, %v", r, err)
		}
	})
}

// Another host's job follows ours at once, and needs 40 seconds for its first page. Its three pages precede those of our next job.
func TestEarlyJobIsNotConfirmedByOtherPages(t *testing.T) {
	for name, c := range map[string]struct {
		reports bool
		end     string
		out     int
		noPaper bool
	}{
		"counter":      {false, "", 2, true},
		"page reports": {true, "", 2, true},
		"job report":   {true, "PAGES=2", 2, false},
		"lost page":    {true, "PAGES=1", 1, false},
	} {
		p, job := &FakePrinter{Status: Ready, Pages: c.reports}, TextJob(2)
		WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
			p.Show(Printing)
			WantOut(t, d, Window(job, 0, 2, Page))
			if r, err := d.Ready(t.Context(), job); err != nil || r.Counts {
				t.Errorf("%s: %+v, %v", name, r, err)
			}
			conn := p.Conns[len(p.Conns)-1]
			time.AfterFunc(10*time.Second, func() { io.WriteString(conn, p.Answer("\f\f\f", new(0))) })
			time.AfterFunc(20*time.Second, func() {
				if c.end != "" {
					p.Show(Ready)
					io.WriteString(conn, "@PJL USTATUS JOB\r\nEND\r\nNAME=\""+job.Title()+"\"\r\n"+c.end+"\r\n\f")
				}
			})
			sent, err := d.Send(t.Context(), Window(job, 0, 2, func(int) (device.Piece, error) { return Piece("a\n"), nil }))
			if sent.Out != c.out || sent.NoPaper != c.noPaper || (err == nil) != (c.out == 2) {
				t.Errorf("%s: %+v, %v", name, sent, err)
			}
			p.Show(Printing)
			if r, err := d.Ready(t.Context(), job); !errors.Is(err, device.ErrUsed) {
				t.Errorf("%s: the next job: %+v, %v", name, r, err)
			}
		})
	}
}

// The printer drops the early job, and prints as many pages for another host.
func TestEarlyJobWithoutANamedCountIsOnlySent(t *testing.T) {
	unknown := TextJob(1)
	unknown.Pages = 0
	for _, job := range []device.Job{TextJob(2), unknown} {
		for _, p := range []*FakePrinter{{Status: Ready}, {Status: Ready, Pages: true}, {Status: Ready, Pages: true, Ends: "END"}} {
			WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
				p.Show(Printing)
				WantOut(t, d, Window(TextJob(2), 0, 2, Page))
				if _, err := d.Ready(t.Context(), job); err != nil {
					t.Fatal(err)
				}
				conn := p.Conns[len(p.Conns)-1]
				time.AfterFunc(10*time.Second, func() { io.WriteString(conn, p.Answer("\f\f", new(0))) })
				defer time.AfterFunc(50*time.Second, func() { p.Show(Ready) }).Stop()
				sent, err := d.Send(t.Context(), Window(job, 0, job.Units, func(int) (device.Piece, error) { return Piece("a\n"), nil }))
				if err != nil || !sent.NoPaper {
					t.Errorf("%d pages, page reports %v, end %q: %+v, %v", job.Pages, p.Pages, p.Ends, sent, err)
				}
			})
		}
	}
}

// A print agent opens its printer in the same term for every leader.
func TestOpenAtAPrinterThatStaysBusy(t *testing.T) {
	for name, c := range map[string]struct {
		opening device.Opening
		want    error
	}{
		"same term":       {device.Opening{}, nil},
		"another term":    {device.Opening{Token: queue.Token{Term: 2}}, device.ErrUsed},
		"pages in flight": {device.Opening{InFlight: true}, device.ErrUsed},
	} {
		p, job := &FakePrinter{Status: Ready}, TextJob(2)
		WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
			p.Show(Printing)
			WantOut(t, d, Window(job, 0, 2, Page))
			var motions atomic.Int64
			s, err := d.Open(device.CountMotion(t.Context(), &motions), c.opening)
			if moves := motions.Load() > 0; !errors.Is(err, c.want) || s.Counts || moves != (c.want == nil) {
				t.Errorf("%s: counts %v, moves %v, %v", name, s.Counts, moves, err)
			}
		})
	}
}

// The printer drops the first window of a longer job, and prints as many pages for another host.
func TestEarlyWindowAsksForItsCount(t *testing.T) {
	p, job := &FakePrinter{Status: Ready, Pages: true}, TextJob(3)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		p.Show(Printing)
		WantOut(t, d, Window(job, 0, 3, Page))
		if _, err := d.Ready(t.Context(), job); err != nil {
			t.Fatal(err)
		}
		conn := p.Conns[len(p.Conns)-1]
		time.AfterFunc(10*time.Second, func() {
			io.WriteString(conn, p.Answer("\f", new(0)))
			p.Mu.Lock()
			ends := strings.Count(p.Got.String(), "@PJL EOJ")
			p.Mu.Unlock()
			if ends == 2 {
				io.WriteString(conn, "@PJL USTATUS JOB\r\nEND\r\nNAME=\""+job.Title()+"\"\r\nPAGES=0\r\n\f")
			}
		})
		sent, err := d.Send(t.Context(), Window(job, 0, 1, func(int) (device.Piece, error) { return Piece("a\n"), nil }))
		if sent.Out != 0 || !errors.As(err, new(device.Lost)) {
			t.Errorf("%+v, %v", sent, err)
		}
	})
}

// A printer that reports its pages is not asked for its status during a job.
func TestEarlyJobAtAPrinterThatReportsJobs(t *testing.T) {
	p, job := &FakePrinter{Status: Ready, Pages: true}, TextJob(2)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		WantOut(t, d, Window(job, 0, 2, func(n int) (device.Piece, error) {
			io.WriteString(p.Conns[len(p.Conns)-1], "@PJL USTATUS JOB\r\nSTART\r\nNAME=\""+job.Title()+"\"\r\n\f")
			return Page(n)
		}))
		p.Show(Printing)
		if _, err := d.Ready(t.Context(), job); err != nil {
			t.Error(err)
		}
	})
}
