package printer

import (
	"fmt"
	"testing"

	"printq/integration/emulator"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestForcedCancelOutlastsTheLeader(t *testing.T) {
	t.Parallel()
	x := newIPPRig(t, nil, emulator.IPPOptions{Pages: func(data []byte) [][]byte { return [][]byte{data} }})
	until := func(holds func(queue.Drive) bool) {
		await(t, func() string {
			x.mu.Lock()
			defer x.mu.Unlock()
			return fmt.Sprint(holds(x.state.Drive(1)))
		}, "true")
	}
	x.emulated.AfterPages(1, x.emulated.PaperOut)
	x.submit(document.Text, []byte("a\f"), 3)
	until(func(d queue.Drive) bool { return d.Work != nil && d.Work.Sent > 0 && len(x.emulated.Pages()) == 1 })
	x.lose()
	x.fact(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1, Force: true}}})
	x.lead()
	until(func(d queue.Drive) bool { return d.Resumed && d.Abandoned == nil })
	x.emulated.PaperIn()
	until(func(queue.Drive) bool { return x.emulated.Idle() })
	if n := len(x.emulated.Pages()); n != 1 {
		t.Errorf("%d pages came out, want 1", n)
	}
}
