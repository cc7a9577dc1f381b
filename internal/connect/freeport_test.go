package connect

import (
	"net"
	"slices"
	"testing"
)

// Among 400 ports of 8,000, chance alone would give some out twice.
func TestAddressesDiffer(t *testing.T) {
	var all []string
	for range 200 {
		all = append(all, PortsForTest(t, 2)...)
	}
	slices.Sort(all)
	if different := len(slices.Compact(all)); different != 400 {
		t.Errorf("%d different addresses, want 400", different)
	}
}

func TestAddressStaysReserved(t *testing.T) {
	addr := PortsForTest(t, 1)[0]
	l, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatalf("the owner cannot use its address: %v", err)
	}
	l.Close()
	if new(Reservation).add(addr) == nil {
		t.Errorf("%s was given out again while its owner was down", addr)
	}
}

func TestAddressInUse(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if new(Reservation).add(l.Addr().String()) == nil {
		t.Errorf("%s was given out while a server listens there", l.Addr())
	}
}
