package queue

import (
	"errors"
	"fmt"
	"testing"

	"printq/queue/queuepb"
)

func withKey(key string, c *queuepb.Command) *queuepb.Command {
	c.Key = key
	return c
}

// repeats checks that a command is taken for a repeat, and does nothing.
func (w *world) repeats(c *queuepb.Command) {
	w.Helper()
	w.drain()
	c.Session, c.Seq = 77, w.at
	if r := w.entry(c); !r.Outcomes[0].Repeated || r.Outcomes[0].Err != nil || len(r.Lines) > 0 {
		w.Errorf("%v: %+v, and %d lines", c, r.Outcomes[0], len(r.Lines))
	}
}

func TestAnswerCountsOnce(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
	a := w.submit("p", 6, 1)
	first := w.breakAt(1, 2)
	w.must(withKey("k", resolveJob(a, 2, 0)))
	second := w.breakAt(1, 5)

	w.repeats(withKey("k", resolveJob(a, 2, 0)))
	w.repeats(withKey("k", resolveJob(a, 2, second)))
	for c, want := range map[*queuepb.Command]error{
		withKey("k", resolveJob(a, 5, 0)):      ErrKeyReused,
		withKey("k2", resolveJob(a, 2, first)): ErrState,
		stepAside(a, first):                    ErrState,
	} {
		if _, err := w.ask(c); !errors.Is(err, want) {
			t.Errorf("%v: %v, want %v", c, err, want)
		}
	}
	w.is(a, Held, reasonInDoubt)

	w.must(pauseP())
	w.must(withKey("k2", resolveJob(a, 5, second))) // a refusal has not used the key up
	w.must(holdJob(a))
	if _, err := w.ask(resolveJob(a, 4, second)); !errors.Is(err, ErrState) {
		t.Errorf("a second answer to one doubt: %v", err)
	}
	w.must(withKey("k3", resolveJob(a, 4, 0)))
	w.repeats(withKey("k3", resolveJob(a, 4, 0)))
}

func TestLateRepeatUndoesNothing(t *testing.T) {
	for _, pair := range [][2]*queuepb.Command{
		{releaseJob(1), holdJob(1)},
		{holdJob(1), releaseJob(1)},
		{moveJob(1, "q", false), moveJob(1, "p", false)},
		{resumeP(), pauseP()},
		{pauseP(), resumeP()},
		{
			{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: "p"}}},
			setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a"}}),
		},
	} {
		w := blindWorld(t, &queuepb.PrinterSettings{}, 0)
		w.must(setPrinter("q", nil))
		w.submit("p", 2, 1)
		w.drain()
		w.must(withKey("k", pair[0]))
		w.drain()
		w.must(pair[1])
		w.repeats(pair[0])
	}
}

func TestScopeOfActionKeys(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{}, 0)
	a, b := w.submit("p", 1, 1), w.submit("p", 1, 1)
	w.must(withKey("k", holdJob(a)))
	w.must(withKey("k", holdJob(b)))
	w.is(b, Held, reasonHold)
	w.must(withKey("k", releaseJob(a)))
	w.is(a, Pending, "")
	w.must(by("ann", withKey("k", holdJob(a))))
	w.is(a, Held, reasonHold)
	for i := range maxReceipts {
		w.must(withKey(fmt.Sprint(i), holdJob(a)))
	}
	w.repeats(withKey("0", holdJob(a)))
	if n := len(w.job(a).Receipts); n != maxReceipts {
		t.Errorf("%d receipts", n)
	}
}

func TestOldDoubtGetsAnID(t *testing.T) {
	w := newWorldAt(t, firstVersion)
	w.blindPrinter(&queuepb.PrinterSettings{}, 1)
	a := w.submit("p", 4, 1)
	attempt := w.Drive(1).Work.Attempt
	if id := w.breakAt(1, 2); id != 0 {
		t.Errorf("version 1 has doubt %d", id)
	}
	w.raise(Version)
	w.drain()
	w.must(resolveJob(a, 2, attempt))
}
