package risk

import (
	"flag"
	"testing"

	"printq/internal/decision/decisiontest"
)

var write = flag.Bool("write", false, "rewrite the table in docs/internals/what-came-out.md")

func inputs(yield func(Facts) bool) {
	var f Facts
	decisiontest.Combinations(&f,
		decisiontest.OneOf(&f.Event, Reported, Broke, WasReset, HungUp, Jam, Off, Returned, FellSilent, Absent, Released, Abandoned, Left, Together),
		decisiontest.OneOf(&f.Printer, ReportingLaser, SilentLaser, Blind, Confirming),
		decisiontest.Flags(&f.Missing, &f.Unreported, &f.Endangered, &f.Unwanted, &f.ByAgent),
	)(yield)
}

func TestTable(t *testing.T) {
	decisiontest.Check(t, table, inputs, func(l Level, _ Facts) Level { return l })
}

// These properties hold whatever rows are added.
func TestProperties(t *testing.T) {
	for f := range inputs {
		level := After(f)
		if f.Printer != ReportingLaser && !f.Missing && f.Event != WasReset && level >= Dropped {
			t.Errorf("a printer without reports is in doubt: %+v", f)
		}
		for _, sign := range []*bool{&f.Missing, &f.Unreported, &f.Endangered} {
			was := *sign
			if *sign = true; After(f) < level {
				t.Errorf("a further sign of a loss lowers the risk: %+v", f)
			}
			*sign = was
		}
	}
}

func TestPage(t *testing.T) {
	results := [...]string{
		None: "nothing", Unwatched: "warning `printer-unwatched`", Disconnected: "warning `connection-lost`", Jammed: "warning `paper-jammed`",
		Dropped: "in doubt, with the warning `pages-dropped`", Reset: "in doubt, with the warnings `connection-lost` and `pages-dropped`",
	}
	decisiontest.Page(t, "../../../docs/internals/what-came-out.md", "risk", *write, table, func(l Level) string { return results[l] })
}
