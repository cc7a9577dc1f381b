package printer

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/integration/emulator"
	"printq/printer/document"
	"printq/printer/reach"
	"printq/printer/render/rendertest"
	"printq/queue"
	"printq/queue/queuepb"
)

// A spoolerRig is the real driver and IPP client in front of an emulated laser, in virtual time. The laser's first sheet is out after
// 11 seconds, and then one each second.
type spoolerRig struct {
	*fakeLog
	laser  *emulator.IPP
	conns  chan net.Conn
	closed context.Context
	close  context.CancelFunc
	stuck  atomic.Int64 // the job whose document does not get through
	jobs   uint64
	most   int // jobs that were in the printer at once
}

func (x *spoolerRig) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 631} }
func (x *spoolerRig) Close() error   { x.close(); return nil }

func (x *spoolerRig) Accept() (net.Conn, error) {
	select {
	case c := <-x.conns:
		return c, nil
	case <-x.closed.Done():
		return nil, net.ErrClosed
	}
}

func (x *spoolerRig) dial(ctx context.Context, _ reach.Ports, _ string, _ time.Duration) (net.Conn, error) {
	near, far := net.Pipe()
	select {
	case x.conns <- stickyConn{far, x}:
		return near, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-x.closed.Done():
		return nil, net.ErrClosed
	}
}

type stickyConn struct {
	net.Conn
	rig *spoolerRig
}

func (c stickyConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	for c.rig.closed.Err() == nil && bytes.Contains(p[:n], fmt.Appendf(nil, "<%d>", c.rig.stuck.Load())) {
		time.Sleep(time.Second)
	}
	return n, err
}

func withSpooler(t *testing.T, query string, o emulator.IPPOptions, test func(*spoolerRig)) {
	synctest.Test(t, func(t *testing.T) {
		o.PageTime, o.Mechanics = time.Second, emulator.Mechanics{StartTime: 6 * time.Second, PathTime: 5 * time.Second}
		x := &spoolerRig{laser: emulator.NewIPP(o), conns: make(chan net.Conn)}
		x.closed, x.close = context.WithCancel(context.Background())
		go func() { _ = x.laser.Serve(x) }()
		t.Cleanup(func() { _ = x.laser.Close() })
		uri := "ipp://127.0.0.1/ipp/print" + query
		d, err := Opener{Policy: reach.Unlimited().At("pipes", x.dial)}.Open(uri)
		if err != nil {
			t.Fatal(err)
		}
		x.fakeLog = printAs(t, uri, d, Options{})
		test(x)
	})
}

// add submits jobs of one unit. If pages is 0, their number is not known.
func (x *spoolerRig) add(jobs int, pages uint32) {
	for range jobs {
		x.jobs++
		x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.Text, Units: 1, Pages: pages, Copies: 1}, fmt.Sprintf("<%d>\f", x.jobs))
	}
}

func (x *spoolerRig) open() int {
	ended := func(j emulator.JobView) bool { return !strings.HasPrefix(j.State, "p") }
	return len(slices.DeleteFunc(x.laser.Jobs(), ended))
}

func (x *spoolerRig) pass(seconds int) {
	for range 10 * seconds {
		time.Sleep(time.Second / 10)
		synctest.Wait()
		x.most = max(x.most, x.open())
	}
}

// expect checks the paper, and that exactly those jobs are completed.
func (x *spoolerRig) expect(want ...uint64) {
	x.t.Helper()
	var paper, completed []uint64
	for i, page := range x.laser.Pages() {
		paper = append(paper, 0)
		_, _ = fmt.Sscanf(string(page.Data), "<%d>", &paper[i])
	}
	var states []string
	for _, job := range firstJobs(x.jobs) {
		if states = append(states, x.job(job)); strings.HasPrefix(x.job(job), "completed job-completed-successfully") {
			completed = append(completed, job)
		}
	}
	if !slices.Equal(paper, want) || !slices.Equal(completed, slices.Sorted(slices.Values(want))) {
		x.t.Errorf("paper %v, completed %v, want %v; jobs: %q", paper, completed, want, states)
	}
}

func (x *spoolerRig) expectMost(want int) {
	x.t.Helper()
	if x.most != want {
		x.t.Errorf("the printer had %d jobs at once, want %d", x.most, want)
	}
}

func (x *spoolerRig) expectNoTrouble() {
	x.t.Helper()
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, c := range x.decided {
		if c.GetYield() != nil || c.GetReport().GetReason() != "" {
			x.t.Errorf("the driver proposed %v", c)
		}
	}
}

