package printer

import (
	"testing"
	"time"

	"printq/queue"
)

// A claim that was proposed twice may commit while a job is followed. The device is opened again only after that operation.
func TestOperationOfEarlierClaimSaysWhatItWaitsFor(t *testing.T) {
	now, c := time.Now(), NewCore(1, 1)
	d := queue.Drive{Device: 1, Token: queue.Token{Term: 2, Index: 5}, Class: queue.WholeJob}
	c.Lead(2, d)
	c.Result(now, Result{ID: c.Step(now).Operation.ID})
	d.Resumed, d.Work = true, &queue.Work{Job: 1, Attempt: 6, Units: 1, Copies: 1, Remote: "7"}
	c.Change(d)
	follow := c.Step(now).Operation
	d.Token.Index, d.Resumed = 8, false
	c.Change(d)
	c.Waits(follow.ID, "media-empty", "no paper")
	if got := c.Step(now).Decisions; len(got) != 1 || got[0].GetReport().GetReason() != "media-empty" {
		t.Errorf("decisions: %v, want a report of media-empty", got)
	}
}
