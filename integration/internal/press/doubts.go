package press

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/paper"
)

// noteDoubts counts the units of held jobs that are in doubt by why they are, and by what is on the paper of them.
func (p *Press) noteDoubts(held []*api.Job) {
	if p.whys == nil {
		p.whys = map[string]int{}
	}
	pages := p.Pages()
	for _, j := range held {
		if j.InDoubt == nil {
			continue
		}
		d := p.Documents[slices.Index(p.Jobs, j.ID)]
		for n := int(j.Printed) + 1; n <= int(lastDoubt(j)); n++ {
			p.whys[fmt.Sprintf("%s (%s)", j.InDoubt.Why, stateOf(d, n, pages))]++
		}
	}
}

// stateOf is what is on the paper of a page.
func stateOf(d paper.Document, n int, pages []emulator.Page) string {
	if len(d.Out(pages)[n-1]) > 0 {
		return "out"
	}
	begin := fmt.Appendf(nil, "=== %s, page %d ===", d.Name, n)
	if slices.ContainsFunc(pages, func(p emulator.Page) bool { return bytes.Contains(p.Data, begin) }) {
		return "torn"
	}
	return "not out"
}

// Attend answers the doubt that the device waits for, if there is one and the printer is at rest.
func (p *Press) Attend(ctx context.Context, c *harness.Cluster) {
	c.T.Helper()
	var printer api.Printer
	if err := c.Call(ctx, http.MethodGet, "/v1/printers/"+p.Name, nil, &printer); err != nil {
		c.T.Fatal(err)
	}
	if printer.Status[0].WaitsFor != 0 && p.Rests() && !p.Resolve(ctx, c, p.Settle(ctx, c)) {
		c.T.FailNow()
	}
}

// Finish answers doubts until all jobs have ended, or the paper contradicts the log.
func (p *Press) Finish(ctx context.Context, c *harness.Cluster) {
	c.T.Helper()
	for held := p.Settle(ctx, c); len(held) > 0 && p.Resolve(ctx, c, held); {
		held = p.Settle(ctx, c)
	}
}

// Reckon looks at the paper of what is in doubt, has the rest printed, and compares everything.
func Reckon(ctx context.Context, c *harness.Cluster, presses []*Press) {
	c.T.Helper()
	for _, p := range presses {
		p.Finish(ctx, c)
		tally, wrong := p.Verdict(p.Pages())
		c.T.Logf("%-10s %3d jobs: %v; in doubt were %d jobs, %d units", p.Name, len(p.Jobs), tally, p.Doubts, p.inDoubt)
		for _, why := range slices.Sorted(maps.Keys(p.whys)) {
			c.T.Logf("%-10s %3d units: %s", "", p.whys[why], why)
		}
		for _, w := range wrong {
			c.T.Error(w)
		}
	}
	for _, p := range presses {
		if (p.Name == "tray") && p.Doubts > 0 {
			c.T.Errorf("%s: %d jobs were in doubt on a fenced device", p.Name, p.Doubts)
		}
	}
	c.CompareLogs(ctx)
}
