package sim

import (
	"flag"
	"testing"

	"printq/integration/testsize"
)

var receiptSeeds = flag.Uint64("receipts", 20, "the number of plans that TestReceipts runs")

// receiptPlan is the plan of a seed with receipt printers, at which every job asks for the cash drawer.
func receiptPlan(seed uint64) Plan { return tillPlan(seed).withReceipts() }

// unsoundPlan is a receiptPlan whose printers are shared or count late.
func unsoundPlan(seed uint64) Plan {
	p := receiptPlan(seed)
	p.UnsoundCounters = true
	return p
}

func TestReceipts(t *testing.T) {
	testReceipts(t, receiptPlan, "receipt: counted after a failover", "receipt: not counted after a failover")
}

func TestUnsoundReceiptCounters(t *testing.T) {
	testReceipts(t, unsoundPlan, "receipt: counter is late", "receipt: counter is too high", "receipt: failover at a distrusted counter")
}

func testReceipts(t *testing.T, plan func(seed uint64) Plan, events ...string) {
	testsize.SkipQuick(t, "it simulates many plans")
	if ranApart(t) {
		return
	}
	var counts Counts
	for seed := uint64(1); seed <= *receiptSeeds; seed++ {
		r := run(t, plan(seed), Mutant{})
		if counts.Merge(r.Counts); r.Violation != nil {
			t.Errorf("seed %d with receipt printers: %v", seed, r.Violation)
		}
	}
	for _, event := range events {
		if t.Log(counts[event], event); counts[event] == 0 {
			t.Errorf("%q has never happened", event)
		}
	}
}

// receiptBugs break rule R39.
var receiptBugs = []sourceBug{
	{
		name: "receipt-confirmed-without-a-rise",
		old:  `c.due > 0 && c.rise == c.due`,
		new:  `c.due > 0 && (c.rise == c.due || PLANTED && c.rise == 0)`,
		plan: receiptPlan,
		text: "units are recorded",
	},
	{
		name: "receipt-distrust-forgotten",
		old:  "		opening.Traits = p.traits\n",
		new:  "		if !PLANTED {\n			opening.Traits = p.traits\n		}\n",
		plan: unsoundPlan,
		text: "units are recorded",
	},
	{
		name: "receipt-counted-from-an-old-reading",
		old:  "		r.Counter = s.Counter\n",
		new:  "		if !PLANTED {\n			r.Counter = s.Counter\n		}\n",
		plan: receiptPlan,
		text: "units are recorded",
	},
}
