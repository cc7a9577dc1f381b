package check

import "printq/queue/queuepb"

// summary returns the result that the cluster keeps for a device.
func (v Verdict) summary(allSteps bool) *queuepb.CheckResult {
	r := &queuepb.CheckResult{Result: "passed", Promise: v.Promise}
	incomplete := v.Promise == "" || !allSteps
	for _, f := range v.Findings {
		if f.Result == bad {
			r.Problems = append(r.Problems, f.Topic)
		}
		incomplete = incomplete || f.Result == unknown && f.Topic != topicSpeed
	}
	if len(r.Problems) > 0 {
		r.Result = "problems"
	} else if incomplete {
		r.Result = "incomplete"
	}
	return r
}
