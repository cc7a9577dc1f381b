package sites

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/paper"
)

// A largeJob is a document of the campaign that is canceled at its third page. Its printer stays there until the line works again,
// since an agent that is cut off cannot know of the cancel.
type largeJob struct {
	paper.Document
	id      uint64
	reached atomic.Bool
	goOn    func()

	canceled, probed bool
	canceledAt       time.Time
	stood            time.Duration // after that
}

// submitLarge submits text, which has a unit for each page, or PCL, which is one unit.
func (b *branch) submitLarge(ctx context.Context, pcl bool) {
	p := b.bulk
	l := &largeJob{Document: paper.Document{Name: fmt.Sprintf("%s job %d", p.Name, len(p.Jobs)+1), Pages: 100, Size: 16 << 10}}
	stalled, goOn := context.WithCancel(b.c.T.Context())
	p.Printer.DuringPage(3, func() {
		p.Printer.Hang(true) // or further sheets would enter the paper path
		defer p.Printer.Hang(false)
		l.reached.Store(true)
		<-stalled.Done()
	})
	d := harness.TextOf(p.Name, l.Name, l.Pages, 1)
	if d.Data = harness.InMemory(l.Text()); pcl {
		d.Data, d.Pages = harness.InMemory(fmt.Appendf(nil, "\x1bE%s\x1bE", l.Text())), d.Pages[:1]
	}
	_, err := d.Send(ctx, b.c.Client)
	b.computer.must(err)
	l.id, l.goOn, b.large, p.Jobs = d.Job, goOn, l, append(p.Jobs, d.Job)
}

// cancelLarge cancels the large job if it has come far enough, or is in doubt.
func (b *branch) cancelLarge(ctx context.Context) {
	l := b.large
	if l == nil || l.canceled {
		return
	}
	held := jobOf(ctx, b.c, l.id).State == "held"
	if held && !b.excused[b.bulk] {
		b.c.T.Fatalf("job %d is held, and no death of its agent explains that (%s)\n%s", l.id, b.fault, b.c.Describe([]uint64{l.id}))
	}
	if l.canceled = held || l.reached.Load(); l.canceled {
		l.canceledAt = time.Now()
		call[api.Job](ctx, b.c, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", l.id), nil)
	}
}

// largeHasEnded reports whether no large job is left. It is called when the fault is over and all other jobs are completed.
func (b *branch) largeHasEnded(ctx context.Context) bool {
	l := b.large
	if l == nil || !l.canceled {
		return l == nil
	}
	if !l.probed { // a later job shows that the line works
		l.probed = true
		b.submit(ctx, b.presses[0], 1)
		return false
	}
	l.goOn()
	l.stood = cmp.Or(l.stood, time.Since(l.canceledAt))
	j := jobOf(ctx, b.c, l.id)
	if !api.Ended(j.State) || !b.bulk.Rests() {
		return false
	}
	b.judgeLarge(j)
	b.large = nil
	return true
}

// judgeLarge requires that the new paper is a beginning of the document, and that the job's record agrees with it.
func (b *branch) judgeLarge(j *api.Job) {
	sheets := b.bulk.Pages()[b.bulkSheets:]
	b.bulkSheets += len(sheets)
	out := 0
	for i, at := range b.large.Out(sheets) {
		if i == out && len(at) == 1 && at[0] == i {
			out++
		}
	}
	right := out == len(sheets) && (j.Units == 1 || out == int(j.Printed))
	if d := j.InDoubt; d != nil { // the last sheet may be torn
		excused := b.excused[b.bulk] || b.large.stood > 5*time.Second // a cancel gives up on a printer that stands for ten
		right = out >= len(sheets)-1 && (j.Units == 1 || excused && out >= int(j.Printed) && len(sheets) <= int(max(d.To, d.Last)))
	}
	if !right || j.State != "canceled" || out > b.large.Pages/2 {
		b.c.T.Errorf("%s: %d sheets, of which the first %d are right (%s)\n%s", b.large.Name, len(sheets), out, b.fault, b.c.Describe([]uint64{j.ID}))
	}
}
