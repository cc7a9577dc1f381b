package stream

import (
	"context"
	"sync/atomic"

	"printq/printer/device"
	"printq/printer/reach"
	"printq/printer/stream/internal/laser"
)

// maxReclaims is how often in a term the connection of an earlier leader is ended. The first try may get lost.
const maxReclaims = 3

// A socket connects to a printer on the network, and frees it from the connection of a host that has failed.
//
// That applies only to a printer that answers. Ending a connection can make a printer drop data that it has acknowledged, and at a
// silent printer, that data already counts as sent.
type socket struct {
	policy  *reach.Policy
	address string
	answers atomic.Bool

	term     uint64 // of the last Open
	reclaims int    // that are left in this term
	failed   bool   // the last Open of this term has failed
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
// leader or process. A busy printer is freed at once, and an idle one only if it does not answer.
func (d *Device) openDriver(ctx context.Context, o device.Opening) (device.State, error) {
	s := d.socket
	if s == nil {
		return d.p.Driver.Open(ctx, o)
	}
	if s.term != o.Token.Term {
		s.term = o.Token.Term
		s.reclaims = maxReclaims
		s.failed = false
		d.p.Sole = false
	}
	s.answers.Store(d.o.answers() || o.Learned == laser.Answers)
	if s.answers.Load() && s.reclaims > 0 && (o.Busy || s.failed) {
		s.reclaims--
		d.p.Sole = s.policy.Reclaim(ctx, s.address)
	}
	state, err := d.p.Driver.Open(ctx, o)
	if s.failed = err != nil; !s.failed {
		s.reclaims = 0
		s.answers.Store(d.o.answers() || state.Learned == laser.Answers)
	}
	return state, err
}
