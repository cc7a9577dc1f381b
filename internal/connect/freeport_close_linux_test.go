package connect

import (
	"net"
	"testing"
)

func TestPortIsFreeWhileAChildHasTheDescriptor(t *testing.T) {
	addr := PortsForTest(t, 1)[0]
	l, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	inherited, err := l.(*net.TCPListener).File()
	if err != nil {
		t.Fatal(err)
	}
	defer inherited.Close()
	closeListener(l.(*net.TCPListener))
	if l, err = net.Listen("tcp", addr); err != nil {
		t.Fatal(err)
	}
	l.Close()
}
