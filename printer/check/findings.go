package check

import (
	"fmt"
	"slices"
	"strings"

	"printq/printer/codec/dialect"
	"printq/printer/language"
)

// The topics of findings. Those of the everyday jobs have the names of their steps.
const (
	topicPrinting      = "printing"
	topicQueries       = "queries"
	topicPaper         = "paper"
	topicCover         = "cover"
	topicReceipt       = "confirmation"
	topicTiming        = "timing"
	topicWithoutPaper  = "without-paper"
	topicWithCoverOpen = "with-cover-open"
	topicCounter       = "counter"
	topicLag           = "lag"
	topicDouble        = "double"
	topicFeed          = "feed"
	topicRepeat        = "repeat"
	topicConnections   = "connections"
	topicPower         = "power"
	topicRestart       = "restart"
	topicRoll          = "roll"
	topicOrder         = "order"
	topicSpeed         = "speed"
)

const (
	// earlyMs is how long before the person's Enter a report counts as early. People need a moment to see a sheet and press a key.
	earlyMs = 3000
	// hastyMs is less than any sheet and any person take together.
	hastyMs = 400
)

func (j *judge) findAll() {
	j.find(topicPaper, func() (string, string) { return j.stateIn(stepPaper, "Without {paper}") })
	j.find(topicCover, func() (string, string) { return j.stateIn(stepCover, "With the cover open") })
	j.find(topicReceipt, j.receipts)
	if j.has(hasCount) || j.has(hasConfirmed) && j.dialect.AskCount == "" {
		j.find(topicTiming, j.timing)
		j.find(topicWithoutPaper, func() (string, string) { return j.whileStopped(stepPaper, "without {paper}") })
		j.find(topicWithCoverOpen, func() (string, string) { return j.whileStopped(stepCover, "with the cover open") })
	}
	j.findCounter()
	j.find(topicCounter, j.tally)
	j.find(topicRepeat, j.repeats)
	j.find(topicConnections, j.connections)
	j.findJobs()
	j.find(topicSpeed, j.speed)
}

func (j *judge) stray(step string) bool { return j.step(step).answer(askStray).Answer == yes }

func (j *judge) answers() bool { return j.has(func(e Event) bool { return isAnswer(e.State) }) }

// compared returns the steps in which reports can be compared with the paper: without the first ones, when the printer was not yet polled.
func (j *judge) compared(names ...string) (steps []Step) {
	for _, name := range names {
		if s, _ := j.step(name).split(askUnplug); len(s.sent()) > 0 {
			s.Name = name
			steps = append(steps, s)
		}
	}
	return steps
}

// distinct returns how many different numbers there are.
func distinct(sheets []int) int { return len(slices.Compact(slices.Sorted(slices.Values(sheets)))) }

func list(sheets []int) string {
	if len(sheets) == 0 {
		return none
	}
	return strings.Trim(fmt.Sprint(sheets), "[]")
}

