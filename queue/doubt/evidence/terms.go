package evidence

import (
	"strconv"

	"printq/internal/decision"
)

// This file defines the conditions and outcomes in which the table is written.

var is, when = decision.Is[*count], decision.When[*count, outcome]

func since(version uint32) decision.Condition[*count] {
	return is("the cluster version is at least "+strconv.Itoa(int(version)), func(c *count) bool { return c.Version >= version })
}

var (
	// What was sent.
	inFlight  = is("units were in flight", func(c *count) bool { return c.Announced > c.Recorded })
	pages     = is("the units are pages", func(c *count) bool { return !c.Labels })
	labels    = is("the units are labels", func(c *count) bool { return c.Labels })
	receipts  = is("the unit is a receipt with a reading", func(c *count) bool { return c.Receipts })
	singles   = is("the units are single labels", func(c *count) bool { return c.singles })
	batch     = is("the unit is a batch", func(c *count) bool { return c.Labels && !c.singles })
	oneUnit   = is("one unit was announced since the first reading", func(c *count) bool { return c.Announced == c.Base+1 })
	sizeKnown = is("the size of a unit is known", func(c *count) bool { return c.PerUnit > 0 })
	ahead     = is("the job is ahead of others", func(c *count) bool { return c.Ahead })
	follows   = is("the job followed others at an agent", func(c *count) bool { return c.Follows })
	arrived   = is("all units arrived whole", func(c *count) bool { return c.Arrived >= c.Announced })

	// The printer, and what has happened to it.
	agent      = is("an agent drives the printer", func(c *count) bool { return c.Agent })
	hasCounter = is("the printer has a counter", func(c *count) bool { return c.HasCounter })
	vouched    = is("`start=on` applies", func(c *count) bool { return c.Vouched })
	lagging    = is("the counter is known to lag", func(c *count) bool { return c.CountsShort })
	noReprint  = is("the printer was sent `^JZN`", func(c *count) bool { return c.NoReprint })
	replaced   = is("another device answers", func(c *count) bool { return c.Replaced })
	restarted  = is("the printer may have restarted", func(c *count) bool { return c.Restarted })
	calledOff  = is("a job in the printer is being canceled, held or moved", func(c *count) bool { return c.CalledOff })
	disturbed  = is("an agent saw the printer spoil or lose a unit", func(c *count) bool { return c.Disturbed })
	broken     = is("an agent's connection to the printer broke", func(c *count) bool { return c.Broken })

	// The readings.
	readable    = is("the printer reports a count now", func(c *count) bool { return c.HasCounter && c.Now.Known })
	bothKnown   = is("both readings are known", func(c *count) bool { return c.Before.Known && c.Now.Known })
	fell        = is("the counter fell", func(c *count) bool { return c.Now.Count < c.Before.Count })
	rose        = is("the counter rose", func(c *count) bool { return c.rise > 0 })
	vouchedRise = is("the counter rose under `start=on`", func(c *count) bool { return c.Vouched && c.rise > 0 })
	unchanged   = is("nothing was counted or recorded", func(c *count) bool { return c.rise == 0 && c.Base == c.Recorded })
	aboveTotal  = is("the count is too high for all jobs together", func(c *count) bool { return c.Now.Count > c.Total })
	belowTotal  = is("the count is too low for all jobs together", func(c *count) bool { return c.Now.Count < c.Total })

	// What the count shows.
	extraLabels = is("more labels were counted than announced", func(c *count) bool { return c.rise > c.due })
	fewerLabels = is("fewer labels were counted than announced", func(c *count) bool { return c.rise < c.due })
	dueRise     = is("the counter rose by exactly what the unit adds", func(c *count) bool { return c.due > 0 && c.rise == c.due })
	extraPages  = is("more pages were counted than announced", func(c *count) bool { return c.pages > c.pagesIn(c.Announced) })
	behind      = is("fewer units were counted than recorded", func(c *count) bool { return c.units < c.Recorded })
	progress    = is("more units were counted than recorded", func(c *count) bool { return c.intact() > c.Recorded })
	oneMore     = is("one more unit was counted than recorded", func(c *count) bool { return c.units == c.Recorded+1 })
	short       = is("fewer units were counted than arrived", func(c *count) bool { return c.units < c.Arrived && !c.stuck() })
	unfinished  = is("fewer units were counted than announced", func(c *count) bool { return c.reached() < c.Announced })
	torn        = is("a counted unit had not arrived whole", func(c *count) bool { return c.torn })
	stuck       = is("the count ends inside a unit that cannot be continued", (*count).stuck)

	allCounted = is("all announced units were counted", func(c *count) bool {
		return c.rise > 0 && c.rise >= c.pagesIn(c.Announced-c.Base)
	})
	exact = is("exactly the pages that arrived were counted", func(c *count) bool {
		return c.PerUnit > 0 && c.rise == c.pagesIn(c.Arrived-c.Base)
	})
	untouched = is("the only unit neither arrived whole nor was counted", func(c *count) bool {
		return oneUnit.Holds(c) && !arrived.Holds(c) && c.rise == 0
	})
	fitsSheets = is("the counter may have counted two-sided sheets", func(c *count) bool {
		return c.TwoSided && !c.CountsSides && FitsSheets(c.rise, uint64((c.Announced-c.Base)*((c.PerUnit+1)/2)))
	})
)

// An outcome says how far the count is believed, and gives the reason for a doubt.
type outcome struct {
	extent extent
	why    string
}

type extent int

const (
	noUnit      extent = iota // what was counted is out, and the rest has not printed
	jobIsOut                  // all announced units are out
	lastCounted               // only the last counted unit is in doubt
	uncounted                 // the units after the intact ones are in doubt
	lastAndRest               // so is the last counted one
	all                       // all units in flight are in doubt
)

var believe, confirm = outcome{extent: noUnit}, outcome{extent: jobIsOut}

func doubt(e extent, why string) outcome { return outcome{e, why} }

func (o outcome) verdict(c *count) Verdict {
	v := Verdict{Out: c.Recorded, Doubt: c.Announced, Why: o.why}
	switch o.extent {
	case noUnit:
		return Verdict{Out: c.units, Pages: c.rest}
	case jobIsOut:
		return Verdict{Out: c.Announced}
	case lastCounted:
		v.Out, v.Doubt = c.intact(), c.reached()
	case uncounted:
		v.Out = c.intact()
	case lastAndRest:
		v.Out = c.units - 1
	}
	switch {
	case c.Ahead && o.why != "page-torn": // the operator is asked about all these jobs at once
		v.Why = "jobs-together"
	case o.why == "labels-short", o.why == "labels-beyond":
		v.Values = []any{c.rise, c.due}
	case o.why == "labels-unknown", o.why == "labels-spoiled":
		v.Values = []any{c.rise}
	}
	return v
}
