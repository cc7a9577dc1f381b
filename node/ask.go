package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"printq/internal/wait"
)

// Only the leader talks to devices. A member that needs their word outside of the log asks the leader a question.

const (
	maxQuestion = 4 << 10
	maxAnswer   = 1 << 20
	// askTimeout bounds a question. It is below the time for which a transport lets a stream be silent.
	askTimeout = 25 * time.Second
	// electionWait is how long a question waits for a leader that can be reached, and askPause the time between two tries.
	electionWait = 5 * time.Second
	askPause     = 100 * time.Millisecond
)

// The first byte of an answer.
const (
	answerFollows = iota
	answerIsError
	answerIsMissing
)

var errNoAnswer = errors.New("it no longer leads, or took too long")

// A leaderError is the text of the error that a subject's function has returned.
type leaderError string

func (e leaderError) Error() string { return string(e) }

type answerFunc = func(ctx context.Context, question []byte) ([]byte, error)

// Answer sets the function that answers questions on a subject while this member leads. Its context ends when the member that
// asks gives up. It trusts that member to have checked the rights.
func (n *Node) Answer(subject string, answer func(ctx context.Context, question []byte) ([]byte, error)) {
	n.subjects.Store(subject, answer)
}

// AskLeader returns the leader's answer to a question of at most 4 KiB, within 25 s. If the leader changes meanwhile, the next one
// is asked, so a question must be safe to repeat. The error is ErrNoQuorum if no leader answers, that of ctx, or
// has only the text of the error that the leader's function returned.
func (n *Node) AskLeader(ctx context.Context, subject string, question []byte) ([]byte, error) {
	if len(question) > maxQuestion {
		return nil, fmt.Errorf("%w: a question to the leader has at most %d bytes, got %d", ErrTooLarge, maxQuestion, len(question))
	}
	limited, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	var failing time.Time
	for {
		answer, err := n.askOnce(limited, subject, question)
		if err == nil || errors.As(err, new(leaderError)) {
			return answer, err
		}
		if failing.IsZero() {
			failing = time.Now()
		}
		_ = wait.Sleep(limited, askPause)
		if ctx.Err() != nil {
			return nil, ctx.Err()
		} else if limited.Err() != nil || time.Since(failing) > electionWait {
			return nil, fmt.Errorf("%w: ask the leader: %v", ErrNoQuorum, err)
		}
	}
}

// askOnce asks the member that leads now. It gives up when this member no longer follows it, as when it hangs.
func (n *Node) askOnce(ctx context.Context, subject string, question []byte) ([]byte, error) {
	leader := n.leader.Load()
	if leader == 0 {
		return nil, errors.New("none is known")
	}
	ctx, release := n.whileLeads(ctx, leader)
	defer release()
	request := slices.Concat([]byte(subject), []byte{0}, question)
	if leader == n.cfg.ID {
		return decodeAnswer(n.answer(ctx, request))
	}
	answer, err := n.fetch(ctx, leader, append([]byte{streamQuestion}, request...), 1+maxAnswer)
	if err != nil {
		return nil, err
	}
	return decodeAnswer(answer)
}

// whileLeads returns a context that also ends when the leader changes, and a function that releases it.
func (n *Node) whileLeads(ctx context.Context, leader uint64) (context.Context, func()) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer cancel()
		for changed := n.leaderChanged.wait(); n.leader.Load() == leader && ctx.Err() == nil; changed = n.leaderChanged.wait() {
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	}()
	return ctx, func() {
		cancel()
		<-done
	}
}

// answer returns the encoded answer to a request, which is a subject, a zero byte and the question.
func (n *Node) answer(ctx context.Context, request []byte) []byte {
	subject, question, _ := bytes.Cut(request, []byte{0})
	f, known := n.subjects.Load(string(subject))
	if n.leading.Load() == 0 {
		return []byte{answerIsMissing}
	} else if !known {
		return fmt.Appendf([]byte{answerIsError}, "the leader, member %d, does not answer questions on %q", n.cfg.ID, subject)
	}
	answer, err := f.(answerFunc)(ctx, question)
	if err == nil && len(answer) > maxAnswer {
		err = fmt.Errorf("the leader's answer has %d bytes: the limit is %d", len(answer), maxAnswer)
	}
	switch {
	case ctx.Err() != nil: // what the function has found until then is incomplete
		return []byte{answerIsMissing}
	case err != nil:
		return append([]byte{answerIsError}, err.Error()...)
	}
	return append([]byte{answerFollows}, answer...)
}

func decodeAnswer(answer []byte) ([]byte, error) {
	switch {
	case len(answer) > 0 && answer[0] == answerFollows:
		return answer[1:], nil
	case len(answer) > 0 && answer[0] == answerIsError:
		return nil, leaderError(answer[1:])
	}
	return nil, errNoAnswer
}
