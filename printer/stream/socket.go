package stream

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/reach"
	"printq/printer/stream/internal/laser"
)

const (
	// serveTime is how long a printer that is free takes to answer a new connection.
	serveTime = 200 * time.Millisecond
	// lastReclaim is the time after which a printer that still does not answer is freed once more. By then, no port is blocked by an
	// earlier connection of this host.
	lastReclaim = time.Minute
)

// A socket connects to a printer on the network, and frees it from the connection of a host that has failed.
//
// That applies only to a printer that answers. Ending a connection can make a printer drop data that it has acknowledged, and at a
// silent printer, that data already counts as sent.
type socket struct {
	policy  *reach.Policy
	address string
	answers atomic.Bool

	term  uint64    // of the last Open
	began time.Time // the first Open of this term
	// due are the times after began at which the printer is freed, if it has not answered by then.
	due []time.Duration
}

// answers reports whether the options say that the printer answers on its connection. A Brother QL answers only by SNMP.
func (o *Options) answers() bool { return o.dialect() != nil && !o.speaksQL() || o.PJL == On }

func (s *socket) dial(ctx context.Context) (Conn, error) {
	if s.answers.Load() {
		return s.policy.DialReclaimable(ctx, s.address)
	}
	return s.policy.Dial(ctx, s.address, 0)
}

// openDriver is Driver.Open. Until a printer on a socket has answered in a term, it may be waiting for the connection of an earlier
// leader or process.
func (d *Device) openDriver(ctx context.Context, o device.Opening) (device.State, error) {
	s := d.socket
	if s == nil {
		return d.p.Driver.Open(ctx, o)
	}
	s.answers.Store(d.o.answers() || o.Learned == laser.Answers)
	if s.term != o.Token.Term {
		s.term, s.began = o.Token.Term, time.Now()
		s.due = []time.Duration{0, 0, lastReclaim} // a SYN can get lost
		d.p.Heard.Store(false)
		d.p.Sole.Store(false)
	}
	var reclaiming sync.WaitGroup
	defer reclaiming.Wait()
	unanswered, answered := context.WithCancel(ctx)
	defer answered()
	if s.answers.Load() && !d.p.Heard.Load() && len(s.due) > 0 && time.Since(s.began) >= s.due[0] {
		s.due = s.due[1:]
		reclaiming.Go(func() { d.reclaim(unanswered, o.Busy) })
	}
	state, err := d.p.Driver.Open(ctx, o)
	if err == nil {
		s.answers.Store(d.o.answers() || state.Learned == laser.Answers)
	} else if !d.p.Heard.Load() { // the printer may have refused the connection at once
		reclaiming.Wait()
	}
	return state, err
}

// reclaim frees a busy printer at once, and an idle one if it does not answer.
func (d *Device) reclaim(ctx context.Context, busy bool) {
	silent := func() bool { return wait.Sleep(ctx, serveTime) == nil && !d.p.Heard.Load() }
	if !busy && !silent() {
		return
	}
	stillSilent := sync.OnceValue(silent)
	d.socket.policy.Reclaim(ctx, d.socket.address, func(shared bool) bool {
		d.p.Sole.Store(shared)
		return stillSilent() && !d.p.Heard.Load()
	})
}
