package laser

import "printq/printer/internal/risk"

// These give the tests in package laser_test access to private state.

const (
	AnswersPJL                                 = Answers
	PollSilent, PollReporting, StoppedLimit    = pollSilent, pollReporting, stoppedLimit
	LagTime, FirstPageTime, PathTime, BusyTime = lagTime, firstPageTime, pathTime, busyTime
	EarlierPagesTime, LongestPageRun           = earlierPagesTime, longestPageRun
)

func (d *Driver) Risk() risk.Note { return d.inside.risk }
func (d *Driver) SetBlocking()    { d.inside.blocking = true }
