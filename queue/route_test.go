package queue

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"printq/queue/queuepb"
)

func aliasOf(name, base string) *queuepb.Command {
	return setPrinter(name, &queuepb.PrinterSettings{AliasOf: base})
}

func redirectTo(name, to string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_RedirectPrinter{RedirectPrinter: &queuepb.RedirectPrinter{Name: name, To: to}}}
}

func pausing(name string, pause bool) *queuepb.Command {
	if pause {
		return &queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: name}}}
	}
	return &queuepb.Command{Body: &queuepb.Command_ResumePrinter{ResumePrinter: &queuepb.ResumePrinter{Name: name}}}
}

func withoutPrinter(name string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: name}}}
}

// routed returns a world with the printers p and q, whose blind devices are 1 and 2, and the alias a of p.
func routed(t *testing.T) *world {
	w := newWorldAt(t, fleetVersion)
	w.blindPrinter(&queuepb.PrinterSettings{}, 1)
	w.must(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{"socket://q"}, InDoubt: "reprint"}))
	w.answers(2, &queuepb.Resume{Class: uint32(Blind)})
	w.must(aliasOf("a", "p"))
	return w
}

func (w *world) waitsSays(id uint64, want string) {
	w.Helper()
	if got := w.Waits(id); !strings.Contains(got, want) {
		w.Errorf("job %d waits with %q, want %q", id, got, want)
	}
}

func TestNamesShareADevice(t *testing.T) {
	w := routed(t)
	first, second, third := w.submit("a", 3, 1), w.submit("p", 1, 1), w.submit("a", 1, 1)
	w.waitsSays(third, "one job ahead")
	doubt := w.breakAt(1, 2)
	hurried := w.send(urgent(1))
	w.prints(0, 0) // reserved, against the other name too
	w.waitsSays(second, fmt.Sprint("waiting for job ", first))
	w.must(resolveJob(first, 2, doubt))
	for _, id := range []uint64{first, hurried, second, third} {
		w.prints(id, 0)
		w.finish(1)
	}
	if j := w.job(third); j.Printer != "a" || j.PrintsAt != "p" || w.job(second).PrintsAt != "" {
		t.Errorf("the alias's job: %v", j)
	}
}

func TestRedirectAndBack(t *testing.T) {
	w := routed(t)
	unsent, second, third := w.submit("p", 1, 1), w.submit("a", 1, 1), w.submit("p", 1, 1)
	w.must(redirectTo("p", "q"))
	w.drain()
	w.prints(0, unsent)
	w.waitsSays(third, "redirected to q: waiting for one job ahead")
	w.finish(2)
	w.sends(2, 1)
	w.must(redirectTo("p", ""))
	w.prints(third, second) // the one that has begun ends where it is
	if err := w.sent(2, 1, 1); err != nil {
		t.Error(err)
	}
	if _, err := w.ask(withoutPrinter("q")); refusalOf(err) == nil || refusalOf(err).Code != "device-busy" {
		t.Errorf("removing the former target while it prints: %v", err)
	}
}

func TestRedirectLeavesPaperAlone(t *testing.T) {
	w := routed(t)
	begun, next := w.submit("p", 3, 1), w.submit("p", 3, 1)
	w.sends(1, 1)
	w.must(redirectTo("p", "q"))
	w.prints(begun, next)
	if got := w.Route("p").Staying; !slices.Equal(got, []uint64{begun}) {
		t.Errorf("staying: %v", got)
	}
	doubt := w.breakAt(2, 2)
	w.is(next, Held, reasonInDoubt) // although q would reprint
	w.must(redirectTo("p", ""))
	w.must(pausing("p", true))
	w.must(resolveJob(next, 2, doubt))
	w.prints(begun, 0)
	w.drain()
	w.must(pausing("p", false))
	w.prints(begun, next) // behind its first pages
}

func TestPauseOnARoute(t *testing.T) {
	for _, name := range []string{"a", "p", "q"} {
		w := routed(t)
		w.must(redirectTo("p", "q"))
		w.must(pausing(name, true))
		id := w.submit("a", 1, 1)
		w.prints(0, 0)
		w.waitsSays(id, "printer "+name+" is paused")
		w.must(pausing(name, false))
		w.prints(0, id)
	}
}

