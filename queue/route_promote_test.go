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
	w.raise(UsageVersion)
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
	const device = 3
	w.answers(device, &queuepb.Resume{Class: uint32(Blind)})
	for _, id := range jobs {
		if got := w.Device(device).Job; got != id {
			t.Fatalf("the device prints job %d, want %d", got, id)
		}
		w.finish(device)
	}
}

func TestPromoteAliasBesideARedirectedOne(t *testing.T) {
	w := routed(t)
	w.raise(UsageVersion)
	w.must(redirectTo("q", "p"))
	w.must(aliasOf("q", "p"))
	w.must(promoteAlias("a"))
	if q := w.Printer("q"); q.RedirectTo != "a" || q.Settings.AliasOf != "a" {
		t.Errorf("q is %v", q)
	}
}

func TestPromoteAliasLeavesPaperAlone(t *testing.T) {
	w := routed(t)
	w.raise(UsageVersion)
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
	w.raise(UsageVersion)
	w.printers["p"].Restored = true
	w.refusesWith("promote-unadopted", promoteAlias("a"))
	w.printers["p"].Restored = false
}
