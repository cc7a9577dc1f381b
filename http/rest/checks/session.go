package checks

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"printq/http/api"
	"printq/internal/wait"
	"printq/printer/check"
)

// A check keeps all other jobs from a printer, so it does not wait long for a person who has left.
const (
	// maxAbsence is how long the client may make no request. It is far more than PollWait.
	maxAbsence = 30 * time.Second
	// maxThinking is the time for one answer, and maxTotal for the whole check.
	maxThinking = 5 * time.Minute
	maxTotal    = 30 * time.Minute
	// maxSteps bounds a session's memory, whatever is answered.
	maxSteps = 500
)

var (
	errAbsent   = fmt.Errorf("nothing was heard from the command that started the check for %.0f seconds", maxAbsence.Seconds())
	errNoAnswer = fmt.Errorf("a question was not answered within %.0f minutes", maxThinking.Minutes())
	errTooLong  = fmt.Errorf("the check has taken more than %.0f minutes", maxTotal.Minutes())
	errTooMany  = errors.New("the check has asked too many questions")
)

// A session is the conversation of one check. It is the check.Person on the leader.
type session struct {
	absence *time.Timer   // ends the check unless a request resets it
	answers chan string   // holds the answer to the open question
	heard   chan struct{} // closed at the client's first request

	mu       sync.Mutex // guards the rest
	steps    []api.CheckStep
	open     int            // the number of the question that waits for its answer; 0: none
	answered map[int]string // by step
	result   api.Check      // Ended is set once it is final
	changed  chan struct{}  // closed and replaced at each new step, and at the end
}

func newSession(abandon func()) *session {
	return &session{
		absence: time.AfterFunc(maxAbsence, abandon), answers: make(chan string, 1), heard: make(chan struct{}),
		answered: map[int]string{}, changed: make(chan struct{}),
	}
}

// Tell implements check.Person.
func (s *session) Tell(text string) { s.add(api.CheckStep{Text: text}) }

// Ask implements check.Person.
func (s *session) Ask(ctx context.Context, q check.Question) (check.Answer, error) {
	if !s.add(api.CheckStep{Text: q.Text, Question: q.ID, Hint: q.Hint, Choices: q.Choices}) {
		return check.Answer{}, errTooMany
	}
	defer s.closeQuestion()
	ctx, cancel := context.WithTimeoutCause(ctx, maxThinking, errNoAnswer)
	defer cancel()
	select {
	case text := <-s.answers:
		return check.Answer{Text: text}, nil
	case <-ctx.Done():
		return check.Answer{}, context.Cause(ctx)
	}
}

// add adds a step, and reports whether there was room.
func (s *session) add(step api.CheckStep) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.steps) >= maxSteps {
		return false
	}
	step.Number = len(s.steps) + 1
	s.steps = append(s.steps, step)
	if step.Question != "" {
		s.open = step.Number
	}
	s.announce()
	return true
}

// closeQuestion drops an answer that came too late, so that the next question does not get it.
func (s *session) closeQuestion() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open = 0
	select {
	case <-s.answers:
	default:
	}
}

func (s *session) end(result api.Check) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.absence.Stop()
	s.result = result
	s.announce()
}

// announce wakes the requests that wait. The caller holds mu.
func (s *session) announce() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// noteClient records that the client is there. The caller holds mu.
func (s *session) noteClient() {
	if !s.result.Ended {
		s.absence.Reset(maxAbsence)
	}
	if !wait.Closed(s.heard) {
		close(s.heard)
	}
}

// answer takes an answer. The same one again has no effect.
func (s *session) answer(a api.CheckAnswer) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noteClient()
	switch before, repeated := s.answered[a.Step]; {
	case repeated && before == a.Text:
		return nil
	case repeated:
		return fmt.Errorf("question %d has another answer already", a.Step)
	case a.Step == 0 || a.Step != s.open:
		return fmt.Errorf("step %d is not a question that waits for an answer", a.Step)
	}
	s.open, s.answered[a.Step] = 0, a.Text
	s.answers <- a.Text
	return nil
}

// after returns the state with the steps after a number, and a channel that is closed when it changes.
func (s *session) after(number int) (api.Check, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noteClient()
	state := s.result
	state.Steps = s.steps[min(max(number, 0), len(s.steps)):]
	return state, s.changed
}