// amount returns a number with its noun.
func amount[T int | int64](n T, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

func (j *judge) printing() (result, text string) {
	for _, s := range j.compared(stepFirst, stepStray, stepTimed, stepBatch, stepDouble, stepPower) {
		if !slices.Equal(s.sent(), slices.Sorted(slices.Values(s.seen()))) {
			return bad, fmt.Sprintf("The printer lost or repeated a {sheet} although nothing was wrong with it (sent: %s; came out: %s).", list(s.sent()), list(s.seen()))
		}
	}
	return good, "Undisturbed, the printer prints each {sheet} once."
}

func (j *judge) queries() (result, text string) {
	switch {
	case j.dialect == overIPP:
		return "", ""
	case !j.answers() && j.stray(stepFirst):
		return bad, "The printer prints printq's questions instead of answering them."
	case !j.answers() && j.Device == "file":
		return bad, "The printer does not answer printq's questions, or its cable carries no answers."
	case !j.answers():
		return bad, "The printer does not answer printq's questions." + j.securePrinting()
	case j.stray(stepStray):
		return bad, "The printer answers printq's questions, but also prints some of them."
	case !j.has(func(e Event) bool { return e.State == ready }):
		return bad, "The printer prints, but never says that it is ready. Jobs would wait for that without end."
	case j.stray(stepFirst):
		return note, "The printer answers some questions and prints others. Only those that it answers will be asked."
	}
	return good, "The printer answers printq's questions, and prints none of them."
}

// securePrinting returns a further sentence for a receipt printer on the network that has not answered.
func (j *judge) securePrinting() string {
	if j.dialect != dialect.ESCPOS || j.Device != "socket" || j.answers() {
		return ""
	}
	return " If it is an Epson, first turn off Secure Printing on its web page, and run the check again. With that setting, receipts are lost without the queries."
}

// held returns the part of a step in which a sheet waited in a stopped printer, or why there is none.
func (j *judge) held(step string) (s Step, whyNot string) {
	switch s, _ = j.step(step).split(askCameOut); s.answer(askCameOut).Answer {
	case no:
		return s, ""
	case yes:
		return s, "the {sheet} came out all the same"
	}
	return s, "that step was skipped"
}

func (j *judge) stateIn(step, when string) (result, text string) {
	s, whyNot := j.held(step)
	if whyNot != "" {
		return unknown, fmt.Sprintf("%s, the printer's state was not checked: %s.", when, whyNot)
	}
	switch state := j.heldState(s); {
	case isStop(state):
		return good, fmt.Sprintf("%s, the printer %s.", when, stateWords[state])
	case state == ready:
		return bad, when + ", the printer says that it is ready. printq cannot tell you what is wrong."
	}
	return note, when + ", the printer gives no reason. A job waits, but printq cannot tell you why."
}

// receipts judges the printer's own word that a sheet is out. A PJL printer may leave that to its counter.
func (j *judge) receipts() (result, text string) {
	optional := j.Language == "pjl" && j.has(hasCount)
	switch {
	case j.dialect.AskCount != "" && !j.has(hasCount): // the driver has no use for it
		return "", ""
	case j.Blind:
		return note, "printq does not follow this printer's jobs: its URI has class=blind, or it lacks the IPP operations for that."
	case j.passesOn():
		return note, "The printer completes jobs without showing that they are on paper, as print servers do. Jobs are only sent."
	case j.dialect.Confirming == nil:
		return note, "printq knows no way to ask a " + language.Named(j.Language).Title + " printer whether a {sheet} is out."
	case !j.has(hasConfirmed) && optional:
		return note, "The printer does not report single pages, so printq reads its counter."
	case !j.has(hasConfirmed):
		return bad, "The printer does not say when a {sheet} is out."
	}
	for _, s := range j.compared(stepTimed, stepBatch, stepPaper, stepCover, stepPower) {
		if said, seen := s.confirmed(), distinct(s.seen()); said > seen || said < seen && !optional {
			return bad, fmt.Sprintf("The printer confirmed %s when %d came out (step %q).", amount(said, "{sheet}"), seen, s.Name)
		}
	}
	if j.dialect.IdleConfirms {
		return good, "The printer says that it has finished when the {sheet}s have come out."
	}
	return good, "The printer confirms the {sheet}s that come out, and no others."
}

// moved returns the first event in which the counter has left its value at the beginning of the step.
func (s Step) moved() (Event, bool) {
	start, _ := s.first(hasCount)
	return s.first(func(e Event) bool { return hasCount(e) && *e.Count != *start.Count })
}

// timed returns the step with the timed sheet and the person's word that it is out, or why there is none.
func (j *judge) timed() (s Step, out Event, whyNot string) {
	s = j.step(stepTimed)
	roundTrip := s.last(func(e Event) bool { return e.RoundTripMs > 0 }).RoundTripMs
	switch out = s.answer(askOut); {
	case out.Question == "":
		whyNot = "that step was skipped"
	case out.Ms-s.last(func(e Event) bool { return len(e.Sent) > 0 }).Ms < hastyMs:
		whyNot = "Enter was pressed before the {sheet} could be out"
	case roundTrip > lagMs: // reports arrive that much later, so a prompt counter would seem to lag, and an early one to be on time
		whyNot = fmt.Sprintf("the line to the site took up to %.1f seconds for an answer", float64(roundTrip)/1000)
	}
	return s, out, whyNot
}

func (j *judge) timing() (result, text string) {
	s, out, whyNot := j.timed()
	if whyNot != "" {
		return unknown, "Whether the printer reports a {sheet} before it is out was not checked: " + whyNot + "."
	}
	// The driver believes the first of two reports, but a ZPL printer only when it has made both.
	said, ok := s.first(hasConfirmed)
	if moved, counts := s.moved(); counts && (!ok || (moved.Ms < said.Ms) != j.dialect.IdleConfirms) {
		said, ok = moved, true
	}
	switch early := out.Ms - said.Ms; {
	case !ok:
		return bad, "The printer did not report the timed {sheet} within a minute."
	case early > earlyMs:
		return bad, fmt.Sprintf("The printer reported a {sheet} %s before it was out, so one that jams would count as printed. "+
			"If you pressed Enter late, run the check again.", amount(early/1000, "second"))
	}
	return good, "The printer does not report a {sheet} before it is out."
}

func (j *judge) whileStopped(step, when string) (result, text string) {
	switch s, whyNot := j.held(step); {
	case whyNot != "":
		return unknown, fmt.Sprintf("Whether the printer reports a {sheet} %s was not checked: %s.", when, whyNot)
	case s.confirmed() > 0:
		return bad, fmt.Sprintf("The printer confirmed a {sheet} %s, which had not come out.", when)
	case s.counted() > 0 && j.Language == "pjl": // other printers confirm without their counter, which is judged by itself
		return bad, fmt.Sprintf("The printer counted a {sheet} %s, which had not come out.", when)
	}
	return good, fmt.Sprintf("The printer confirms nothing %s.", when)
}

func (j *judge) repeats() (result, text string) {
	if !j.dialect.Repeats {
		return "", ""
	}
	steps := j.compared(stepPaper, stepCover, stepInterrupt)
	for _, s := range steps {
		if distinct(s.seen()) < len(s.sent()) && !j.discarded(s) {
			return bad, fmt.Sprintf("After an error the printer lost a {sheet} (sent: %s; came out: %s).", list(s.sent()), list(s.seen()))
		}
	}
	for _, s := range steps {
		if distinct(s.seen()) < len(s.sent()) {
			return note, discardsLabels
		} else if len(s.seen()) > len(s.sent()) {
			return note, "After an error the printer repeats the {sheet} by itself. printq cannot prevent that: throw the spoiled one away."
		}
	}
	if j.step(stepInterrupt).Skipped && (j.dialect != dialect.QL || len(steps) == 0) {
		return unknown, "Whether the printer repeats a {sheet} after an error was not checked: that step was skipped."
	}
	return good, "No {sheet} was repeated after an error. That may differ if the cover opens at another moment."
}

func (j *judge) connections() (result, text string) {
	if j.Device != "socket" || j.asksBySNMP() {
		return "", ""
	}
	switch j.step(stepConnections).last(func(e Event) bool { return e.Second != "" }).Second {
	case secondRefused:
		return j.withRelease("The printer serves one connection at a time, and refuses a second one.")
	case secondWaits:
		return j.withRelease("The printer serves one connection at a time, and lets a second one wait.")
	case secondReplaces:
		return good, "The printer serves one connection at a time, and drops the first for a second one."
	case secondServed:
		switch j.Language {
		case "pjl":
			return bad, "The printer serves two connections at once, so after a failover its counter may miss pages that the old leader is still sending."
		case "zpl":
			return note, "The printer serves two connections at once. printq allows for that by waiting after a failover. " +
				"Port 9300 of Zebra's Link-OS printers serves only one, which is safer: try it, and run the check again."
		}
		return note, "The printer serves two connections at once, so the jobs of another computer can get between yours."
	}
	return unknown, "Whether the printer serves two connections at once was not checked: it did not answer on the first."
}

// withRelease completes the finding about a printer that serves one connection, if the check has tried a successor.
func (j *judge) withRelease(finding string) (result, text string) {
	switch released := j.step(stepConnections).last(func(e Event) bool { return e.Released != nil }).Released; {
	case released == nil:
		return good, finding
	case *released:
		return good, finding + " If the cluster has a shared address, it accepts the next leader at once after a power cut."
	}
	return note, finding + " After a power cut of the leader, it waits for its idle timeout, even with a shared address. " +
		"Shorten that timeout in the printer's network settings."
}