func (x *spoolerRig) callOff(job uint64, force bool) {
	x.fact(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job, Force: force}}})
}

func firstJobs(n uint64) (jobs []uint64) {
	for i := range n {
		jobs = append(jobs, i+1)
	}
	return jobs
}

func TestSpoolerKeepsRunning(t *testing.T) {
	t.Parallel()
	withSpooler(t, "", emulator.IPPOptions{}, func(x *spoolerRig) {
		x.add(30, 1)
		x.pass(41) // the printer needs 40
		x.expect(firstJobs(30)...)
		x.expectMost(6)
		x.expectNoTrouble()
	})
}

// addSheets submits jobs of several pages. The pages count up from 1.
func (x *spoolerRig) addSheets(jobs, pages int) {
	for job := range jobs {
		data := ""
		for page := range pages {
			data += fmt.Sprintf("sheet%d\n\f", job*pages+page+1)
		}
		x.submitDocument(&queuepb.Submit{
			Printer: "p", Format: document.Text, Units: uint32(pages), Pages: uint32(pages), Copies: 1,
			Intake: &queuepb.Intake{Edition: queue.Edition(queue.Version)},
		}, data)
	}
}

func TestSpoolerKeepsRunningBetweenLongerJobs(t *testing.T) {
	t.Parallel()
	for _, pages := range []int{2, 5} {
		withSpooler(t, "", emulator.IPPOptions{Formats: []string{"text/plain"}}, func(x *spoolerRig) {
			x.addSheets(30/pages, pages)
			x.pass(42) // the printer needs 40
			if n := len(x.laser.Pages()); n != 30 || x.laser.Starts() != 1 {
				x.t.Errorf("jobs of %d pages: %d pages are out, and the engine has started %d times", pages, n, x.laser.Starts())
			}
			x.expectNoTrouble()
		})
	}
}

func TestSpoolerWindow(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		query, says    string
		takes, most    int
		uncounted      bool
		busyAtDocument bool
	}{
		"window=1":          {query: "?window=1", most: 1},
		"window=3":          {query: "?window=3", most: 3},
		"jobs=1":            {query: "?jobs=1", most: 1},
		"jobs=2":            {query: "?jobs=2&window=3", most: 2},
		"one job at a time": {takes: 1, most: 1},
		"two at a time":     {takes: 2, most: 2},
		"busy for data":     {busyAtDocument: true, most: 2},
		"unknown pages":     {uncounted: true, most: 2}, // the last two
		"CUPS":              {says: "cups-version=2.4.2", most: 1},
		"banners":           {says: "job-sheets-default=standard", most: 1},
		"two engines":       {says: "output-device-supported=a,b", most: 1},
	} {
		t.Run(name, func(t *testing.T) {
			withSpooler(t, c.query, emulator.IPPOptions{MaxJobs: c.takes, Describe: saying(c.says)}, func(x *spoolerRig) {
				x.add(1, 1)
				if x.pass(1); c.busyAtDocument {
					x.laser.RefuseNext(goipp.OpSendDocument, goipp.StatusErrorBusy)
				}
				if c.uncounted {
					x.add(1, 0)
					x.pass(5)
					x.expectMost(1)
				}
				x.add(4-int(x.jobs), 1)
				x.pass(60)
				x.expect(1, 2, 3, 4)
				x.expectMost(c.most)
				x.expectNoTrouble()
			})
		})
	}
}

func TestSpoolerCancelsJobsAhead(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ force, failover bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			withSpooler(t, "", emulator.IPPOptions{}, func(x *spoolerRig) {
				x.add(8, 1)
				x.pass(1)
				x.laser.PaperOut()
				if x.pass(60); c.failover {
					x.lose()
				}
				before := x.open()
				x.callOff(2, c.force)
				x.fact(&queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: 4, Force: c.force}}})
				if x.callOff(6, c.force); c.failover {
					x.lead()
				}
				if x.pass(1); x.open() != before-3 || x.reason(1) != "media-empty" {
					t.Errorf("the printer has %v, and the reason %q", x.laser.Jobs(), x.reason(1))
				}
				x.laser.PaperIn()
				x.pass(60)
				x.expect(1, 3, 5, 7, 8)
			})
		})
	}
}

