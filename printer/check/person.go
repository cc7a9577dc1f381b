package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"
)

// A Person stands at the printer. Run calls one method at a time.
type Person interface {
	// Ask returns the answer to a question. It must return when the context ends. An error ends the check.
	Ask(context.Context, Question) (Answer, error)
	// Tell shows a text that needs no answer. It must not block.
	Tell(text string)
}

// A Question asks the person to do something, or what they see. Some answers are timed, so both should be passed on at once.
type Question struct {
	// ID is a keyword that says which question this is, for programs.
	ID string `json:"id"`
	// Text is for the person. It may have several lines, and does not list the choices.
	Text string `json:"text"`
	// Hint says in a few words what to type, such as "yes or no". It belongs in the prompt.
	Hint string `json:"hint"`
	// Choices are the keywords that may be answered. With none, the answer is a list of sheet numbers.
	Choices []string `json:"choices,omitempty"`
}

// An Answer is the line that the person has typed, which may be empty. Run checks it, and asks again if it makes no sense.
type Answer struct {
	Text string `json:"text"`
}

// The IDs of questions.
const (
	askLanguage  = "language"
	askStart     = "start"
	askTurnOn    = "turn-on"
	askAttend    = "attend"
	askSeen      = "seen"
	askStray     = "stray"
	askTimed     = "timed"
	askOut       = "out"
	askBothSides = "both-sides"
	askFeed      = "feed"
	askPaperOut  = "paper-out"
	askPaperIn   = "paper-in"
	askOpen      = "open-cover"
	askClose     = "close-cover"
	askCameOut   = "came-out"
	askInterrupt = "interrupt"
	askUnplug    = "unplug"
	askPlugIn    = "plug-in"
	askMore      = "more"
	askCopies    = "copies"
	askDrawer    = "drawer"
	askRunOut    = "run-out"
	askSoFar     = "so-far"
	askInOrder   = "in-order"
	askRendered  = "rendered"
	askIntact    = "intact"
	askRoll      = "roll"
)

// The choices. An empty line means done.
const (
	done = "done"
	skip = "skip"
	yes  = "yes"
	no   = "no"
	none = "none"

	speed = "speed"
)

// These are choices of the question that starts a check, and may be combined with any other answer to that question.
// The everyday jobs need one of them, because their questions would break existing scripts and answer files.
const (
	// AllSteps adds the everyday jobs.
	AllSteps = "all"
	// OfferSteps is for a terminal, where either a person or a script may be typing. The check offers the everyday jobs after its other steps.
	OfferSteps = "offer"
)

func isStepsChoice(word string) bool { return word == AllSteps || word == OfferSteps }

const (
	// answerTime is how long the person may take for one answer.
	answerTime = 10 * time.Minute
	// maxTries is how often a question is asked.
	maxTries = 5
	// maxSeen is the most numbers in an answer.
	maxSeen = 20
)

// errStopped means that the person has answered "stop".
var errStopped = errors.New("the check was stopped")

// words puts the dialect's words for its paper into a text.
func (c *checker) words(text string) string {
	if c.dialect == nil {
		return text
	}
	return c.dialect.Words(text)
}

func (c *checker) tell(text string) {
	if c.err == nil {
		c.person.Tell(c.words(text))
	}
}

// do asks the person to do something.
func (c *checker) do(id, text string) {
	c.ask(Question{ID: id, Text: text, Hint: "press Enter", Choices: []string{done}})
}

// offer asks the person to do something, and reports whether they did. If not, the step is skipped.
func (c *checker) offer(id, text string) bool {
	answer := c.ask(Question{ID: id, Text: text, Hint: "press Enter, or type skip", Choices: []string{done, skip}}).Answer
	if answer == skip {
		c.step().Skipped = true
	}
	return answer == done
}

func (c *checker) yes(id, text string) bool {
	return c.ask(Question{ID: id, Text: text, Hint: "yes or no", Choices: []string{yes, no}}).Answer == yes
}

