package sim

import (
	"testing"

	"printq/integration/testsize"
	"printq/queue"
)

func discardPlan(seed uint64) Plan {
	p := burstPlan(seed)
	if p.Labels, p.Devices = true, []DeviceKind{Counted, Blind}; seed%3 == 0 {
		p = followPlan(seed / 3)
	}
	p.Discards = p.Version == queue.Version
	return p
}

// TestDiscards calls off one of several jobs in a stopped printer.
func TestDiscards(t *testing.T) {
	if testsize.NeedFull(t, "the cases are rare"); ranApart(t) {
		return
	}
	const seeds = 24
	runPlans(t, plansBy(t, seeds, discardPlan), seeds, []string{
		"discard: job returns, counted labels", "discard: job returns, blind labels", "discard: job returns, head", "discard: the count is full",
	})
}
