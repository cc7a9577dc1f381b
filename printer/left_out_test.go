package printer

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/testrenderer"
	"printq/printer/render/rendertest"
	"printq/queue"
	"printq/queue/queuepb"
)

// A lateFlawLog replaces the document of job 1 when it is planned, so the inspection sees no flaw, however fast it is. It also
// loses the first Warn.
type lateFlawLog struct {
	*fakeLog
	flawed []byte
	lost   bool
}

func (l *lateFlawLog) Decide(term uint64, c *queuepb.Command) bool {
	if c.GetWarn() != nil && !l.lost {
		l.lost = true
		return true
	}
	if plan := c.GetPlan(); plan != nil {
		l.mu.Lock()
		l.documents[1] = string(l.flawed)
		l.mu.Unlock()
		l.driver.post(func(l *loop) { l.workers[plan.Device].document.close() })
	}
	return l.fakeLog.Decide(term, c)
}

// A drawnFence is a fenced device that needs rendered pages.
type drawnFence struct{ fakeDevice }

func (f *drawnFence) Open(ctx context.Context, o device.Opening) (device.State, error) {
	s, err := f.fakeDevice.Open(ctx, o)
	s.Formats, s.Drawing = []string{document.PWG}, coarse
	return s, err
}

func TestLeftOutAfterInspection(t *testing.T) {
	t.Parallel()
	const farPath = "0 0 m 20000 0 l 20000 9000 l B"
	r, whole := testrenderer.Borrow(t), blind()
	whole.Class = queue.WholeJob
	stream := func(s device.State) device.Device {
		return &plainDevice{state: s, drawnPaper: drawnPaper{t: t, renderer: r}}
	}
	for name, c := range map[string]struct {
		device         device.Device
		page, failover int // the flawed page, and the one before which the leader changes
	}{
		"counted":         {stream(counted()), 4, 0},
		"blind":           {stream(blind()), 1, 0},
		"failover before": {stream(counted()), 4, 2},
		"failover after":  {stream(counted()), 1, 3},
		"spooler":         {&plainSpooler{state: whole, drawnPaper: drawnPaper{t: t, renderer: r}}, 4, 0},
		"fenced":          {&drawnFence{fakeDevice{fence: device.NewFence("e", "c")}}, 4, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pages := make([]string, 4)
			sound := rendertest.PDF(pages...)
			pages[c.page-1] = farPath
			l := &lateFlawLog{fakeLog: newFakeLog(t), flawed: rendertest.PDF(pages...)}
			l.driver = New(l, Options{Member: 1, Renderer: r, Dir: t.TempDir(), Open: func(string) (device.Device, error) { return c.device, nil }})
			if d, is := c.device.(*plainDevice); is {
				var once sync.Once
				d.before = func(unit int) error {
					if unit == c.page && l.warningCodes() == "" {
						t.Error("the page was sent before its warning was committed")
					}
					if unit == c.failover {
						once.Do(func() {
							l.awaitJob(1, fmt.Sprint("processing job-printing ", unit-1))
							l.lead()
						})
					}
					return nil
				}
			}
			var running sync.WaitGroup
			running.Go(func() { _ = l.driver.Run(t.Context()) })
			t.Cleanup(running.Wait)
			l.printer("p", "tray:/p")
			l.lead()
			l.submitNew(2, document.PDF, sound, 1, 1, "print-scaling=fit")
			l.awaitUnits(1, len(pages))
			expect(t, l.warningCodes(), "content-left-out")
			l.mu.Lock()
			defer l.mu.Unlock()
			if j, _ := l.state.Job(1, l.records); !strings.Contains(fmt.Sprint(queue.WarningsOf(j.Warnings)), fmt.Sprint("page ", c.page)) {
				t.Errorf("the warnings do not name page %d: %v", c.page, j.Warnings)
			}
		})
	}
}
