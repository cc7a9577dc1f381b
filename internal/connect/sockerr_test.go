package connect

import (
	"net"
	"testing"
)

func TestErrorsOfThisSystem(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if _, err := (&net.Dialer{LocalAddr: l.Addr()}).Dial("tcp", l.Addr().String()); !IsPortTaken(err) {
		t.Errorf("from a port in use: %v", err)
	}
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := net.Dial("tcp", client.LocalAddr().String()); !IsRefused(err) || IsReset(err) {
		t.Errorf("to a port without a listener: %v", err)
	}
	_ = server.(*net.TCPConn).SetLinger(0)
	server.Close()
	for err == nil {
		_, err = client.Write([]byte{0})
	}
	if !IsReset(err) || IsRefused(err) {
		t.Errorf("after a reset: %v", err)
	}
}
