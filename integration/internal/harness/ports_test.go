package harness

import (
	"net"
	"testing"
)

func TestAddressStaysReserved(t *testing.T) {
	addr := FreeAddrs(t, 1)[0]
	l, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatalf("the owner cannot use its address: %v", err)
	}
	l.Close()
	if reserve(t, addr) {
		t.Errorf("%s was given out again while its owner was down", addr)
	}
}
