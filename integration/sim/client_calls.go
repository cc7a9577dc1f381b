package sim

import (
	"errors"
	"slices"
	"time"

	"printq/node"
	"printq/queue/queuepb"
)

// A call is one attempt of one request.
type call struct {
	number   uint64
	ledger   *clientHistories
	mutant   *Mutant
	abandon  func()
	done     func(node.Answer, error)
	answered bool
	record   *operation
	answer   *node.Answer
	err      error
}

func (c *call) respond(a node.Answer, err error) {
	if !c.answered {
		c.answered = true
		c.ledger.end(c.record, 0, c.mutant.clientError(err))
		c.done(a, err)
	}
}

var errDied = errors.New("the member died")

// propose sends a request to a member. done gets the answer at the end of the iteration that produced it, or errDied
// when the member dies or the client gives up.
func (m *member) propose(cmd *queuepb.Command, payload []byte, done func(node.Answer, error)) {
	w := m.w
	w.clients.nextCall++
	c := &call{number: w.clients.nextCall, done: done, ledger: &w.histories, mutant: &w.mutant, record: w.histories.beginCommand(cmd)}
	patience := w.between(500*time.Millisecond, 6*time.Second)
	birth := m.incarnation
	m.inLoop(w.between(0, 3*time.Millisecond), func() error {
		m.calls[c.number] = c
		if w.mutant.AnswerEarly && c.record != nil {
			w.after(time.Millisecond, func() { c.respond(node.Answer{}, nil) })
		}
		r := m.core.Propose(cmd, payload, func(a node.Answer, err error) {
			if c.answer != nil {
				w.violated(0, "request %d was answered twice", c.number)
			}
			c.answer, c.err = &a, err
		})
		c.abandon = func() { m.core.Cancel(r) }
		return nil
	})
	w.after(patience, func() {
		switch {
		case m.incarnation == birth && c.abandon != nil && c.answer == nil && !m.paused:
			m.inLoop(0, func() error { c.abandon(); return nil })
			w.after(time.Second, func() { c.respond(node.Answer{}, errDied) })
		default:
			c.respond(node.Answer{}, errDied)
		}
	})
}

// answerCalls delivers the answers that the iteration produced, in the order of the requests.
func (m *member) answerCalls() {
	var ended []uint64
	for n, c := range m.calls {
		if c.answer != nil {
			ended = append(ended, n)
		}
	}
	slices.Sort(ended)
	for _, n := range ended {
		c := m.calls[n]
		delete(m.calls, n)
		m.after(m.writeTime, func() {
			m.w.committed.checkAnswer(m, *c.answer, c.err)
			c.respond(*c.answer, c.err)
		})
	}
}

// retryUntil asks one member after the other until ask reports success.
func (w *World) retryUntil(ask func(m *member, done func(bool))) {
	m := w.anyMember()
	if m == nil {
		w.after(300*time.Millisecond, func() { w.retryUntil(ask) })
		return
	}
	ask(m, func(ok bool) {
		if !ok {
			w.after(w.between(50*time.Millisecond, 500*time.Millisecond), func() { w.retryUntil(ask) })
		}
	})
}

// anyMember returns a random running member, or nil.
func (w *World) anyMember() *member {
	first := w.random.IntN(len(w.members))
	for i := range w.members {
		if m := w.members[(first+i)%len(w.members)]; m.up && !m.paused && !m.shunned() {
			return m
		}
	}
	return nil
}

// shunned reports whether clients avoid a member, as a load balancer does, so that no wait that is measured is their own bad luck.
func (m *member) shunned() bool {
	return m.w.vigil != nil && m.defective() && m.w.healthyMajority() && (m.core.Hindrance() != nil || m.core.Health().GetLeader() == 0)
}
