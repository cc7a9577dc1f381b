package check

import "context"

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
