package queue

import (
	"testing"

	"printq/queue/queuepb"
)

func TestResolvedJobsKeepTheirPlace(t *testing.T) {
	for name, c := range map[string]struct {
		version, priority uint32
		announced         bool
		want              string
	}{
		"unsent":      {version: OwnerVersion, want: "[] 1"},
		"announced":   {version: OwnerVersion, announced: true, want: "[] 4"},
		"urgent":      {version: OwnerVersion, priority: 90, want: "[] 4"},
		"old cluster": {version: PaperVersion, want: "[] 4"},
	} {
		t.Run(name, func(t *testing.T) {
			p := pipeline{world: newWorldAt(t, c.version), class: Blind}
			p.blindPrinter(&queuepb.PrinterSettings{}, 1)
			p.answers(1, &queuepb.Resume{Class: uint32(Blind)})
			for range 3 {
				p.send(oneSheet())
				p.takes(1, 4)
			}
			p.loses(1, 2, 3)
			p.send(oneSheet(func(m *queuepb.Submit) { m.Priority = c.priority }))
			if c.announced {
				p.takes(1, 1)
			}
			for _, id := range []uint64{3, 1, 2} {
				p.must(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: id, Answer: &queuepb.Resolve_CameOut{}}}})
			}
			p.has(1, c.want)
		})
	}
}
