package connect

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
)

// This file reserves loopback ports for servers that listen later: those of the demo, benchmarks and tests.
//
// Listening on port 0 and closing the listener is not enough, because the system may give that port out again at once.

// The ports are below those that the system gives out, so no connection takes the port of a server that is down.
const low, high = 12_000, 20_000

// A Reservation holds free TCP addresses. No other reservation, in any process, has one of them.
type Reservation struct {
	Addrs []string

	// The lock of a TCP port is the UDP port of the same number. It is released even if this process is killed.
	locks []net.PacketConn
}

// ReservePorts reserves n addresses on 127.0.0.1 until [Reservation.Release].
func ReservePorts(n int) (*Reservation, error) {
	const tries = 500
	r := &Reservation{}
	var refusal error
	for refused := 0; len(r.Addrs) < n; {
		if refused == tries {
			r.Release()
			return nil, fmt.Errorf("found only %d of %d free ports from %d to %d: %w", len(r.Addrs), n, low, high, refusal)
		}
		if refusal = r.add(net.JoinHostPort("127.0.0.1", strconv.Itoa(low+rand.IntN(high-low)))); refusal != nil {
			refused++
		}
	}
	return r, nil
}

func (r *Reservation) add(addr string) error {
	lock, err := net.ListenPacket("udp", addr)
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", addr)
	if err != nil {
		lock.Close()
		return err
	}
	closeListener(l.(*net.TCPListener))
	r.Addrs, r.locks = append(r.Addrs, addr), append(r.locks, lock)
	return nil
}

// Release lets others reserve the addresses.
func (r *Reservation) Release() {
	for _, lock := range r.locks {
		lock.Close()
	}
}

// A Test is the part of testing.TB that [PortsForTest] needs. The demo uses this package, and must not link package testing.
type Test interface {
	Helper()
	Cleanup(func())
	Fatal(args ...any)
}

// PortsForTest reserves n addresses until the test ends.
func PortsForTest(t Test, n int) []string {
	t.Helper()
	r, err := ReservePorts(n)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Release)
	return r.Addrs
}