// ask watches the printer until the person has given an answer that makes sense, and records that.
func (c *checker) ask(q Question) Event {
	q.Text = c.words(q.Text)
	for range maxTries {
		line, answered := c.listen(q, answerTime)
		if !answered {
			c.fail(fmt.Errorf("nobody has answered for %.0f minutes", answerTime.Minutes()))
		}
		if words := strings.Fields(line); slices.Contains(q.Choices, AllSteps) {
			c.offersSteps = slices.Contains(words, OfferSteps)
			c.allSteps = slices.Contains(words, AllSteps) || c.offersSteps && c.needsLatestVersion()
			line = strings.Join(slices.DeleteFunc(words, isStepsChoice), " ")
		}
		if line == "stop" {
			c.fail(errStopped)
		}
		if c.err != nil {
			return Event{}
		}
		e, problem := understand(q, line, c.step().sent())
		if problem == "" {
			c.note(e)
			return e
		}
		c.tell(problem)
	}
	c.fail(fmt.Errorf("none of %d answers to one question could be used: run the check again", maxTries))
	return Event{}
}

// listen returns the line that the person types within the limit, in lower case.
func (c *checker) listen(q Question, limit time.Duration) (line string, ok bool) {
	if c.err != nil {
		return "", false
	}
	ctx, cancel := context.WithCancel(c.ctx)
	var (
		asking   sync.WaitGroup
		answered atomic.Bool
		answer   Answer
		err      error
	)
	asking.Go(func() {
		answer, err = c.person.Ask(ctx, q)
		answered.Store(true)
	})
	ok = c.watch(limit, answered.Load)
	cancel()
	asking.Wait()
	if !ok {
		return "", false
	}
	c.fail(err)
	return strings.ToLower(strings.TrimSpace(answer.Text)), err == nil
}

// understand returns the event for a line in lower case, or what is wrong with the line.
func understand(q Question, line string, sent []int) (e Event, problem string) {
	e.Question = q.ID
	if len(q.Choices) == 0 {
		e.Seen, problem = sheetList(line, sent)
		return e, problem
	}
	line = strings.NewReplacer("/", "", "-", "", " ", "", ".", "", `"`, "").Replace(line) // as in ESC/POS
	e.Answer = cmp.Or(map[string]string{"": done, "ok": done, "y": yes, "n": no, "s": skip}[line], line)
	if !slices.Contains(q.Choices, e.Answer) || isStepsChoice(e.Answer) { // ask has removed that word, unless it was misspelled
		return e, fmt.Sprintf("That is not one of the answers (%s). To end the check, type stop.", q.Hint)
	}
	return e, ""
}

// sheetList reads a list such as "3, 4 and 4" or "3-5". Only sheets that were sent can be in it.
func sheetList(line string, sent []int) (seen []int, problem string) {
	if line == none || line == "nothing" || line == no || line == "0" {
		return nil, ""
	}
	const how = "Type the numbers with spaces between them, or none. To end the check, type stop."
	for _, word := range strings.FieldsFunc(line, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;.+&#", r) }) {
		if word == "and" {
			continue
		}
		first, last, isRange := strings.Cut(word, "-")
		if !isRange {
			last = first
		}
		from, err1 := strconv.ParseUint(first, 10, 8)
		to, err2 := strconv.ParseUint(last, 10, 8)
		if err1 != nil || err2 != nil || to < from {
			return nil, how
		}
		for n := int(from); n <= int(to); n++ {
			if !slices.Contains(sent, n) {
				return nil, fmt.Sprintf("Number %d was not sent in this step. Type the number that is printed on each new {sheet}, not how many there are.", n)
			}
			seen = append(seen, n)
		}
	}
	if len(seen) == 0 || len(seen) > maxSeen {
		return nil, how
	}
	slices.Sort(seen)
	return seen, ""
}
