package queue

import (
	"testing"

	"printq/queue/queuepb"
)

// The driver may count an unsent follower as closed without asking the agent, which still has to drop the job ahead.
func TestClosedFollowerLeavesJobAheadCalledOff(t *testing.T) {
	p := pipeline{world: tillWorld(t)}
	p.raise(paperVersion)
	p.send(oneSheet())
	p.must(p.tag(hasRoomFor(p.Drive(1), 4)))
	p.send(oneSheet())
	d := p.Drive(1)
	for _, job := range []uint64{2, 1} {
		p.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job, Force: true}}})
	}
	p.entry(p.tag(&queuepb.Command{Body: &queuepb.Command_Closed{Closed: &queuepb.Closed{Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt}}}))
	if !p.Drive(1).CalledOff {
		t.Error("the next leader would let job 1 print")
	}
}
