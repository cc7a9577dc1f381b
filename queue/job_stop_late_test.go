package queue

import (
	"testing"

	"printq/queue/queuepb"
)

func TestLateStop(t *testing.T) {
	for warning, stop := range map[string]*queuepb.Command{
		"cancel-too-late": cancelJob(1),
		"hold-too-late":   {Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: 1}}},
		"move-too-late":   {Body: &queuepb.Command_Move{Move: &queuepb.Move{Job: 1, Printer: "q"}}},
	} {
		for _, version := range []uint32{PaperVersion, OwnerVersion} {
			w := traysAt(t, version)
			j := w.jobs[w.submit("p", 1, 1)]
			w.must(stop)
			w.done(1, 1, true, "")
			if w.is(1, Completed, reasonCompleted); hasWarning(&j.Job, warning) != (version == OwnerVersion) {
				t.Errorf("%s, version %d: %v", warning, version, j.Warnings)
			}
			w.must(&queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: 1}}})
			if warnings := w.jobs[2].Warnings; len(warnings) > 0 {
				t.Errorf("the reprint has %v", warnings)
			}
		}
	}
}

func TestJobLimitNeedsItsVersion(t *testing.T) {
	if got := devicesVersion([]string{"socket://a?window=auto&jobs=1"}); got != OwnerVersion {
		t.Errorf("version %d", got)
	}
}
