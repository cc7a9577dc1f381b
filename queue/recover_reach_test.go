package queue

import (
	"testing"

	"printq/queue/queuepb"
)

func TestAnswerMayCoverTheWindowBeforeAReprint(t *testing.T) {
	w := tillWorld(t)
	w.raise(paperVersion)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{till}, InDoubt: "reprint"}))
	w.submit("p", 9, 1)
	for _, further := range []uint32{4, 0, 0} {
		w.takeOver(1, &queuepb.Mark{Attempt: w.Drive(1).Work.Attempt, Unclear: true, Further: further}, "e1")
	}
	for _, out := range []uint32{6, 5} {
		_, err := w.ask(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: 1, Answer: &queuepb.Resolve_CameOut{CameOut: out}}}})
		if (err == nil) != (out == 5) {
			t.Errorf("%d of the 5 pages that were sent: %v", out, err)
		}
	}
}