func TestRouteRefusals(t *testing.T) {
	for i, c := range []struct {
		code     string
		commands []*queuepb.Command // the last one is refused
	}{
		{"no-printer", []*queuepb.Command{aliasOf("b", "none")}},
		{"no-printer", []*queuepb.Command{redirectTo("p", "none")}},
		{"route-to-itself", []*queuepb.Command{aliasOf("q", "q")}},
		{"route-to-itself", []*queuepb.Command{redirectTo("q", "q")}},
		{"route-to-alias", []*queuepb.Command{aliasOf("b", "a")}},
		{"route-to-alias", []*queuepb.Command{redirectTo("q", "a")}},
		{"alias-with-devices", []*queuepb.Command{setPrinter("b", &queuepb.PrinterSettings{AliasOf: "p", Devices: []string{"tray:/b"}})}},
		{"target-is-base", []*queuepb.Command{redirectTo("a", "p")}},
		{"printer-has-alias", []*queuepb.Command{aliasOf("p", "q")}},
		{"printer-has-alias", []*queuepb.Command{withoutPrinter("p")}},
		{"target-redirected", []*queuepb.Command{redirectTo("p", "q"), redirectTo("q", "p")}},
		{"printer-is-target", []*queuepb.Command{redirectTo("a", "q"), redirectTo("q", "p")}},
		{"printer-is-target", []*queuepb.Command{redirectTo("a", "q"), aliasOf("q", "p")}},
		{"printer-is-target", []*queuepb.Command{redirectTo("a", "q"), withoutPrinter("q")}},
	} {
		w, err := routed(t), error(nil)
		for _, cmd := range c.commands {
			must(t, err)
			_, err = w.ask(cmd)
		}
		if r := refusalOf(err); r == nil || r.Code != c.code || strings.Contains(err.Error(), "%!") {
			t.Errorf("case %d: %v, want %s", i, err, c.code)
		}
	}
}

func TestRedirectTouchesNoWaitingJob(t *testing.T) {
	w := routed(t)
	for range 1000 {
		w.submit("p", 1, 1)
	}
	if r := w.entry(redirectTo("p", "q")); len(r.Jobs) != 1 || w.Device(2).Job != 1 {
		t.Errorf("%d jobs changed, and the target has job %d", len(r.Jobs), w.Device(2).Job)
	}
}

func TestRestoreAsksTheTarget(t *testing.T) {
	w := routed(t)
	w.must(redirectTo("p", "q"))
	w.submit("a", 1, 1)
	id := w.submit("a", 1, 1)
	w.restore("c2")
	if got := w.job(id).Restored.Unanswered; !slices.Equal(got, []uint64{1, 2}) || w.Route("a").At != "q" {
		t.Errorf("it waits for the devices %v, and its route is %+v", got, w.Route("a"))
	}
}

func TestGoldenV5Routes(t *testing.T) {
	w := routed(t)
	w.submit("a", 1, 1)
	w.must(redirectTo("p", "q"))
	w.finish(2)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	w.must(redirectTo("p", ""))
	golden(t, w, "testdata/golden-v5-routes.ndjson", []string{"printer-redirected", "yield", "checkpoint"})
}

// TestRandomRoutes changes routes among random entries, and replays them into a state that is reloaded now and then.
func TestRandomRoutes(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		a, b := newWorldAt(t, firstVersion), newWorldAt(t, firstVersion)
		g := &gibberish{rnd: rand.New(rand.NewPCG(rapid.Uint64().Draw(r, "seed"), 0)), w: a}
		name := func() string { return fmt.Sprint("p", g.n(2)) }
		a.raise(Version)
		for i := range 3 {
			a.must(setPrinter(fmt.Sprint("p", i), &queuepb.PrinterSettings{Devices: []string{fmt.Sprint("tray:/p", i)}}))
		}
		for range 200 {
			switch g.n(24) {
			case 0:
				a.entry(aliasOf(name(), name()))
			case 1, 2:
				a.entry(redirectTo(name(), name()))
			case 3:
				a.entry(redirectTo(name(), ""))
			case 4:
				a.entry(promoteAlias(name()))
			default:
				g.entry()
			}
			for _, e := range a.log[len(b.log):] {
				b.replay(e)
			}
			if g.n(10) == 0 {
				b.drain()
			}
			check(r, a.State)
			checkRoutes(r, a.State)
		}
		if !slices.Equal(a.lines, b.lines) {
			r.Fatalf("lines differ")
		}
	})
}

// checkRoutes compares the job that each device would begin with a search through all jobs, by the records alone.
func checkRoutes(r *rapid.T, s *State) {
	end := func(j *job) *printer { // nil: the job cannot begin
		p := s.printers[j.Printer]
		for steps := 0; !p.halted(); steps++ {
			switch {
			case steps > 2:
				r.Fatalf("the route of %s is too long", j.Printer)
			case p.RedirectTo != "":
				p = s.printers[p.RedirectTo]
			case p.Settings.AliasOf != "":
				p = s.printers[p.Settings.AliasOf]
			default:
				return p
			}
		}
		return nil
	}
	for _, d := range s.devices {
		var want *job
		for _, j := range s.order {
			if j.state() == Pending && j.Reserved == 0 && j.Joined.GetEarlier() == 0 && end(j) == d.printer && (want == nil || d.printer.waiting.before(j, want)) {
				want = j
			}
		}
		if d.reserved() == nil && d.next() != want && d.AwaitsPart == 0 && !goesOn(want) && !goesOn(d.next()) {
			r.Fatalf("device %d would begin %v, want %v", d.Id, d.next(), want)
		}
	}
}
