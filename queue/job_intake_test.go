package queue

import (
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"printq/queue/queuepb"
)

func takenIn(key string, in *queuepb.Intake) *queuepb.Command {
	c := submit("p", 3, 1)
	m := c.GetSubmit()
	m.Key, m.Options, m.Intake = key, []*queuepb.Option{{Name: "sides", Value: "two-sided-long-edge"}}, in
	return c
}

func asLabels() *queuepb.Intake {
	return &queuepb.Intake{
		Edition: 1, Format: "application/vnd.zebra-zpl", Copies: 2, Selects: true,
		Options:  []*queuepb.Option{{Name: "print-darkness", Value: "10"}, {Name: "sides"}},
		Warnings: []*queuepb.Warning{{Option: "sides", Code: "option-ignored", Message: "labels have one side"}},
	}
}

func (w *world) warns(attempt uint64, warnings ...*queuepb.Warning) error {
	return w.ruling(&queuepb.Command{Body: &queuepb.Command_Warn{Warn: &queuepb.Warn{
		Device: 1, Token: w.Device(1).Token, Attempt: attempt, Warnings: warnings,
	}}})
}

// TestGoldenV3 fixes what cluster version 3 added. The checkpoint covers its records.
func TestGoldenV3(t *testing.T) {
	w := setUpAt(t, firstVersion, nil)
	w.raise(3)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a"}, Defaults: []*queuepb.Option{{Name: "charset", Value: "ibm850"}}}))
	id := w.send(takenIn("k", asLabels()))
	must(t, w.warns(w.Device(1).Attempt, &queuepb.Warning{Code: "content-scaled", Message: "page 1 is scaled"}))
	w.done(1, 6, false, "")
	w.must(reprintJob(id, 2))
	created := w.must(createJob("p"))
	for i, body := range []string{"a", "b"} {
		c := more(attachTo(created, body), uint32(i+1), i == 1)
		c.GetAttachDocument().Intake = asLabels()
		w.attachCommand(c, body)
	}
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	golden(t, w, "testdata/golden-v3.ndjson", []string{"warn", "reprint", "attach", "part", "checkpoint"})
}

func TestIntake(t *testing.T) {
	w := setUpAt(t, 2, nil)
	before := w.send(takenIn("before", asLabels()))
	if j := w.job(before); j.Edition != 0 || j.Format != "text/plain" || j.Warnings != nil {
		t.Errorf("version 2 has used the intake: %v", j)
	}
	w.raise(3)
	after := w.send(takenIn("after", asLabels()))
	j := w.job(after)
	if j.Edition != 1 || j.Format != asLabels().Format || j.Copies != 2 || !maps.Equal(byName(j.Options), map[string]string{"print-darkness": "10"}) {
		t.Errorf("the job is %v", j)
	}
	// Neither an upgrade nor a changed printer makes a repeat look like another request.
	if got := w.send(takenIn("before", asLabels())); got != before {
		t.Errorf("a repeat after the upgrade got job %d, want %d", got, before)
	}
	if got := w.send(takenIn("after", &queuepb.Intake{Edition: 1})); got != after {
		t.Errorf("a repeat with another intake got job %d, want %d", got, after)
	}
}

func TestWarnIsChecked(t *testing.T) {
	w := setUpAt(t, 3, nil)
	id := w.send(takenIn("", asLabels()))
	attempt := w.Device(1).Attempt
	if err := w.warns(attempt - 1); !errors.Is(err, ErrVoid) {
		t.Errorf("for another attempt: %v", err)
	}
	if err := w.warns(attempt, slices.Repeat(asLabels().Warnings, MaxWarnings+1)...); err == nil || len(w.job(id).Warnings) != 1 {
		t.Errorf("too many: %v, and the job has %d", err, len(w.job(id).Warnings))
	}
	must(t, w.warns(attempt))
	if got := w.Drive(1).Work.Warnings; got != nil {
		t.Errorf("the driver still sees %v", got)
	}
}

func TestJobOutlivesItsDocument(t *testing.T) {
	const week = 7 * 24 * time.Hour
	for version, want := range map[uint32]time.Duration{2: DefaultRetain, 3: week} {
		w := setUpAt(t, firstVersion, &queuepb.PrinterSettings{Keep: int64(week)})
		w.raise(version)
		id := w.submit("p", 1, 1)
		w.done(1, 1, false, "")
		due := func(after time.Duration) bool {
			return w.dueAt(time.Unix(0, w.job(id).Ended).Add(after), 9).GetFinished() != nil
		}
		if due(want-time.Second) || !due(want) || w.Settings("p").Retention != want {
			t.Errorf("in version %d the job is not deleted after %v", version, want)
		}
	}
}

// Servers cache what they know of a printer for as long as the Access stays.
func TestAccessFollowsPrinters(t *testing.T) {
	w := setUpAt(t, firstVersion, nil)
	answer := func() {
		w.answers(1, &queuepb.Resume{Mark: &queuepb.Mark{Closed: true}, Epoch: "e1", Identity: w.Device(1).Identity, Formats: []string{"a/b"}})
	}
	for i, c := range []struct {
		change func()
		renews bool
	}{
		{func() { w.raise(3) }, true},
		{func() { w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a"}, Keep: 1})) }, true},
		{answer, true},
		{answer, false},
		{func() { w.submit("p", 1, 1) }, false},
	} {
		before := w.Access()
		if c.change(); (w.Access() != before) != c.renews {
			t.Errorf("change %d: a new Access is not %v", i, c.renews)
		}
	}
}
