package stream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"printq/internal/device/dialect"
	"printq/printer/device"
	"printq/queue"
)

// stateInterval is the time between two questions to a printer that answers. A silent one is asked every stallTime.
const stateInterval = 500 * time.Millisecond

func reported(s dialect.Status) string { return fmt.Sprintf("the printer reports: %v", s) }

// A stateQuery is the part of a monitor that asks for the printer's state before each unit. It cannot tell what was
// printed: a unit is out when it has arrived.
type stateQuery struct {
	basics
	dialect *dialect.Dialect

	inbox chan func() // each processes something that the printer has sent

	fetch func() // asks by SNMP, and processes the answer; nil: the question is sent on the connection

	status      dialect.State // reported last
	begun       []byte        // what has arrived of an answer that comes in parts
	asked       time.Time     // last
	silentSince time.Time     // of the first question since the last answer; zero: there was none
}

func newStateQuery(d *Device, c *connection) *stateQuery {
	return &stateQuery{basics: basics{d, c}, dialect: d.o.dialect(), inbox: make(chan func(), 256)}
}

func (q *stateQuery) receiveAll() { takeAll(q.inbox, func(process func()) { process() }) }

// answer records the answer to the question.
func (q *stateQuery) answer(s dialect.State) { q.status, q.silentSince = s, time.Time{} }

func (q *stateQuery) answered() bool { return q.silentSince.IsZero() }

// ask returns the question, which the caller must send. What has arrived until now is no answer to it.
func (q *stateQuery) ask() []byte {
	q.receiveAll()
	if q.begun, q.asked = nil, time.Now(); q.answered() {
		q.silentSince = q.asked
	}
	if q.fetch != nil {
		q.fetch()
		return nil
	}
	return []byte(q.dialect.AskState)
}

// due reports whether it is time to ask again.
func (q *stateQuery) due() bool {
	since := time.Since(q.asked)
	return since >= stallTime || since >= stateInterval && q.answered()
}

// exchange sends a question outside of Send, and waits until done says that it is answered. It returns errNoAnswer if
// the printer is silent for the time of the option probe after it has taken the question.
func (q *stateQuery) exchange(ctx context.Context, question []byte, done func() bool) error {
	left := -1 // bytes that the printer has not taken
	for until := time.Now().Add(q.d.o.Probe); ; {
		if len(question) > 0 {
			n, err := q.c.write(question)
			if err != nil {
				return err
			}
			question = question[n:]
		}
		ended := q.c.readError() // first, so that answers from before the end count
		q.receiveAll()
		unacknowledged, _, _ := q.c.unacknowledged() // reading notices a broken connection
		switch {
		case len(question) == 0 && done():
			return nil
		case ended != nil:
			return ended
		case ctx.Err() != nil:
			return ctx.Err()
		case left != len(question)+unacknowledged: // a serial line is slow
			left, until = len(question)+unacknowledged, time.Now().Add(q.d.o.Probe)
		case time.Now().After(until):
			return errNoAnswer
		}
		if len(question) == 0 {
			q.pause(ctx)
		}
	}
}

// pause waits for a moment, or until the printer has sent something.
func (q *stateQuery) pause(ctx context.Context) {
	select {
	case <-q.c.news:
	case <-q.c.ended:
	case <-ctx.Done():
	case <-time.After(writeSlice):
	}
}

// explain turns an error of exchange into one of package device.
func (q *stateQuery) explain(err error) error {
	if d := q.d; errors.Is(err, errNoAnswer) {
		if q.dialect.StateOID != "" && d.socket {
			advice := "turn on SNMP at the printer and set snmp=on in the URI"
			if d.asksBySNMP() {
				advice = "check that SNMP is on at the printer and that no firewall blocks it"
			}
			return fmt.Errorf("%w: %s does not report its roll: %s, or replace status=%s with speaks=%[4]s "+
				"and media=SIZE, with which a wrong roll goes unnoticed", device.ErrUnreachable, d.name, advice, d.o.status)
		}
		return silenceError{fmt.Errorf("%s does not answer %s within %v: it may be out of paper, or open; otherwise %w by another host, "+
			"or does not know the question (then remove status=%s)", d.name, q.dialect.Query, d.o.Probe, device.ErrUsed, d.o.status)}
	}
	return q.d.broken(err)
}

func (q *stateQuery) trouble() error { return trouble("the printer", q.status) }

// awaitReady does not give up on a silent printer. The question may be stuck behind the last unit, which a reset of the
// connection would tear.
func (q *stateQuery) awaitReady(s *sending) error {
	for first := true; ; first = false {
		if first || q.due() {
			if err := s.writeCommands(q.ask()); err != nil {
				return err
			}
		}
		if err := s.check(); err != nil {
			return err
		}
		switch {
		case s.stopping():
			return errStopped
		case q.answered() && !q.status.Stopped():
			return nil
		}
		q.pause(s.ctx)
	}
}

func (q *stateQuery) waitingFor() (reason, detail string) {
	switch silent := time.Since(q.silentSince); {
	case !q.status.Stopped() && !q.answered() && silent > stallTime:
		return timedOut, fmt.Sprintf("the printer has not answered for at least %v: it may be out of paper, or open", silent.Round(time.Second))
	case q.status.Reason() != "":
		return q.status.Reason(), reported(q.status)
	}
	return "", ""
}

// asksBySNMP reports whether the printer's state comes from its SNMP agent.
func (d *Device) asksBySNMP() bool { return d.agent != nil && d.o.dialect().StateOID != "" }

// fetchState asks the SNMP agent at the other end of a socket. It returns nil if that does not answer.
func (d *Device) fetchState(ctx context.Context, conn Conn, in *dialect.Dialect) *dialect.State {
	ip, _, _ := net.SplitHostPort(conn.(net.Conn).RemoteAddr().String()) // empty after an error
	return in.StateIn(d.agent.Octets(ctx, ip, in.StateOID))
}

// idleState asks a printer that has no job.
func (d *Device) idleState(ctx context.Context, conn net.Conn) (state *dialect.State, err error) {
	if d.asksBySNMP() {
		if state = d.fetchState(ctx, conn, d.o.dialect()); state == nil {
			err = os.ErrDeadlineExceeded
		}
		return state, err
	}
	_ = conn.SetDeadline(time.Now().Add(d.o.Probe)) // if it is closed, the write fails
	_, err = io.WriteString(conn, d.o.dialect().AskState)
	if err == nil {
		err = d.o.dialect().Read(conn, func(r dialect.Report) bool {
			if state = r.State; state != nil {
				state.Waiting = false // a label that waits to be taken is normal
			}
			return state == nil
		})
	}
	return state, err
}

// askState adds to c what an idle printer answers.
func (d *Device) askState(ctx context.Context, conn net.Conn, c *queue.Condition) error {
	state, err := d.idleState(ctx, conn)
	switch c.Source = d.o.status; {
	case isTimeout(err):
		c.Reasons, c.Detail = []string{timedOut}, "the printer does not say how it is: it may be out of paper, or open"
	case err != nil:
		return d.closesAtOnce(readable(err))
	case state.Reason() != "":
		c.Reasons, c.Detail = []string{state.Reason()}, reported(state)
	default:
		return d.checkRoll(*state)
	}
	return nil
}
