package checks

import (
	"context"
	"encoding/json"
	"fmt"

	"printq/http/api"
	"printq/queue"
)

// An Asker passes a question to the leader, as node.Node does. Its caller has checked the rights.
type Asker interface {
	AskLeader(ctx context.Context, subject string, question []byte) ([]byte, error)
}

// A request polls a check, or answers its question. Members of different versions exchange it, so fields are only added.
type request struct {
	Job    uint64           `json:"job"`
	After  int              `json:"after,omitempty"`
	Answer *api.CheckAnswer `json:"answer,omitempty"`
}

type reply struct {
	Check   *api.Check `json:"check,omitempty"`
	Refusal string     `json:"refusal,omitempty"`
}

// Poll returns the state of a job's check with the steps after a number, and without the job. If there is nothing new, it waits
// for PollWait. It returns nil if the leader has no session: the check has not begun, or another leader ran it.
func Poll(ctx context.Context, leader Asker, job uint64, after int) (*api.Check, error) {
	return ask(ctx, leader, request{Job: job, After: after})
}

// send answers a question. Repeating that is harmless. The error is queue.ErrState if the question does not wait for an answer.
func send(ctx context.Context, leader Asker, job uint64, answer api.CheckAnswer) error {
	_, err := ask(ctx, leader, request{Job: job, Answer: &answer})
	return err
}

func ask(ctx context.Context, leader Asker, q request) (*api.Check, error) {
	question, _ := json.Marshal(q) // it has only numbers and texts
	answer, err := leader.AskLeader(ctx, Subject, question)
	if err != nil {
		return nil, err
	}
	var r reply
	if err := json.Unmarshal(answer, &r); err != nil {
		return nil, fmt.Errorf("read the leader's answer: %w", err)
	}
	if r.Refusal != "" {
		return nil, fmt.Errorf("%w: %s", queue.ErrState, r.Refusal)
	}
	return r.Check, nil
}
