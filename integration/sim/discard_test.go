package sim

import (
	"testing"
	"time"

	"printq/integration/testsize"
	"printq/queue"
)

// discardPlan has bursts of labels at heads and agents, at a pool, or at one printer that waits for answers.
func discardPlan(seed uint64) Plan {
	p := orderPlan(seed)
	switch seed % 6 {
	case 0:
		p.Devices[0], p.Runs = Head, true
	case 3:
		p = followPlan(seed)
		p.InDoubt = "wait"
	case 1:
		p = burstPlan(seed)
		p.Labels, p.Devices = true, []DeviceKind{Counted, Blind}
	}
	p.Discards = p.Version == queue.Version
	return p
}

func orderPlan(seed uint64) Plan {
	p := burstPlan(seed)
	p.Pool, p.InDoubt, p.Steps = false, "wait", p.Steps[1:]
	p.Labels, p.Quantities, p.Discards = true, true, true
	p.Devices[0] = []DeviceKind{Counted, Blind}[seed%2]
	return p
}

// discardBug is pieceBug for plans with discards.
func discardBug(name, before, statement, text string) sourceBug {
	b := pieceBug(name, before, statement, text)
	b.plan = orderPlan
	return b
}

var discardBugs = []sourceBug{
	discardBug("neighbor-reserves-nothing", "j := t.jobs[d.Neighbors[i]]", "return", "overtakes"),
	{
		name: "dropped-label-is-counted", plan: func(seed uint64) Plan { return orderPlan(2 * seed) }, text: "is completed",
		old: "CalledOff: d.stopsAJob()", new: "CalledOff: !PLANTED && d.stopsAJob()",
	},
}

// TestDiscards calls off one of several jobs in a stopped printer.
func TestDiscards(t *testing.T) {
	if testsize.NeedFull(t, "the cases are rare"); ranApart(t) {
		return
	}
	const seeds = 48
	runPlans(t, plansBy(t, seeds, discardPlan), seeds, []string{
		"discard: job returns, counted labels", "discard: job returns, blind labels", "discard: job returns, head", "discard: the count is full",
		"discard: neighbor in doubt, counted labels", "discard: neighbor in doubt, blind labels", "discard: neighbor in doubt, head",
		"discard: canceled at the panel, blind labels", "discard: the count is distrusted", "discard: handover waits for labels",
		"discard: in doubt after a cancel at the panel",
	})
}

// TestDriverLabels runs labels that have settings and a time to live.
func TestDriverLabels(t *testing.T) {
	if testsize.NeedFull(t, "it repeats the plans of TestDiscards"); ranApart(t) {
		return
	}
	seeds, required := 6, []string{"ahead: label repeats the settings", "ahead: label has a time to live"}
	if testsize.Long() {
		seeds, required = 46, append(required, "ahead: label expires in the printer")
	}
	runPlans(t, plansBy(t, uint64(seeds), func(seed uint64) Plan {
		p := discardPlan(seed)
		p.drivers, p.Length = true, p.Length+30*time.Second
		return p
	}), seeds, required)
}
