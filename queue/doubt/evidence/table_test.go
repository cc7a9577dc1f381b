package evidence

import (
	"flag"
	"fmt"
	"testing"

	"printq/internal/decision/decisiontest"
)

var write = flag.Bool("write", false, "rewrite the table in docs/internals/what-came-out.md")

// versions are the cluster versions at which rules change. The last one is the newest.
var versions = []uint32{1, 2, 13, 14}

// inputs yields all windows of up to three units, with every count near them and up to two unusual circumstances.
func inputs(yield func(*count) bool) {
	var f Facts
	var noCounter, noBefore, noNow bool
	for f := range decisiontest.Combinations(&f,
		decisiontest.AtMost(2,
			&noCounter, &noBefore, &noNow, &f.Replaced, &f.Restarted, &f.Vouched, &f.TwoSided, &f.CountsSides, &f.CountsShort, &f.NoReprint,
			&f.Follows, &f.Disturbed, &f.Broken, &f.CalledOff,
		),
		decisiontest.Flags(&f.Labels, &f.Receipts, &f.Agent, &f.Ahead),
		decisiontest.OneOf(&f.Now.Count, 99, 100, 101, 102, 103, 104),
		decisiontest.OneOf(&f.PerUnit, 0, 1, 2),
		decisiontest.OneOf(&f.Recorded, 0, 1),
		decisiontest.OneOf(&f.Arrived, 0, 1, 2, 3),
		decisiontest.OneOf(&f.Announced, 1, 2, 3),
		decisiontest.OneOf(&f.Version, versions...),
	) {
		f.HasCounter, f.Before, f.Now.Known = !noCounter, Reading{!noBefore, 100}, !noNow
		f.CanSkip, f.Total = f.Vouched, 102
		if possible(&f) && !yield(countOf(f)) {
			return
		}
	}
}

// possible reports whether a caller can have these facts.
func possible(f *Facts) bool {
	switch {
	case f.Arrived < f.Recorded:
		return false
	case f.Receipts && (f.Labels || f.Ahead || f.Vouched || f.HasCounter != f.Agent || f.Version != versions[len(versions)-1]):
		return false
	case f.Agent:
		return f.Version == versions[len(versions)-1] && !f.Ahead && !f.Vouched && f.Recorded < f.Announced && f.Arrived <= f.Announced
	case f.Follows, f.Disturbed, f.Broken:
		return false
	case f.Ahead:
		return f.Version >= 13 && f.Recorded == 0 && f.Arrived <= 1 && f.Announced == 1 && f.PerUnit == 1
	}
	return f.Arrived <= f.Announced || f.Announced == f.Recorded
}

func TestTable(t *testing.T) {
	type result struct {
		out, pages, doubt uint32
		why               string
	}
	decisiontest.Check(t, table, inputs, func(o outcome, c *count) result {
		v := o.verdict(c)
		if c.Agent {
			v.Why = ""
		}
		return result{v.Out, v.Pages, v.Doubt, v.Why}
	})
}

// These properties hold whatever rows are added.
func TestVerdictsAreSafe(t *testing.T) {
	for c := range inputs {
		if c.Version < 13 || c.Announced == c.Recorded {
			continue
		}
		v := Judge(c.Facts)
		confirms, resends := v.Out > c.Recorded, max(v.Out, v.Doubt) < c.Announced
		useless := !c.HasCounter && !c.Receipts || !c.Before.Known || !c.Now.Known || c.Replaced || c.Now.Count < c.Before.Count || c.Restarted && !c.Vouched
		fault := ""
		switch {
		case v.Out < c.Recorded, max(v.Out, v.Doubt) > c.Announced, v.Doubt != 0 && v.Doubt <= v.Out:
			fault = "is about units that were not in flight"
		case useless && (confirms || resends):
			fault = "relies on a useless counter"
		case confirms && c.pagesIn(v.Out) > c.rise:
			fault = "confirms a unit that was not counted"
		case c.Receipts && (resends || confirms && c.rise != uint64(c.PerUnit)):
			fault = "does more than confirm a receipt by its exact count"
		case confirms && !c.Labels && !c.Receipts && v.Out > c.Arrived && v.Doubt == 0:
			fault = "confirms a page that may be torn"
		case resends && c.pagesIn(max(v.Out, v.Doubt))+uint64(v.Pages) < c.rise:
			fault = "repeats a unit that was counted"
		case resends && c.CountsShort:
			fault = "repeats a unit that may yet be counted"
		}
		if fault != "" {
			t.Fatalf("%+v %s: %+v", v, fault, c.Facts)
		}
	}
}

func TestPage(t *testing.T) {
	words := map[extent]string{
		noUnit:      "no doubt",
		jobIsOut:    "the job completes",
		lastCounted: "the last counted unit is in doubt",
		uncounted:   "the uncounted units are in doubt",
		lastAndRest: "the last counted unit and the rest are in doubt",
		all:         "all in doubt",
	}
	decisiontest.Page(t, "../../../docs/internals/what-came-out.md", "evidence", *write, table, func(o outcome) string {
		if o.why == "" {
			return words[o.extent]
		}
		return fmt.Sprintf("%s (`%s`)", words[o.extent], o.why)
	})
}
