package sim

import (
	"slices"
	"testing"
	"time"

	"printq/queue"
)

// clockPlan has jobs before, while and after clocks are days or years ahead.
func clockPlan(seed uint64) Plan {
	p := Plan{Seed: seed, Members: 3, Printers: 1, Devices: []DeviceKind{Counted}, Version: queue.Version, InDoubt: "skip", Length: 60 * time.Second}
	if seed%4 == 0 {
		p.Members = 1
	}
	for i := range 25 {
		at := time.Duration(3+2*i) * time.Second
		p.Steps = append(p.Steps, Step{At: at, Kind: Submit, B: 8 + 16*i, C: int(seed) + i})
		if i == 4 {
			p.Steps = append(p.Steps, Step{At: at + time.Second, For: 24 * time.Second, Kind: Clock, B: -[]int{2, 40, 3650}[seed%3], C: int(seed)})
		}
	}
	return p
}

// leftAheadPlan leaves the log days ahead of members that have not seen the clocks return.
func leftAheadPlan(seed uint64) Plan {
	p := clockPlan(seed)
	p.Steps[slices.IndexFunc(p.Steps, func(s Step) bool { return s.Kind == Clock })].A = leaveAhead
	return p
}

// restPlan switches all members off while jobs with a time to live wait for their printer. Two hours count as a jump of the
// clocks, as a week does.
func restPlan(seed uint64) Plan {
	const rest = 2 * time.Hour
	p := clockPlan(seed)
	p.Outages, p.Length = true, rest+20*time.Second
	p.Steps = []Step{
		{At: 4 * time.Second, For: time.Minute, Kind: SwitchOff, B: 1},
		{At: 5 * time.Second, Kind: Submit, B: 9001, C: 5},
		{At: 5 * time.Second, Kind: Submit, B: 9002, C: 5},
		{At: 6 * time.Second, For: rest, Kind: Clock, A: restAll, B: -1},
	}
	return p
}

func TestLogAndClocksDifferAtAStart(t *testing.T) {
	for seed := range uint64(2) {
		if v := run(t, leftAheadPlan(seed), Mutant{}).Violation; v != nil {
			t.Errorf("seed %d, log ahead: %v", seed, v)
		}
		if r := run(t, restPlan(seed), Mutant{}); r.Violation != nil || r.Counts["job expired"] != 2 {
			t.Errorf("seed %d, after a rest: %d jobs expired, violation: %v", seed, r.Counts["job expired"], r.Violation)
		}
	}
}

func TestWrongClocksDoNoLastingHarm(t *testing.T) {
	for seed := range uint64(12) {
		if v := run(t, clockPlan(seed), Mutant{}).Violation; v != nil {
			t.Errorf("seed %d: %v", seed, v)
		}
	}
}

var clockBugs = []sourceBug{
	{
		name: "deletes-by-clocks-that-jumped",
		old:  `!without.IsZero() && without.Before(now) {`,
		new:  `!without.IsZero() && without.Before(now) && !PLANTED {`,
		plan: clockPlan, text: "has deleted",
	},
	{
		name: "one-clock-is-a-majority",
		old:  `case countNear(offsets, 0) >= majority:`,
		new:  `case countNear(offsets, 0) >= majority || PLANTED:`,
		plan: clockPlan, text: "ahead",
	},
	{
		name: "log-stays-ahead",
		old:  `if returned || c.lead.time.confirmed`,
		new:  `if returned && !PLANTED || c.lead.time.confirmed`,
		plan: clockPlan, text: "ahead",
	},
	{
		name: "leader-believes-its-own-clock",
		old:  `k.correction = median`,
		new:  `k.correction = median; if PLANTED { k.correction = 0 }`,
		plan: alone(Defect{Kind: WrongClock, Variant: dayAhead}), text: "ahead",
	},
	{
		name: "no-alarm-for-a-followers-clock",
		old:  `case len(off) > 0:`,
		new:  `case len(off) > 0 && !PLANTED:`,
		plan: alone(Defect{Kind: WrongClock, Member: 1}), text: "no alarm names it",
	},
	{
		name: "no-alarm-for-a-log-that-is-ahead",
		old:  `t.aheadFor > lastingTicks && !t.settingBack`,
		new:  `t.aheadFor > lastingTicks && !t.settingBack && !PLANTED`,
		plan: leftAheadPlan, text: "no alarm",
	},
	{
		name: "confirmed-clocks-set-nothing-back",
		old:  `c.lead.time.confirmed = jump{}, true`,
		new:  `c.lead.time.confirmed = jump{}, !PLANTED`,
		plan: leftAheadPlan, text: "log's time is",
	},
	{
		name: "time-stands-still-while-all-are-off",
		old:  `return c.membersTime().UnixNano()`,
		new:  `if PLANTED { return c.settledTime().UnixNano() }; return c.membersTime().UnixNano()`,
		plan: restPlan, text: "begins after",
	},
}
