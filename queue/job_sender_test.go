package queue

import (
	"net/netip"
	"slices"
	"testing"

	"printq/queue/queuepb"
)

// asSender makes a command of the anonymous client that has sent the job.
func asSender(c *queuepb.Command) *queuepb.Command {
	c.AsSender = true
	return by("", c)
}

func setHeld(id uint64, hold bool) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{Job: id, Hold: &hold}}}
}

// withSenders returns a world whose printer p is paused.
func withSenders(t *testing.T) *world {
	w := setUpAt(t, firstVersion, nil)
	w.raise(clientVersion)
	w.must(pauseP())
	return w
}

func (w *world) sendsAnonymously() uint64 { return w.send(by("", submit("p", 1, 1))) }

// canOnlyCancel checks what is left to the sender of a job.
func (w *world) canOnlyCancel(id uint64) {
	w.Helper()
	w.drain()
	for _, c := range []*queuepb.Command{releaseJob(id), holdJob(id), setHeld(id, false), setHeld(id, true)} {
		w.refusesWith("not-for-sender", asSender(c))
	}
	w.must(asSender(cancelJob(id)))
}

func TestSenderIsRecorded(t *testing.T) {
	w := setUpAt(t, outageVersion, nil)
	old := w.sendsAnonymously()
	w.raise(clientVersion)
	sent, owned, created := w.sendsAnonymously(), w.send(by("ann", submit("p", 1, 1))), w.must(by("", createJob("p")))
	w.addDocument(created, false)
	part := w.addDocument(created, true)
	w.must(cancelJob(sent))
	reprint := w.must(by("", &queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: sent}}}))
	w.drain()
	for id, want := range map[uint64]bool{old: false, sent: true, owned: false, created: true, part: true, reprint: false} {
		if got := w.job(id).Sender; (got != nil) != want || want && !slices.Equal(got.Address, []byte{10, 0, 0, 7}) {
			t.Errorf("job %d has the sender %v", id, got)
		}
	}
}

func TestSenderUndoesOnlyItsOwnHold(t *testing.T) {
	w := withSenders(t)
	id := w.sendsAnonymously()
	for _, pair := range [][2]*queuepb.Command{{holdJob(id), releaseJob(id)}, {setHeld(id, true), setHeld(id, false)}} {
		w.must(asSender(pair[0]))
		w.is(id, Held, reasonHold)
		w.must(asSender(pair[1]))
		w.is(id, Pending, "")
	}
	w.must(by("olaf", holdJob(id)))
	w.canOnlyCancel(id)

	id = w.sendsAnonymously()
	w.must(asSender(holdJob(id)))
	w.must(by("olaf", setHeld(id, true))) // the state does not change
	w.canOnlyCancel(id)

	id = w.sendsAnonymously()
	w.must(asSender(holdJob(id)))
	w.must(&queuepb.Command{Body: &queuepb.Command_HoldNew{HoldNew: &queuepb.HoldNew{Printer: "p", Hold: true}}})
	w.canOnlyCancel(id)
	w.canOnlyCancel(w.sendsAnonymously())
}

func TestSenderLeavesFailuresAlone(t *testing.T) {
	w := trays(t)
	id := w.sendsAnonymously()
	w.done(1, 0, false, "document-format-error")
	w.is(id, Held, "document-format-error")
	w.canOnlyCancel(id)

	id = w.sendsAnonymously()
	w.losesTrack(1)
	w.is(id, Held, reasonInDoubt)
	w.canOnlyCancel(id)
}

// An operator's hold also counts for documents that arrive later, and whichever document the sender names.
func TestSenderOfSeveralDocuments(t *testing.T) {
	w := trays(t)
	first := w.addDocument(w.must(by("", createJob("p"))), false)
	w.output(1, first)
	w.must(by("olaf", holdJob(first)))
	w.refusesWith("not-for-sender", asSender(releaseJob(first)))
	second := w.addDocument(first, true)
	w.refusesWith("not-for-sender", asSender(releaseJob(second)))
	w.canOnlyCancel(first)
	w.is(second, Canceled, reasonCanceled)
}

func allowPlain(printer, network string) *queuepb.Command {
	c := allowNetwork(printer, network, false)
	c.GetAllowNetwork().Plain = true
	return c
}

func TestPlainNetworks(t *testing.T) {
	const a, b = "10.1.0.0/16", "10.2.0.0/16"
	w := setUpAt(t, outageVersion, nil)
	set := func(networks, plain *queuepb.Networks) *queuepb.Command {
		return conditionalSet(&queuepb.SetPrinter{Networks: networks, PlainNetworks: plain}, "tray:/p")
	}
	list := func(prefixes ...string) *queuepb.Networks { return &queuepb.Networks{Prefixes: prefixes} }
	leaves := func(c *queuepb.Command, plain ...string) {
		t.Helper()
		w.must(c)
		w.drain()
		allows := w.Access().AllowsPlain(netip.MustParseAddr("::ffff:10.1.2.3"), "p")
		if got := w.Printer("p").PlainNetworks; !slices.Equal(got, plain) || allows != slices.Contains(plain, a) {
			t.Errorf("plain networks %v (%v), want %v", got, allows, plain)
		}
	}
	leaves(allowPlain("p", a)) // the cluster is too old
	w.raise(clientVersion)
	tag := TagOf(w.Printer("p"))
	leaves(allowPlain("p", a), a)
	if TagOf(w.Printer("p")) == tag {
		t.Error("the tag has not changed")
	}
	leaves(allowNetwork("p", a, false))
	leaves(set(list(a, b), list(b, a)), a, b)
	leaves(set(nil, nil), a, b)
	leaves(allowNetwork("p", b, true), a)
	leaves(set(list(a, b), nil), a)
	leaves(set(nil, list(b)), b)
	leaves(set(list(a), nil))
	w.refusesWith("plain-not-allowed", set(nil, list(b)))
	w.refusesWith("network", set(nil, list("x")))
}

func TestGoldenV8Senders(t *testing.T) {
	w := withSenders(t)
	w.must(allowPlain("p", "10.0.0.0/8"))
	id := w.sendsAnonymously()
	w.must(asSender(holdJob(id)))
	w.must(by("olaf", holdJob(id)))
	w.refusesWith("not-for-sender", asSender(releaseJob(id)))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	w.must(asSender(cancelJob(id)))
	w.must(allowNetwork("p", "10.0.0.0/8", false))
	golden(t, w, "testdata/golden-v8-senders.ndjson", []string{"network-allowed", "hold", "checkpoint", "cancel"})
}
