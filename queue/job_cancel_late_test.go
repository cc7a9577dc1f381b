package queue

import (
	"testing"

	"printq/queue/queuepb"
)

func TestLateCancel(t *testing.T) {
	for _, version := range []uint32{PaperVersion, OwnerVersion} {
		w := traysAt(t, version)
		j := w.jobs[w.submit("p", 1, 1)]
		w.must(cancelJob(1))
		w.done(1, 1, true, "")
		if w.is(1, Completed, reasonCompleted); hasWarning(&j.Job, warningCancelTooLate) != (version == OwnerVersion) {
			t.Errorf("version %d: %v", version, j.Warnings)
		}
		w.must(&queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: 1}}})
		if warnings := w.jobs[2].Warnings; len(warnings) > 0 {
			t.Errorf("the reprint has %v", warnings)
		}
	}
}

func TestJobLimitNeedsItsVersion(t *testing.T) {
	if got := devicesVersion([]string{"socket://a?window=auto&jobs=1"}); got != OwnerVersion {
		t.Errorf("version %d", got)
	}
}
