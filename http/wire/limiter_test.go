package wire

import (
	"errors"
	"net"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A from is a connection of a client at an address.
type from struct {
	net.Conn
	remote string
}

func (f from) RemoteAddr() net.Addr { return f }
func (f from) Network() string      { return "tcp" }
func (f from) String() string       { return f.remote }

func connect(t *testing.T, remote string) net.Conn {
	server, client := net.Pipe()
	t.Cleanup(func() { server.Close(); client.Close() })
	return from{server, remote}
}

// TestSilentGiveWay: the connection that has waited longest for its client ends for a new one. Busy ones never do.
func TestSilentGiveWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLimiter(3)
		var conns []net.Conn
		var guests []*Guest
		for range 3 {
			conns = append(conns, connect(t, "127.0.0.1:1"))
			guests = append(guests, l.Admit(conns[len(conns)-1]))
			time.Sleep(patience)
		}
		guests[0].Waits(false)
		if late := l.Admit(connect(t, "127.0.0.1:1")); late.Refused != nil {
			t.Fatal(late.Refused)
		}
		if _, err := conns[1].Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("the one that waited longest: %v", err)
		}
		guests[1].Leave()
		guests[2].Waits(false)
		if n := len(l.guests); n != 3 {
			t.Errorf("%d connections count, want 3", n)
		}
		// Two are busy, and the last one has only just come.
		late := l.Admit(connect(t, "127.0.0.1:1"))
		if !errors.Is(late.Refused, errCrowded) || !strings.Contains(late.Refused.Error(), "this member has 3") {
			t.Errorf("beyond the limit: %v", late.Refused)
		}
		late.Leave()
		guests[0].Leave()
		if next := l.Admit(connect(t, "127.0.0.1:1")); next.Refused != nil {
			t.Error(next.Refused)
		}
	})
}

func TestOneAddress(t *testing.T) {
	l := NewLimiter(10)
	for i := range 5 {
		if guest := l.Admit(connect(t, "10.0.0.7:1")); guest.Refused != nil {
			t.Fatalf("connection %d: %v", i, guest.Refused)
		}
	}
	var told *Guest
	for range maxRefused {
		told = l.Admit(connect(t, "10.0.0.7:1"))
		if told == nil || told.Refused == nil || !strings.Contains(told.Refused.Error(), "10.0.0.7 has 5") {
			t.Fatalf("beyond the limit: %+v", told)
		}
	}
	if l.Admit(connect(t, "10.0.0.7:1")) != nil {
		t.Error("the number of refused connections has no limit")
	}
	told.Leave()
	if l.Admit(connect(t, "10.0.0.7:1")) == nil {
		t.Error("a refused connection that left still counts")
	}
	if guest := l.Admit(connect(t, "10.0.0.8:1")); guest.Refused != nil {
		t.Errorf("another address: %v", guest.Refused)
	}
}

func TestAddressOf(t *testing.T) {
	for remote, want := range map[string]string{
		"127.0.0.1:80": "", "[::1]:80": "", "[::ffff:127.0.0.1]:80": "", "pipe": "",
		"10.0.0.7:80": "10.0.0.7", "[::ffff:10.0.0.7]:80": "10.0.0.7",
		"[2001:db8:1:2:3::4]:80": "2001:db8:1:2::/64", "[fe80::1%eth0]:80": "fe80::/64",
	} {
		if got := AddressOf(remote); got != want {
			t.Errorf("%s is %q, want %q", remote, got, want)
		}
	}
}
