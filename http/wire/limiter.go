package wire

import (
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// This file decides which clients a member takes on when there are many.
//
// A [Limiter] limits the open connections of all ports together, so that the member keeps files for its log, its state
// and the other members. A caller can rely on the following:
//
//  1. Connections that only wait for their clients give way to new ones, the longest silent first. So idle connections
//     and stalled documents never shut others out.
//  2. One address cannot take all connections.
//  3. A connection that is refused may be served far enough to say why: see Guest.Refused.
//
// [Callers] limits in the same way what each caller has under way.

// errCrowded means that a limit of this package is reached.
var errCrowded = errors.New("too many connections")

const (
	// maxConnections is how many connections a member has at most, whatever the system allows. An idle one takes about
	// 20 KiB.
	maxConnections = 16384
	// patience is how long a connection may wait for its client before it may have to give way.
	patience = time.Second
	// maxRefused is how many refused connections may be open at a time. Further ones are closed without a reason.
	maxRefused = 32
)

// A Limiter admits connections. Its methods are safe for concurrent use.
type Limiter struct {
	max       int
	addresses *Callers

	mu      sync.Mutex
	guests  map[*Guest]bool // guarded by mu
	refused int             // guarded by mu
}

// NewLimiter returns a limiter for at most max connections, half of which may come from one address. 0: half of the
// files that this process may open, and at most 16,384.
func NewLimiter(max int) *Limiter {
	if max == 0 {
		max = min(openFiles()/2, maxConnections)
	}
	return &Limiter{max: max, addresses: NewCallers((max + 1) / 2), guests: map[*Guest]bool{}}
}

// A Guest is a connection that the limiter knows. A nil Guest can be used, too, and does nothing.
type Guest struct {
	// Refused is not nil if the connection may only be told this reason.
	Refused error

	limiter *Limiter
	conn    net.Conn
	address string
	left    bool         // guarded by limiter.mu
	silent  atomic.Int64 // since when it waits for its client, Unix nanoseconds; 0: it does not
}

// Admit takes on a connection, which waits for its client at first. If there are too many, one that has waited long is
// woken with os.ErrDeadlineExceeded. Admit returns nil if the connection must be closed at once.
func (l *Limiter) Admit(c net.Conn) *Guest {
	guest := &Guest{limiter: l, conn: c, address: AddressOf(c.RemoteAddr().String())}
	guest.Waits(true)
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.addresses.Enter(guest.address); err != nil {
		guest.Refused = fmt.Errorf("%w: %w", errCrowded, err)
	} else if len(l.guests) >= l.max && !l.makeRoom() {
		l.addresses.Leave(guest.address)
		guest.Refused = fmt.Errorf("%w: this member has %d, and all are busy: retry in a second, or ask another member", errCrowded, l.max)
	}
	if guest.Refused == nil {
		l.guests[guest] = true
		return guest
	}
	if l.refused == maxRefused {
		return nil
	}
	l.refused++
	return guest
}

// makeRoom ends the wait of the connection that has waited longest. The caller holds the mutex.
func (l *Limiter) makeRoom() bool {
	var longest *Guest
	since := time.Now().Add(-patience).UnixNano()
	for guest := range l.guests {
		if at := guest.silent.Load(); at != 0 && at <= since {
			longest, since = guest, at
		}
	}
	if longest == nil {
		return false
	}
	l.forget(longest)
	_ = longest.conn.SetReadDeadline(time.Unix(1, 0))
	return true
}

// forget ends what a guest counts for. The caller holds the mutex.
func (l *Limiter) forget(guest *Guest) {
	if l.guests[guest] {
		delete(l.guests, guest)
		l.addresses.Leave(guest.address)
	}
}

// Waits says whether the connection waits for its client from now on, and has nothing else to do.
func (guest *Guest) Waits(yes bool) {
	if guest == nil {
		return
	}
	at := int64(0)
	if yes {
		at = time.Now().UnixNano()
	}
	guest.silent.Store(at)
}

// Leave is called when the connection is closed, at least once.
func (guest *Guest) Leave() {
	if guest == nil {
		return
	}
	l := guest.limiter
	l.mu.Lock()
	defer l.mu.Unlock()
	if guest.Refused != nil && !guest.left {
		l.refused--
	}
	guest.left = true
	l.forget(guest)
}
