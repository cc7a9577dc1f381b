package queue

import (
	"testing"

	"printq/queue/queuepb"
)

const colorMode = "print-color-mode"

func oneOption(name, value string) []*queuepb.Option {
	return []*queuepb.Option{{Name: name, Value: value}}
}

// limited returns a world with the printer free, the printer mono with limits, and its alias a. None of them prints.
func limited(t *testing.T) *world {
	w := newWorldAt(t, usageVersion)
	w.must(setPrinter("free", &queuepb.PrinterSettings{Devices: []string{"socket://free"}}))
	w.must(setPrinter("mono", &queuepb.PrinterSettings{
		Devices: []string{"socket://mono"}, Enforce: enforceOffers, MaxCopies: 5, Offers: oneOption(colorMode, "monochrome"),
	}))
	w.must(aliasOf("a", "mono"))
	return w
}

func TestLimitsOfArrivingJobs(t *testing.T) {
	for _, way := range []string{"move", "reprint", "release"} {
		for _, c := range []struct {
			color   string
			copies  uint32
			refusal string
		}{{"", 5, ""}, {"auto", 1, ""}, {"monochrome", 1, ""}, {"color", 1, "not-offered"}, {"", 6, "max-copies"}} {
			t.Run(way+" "+c.color, func(t *testing.T) {
				w := limited(t)
				w.must(setPrinter("held", &queuepb.PrinterSettings{HoldForRelease: 1e15}))
				job := submit(map[bool]string{true: "held", false: "free"}[way == "release"], 1, c.copies)
				if job.By = "ann"; c.color != "" {
					job.GetSubmit().Options = oneOption(colorMode, c.color)
				}
				id := w.send(job)
				action := moveJob(id, "a", false)
				switch way {
				case "reprint":
					w.must(cancelJob(id))
					action = reprintJob(id, 0)
					action.GetReprint().Printer = "a"
				case "release":
					action = releaseJob(id)
					action.By, action.GetRelease().At = "ann", "a"
				}
				if c.refusal != "" {
					w.refusesWith(c.refusal, action)
				} else if j := w.job(w.must(action)); j.Printer != "a" || OptionValue(j.Options, colorMode) != "monochrome" {
					t.Errorf("the job is %v", j)
				}
			})
		}
	}
}

func TestLimitsOfChangedJobs(t *testing.T) {
	w := limited(t)
	id := w.submit("mono", 1, 1)
	change := func(copies *uint32, options []*queuepb.Option) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{Job: id, Copies: copies, Options: options}}}
	}
	w.refusesWith("max-copies", change(new(uint32(6)), nil))
	w.refusesWith("not-offered", change(nil, oneOption(colorMode, "color")))
	w.refusesWith("not-offered", change(nil, oneOption(colorMode, "")))
	w.must(change(new(uint32(5)), oneOption(optionSides, "one-sided")))
}

func TestLimitsKeepCountedSheets(t *testing.T) {
	w := limited(t)
	w.must(setPrinter("a", &queuepb.PrinterSettings{AliasOf: "mono", Enforce: enforceOffers, Offers: oneOption(optionSides, "two-sided-long-edge")}))
	id := w.submit("free", 3, 1)
	w.must(cancelJob(id))
	rest := reprintJob(id, 2)
	rest.GetReprint().Printer = "a"
	w.refusesWith("not-offered", rest)
}

func TestLimitsOnARoute(t *testing.T) {
	w := limited(t)
	w.must(setPrinter("color", &queuepb.PrinterSettings{AliasOf: "mono", Enforce: enforceOffers, MaxCopies: 50}))
	w.must(setPrinter("broken", &queuepb.PrinterSettings{Devices: []string{"socket://broken"}}))
	w.must(redirectTo("broken", "mono"))
	w.must(redirectTo("a", "free"))
	for name, want := range map[string]struct {
		color  bool
		copies uint32
	}{"mono": {false, 5}, "a": {false, 5}, "color": {true, 50}, "broken": {true, 0}} {
		if l := w.Route(name).Limits; l.Allows(colorMode, "color") != want.color || l.Copies != want.copies {
			t.Errorf("%s has the limits %v, want %v", name, l, want)
		}
	}
}

func TestNoLimitsBeforeTheirVersion(t *testing.T) {
	w := newWorldAt(t, sessionVersion)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Enforce: enforceOffers, MaxCopies: 5, Offers: oneOption(colorMode, "monochrome")}))
	if l := w.Route("p").Limits; l.Offers != nil || l.Copies != 0 {
		t.Errorf("version %d has the limits %v", w.Version(), l)
	}
}
