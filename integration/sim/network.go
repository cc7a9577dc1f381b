package sim

import (
	"errors"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"printq/node/consensus"
)

// network connects the members to each other and to the devices. Each fault is a counter, so that faults can overlap.
type network struct {
	w         *World
	cut       [maxMembers][maxMembers]int // from, to: frames are dropped
	deviceCut [maxMembers][maxMembers]int // member, device: requests are dropped
	loss      int                         // per 1,000 frames
	duplicate int
	delayed   int // per 1,000 frames, by up to 3 s
	// The number of frames sent between two members, and the newest frame that arrived.
	sent, newestArrived [maxMembers][maxMembers]uint64
	// How often the connections between two members were reset. Frames that were under way at a reset are lost.
	resets [maxMembers][maxMembers]int
}

func (n *network) init(w *World) { n.w = w }

// cutOff reports whether one of the two does not hear the other.
func (n *network) cutOff(a, b *member) bool {
	return n.blocked(a, b) || n.blocked(b, a)
}

// disconnected reports whether there is no connection, because it is cut or because one of the two refuses the other.
func (n *network) disconnected(a, b *member) bool {
	return n.cutOff(a, b) || a.trusted[b.id] != b.key || b.trusted[a.id] != a.key
}

// send sends a frame after wait. It may arrive late, out of order, twice, or not at all.
func (n *network) send(from, to *member, f consensus.Frame, wait time.Duration) bool {
	w, kind, body := n.w, f.Kind, encode(f)
	w.trace.mix(7, from.id, to.id, uint64(kind), uint64(len(body)))
	if w.trace.enabled {
		w.trace.logf(w.now+wait, "m%d → m%d %s", from.id, to.id, describeFrame(kind, body))
	}
	if !to.up || from.trusted[to.id] != to.key {
		return false
	}
	if narrow(from, to) && tooLarge(f, body) {
		return true
	}
	copies := 1
	if w.random.IntN(1000) < n.duplicate {
		copies = 2
		w.counts.add("frame duplicated")
	}
	for range copies {
		n.deliver(from, to, kind, slices.Clone(body), wait, n.delay()) // the receiver may write to the body
	}
	return true
}

func (n *network) delay() time.Duration {
	w := n.w
	if w.random.IntN(1000) < n.delayed {
		w.counts.add("frame delayed")
		return w.between(20*time.Millisecond, 3*time.Second)
	}
	return w.between(200*time.Microsecond, 3*time.Millisecond)
}

// deliver schedules the arrival of a frame. A frame that waits for a write is dropped if its sender dies during that
// write.
func (n *network) deliver(from, to *member, kind byte, body []byte, wait, delay time.Duration) {
	w := n.w
	if w.random.IntN(1000) < n.loss {
		w.counts.add("frame lost")
		return
	}
	n.sent[from.id][to.id]++
	number, resets := n.sent[from.id][to.id], n.resets[from.id][to.id]
	arrive := func() {
		switch {
		case n.blocked(from, to):
			w.counts.add("frame lost in a partition")
			return
		case to.trusted[from.id] != from.key:
			w.counts.add("frame refused")
			return
		case n.resets[from.id][to.id] != resets:
			w.counts.add("frame lost with its connection")
			return
		}
		if newest := &n.newestArrived[from.id][to.id]; number < *newest {
			w.counts.add("frame overtaken by a later one")
		} else {
			*newest = number
		}
		to.inLoop(0, func() error { return to.receive(from, kind, body) })
	}
	if wait < 10*time.Millisecond {
		w.after(wait+delay, arrive)
	} else {
		from.after(wait, func() { w.after(delay, arrive) })
	}
}

func (m *member) receive(from *member, kind byte, body []byte) error {
	decoded, err := consensus.Decode(kind, body)
	if err == nil {
		err = m.core.Receive(m.instant(), from.id, decoded)
	}
	switch message, isRaft := decoded.(*raftpb.Message); {
	case err == nil && isRaft:
		m.witness(from, message)
	case err == nil:
		m.checkNoFalseAlarm()
	case errors.Is(err, consensus.ErrRolledBack):
		return err
	case kind == frameRaft && decodeRaft(body).GetType() == raftpb.MsgReadIndex: // forwarded twice: raft refuses it, and the client asks again
		m.w.counts.add("read index forwarded twice")
	default:
		m.w.violated(1, "member %d refuses a frame from %d: %s: %v", m.id, from.id, describeFrame(kind, body), err)
	}
	return nil
}

// memberStarted connects a new process with the other members.
func (n *network) memberStarted(m *member) {
	for _, other := range n.w.members {
		if other == m || !other.up {
			continue
		}
		n.connect(m, other)
		n.connect(other, m)
	}
}

func (n *network) connect(m, to *member) {
	m.inLoop(n.w.between(time.Millisecond, 50*time.Millisecond), func() error {
		m.core.Disconnected(to.id, false) // replaces an older connection
		if to.up && !n.disconnected(m, to) {
			m.core.Connected(to.id)
		}
		return nil
	})
}

// reconnectAll replaces all connections, so that both ends learn what was lost.
func (n *network) reconnectAll() {
	for _, m := range n.w.members {
		if m.up {
			n.memberStarted(m)
		}
	}
}

// memberStopped tells the other members that a process has died. They notice only if its connections are reset, which
// a power loss does not do.
func (n *network) memberStopped(m *member, reset bool) {
	for _, other := range n.w.members {
		if other == m || !other.up || !reset || n.disconnected(m, other) {
			continue
		}
		n.w.counts.add("connection reset")
		other.inLoop(n.w.between(time.Millisecond, 20*time.Millisecond), func() error {
			other.core.Disconnected(m.id, true)
			return nil
		})
	}
}
