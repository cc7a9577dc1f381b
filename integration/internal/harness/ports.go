package harness

import (
	"math/rand/v2"
	"net"
	"strconv"
	"testing"
)

// FreeAddrs reserves n TCP addresses on loopback until the test ends. The ports are below the range for outgoing
// connections, so that none is taken while its member is down.
func FreeAddrs(t *testing.T, n int) []string {
	t.Helper()
	const low, high, tries = 12_000, 20_000, 500
	var addrs []string
	for range tries {
		addr := net.JoinHostPort("127.0.0.1", strconv.Itoa(low+rand.IntN(high-low)))
		if !reserve(t, addr) {
			continue
		}
		if addrs = append(addrs, addr); len(addrs) == n {
			return addrs
		}
	}
	t.Fatalf("found %d of %d free ports from %d to %d", len(addrs), n, low, high)
	return nil
}

// reserve reports whether a TCP address is free, and keeps other tests from taking it. The lock is the UDP port of the
// same number: the processes of other test packages see it, and it is released even if this process is killed.
func reserve(t *testing.T, addr string) bool {
	lock, err := net.ListenPacket("udp", addr)
	if err != nil {
		return false
	}
	t.Cleanup(func() { lock.Close() })
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return false
	}
	l.Close()
	return true
}
