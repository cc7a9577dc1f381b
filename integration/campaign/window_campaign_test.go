package campaign

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
)

// withPath gives a laser printer five sheets under way.
func withPath(o emulator.Options) emulator.Options {
	o.PageTime = 20 * time.Millisecond
	o.Mechanics = emulator.Mechanics{PathTime: 5 * o.PageTime, StartTime: 6 * o.PageTime, StatusLag: o.PageTime}
	return o
}

// TestWindowCampaign is TestDeviceCampaign for laser printers with a paper path, whose windows slide when the accident happens.
func TestWindowCampaign(t *testing.T) {
	t.Parallel()
	rounds := 4
	if testsize.Long() {
		rounds = 200
	}
	ctx := harness.Within(t, 150*time.Second)
	c := harness.StartCluster(ctx, t)
	var presses []*press.Press
	for i, o := range []emulator.Options{{}, press.Small(emulator.Options{}, 0), {NoResult: true}} {
		p, jet := press.JetDirect(t, fmt.Sprint("laser", i), "", withPath(o), true)
		p.Accidents["jam"] = func(pause func()) { jet.Jam(); pause(); jet.ClearJam() }
		p.Make(ctx, c)
		presses = append(presses, p)
	}
	happened := map[string]int{}
	for n := range rounds {
		var before []int
		for _, p := range presses {
			before = append(before, len(p.Pages()))
			p.Submit(ctx, c, 30)
		}
		victim := presses[n%len(presses)]
		harness.Until(ctx, t, "the window slides", func() bool {
			victim.Attend(ctx, c)
			return len(victim.Pages()) >= before[n%len(presses)]+10+n%7
		})
		name := "leader killed"
		if names := slices.Sorted(maps.Keys(victim.Accidents)); n%2 == 1 {
			name = names[n/2%len(names)]
			victim.Accidents[name](func() { harness.Sleep(ctx, 200*time.Millisecond) })
		} else {
			leader := c.Leader(ctx)
			c.Kill(leader)
			c.Start(leader)
		}
		happened[name]++
		for _, p := range presses {
			p.Finish(ctx, c)
		}
	}
	c.Ready(ctx, c.Members...)
	t.Log(counts(happened))
	press.Reckon(ctx, c, presses)
}

type received struct {
	mu   sync.Mutex
	data []byte
}

func (r *received) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.data = append(r.data, p...)
	return len(p), nil
}

// Each window that runs empty ends the printer's data. Only the first and the last should, unless a busy machine holds up another.
func TestLongJobIsNotSentInWindows(t *testing.T) {
	t.Parallel()
	const windows = 10
	ctx := harness.Within(t, time.Minute)
	c, got := harness.StartCluster(ctx, t), new(received)
	p := press.Socket(t, "laser", "", withPath(emulator.Options{Received: got}), true)
	p.Make(ctx, c)
	p.Submit(ctx, c, 8*windows)
	press.Reckon(ctx, c, []*press.Press{p})
	got.mu.Lock()
	defer got.mu.Unlock()
	if n := bytes.Count(got.data, []byte("ENTER LANGUAGE")); n == 0 || n >= windows {
		t.Errorf("the job came in %d parts", n)
	}
}

// A PDF is known to have one page only when it has been read. The first sheet stays in the printer until the next job is there too.
func TestRenderedPagesFollowEachOther(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 6*time.Minute) // the renderer may have to be compiled
	c, got := harness.StartCluster(ctx, t), new(received)
	p := press.Socket(t, "laser", "?speaks=pcl&dpi=75", withPath(emulator.Options{Received: got}), true)
	p.WithPDFs(press.NewPDFReader(t)).Make(ctx, c)
	held, release := context.WithCancel(ctx)
	defer release()
	p.Printer.DuringPage(1, func() { <-held.Done() })
	for range 4 {
		p.Submit(ctx, c, 1)
	}
	harness.Until(ctx, t, "the printer has several jobs", func() bool {
		got.mu.Lock()
		defer got.mu.Unlock()
		return bytes.Count(got.data, []byte("@PJL EOJ")) > 1
	})
	release()
	press.Reckon(ctx, c, []*press.Press{p})
}