func TestSpoolerCancelsDuringAHandover(t *testing.T) {
	t.Parallel()
	for jobs, pages := range map[int]uint32{1: 20, 4: 1} {
		withSpooler(t, "", emulator.IPPOptions{}, func(x *spoolerRig) {
			x.add(jobs, pages)
			x.pass(1)
			_ = x.driver.Finish(x.t.Context())
			x.callOff(uint64(jobs), false)
			if x.pass(60); len(x.laser.Pages()) > 3 {
				t.Errorf("%d jobs: the printer has %v", jobs, x.laser.Jobs())
			}
		})
	}
}

// A job whose sheet is jammed does not end when it is canceled.
func TestSpoolerCancelsBehindAJam(t *testing.T) {
	t.Parallel()
	for _, force := range []bool{false, true} {
		withSpooler(t, "", emulator.IPPOptions{}, func(x *spoolerRig) {
			x.add(6, 1)
			x.pass(6)
			time.Sleep(time.Second / 2)
			x.laser.Jam()
			for _, job := range firstJobs(6) {
				x.callOff(job, force)
			}
			x.pass(1)
			x.laser.ClearJam()
			if x.pass(30); len(x.laser.Pages()) != 1 {
				t.Errorf("force %v: the printer has %v", force, x.laser.Jobs())
			}
		})
	}
}

func TestStoppedSpoolerGetsNoFollower(t *testing.T) {
	t.Parallel()
	withSpooler(t, "", emulator.IPPOptions{}, func(x *spoolerRig) {
		x.add(1, 1)
		x.pass(2)
		x.laser.Jam()
		x.add(2, 1)
		x.pass(60)
		x.expectMost(1)
		x.laser.ClearJam()
		x.pass(40)
		x.expect(1, 2, 3)
	})
}

func TestSpoolerFailover(t *testing.T) {
	t.Parallel()
	for _, history := range []int{1, 3, 100} {
		withSpooler(t, "", emulator.IPPOptions{History: history}, func(x *spoolerRig) {
			x.add(5, 1) // these show how short the history is
			x.pass(20)
			x.add(7, 1)
			x.most = 0
			x.pass(2)
			x.expectMost(min(history, 6))
			ctx, cancel := context.WithTimeout(x.t.Context(), time.Second/10)
			defer cancel()
			if err := x.driver.Finish(ctx); err != nil {
				t.Errorf("handover: %v", err)
			}
			x.lose()
			x.pass(20)
			x.lead()
			x.pass(90)
			x.expect(firstJobs(12)...)
		})
	}
}

func TestSpoolerIsWatchedDuringATransfer(t *testing.T) {
	t.Parallel()
	withSpooler(t, "", emulator.IPPOptions{}, func(x *spoolerRig) {
		x.stuck.Store(3)
		x.add(3, 1)
		x.pass(13)
		x.expect(1, 2)
		x.stuck.Store(0)
		x.pass(20)
		x.expect(1, 2, 3)
	})
}

func TestSpoolerLosesPower(t *testing.T) {
	t.Parallel()
	withSpooler(t, "", emulator.IPPOptions{}, func(x *spoolerRig) {
		x.add(8, 1)
		x.pass(2)
		if err := x.laser.Reboot(); err != nil {
			t.Error(err)
		}
		x.pass(60)
		x.expect(7, 8) // a doubt about one sheet holds up no other job
		for _, job := range firstJobs(8) {
			if state := x.job(job); strings.Contains(state, "doubt") != (job <= 6) {
				t.Errorf("job %d is %s", job, state)
			}
		}
	})
}

// A printer may find out only later that it cannot read a document. Each such job begins again with rendered pages.
func TestSpoolerRejectsJobsAhead(t *testing.T) {
	t.Parallel()
	o := emulator.IPPOptions{Formats: []string{document.PDF, document.PWG}, Unreadable: []string{document.PDF}, ReadsLate: true, Describe: saying("")}
	x := newIPPRig(t, rendertest.Borrow(t), o)
	for range 3 {
		x.submit(document.PDF, rendertest.Coded(1), 1)
	}
	await(t, func() string {
		x.mu.Lock()
		defer x.mu.Unlock()
		d := x.state.Drive(1)
		return fmt.Sprint(len(d.Ahead()), d.Work != nil && d.Work.Sent == 1)
	}, "2 true")
	x.emulated.ReadDocuments()
	for _, job := range firstJobs(3) {
		x.awaitUnits(job, 1)
	}
	if n := len(x.emulated.Pages()); n != 3 {
		t.Errorf("%d pages came out, want 3", n)
	}
}
