package socket

import (
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// A job that is canceled at the control panel is neither completed nor resumed: it is in doubt until somebody answers.
func TestCanceledAtThePanel(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 3*time.Minute)
	head := press.NewHead(t, t.TempDir())
	c := harness.StartCluster(ctx, t, "--device-secrets", head.File)
	models := map[string]emulator.Options{"direct": {}, "head": {}, "silent": counters["only END"]}
	var presses []*press.Press
	for name, model := range models {
		p, printer := press.JetDirect(t, name, "", model, true)
		if name == "head" {
			p = head.Press(c, p)
		}
		printer.AfterPages(1, printer.CancelJob)
		p.Make(ctx, c)
		p.Submit(ctx, c, 3)
		presses = append(presses, p)
	}
	for _, p := range presses {
		held := p.Settle(ctx, c)
		if len(held) != 1 || len(p.Pages()) != 1 || !p.Resolve(ctx, c, held) {
			t.Fatalf("%s: %d pages are out\n%s", p.Name, len(p.Pages()), c.Describe(p.Jobs))
		}
		if why := held[0].InDoubt.Why; !strings.Contains(why, map[string]string{"direct": "canceled at the printer", "silent": "counted 1 of the last 3", "head": "cut off"}[p.Name]) {
			t.Errorf("%s is in doubt because %s", p.Name, why)
		}
		held = p.Settle(ctx, c)
		if tally, wrong := p.Verdict(p.Pages()); len(held) > 0 || len(wrong) > 0 || len(p.Pages()) != 3 {
			t.Errorf("%s, after the answer: %v %q\n%s", p.Name, tally, wrong, c.Describe(p.Jobs))
		}
	}
}
