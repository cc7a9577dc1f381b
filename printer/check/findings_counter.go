package check

import (
	"fmt"
	"slices"
)

const (
	// The drivers take a counter for final when it has stood still for lagMs. They give up a page after latePageMs, and a label after lateLabelMs.
	lagMs, latePageMs, lateLabelMs = 500, 15000, 5000
	// uptimeSlack allows for rounding and for the time that a query takes, in seconds.
	uptimeSlack = 5
)

func (j *judge) findCounter() {
	if j.dialect.AskCount == "" {
		return
	}
	j.find(topicCounter, j.counter)
	if !j.has(hasCount) {
		return
	}
	j.find(topicLag, j.lag)
	j.find(topicDouble, j.double)
	j.find(topicFeed, j.feed)
	j.find(topicPower, j.power)
	j.find(topicRestart, j.restart)
}

func (j *judge) counter() (result, text string) {
	if !j.has(hasCount) {
		return bad, "The printer has no counter that printq can read."
	}
	for _, step := range []string{stepPaper, stepCover} {
		if s, whyNot := j.held(step); whyNot == "" && s.counted() != 0 {
			return bad, fmt.Sprintf("The counter moved while the printer could not print (step %q).", step)
		}
	}
	steps := j.compared(stepTimed, stepBatch, stepPaper, stepCover, stepInterrupt, stepPower)
	spoiled := false
	for _, s := range steps {
		switch seen := distinct(s.seen()); {
		case s.counted() == int64(seen):
		case j.dialect.Repeats && s.counted() == int64(len(s.seen())):
			spoiled = true
		default:
			return bad, fmt.Sprintf("The counter is not exact: it moved by %d for %s (step %q).", s.counted(), amount(seen, "{sheet}"), s.Name)
		}
	}
	if spoiled {
		return note, "The counter is exact, but also counts a spoiled {sheet}. printq allows for that."
	}
	if len(steps) == 0 {
		return unknown, "Whether the counter is exact was not checked: those steps were skipped."
	}
	return good, "The counter is exact."
}

// lag compares the counter with the printer's own report or the person's, whichever came first.
func (j *judge) lag() (result, text string) {
	s, out, whyNot := j.timed()
	if whyNot != "" {
		return unknown, "When the counter moves was not checked: " + whyNot + "."
	}
	if said, ok := s.first(hasConfirmed); ok && (said.Ms < out.Ms || j.dialect.IdleConfirms) {
		out = said
	}
	moved, ok := s.moved()
	lag := moved.Ms - out.Ms
	after := fmt.Sprintf("The counter moves %.1f seconds after the {sheet} is out.", float64(lag)/1000)
	switch {
	case !ok:
		return bad, "The counter had not moved a minute after the {sheet} was out."
	case lag > latePageMs, lag > lateLabelMs && j.dialect.Roll:
		return bad, after + " printq would take a printed {sheet} for a lost one."
	case lag > lagMs:
		return note, after + " A job that only the counter shows is only sent, and after a failover printq may have to ask you."
	case lag < -lagMs && j.dialect.IdleConfirms:
		return note, "The counter moves before the {sheet} is out. printq reads it only when the printer has finished."
	}
	return good, "The counter has moved when the {sheet} is out."
}

func (j *judge) double() (result, text string) {
	s := j.step(stepDouble)
	bothSides := s.answer(askBothSides).Answer == yes
	switch counted := s.counted(); {
	case len(s.sent()) == 0:
		return unknown, "What the counter does with two pages or copies was not checked."
	case counted == 1 && bothSides:
		return note, "The counter counts sheets, not sides. After a failover in a two-sided job, printq may have to ask you."
	case counted != int64(len(s.seen())):
		return bad, fmt.Sprintf("The counter moved by %d for %s in one job.", counted, amount(len(s.seen()), "{sheet}"))
	case j.dialect.Roll && !slices.ContainsFunc(s.Events, func(e Event) bool { return hasCount(e) && *e.Count == *s.last(hasCount).Count-1 }):
		return note, "The counter counts each copy of a {sheet}, but may wait for the last one. printq allows for that."
	case bothSides:
		return good, "The counter counts both sides of a sheet."
	}
	return good, "The counter counts each {sheet} of a job."
}

func (j *judge) feed() (result, text string) {
	switch s := j.step(stepFeed); {
	case !j.dialect.Roll:
		return "", ""
	case s.Skipped:
		return unknown, "Whether the counter counts blank {sheet}s was not checked: that step was skipped."
	case s.counted() != 0:
		return bad, "The counter also counts blank {sheet}s from the Feed button."
	}
	return good, "The counter does not count blank {sheet}s from the Feed button."
}

// powerCut returns what happened before the plug was pulled and after it was put back.
func (j *judge) powerCut() (before, after Step, ok bool) {
	s := j.step(stepPower)
	before, _ = s.split(askUnplug)
	_, after = s.split(askPlugIn)
	return before, after, slices.ContainsFunc(after.Events, func(e Event) bool { return isAnswer(e.State) })
}

func (j *judge) power() (result, text string) {
	before, _, ok := j.powerCut()
	const allowed = " printq does not rely on the counter across a restart."
	switch change := j.step(stepPower).counted() - before.counted(); {
	case !ok:
		return unknown, "Whether the counter survives a power cut was not checked: that step was skipped."
	case change < 0:
		return note, fmt.Sprintf("The counter forgot %s in the power cut.", amount(-change, "{sheet}")) + allowed
	case change > 0:
		return note, fmt.Sprintf("The counter went up by %d when the printer started.", change) + allowed
	}
	return good, "The counter survived the power cut."
}

// uptimeRunsOn reports whether the uptime after the power cut reaches back to a time before it.
func (j *judge) uptimeRunsOn() bool {
	before, after, _ := j.powerCut()
	up := after.last(hasUptime)
	return hasUptime(up) && *up.Uptime > (up.Ms-before.answer(askSeen).Ms)/1000+uptimeSlack
}

func (j *judge) restart() (result, text string) {
	before, after, ok := j.powerCut()
	had, has := before.last(hasBootID).BootID, after.last(hasBootID).BootID
	switch {
	case !ok:
		return unknown, "Whether printq can notice a restart was not checked: that step was skipped."
	case has != nil && *has:
		return bad, "A variable that should vanish with the power has survived, so printq cannot notice a restart."
	case had != nil && *had && has != nil:
		return good, "printq can notice a restart, by a variable that vanishes with the power."
	case had != nil && *had:
		return unknown, "Whether printq can notice a restart is not known: the printer did not answer after it."
	case j.uptimeRunsOn() && j.dialect.AskUptime == "":
		return note, "The uptime that SNMP reports ran on through the power cut, so printq must not ask for it."
	case j.uptimeRunsOn():
		return bad, "The printer's uptime ran on through the power cut, so printq cannot notice a restart."
	case hasUptime(after.last(hasUptime)):
		return good, "printq can notice a restart, by the printer's uptime."
	}
	return note, "The printer does not tell its uptime. If it was silent for a while during a failover, printq asks you what came out."
}
