package stream

import (
	"time"

	"printq/printer/internal/witness"
)

// The system keeps trying to deliver what was written, even after the process has ended. By the time that a broken route works
// again, the next leader may have sent the same unit. So a unit that does not get through is dropped when its leader goes.

// lossTime is how long a printer that has room for data may take to acknowledge any of it.
const lossTime = 2 * time.Second

// A delivery follows the printer's acknowledgements on a connection.
type delivery struct {
	acknowledged int64     // bytes
	awaited      time.Time // since when it has had room for more; zero: it has none, or nothing is on its way
	resets       bool      // closing the socket drops what is on its way
	orphaned     bool      // the leadership has ended with a unit on its way
}

// losesPackets reports whether the printer has room for data, but acknowledges none. The system counts no retransmission
// if its own firewall drops the packets.
func (c *connection) losesPackets() bool {
	b, _ := buffersOf(c.conn)
	d, acknowledged := &c.delivery, c.written-int64(b.unacknowledged)
	if b.window == 0 || b.unacknowledged == 0 {
		d.awaited = time.Time{}
		return false
	}
	if d.awaited.IsZero() || acknowledged != d.acknowledged {
		d.acknowledged, d.awaited = acknowledged, time.Now()
	}
	return b.retransmits > 2 || time.Since(d.awaited) > lossTime
}

// guardDelivery sets whether the end of this process, or of the connection, drops the unit on its way. A counted label is always
// dropped: a part of it prints nothing, and the next leader sends it again without asking.
func (s *sending) guardDelivery() {
	lossy := s.losesPackets()
	resets := (s.partial || s.begun > s.acknowledged) && (lossy || s.d.countsLabels() && !s.unseen)
	if tcp, ok := s.conn.(interface{ SetLinger(int) error }); ok && resets != s.delivery.resets {
		linger := -1
		if s.delivery.resets = resets; resets {
			linger = 0
		}
		if s.exposesSent() && resets {
			witness.ExitResets(s.ctx, true)
		}
		_ = tcp.SetLinger(linger) // it fails only if the connection is closed
		if s.exposesSent() && !resets {
			witness.ExitResets(s.ctx, false)
		}
	}
}
