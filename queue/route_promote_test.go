package queue

import (
	"slices"
	"testing"

	"printq/queue/queuepb"
)

func promoteAlias(name string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_PromoteAlias{PromoteAlias: &queuepb.PromoteAlias{Name: name}}}
}

func TestPromoteAlias(t *testing.T) {
	w := routed(t)
	w.raise(usageVersion)
	w.must(aliasOf("b", "p"))
	w.must(redirectTo("q", "p"))
	w.must(pausing("p", true))
	jobs := []uint64{w.submit("p", 1, 1), w.submit("b", 1, 1), w.submit("q", 1, 1), w.submit("a", 1, 1)}
	devices := w.Settings("p").Devices
	for range 2 {
		w.must(promoteAlias("a"))
		w.drain()
		r := w.Route("a")
		if !slices.Equal(w.Settings("a").Devices, devices) || len(w.Drives()) != 2 ||
			!slices.Equal(r.Aliases, []string{"b", "p"}) || !slices.Equal(r.RedirectedFrom, []string{"q"}) || w.Route("p").PausedBy != "a" {
			t.Fatalf("a is %v with the route %+v, and p is %v", w.Printer("a"), r, w.Printer("p"))
		}
	}
	w.must(pausing("a", false))
	const device = 1
	for _, id := range jobs {
		if got := w.Device(device).Job; got != id {
			t.Fatalf("the device prints job %d, want %d", got, id)
		}
		w.finish(device)
	}
}

func TestPromoteAliasBesideARedirectedOne(t *testing.T) {
	w := routed(t)
	w.raise(usageVersion)
	w.must(redirectTo("q", "p"))
	w.must(aliasOf("q", "p"))
	w.must(promoteAlias("a"))
	if q := w.Printer("q"); q.RedirectTo != "a" || q.Settings.AliasOf != "a" {
		t.Errorf("q is %v", q)
	}
}

func TestPromoteAliasLeavesPaperAlone(t *testing.T) {
	w := routed(t)
	w.raise(usageVersion)
	w.refusesWith("no-printer", promoteAlias("nobody"))
	w.must(redirectTo("p", "q"))
	w.refusesWith("promote-redirected", promoteAlias("a"))
	w.must(redirectTo("p", ""))
	w.submit("p", 3, 1)
	w.sends(1, 1)
	w.refusesWith("device-busy", promoteAlias("a"))
	w.breakAt(1, 2)
	w.refusesWith("device-reserved", promoteAlias("a"))
	if at := w.Route("a").At; at != "p" {
		t.Errorf("after the refusals, a prints at %q", at)
	}
}

func TestPromoteAliasDoesNotAdopt(t *testing.T) {
	w := routed(t)
	w.raise(usageVersion)
	w.printers["p"].Restored = true
	w.refusesWith("promote-unadopted", promoteAlias("a"))
	w.printers["p"].Restored = false
}

// renamed makes a the name of printer p, with a restart.
func (w *world) renamed() {
	w.Helper()
	s := w.Printer("p").Settings
	s.Devices, s.AliasOf = nil, "p"
	w.must(setPrinter("a", s))
	w.must(promoteAlias("a"))
	check(w, w.State)
	w.drain()
}

func TestPromoteAliasKeepsDocumentsTogether(t *testing.T) {
	w := traysAt(t, Version)
	first, other := w.begun("p"), w.submit("p", 1, 1)
	w.output(1, first)
	w.renamed()
	w.takeOver(w.Printer("a").Devices[0], &queuepb.Mark{Closed: true}, "e1")
	w.is(other, Pending, "")
	w.output(1, w.addDocument(first, true), other)
}

func TestPromoteAliasKeepsJobsReleased(t *testing.T) {
	w := releasing(t)
	w.must(pausing("p", true))
	id := w.annSends("p")
	w.must(releaseAt("ann", id, "p"))
	w.renamed()
	w.is(id, Pending, "")
}

func TestPromoteAliasRemembersTheDevice(t *testing.T) {
	w := routed(t)
	w.raise(usageVersion)
	w.answers(1, &queuepb.Resume{Class: uint32(Blind), Identity: w.Device(1).Identity, Formats: []string{"application/postscript"}})
	w.renamed()
	id := w.Printer("a").Devices[0]
	if d := w.Device(id); len(d.Formats) != 1 {
		t.Errorf("the device is %v", d)
	}
	w.answers(id, &queuepb.Resume{Class: uint32(Blind), Identity: "another"})
	if d := w.Device(id); d.Reason != "identity-changed" {
		t.Errorf("another machine answers, and the device is %v", d)
	}
}

func TestPromoteAliasWithAnUnsentJob(t *testing.T) {
	w := routed(t)
	w.raise(usageVersion)
	id := w.submit("p", 1, 1)
	w.renamed()
	if j := w.job(id); j.Device != 1 || j.PrintsAt != "a" {
		t.Errorf("the job is %v", j)
	}
}
