package tray

import (
	"slices"
	"testing"

	"printq/printer/device"
	"printq/queue"
)

func TestRecall(t *testing.T) {
	dir, tok := t.TempDir(), token(1, 1)
	tray := New(dir, Options{})
	defer tray.Release()
	epoch := open(t, tray, tok).Epoch
	for _, u := range []device.Unit{
		unit(tok, epoch, 10, 1, 1, 1), // the restored log knows this attempt
		unit(tok, epoch, 20, 2, 1, 2), unit(tok, epoch, 20, 2, 2, 2),
		unit(tok, epoch, 30, 9, 1, 1), // and lacks this job
		unit(tok, epoch, 40, 3, 1, 5), unit(tok, epoch, 40, 3, 2, 5),
	} {
		if err := tray.Print(t.Context(), u); err != nil {
			t.Fatal(err)
		}
	}
	before := read(t, dir)
	for cluster, want := range map[string][]device.Trace{
		"c":     {{Job: 2, Attempt: 20, Copy: 1, Page: 2, Whole: true}, {Job: 3, Attempt: 40, Copy: 1, Page: 2}},
		"other": {{Job: 2, Attempt: 20}, {Job: 3, Attempt: 40}},
	} {
		s, err := tray.Open(t.Context(), device.Opening{Token: token(9, 9), Cluster: "new", Recall: &queue.Recall{Cluster: cluster, Attempt: 11, Job: 5}})
		if err != nil || !s.AllTraces || !slices.Equal(s.Traces, want) {
			t.Errorf("cluster %s: %+v, all %v: %v", cluster, s.Traces, s.AllTraces, err)
		}
	}
	if after := read(t, dir); after.High != before.High || after.Epoch != before.Epoch {
		t.Error("asking has fenced the old cluster, which a trial restore must not")
	}
}
