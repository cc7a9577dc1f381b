package check

import (
	"fmt"
	"slices"

	"printq/printer/codec/dialect"
)

// findJobs judges the everyday jobs. A record lacks those that do not apply to its printer, and an older record has none.
func (j *judge) findJobs() {
	for _, c := range []struct {
		step, what string
		judge      func(Step) (result, text string)
	}{
		{stepCopies, "A job with copies", j.copies},
		{stepDrawer, "A {sheet} with a drawer pulse", j.drawer},
		{stepRunOut, "Running out of {paper} during several jobs", j.runOut},
		{stepRendered, "A rendered page", j.rendered},
	} {
		j.find(c.step, func() (string, string) {
			switch i := slices.IndexFunc(j.Steps, func(s Step) bool { return s.Name == c.step }); {
			case i < 0:
				return "", ""
			case j.Steps[i].Skipped:
				return unknown, c.what + " was not checked: that step was skipped."
			default:
				return c.judge(j.Steps[i])
			}
		})
	}
	j.find(topicOrder, j.order)
}

func (j *judge) copies(s Step) (result, text string) {
	switch seen, reported := len(s.seen()), max(s.confirmed(), int(s.counted())); {
	case j.dialect == dialect.PJL && reported > seen:
		return bad, fmt.Sprintf("The printer reported %s of a job with copies when %d came out.", amount(reported, "{sheet}"), seen)
	case j.dialect == dialect.PJL && seen == 1:
		return note, "The printer ignores a document's request for copies (PJL QTY). Ask printq for the copies instead, as with printq submit --copies."
	case seen != 2:
		return bad, fmt.Sprintf("A job with two copies printed %s. Submit each copy as a separate job.", amount(seen, "{sheet}"))
	case j.dialect == dialect.PJL && s.confirmed() == 1:
		return note, "The printer makes copies, but its report of the job covers only the first one. printq allows for that by waiting until the printer is idle."
	}
	return good, "The printer makes the copies that a job asks for."
}

func (j *judge) drawer(s Step) (result, text string) {
	switch {
	case len(s.seen()) != 1:
		return bad, fmt.Sprintf("A {sheet} that ends with a drawer pulse came out %d times.", len(s.seen()))
	case j.has(hasConfirmed) && s.confirmed() == 0:
		return bad, "The printer does not confirm a {sheet} that ends with a drawer pulse."
	}
	return good, "A {sheet} that ends with a drawer pulse prints like any other."
}

func (j *judge) runOut(s Step) (result, text string) {
	empty, _ := s.split(askSoFar)
	before, after := distinct(empty.answer(askSoFar).Seen), distinct(s.seen())
	lastSent := slices.Max(append(empty.sent(), 0)) // before the printer stopped
	counted := int(empty.counted())
	if j.dialect.Repeats {
		counted-- // the label that was spoiled
	}
	sheets := fmt.Sprintf("(sent: %s; came out: %s)", list(s.sent()), list(s.seen()))
	switch reported := max(empty.confirmed(), counted); {
	case reported > before:
		return bad, fmt.Sprintf("When the {paper} ran out, the printer had reported %s, but only %d had come out.", amount(reported, "{sheet}"), before)
	case before >= runOutJobs:
		return unknown, "Running out of {paper} during several jobs was not checked: all of them printed."
	case len(s.sent()) < runOutJobs:
		return unknown, "Running out of {paper} during several jobs was not checked: the printer did not become ready again."
	case s.confirmed() > after:
		return bad, "The printer confirmed a job that it lost when the {paper} ran out " + sheets + "."
	case after == len(s.sent())-1 && j.discarded(s) && !slices.Contains(s.seen(), lastSent):
		return note, discardsLabels
	case after < len(s.sent()) && j.has(hasConfirmed):
		return note, "The printer lost a job when the {paper} ran out " + sheets + ". It did not confirm that job, so printq would report it as in doubt."
	case after < len(s.sent()):
		return bad, "The printer lost a job when the {paper} ran out " + sheets + ". Check the last jobs whenever you load {paper}."
	case len(s.seen()) > after:
		return note, "The printer repeats the {sheet} in which the {paper} ran out. printq cannot prevent that: throw the spoiled one away."
	}
	return good, "When the printer runs out of {paper}, no job is lost, repeated or reported too early."
}

func (j *judge) order() (result, text string) {
	switch j.step(stepRunOut).answer(askInOrder).Answer {
	case yes:
		return good, "Jobs come out in order."
	case no:
		return bad, "The printer changed the order of its jobs, so it must get one job at a time (jobs=1)."
	}
	return "", ""
}

func (j *judge) rendered(s Step) (result, text string) {
	advice := "Check the options speaks, dpi and media in the device URI."
	switch {
	case s.answer(askIntact).Answer == yes:
		return good, "A rendered page prints correctly."
	case j.dialect == overIPP:
		advice = "Check that the printer's default paper size matches its paper, or try images=plain in the device URI."
	case j.dialect == dialect.PJL:
		advice += " If they are right, try images=plain."
	case j.dialect == dialect.ESCPOS:
		advice += " If they are right, try images=columns."
	}
	return bad, "A rendered page does not print correctly, so PDFs and images may not either. " + advice
}
