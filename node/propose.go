package node

import (
	"context"
	"fmt"
	"slices"
	"time"

	"printq/internal/wait"
	"printq/node/consensus"
	"printq/queue"
	"printq/queue/queuepb"
)

// Propose appends a command to the log, and waits until this member has applied the command. The caller must not modify
// the command or the payload afterwards. Errors are those of package queue or of this package.
func (n *Node) Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (Answer, error) {
	p, err := n.propose(cmd, payload)
	if err != nil {
		return Answer{}, err
	}
	ctx, cancel := n.withTimeout(ctx)
	defer cancel()
	answers := make([]Answer, 1)
	answers[0], err = p.wait(ctx)
	n.awaitCopies(ctx, answers)
	return answers[0], err
}

// ProposeAll is Propose for many commands at once. It returns one answer and one error for each.
func (n *Node) ProposeAll(ctx context.Context, cmds []*queuepb.Command, payloads [][]byte) ([]Answer, []error) {
	proposed, errs := make([]*proposal, len(cmds)), make([]error, len(cmds))
	for i, cmd := range cmds {
		proposed[i], errs[i] = n.propose(cmd, payloads[i])
	}
	return n.awaitAll(ctx, proposed, errs)
}

// awaitAll waits for the proposals that have no error yet.
func (n *Node) awaitAll(ctx context.Context, proposed []*proposal, errs []error) ([]Answer, []error) {
	answers := make([]Answer, len(proposed))
	ctx, cancel := n.withTimeout(ctx)
	defer cancel()
	for i, p := range proposed {
		if errs[i] == nil {
			answers[i], errs[i] = p.wait(ctx)
		}
	}
	n.awaitCopies(ctx, answers)
	return answers, errs
}

// A proposal is a command that was passed to the main loop, and may still be waiting for its answer.
type proposal struct {
	n       *Node
	request *consensus.Request // set by the loop
	done    chan outcome
}

type outcome struct {
	answer Answer
	err    error
}

func (n *Node) propose(cmd *queuepb.Command, payload []byte) (*proposal, error) {
	if !wait.Closed(n.started) {
		return nil, fmt.Errorf("%w: %w; nothing was stored: retry, or ask another member", ErrNoQuorum, n.Ready())
	}
	p := &proposal{n: n, done: make(chan outcome, 1)}
	posted := n.post(func(c *consensus.Core) error {
		p.request = c.Propose(cmd, payload, func(a Answer, err error) { p.done <- outcome{a, err} })
		return nil
	})
	if !posted {
		return nil, fmt.Errorf("%w: ask another member", ErrStopping)
	}
	return p, nil
}

// copiesTimeout limits how long an answer waits for replication to more than a majority of the members.
const copiesTimeout = 5 * time.Second

// awaitCopies waits until each request is replicated as its durability demands. It lists the members that still lack a
// request in Answer.Missing.
func (n *Node) awaitCopies(ctx context.Context, answers []Answer) {
	deadline := time.Now().Add(copiesTimeout)
	for i, a := range slices.Backward(answers) { // a member that has the last entry also has the earlier entries
		if a.Durability != queue.ByMajority {
			answers[i].Missing = n.missing(ctx, deadline, a)
		}
	}
}

func (n *Node) missing(ctx context.Context, deadline time.Time, a Answer) (missing []uint64) {
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	done := make(chan []uint64, 1)
	var giveUp func() // set by the loop
	n.post(func(c *consensus.Core) error {
		giveUp = c.AwaitCopies(a.Index, a.Durability, func(missing []uint64) { done <- missing })
		return nil
	})
	select {
	case missing = <-done:
		return missing
	case <-ctx.Done():
		n.post(func(*consensus.Core) error { giveUp(); return nil })
	case <-n.ended:
	}
	select {
	case missing = <-done:
	case <-n.ended:
	}
	return missing
}

// wait returns the answer to the proposal. If ctx ends first, wait cancels the request.
func (p *proposal) wait(ctx context.Context) (Answer, error) {
	select {
	case o := <-p.done:
		return o.answer, o.err
	case <-ctx.Done():
		p.n.post(func(c *consensus.Core) error { c.Cancel(p.request); return nil })
	case <-p.n.ended:
	}
	select {
	case o := <-p.done:
		return o.answer, o.err
	case <-p.n.ended:
	}
	select {
	case o := <-p.done: // the loop may have answered just before it ended
		return o.answer, o.err
	default:
		return Answer{}, fmt.Errorf("%w: ask another member", ErrStopping)
	}
}

// withTimeout limits a context to Options.RequestTimeout.
func (n *Node) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if at, ok := ctx.Deadline(); ok && time.Until(at) <= n.cfg.RequestTimeout {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, n.cfg.RequestTimeout)
}

// Barrier waits until this member has applied all entries that were committed at the time of the call. A read that follows is
// linearizable.
func (n *Node) Barrier(ctx context.Context) (Position, error) {
	if !wait.Closed(n.started) {
		return Position{}, fmt.Errorf("%w: %w", ErrNoQuorum, n.Ready())
	}
	type result struct {
		at  Position
		err error
	}
	done := make(chan result, 1)
	var giveUp func() // set by the loop
	if !n.post(func(c *consensus.Core) error {
		giveUp = c.Barrier(func(at Position, err error) { done <- result{at, err} })
		return nil
	}) {
		return Position{}, ErrStopping
	}
	ctx, cancel := context.WithTimeout(ctx, n.cfg.RequestTimeout)
	defer cancel()
	select {
	case r := <-done:
		return r.at, r.err
	case <-ctx.Done():
		n.post(func(*consensus.Core) error { giveUp(); return nil })
	case <-n.ended:
	}
	select {
	case r := <-done:
		return r.at, r.err
	case <-n.ended:
		return Position{}, ErrStopping
	}
}

// Decide proposes a decision of the driver, if this member still leads in the given term. The decision may be lost without
// an error, even if Decide returns true.
func (n *Node) Decide(term uint64, cmd *queuepb.Command) bool {
	if !n.Leads(term) {
		return false
	}
	cmd.Term = term
	return n.post(func(c *consensus.Core) error { c.Decide(cmd); return nil })
}
